"use strict";

/* The data of a run, prepared for drawing.
 *
 * The page's JSON has a column for each property of a run's events (see kit/viewer/src/picture).
 * This file turns the columns into arrays by row, and into lists of changes, which `valueAt`
 * searches. It adds no facts of its own. */

/** The first lanes. The lanes of the servers follow. */
const TEST_LANE = 0;
const CLIENT_LANE = 1;
const FIRST_SERVER_LANE = 2;

/** The role that a server claims. */
const FOLLOWER = 0;
const LEADER = 2;

class Run {
  constructor(data) {
    this.data = data;
    this.count = data.kinds.length;
    this.servers = data.servers.length;
    this.groups = groupsOf(data);
    this.times = sums(data.times, 1e-6);
    this.numbers = sums(data.numbers, 1);
    this.stops = data.stops;
    this.bars = data.bars;
    // In Lab 3 only the student's service sees what is applied.
    this.knowsApplied = data.states.some((state) => state.applied.some(([, index]) => index > 0));
    this.hasViews = data.kinds.includes("r");
    this.hasClients = data.kinds.includes("c");
    this.service = data.service && new Service(this);
    this.isServiceScenario = Boolean(data.service) && data.film.scenes.length > 0;
    this.states = data.states.map((state) => new ServerStates(state, this.servers));
    this.arrows = arrowsOf(this);
    this.begins = Int32Array.from(this.arrows, (arrow) => arrow.from);
    // For each arrow: the last row that it or an earlier arrow reaches. A search begins there.
    this.reach = new Int32Array(this.arrows.length);
    this.arrows.reduce((far, arrow, at) => (this.reach[at] = Math.max(far, arrow.to)), 0);
  }

  kind(row) { return this.data.kinds[row]; }
  lane(row) { return this.data.lanes[row]; }
  /** The first line of the text. A report may follow it. */
  text(row) { return this.whole(row).split("\n", 1)[0]; }
  whole(row) {
    const { names, who, words, texts } = this.data;
    return `${names[who[row]]} ${words[texts[row]]}`.trimStart();
  }
  serverName(server) { return this.data.servers[server]; }
  thread(row) { return this.data.names[this.data.threads[row]]; }

  /** If the first events are missing, a server may not have shown anything yet. */
  isUnseen(server, row) {
    return this.numbers[0] > 1 && !valueAt(this.states[server].term, row, 0);
  }

  /** Whether a group is a single server without Raft. */
  isPlain({ first, count }) {
    return this.hasClients && count === 1 && !valueAt(this.states[first].term, this.count, 0);
  }

  /** The rows that this row follows from. */
  causes(row) {
    const causes = this.data.causes[row];
    if (causes === 0) return [];
    return Array.isArray(causes) ? causes.map((back) => row - back) : [row - causes];
  }

  /** The arrows that touch these rows. */
  arrowsBetween(first, last) {
    const end = lowerBound(this.begins, last + 1);
    return this.arrows.slice(lowerBound(this.reach, first), end).filter((it) => it.to >= first);
  }
}

/** The groups of servers. If the run has no groups, all servers form one. */
function groupsOf({ servers, groups = [["", servers.length]] }) {
  let first = 0;
  return groups.map(([name, count], place) => {
    first += count;
    return { place, name, first: first - count, count };
  });
}

/** What is known about a server: for each field, a list of [row, value]. */
class ServerStates {
  constructor(state, servers) {
    Object.assign(this, state);
    this.log = fullLogs(state.log);
    const peers = Array.from({ length: servers }, (_, peer) => peer);
    const of = (list, peer) => list.filter((it) => it[1] === peer).map((it) => [it[0], it[2]]);
    this.matched = peers.map((peer) => of(state.matched, peer));
    this.next = peers.map((peer) => of(state.next, peer));
    this.bands = bandsOf(this);
  }
}

/** The value of a list at a row, or `otherwise` before the first row of the list. */
function valueAt(list, row, otherwise) {
  const at = placeAt(list, row);
  return at < 0 ? otherwise : list[at][1];
}

/** The position of the last element that begins at this row or before it, or -1 if there is
 * none. */
function placeAt(list, row) {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (list[middle][0] <= row) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/** The first position in a rising array with a value of at least this. */
function lowerBound(values, wanted, count = values.length) {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (values[middle] < wanted) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Adds up a list in which each number is the difference from the previous one. */
function sums(further, unit) {
  const values = new Float64Array(further.length);
  let sum = 0;
  further.forEach((more, at) => { sum += more; values[at] = sum * unit; });
  return values;
}

/** The logs after each change: the first known index, and runs of [term, last]. */
function fullLogs(changes) {
  let runs = [];
  return changes.map(([row, first, from, added]) => {
    runs = runs.filter((run, at) => (at ? runs[at - 1][1] + 1 : 0) < from && run[1] >= first);
    runs = runs.map(([term, last]) => [term, Math.min(last, from - 1)]);
    const last = runs.at(-1);
    if (last && added.length && last[0] === added[0][0]) runs.pop();
    runs.push(...added);
    return [row, { first, from, runs }];
  });
}

/** The ranges of rows in which a server keeps its term and role, and stays up or down, connected or
 * not. */
function bandsOf(state) {
  const rows = new Set([0]);
  for (const list of [state.up, state.connected, state.term, state.role]) {
    for (const [row] of list) rows.add(row);
  }
  return [...rows].sort((one, other) => one - other).map((row) => [row, {
    up: valueAt(state.up, row, 1) === 1,
    connected: valueAt(state.connected, row, 1) === 1,
    term: valueAt(state.term, row, 0),
    role: valueAt(state.role, row, FOLLOWER),
  }]);
}

/** How far the band of a lane extends to its sides, so that no arrow ends beneath it. */
function edge(run, lane, row) {
  const states = run.states[lane - FIRST_SERVER_LANE];
  return states ? BAND_WIDTHS[valueAt(states.role, row, FOLLOWER)] / 2 + 1 : 3;
}

/** Requests and replies, by the row where they begin. Each knows the rows of its call. */
function arrowsOf(run) {
  const arrows = [];
  let sent = 0;
  for (const call of run.data.arrows) {
    const [further, toLane, fate = 0, arrived = 0, answered = 0, ended = 0] = call;
    const [again = 0, reply = 0] = call.slice(6);
    const at = (sent += further);
    const row = (later) => (later ? at + later : 0);
    const why = fate & 7;
    const rows = [at, row(arrived), row(answered), row(ended)].filter((it, place) => !place || it);
    const shared = { kind: run.kind(at), rows, why, fromLane: run.lane(at), toLane };
    const back = { ...shared, fromLane: toLane, toLane: shared.fromLane, isReply: true };
    const add = (arrow) => arrows.push({ late: false, again: false, open: false, ...arrow });
    const requestEnds = arrived ? row(arrived) : at;
    add({ ...shared, from: at, to: requestEnds, open: !arrived, late: (fate & 8) > 0 });
    if (answered) {
      const got = ended && !why;
      const to = got ? row(ended) : row(answered);
      add({ ...back, from: row(answered), to, open: !got, late: (fate & 16) > 0 });
    }
    if (again) add({ ...shared, from: at, to: row(again), again: true });
    if (reply) add({ ...back, from: row(reply), to: row(reply), open: true, again: true });
  }
  arrows.sort((one, other) => one.from - other.from);
  for (const arrow of arrows) {
    const states = run.states[arrow.fromLane - FIRST_SERVER_LANE];
    arrow.term = states ? valueAt(states.term, arrow.from, 0) : 0;
    arrow.fromEdge = edge(run, arrow.fromLane, arrow.from);
    arrow.toEdge = edge(run, arrow.toLane, arrow.to);
  }
  return arrows;
}
