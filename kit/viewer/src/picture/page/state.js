/* The panel: the full text of the event at the cursor, and what was known about every server then.
 * The changes by this event are marked. */

/** The largest number of columns for the logs. There are fewer if there is no room. */
const MOST_COLUMNS = 9;
/** The width of the other columns, and the width of a digit in an index. */
const TABLE_PIXELS = 300;
const DIGIT_PIXELS = 8;
/** What the letters of a scenario add to the names. */
const LETTER_PIXELS = 30;
/** A film has a column for each entry, if the logs are at most this long. */
const MOST_SINGLE_ENTRIES = 12;
const ROLES = ["follower", "candidate", "leader"];

/** An element with its class and its contents, which are text or elements. */
function element(tag, className, ...contents) {
  const made = document.createElement(tag);
  if (className) made.className = className;
  made.append(...contents.filter((it) => it ?? false));
  return made;
}

function showEvent(panel, run, row) {
  const about = [`${run.clock(row)} s`, `event ${run.numbers[row]}`, run.thread(row)];
  const [first, ...more] = run.whole(row).split("\n");
  // A diagnosis has the further lines of a failure.
  const hasMore = more.length && !(run.isStated(row) && page.data.commentary.diagnosis);
  panel.replaceChildren(
    element("p", "about", about.filter(Boolean).join(" · ")),
    element("p", run.isStated(row) ? "text stated" : "text", first),
    hasMore ? element("pre", "", more.join("\n")) : "");
}

/** The table of the group `first` comes before the others. */
function showState(panel, run, row, first = run.groups[0]) {
  // A violation changes nothing, so the event just before it is of interest.
  const at = run.kind(row) === "x" ? Math.max(0, ...run.causes(row)) || row : row;
  const width = panel.clientWidth - TABLE_PIXELS - (run.sceneAt(row) ? LETTER_PIXELS : 0);
  const groups = [first, ...run.groups.filter((group) => group !== first)]
    .filter((group) => !run.isPlain(group));
  if (!groups.length) return panel.replaceChildren();
  panel.replaceChildren(
    ...run.shardsAt?.(row, at) ?? [],
    element("h2", "", run.hasViews ? "The servers" : "The servers, by their messages",
      legendAt(run, row)),
    ...groups.map((group) => groupTable(run, group, row, at, width)));
}

/** The servers of one group. Different groups have no log entries in common. */
function groupTable(run, { name, first, count }, row, at, width) {
  const servers = Array.from({ length: count }, (_, server) => first + server);
  const columns = logColumns(servers.map((server) => run.states[server]), row, width);
  const numbers = columns.map((column) => element("th", "cell", column.name));
  const heads = [name, "term, role", "vote"].map((head) => element("th", "", head));
  const ends = ["commit", "appl."].map((head) => element("th", "number", head));
  const table = element("table", "state");
  table.append(element("thead", "", element("tr", "", ...heads, ...numbers, ...ends)));
  const body = element("tbody");
  for (const server of servers) {
    const line = serverRow(run, server, row, at, columns);
    if (!run.knowsApplied) line.lastChild.textContent = "–";
    markDamage(line, { run, server, row, columns });
    body.append(line);
    const books = leaderRow(run, run.states[server], row, at, columns.length + 4);
    if (books) body.append(books);
  }
  table.append(body);
  return table;
}

/** Consecutive entries that are the same in every log share a column, so that differences stand
 * out. */
function logColumns(states, row, width) {
  const ends = new Set();
  for (const state of states) {
    const log = logAt(state, row);
    const last = lastIndex(log);
    for (const [, end] of log.runs) ends.add(end);
    ends.add(log.first - 1);
    ends.add(Math.min(last, valueAt(state.commit, row, 0)));
  }
  const longest = Math.max(...ends);
  if (document.body.classList.contains("film") && longest <= MOST_SINGLE_ENTRIES) {
    const column = (_, at) => ({ first: at + 1, last: at + 1, name: `${at + 1}` });
    return Array.from({ length: longest }, column);
  }
  ends.delete(0);
  const sorted = [...ends].sort((one, other) => one - other);
  const all = sorted.map((last, at) => {
    const first = (sorted[at - 1] ?? 0) + 1;
    return { first, last, name: first < last ? `${first}–${last}` : `${last}` };
  });
  const columns = all.slice(-MOST_COLUMNS);
  const needs = () => columns.reduce((sum, { name }) => sum + 8 + name.length * DIGIT_PIXELS, 0);
  // If there is little room, a column is named after its last entry.
  for (const column of columns) if (needs() > width) column.name = `${column.last}`;
  while (columns.length > 3 && needs() > width) columns.shift();
  return columns;
}

function serverRow(run, server, row, at, columns) {
  const state = run.states[server];
  if (run.isUnseen(server, row)) {
    const nothing = element("td", "role", "not seen yet");
    nothing.colSpan = columns.length + 3;
    return element("tr", "away", element("th", "", run.serverName(server)), nothing,
      element("td", "number", "–"));
  }
  const [isUp, isConnected] = [valueAt(state.up, row, 1), valueAt(state.connected, row, 1)];
  const term = valueAt(state.term, row, 0);
  const role = isUp ? ROLES[valueAt(state.role, row, FOLLOWER)] : "crashed";
  const link = isUp && !isConnected ? ", disconnected" : "";
  const vote = valueAt(state.vote, row, null);
  const members = valueAt(state.members, row, []).map((member) => run.serverName(member));
  const group = members.length ? ` of ${members.join(" ")}` : "";
  const changed = (...lists) => (lists.some((list) => changesAt(list, at)) ? "changed" : "");
  const line = element("tr", isUp && isConnected ? "" : "away",
    element("th", "", run.castName(server, row)),
    element("td", `role ${changed(
      state.term, state.role, state.up, state.connected, state.members)}`,
      element("span", termClass(term), `t${term}`), ` ${role}${group}${link}`),
    element("td", changed(state.vote), vote === null ? "–" : run.serverName(vote)));
  const log = logAt(state, row);
  const from = changesAt(state.log, at) ? log.from : Infinity;
  const commit = valueAt(state.commit, row, 0);
  for (const column of columns) line.append(cell(log, column, commit, column.last >= from));
  line.append(
    element("td", `number ${changed(state.commit)}`,
      run.hasViews ? `${commit}` : atLeast(commit)),
    element("td", `number ${changed(state.applied)}`, `${valueAt(state.applied, row, 0)}`));
  return line;
}

/** Messages show only a lower bound of a commit index. */
function atLeast(index) { return index ? `≥${index}` : "–"; }

/** Entries of a log: their term, and whether the server knows that they are committed. */
function cell(log, { first, last }, commit, isNew) {
  const term = termOf(log, last);
  const made = element("td", isNew && term ? "cell changed" : "cell");
  if (last < log.first) made.append(element("i", "covered"));
  else if (term) {
    const isOpen = last > commit;
    made.append(element("i", `${termClass(term)}${isOpen ? " open" : ""}`, `${term}`));
    const entries = first < last ? `entries ${first} to ${last}` : `entry ${last}`;
    made.title = `${entries}, term ${term}${isOpen ? ", not known to be committed" : ""}`;
  }
  return made;
}

/** What a leader knows about the others: the next and the match index. */
function leaderRow(run, state, row, at, columns) {
  if (valueAt(state.role, row, FOLLOWER) !== LEADER || !valueAt(state.up, row, 1)) return null;
  const peers = run.states.map((_, peer) => {
    const next = valueAt(state.next[peer], row, 0);
    const matched = valueAt(state.matched[peer], row, 0);
    if (!next && !matched) return null;
    const changed = changesAt(state.next[peer], at) || changesAt(state.matched[peer], at);
    return element("span", changed ? "changed" : "", `${run.serverName(peer)} ${next}/${matched}`);
  }).filter(Boolean);
  if (!peers.length) return null;
  const books = element("td", "", "next/match ", ...peers);
  books.colSpan = columns;
  return element("tr", "books", element("th"), books);
}

function changesAt(list, row) {
  const at = placeAt(list, row);
  return at >= 0 && list[at][0] === row && row > 0;
}

function logAt(state, row) { return valueAt(state.log, row, { first: 1, runs: [] }); }
function lastIndex(log) { return log.runs.at(-1)?.[1] ?? log.first - 1; }

function termOf(log, index) {
  if (index < log.first) return 0;
  return log.runs.find(([, last]) => index <= last)?.[0] ?? 0;
}
