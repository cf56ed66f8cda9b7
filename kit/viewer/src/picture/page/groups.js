/* A run with several groups of servers, and their shards. Only the page of such a run has this
 * file. It extends the lanes, their names and the panel.
 *
 * Each shard has a line on the left of a group's servers. The line is solid while the group serves
 * the shard, dotted while the group waits for it, and pale while the group keeps what it gave up.
 * An arrow is a shard that moves. */

/** The distance between the lines of two shards, and the room on either side of all lines. */
const SHARD_PIXELS = { pitch: 6, before: 18, after: 2 };
const NARROW_SHARD_PIXELS = { pitch: 2, before: 7, after: 3 };

/** Room before a group without shards. */
const GROUP_PIXELS = 8;

/** The places along an arrow at which its number may stand. */
const LABEL_SHARES = [0.3, 0.45, 0.6, 0.15, 0.75, 0.9];

/** The state of a shard in a group, by its letter. */
const HOLDS = { s: "serves", w: "waits for", k: "has not reported deleting" };

Object.assign(Run.prototype, {
  /** These lanes are narrower than those of a single cluster, because there are many. */
  serverWeight: 0.7,

  /** The group whose first lane this is. */
  groupAt(lane) { return this.groups.find(({ first }) => first + FIRST_SERVER_LANE === lane); },

  /** A server's number in its group. The name of the group is above it. */
  shortName(lane) {
    const isOf = ({ first, count }) => lane >= first + FIRST_SERVER_LANE
      && lane < first + count + FIRST_SERVER_LANE;
    const group = this.groups.find(isOf);
    return group ? `${lane - group.first - FIRST_SERVER_LANE}` : this.laneName(lane);
  },

  roomBefore(lane, isNarrow) {
    const group = this.groupAt(lane);
    if (!group) return 0;
    const { pitch, before, after } = isNarrow ? NARROW_SHARD_PIXELS : SHARD_PIXELS;
    return this.holdsOf(group).length ? before + pitch * this.data.shards.count + after
      : GROUP_PIXELS;
  },

  /** The shards of a group over time: a list of [row, {configuration, holds}]. */
  holdsOf({ place }) {
    this.holds ??= this.groups.map((group) => (this.data.shards?.states ?? [])
      .filter((state) => state[1] === group.place)
      .map(([row, , configuration, holds]) => [row, { configuration, holds }]));
    return this.holds[place];
  },

  /** Where the line of a group's shard is. */
  shardX(chart, place, shard) {
    const lane = this.groups[place].first + FIRST_SERVER_LANE;
    const { pitch, after } = chart.isNarrow ? NARROW_SHARD_PIXELS : SHARD_PIXELS;
    const end = chart.x(lane) - (chart.weights[lane] * chart.laneWidth) / 2 - after;
    return Math.round(end - (this.data.shards.count - shard) * pitch) + 0.5;
  },

  drawShards(chart) {
    for (const group of this.groups) drawHolds(chart, group);
    // The arrows that matter most get the first choice of a place for their numbers.
    const weight = (move) => 2 * isBrightMove(chart, move) + !move[3];
    const moves = [...this.data.shards?.moves ?? []].sort((one, it) => weight(it) - weight(one));
    for (const label of moves.map((move) => drawMove(chart, move))) label?.();
  },

  /** The names of the groups, above those of their servers. */
  groupHeads(chart) {
    const names = this.groups.map(({ name, first, count }) => {
      const lanes = Array.from({ length: count }, (_, at) => first + at + FIRST_SERVER_LANE);
      const isHidden = lanes.every((lane) => chart.hiddenLanes.has(lane));
      const head = element("button", isHidden ? "group hidden" : "group", name);
      head.type = "button";
      head.style.left = `${(chart.x(lanes[0]) + chart.x(lanes.at(-1))) / 2}px`;
      head.title = `${isHidden ? "Show" : "Hide"} all servers of ${name}`;
      head.setAttribute("aria-pressed", String(!isHidden));
      head.onclick = () => {
        for (const lane of lanes) chart.hiddenLanes[isHidden ? "delete" : "add"](lane);
        chart.placeLanes();
        chart.on.filter();
      };
      return head;
    });
    if (chart.isNarrow) return names;
    return names.concat(this.groups.flatMap((group) => shardHeads(chart, group)));
  },

  /** Who has which shard at a row, and which shards are not where they belong. */
  shardsAt(row, at) {
    const { count, missing } = this.data.shards ?? { count: 0 };
    if (!count) return [];
    const body = element("tbody");
    for (const group of this.groups) {
      const holds = this.holdsOf(group);
      if (!holds.length) continue;
      const now = valueAt(holds, row, { configuration: 0, holds: "" });
      const before = valueAt(holds, at - 1, now);
      const isNew = changesAt(holds, at);
      const cells = Array.from({ length: count }, (_, shard) => {
        const hold = now.holds[shard] ?? "-";
        const cell = element("td", isNew && before.holds[shard] !== hold ? "changed" : "",
          element("i", `hold ${HOLDS[hold] ? hold : "none"}`));
        if (HOLDS[hold]) cell.title = `${group.name} ${HOLDS[hold]} shard ${shard}`;
        return cell;
      });
      const isNext = isNew && before.configuration !== now.configuration;
      body.append(element("tr", "", element("th", "", group.name),
        element("td", isNext ? "changed" : "", `${now.configuration}`), ...cells));
    }
    const numbers = Array.from({ length: count }, (_, shard) => element("th", "", `${shard}`));
    const head = element("tr", "", element("th"), element("th", "", "config."), ...numbers);
    const sentences = valueAt(missing, row, "").split("\n").filter(Boolean);
    return [
      element("h2", "", "Shards"),
      element("table", "shards", element("thead", "", head), body),
      ...sentences.map((sentence) => element("p", "missing", sentence)),
    ];
  },
});

/** The range of the shards' numbers, above their lines. */
function shardHeads(chart, group) {
  const run = chart.subject;
  if (!run.holdsOf(group).length) return [];
  const last = run.data.shards.count - 1;
  const head = element("span", "shard", `shard 0–${last}`);
  head.style.left = `${run.shardX(chart, group.place, last / 2) - 6}px`;
  return [head];
}

/** The shards of a group, and the rows at which it adopts another configuration. */
function drawHolds(chart, group) {
  const { context, subject: run } = chart;
  const states = run.holdsOf(group);
  let before = 0;
  for (let at = Math.max(0, placeAt(states, chart.first)); at < states.length; at += 1) {
    const [row, { configuration, holds }] = states[at];
    if (row > chart.last) break;
    const top = Math.max(-20, chart.middle(row));
    const end = at + 1 < states.length ? chart.middle(states[at + 1][0]) : chart.top(run.count);
    const bottom = Math.min(chart.height + 20, end);
    [...holds].forEach((hold, shard) => {
      if (HOLDS[hold]) drawHold(context, hold, run.shardX(chart, group.place, shard), top, bottom);
    });
    if (configuration === before) continue;
    before = configuration;
    drawNumber(chart, configuration, run.shardX(chart, group.place, 0) - 3, Math.max(8, top));
  }
}

/** The number of a configuration, in a box. */
function drawNumber(chart, number, end, y) {
  const { context } = chart;
  context.font = chart.smallFont;
  context.textAlign = "center";
  context.textBaseline = "middle";
  const width = context.measureText(`${number}`).width + 5;
  if (!chart.claim(end - width, y, width)) return;
  context.fillStyle = colors.soft;
  context.beginPath();
  context.roundRect(end - width, y - 7, width, 14, 3);
  context.fill();
  context.fillStyle = colors.page;
  context.fillText(`${number}`, end - width / 2, y + 0.5);
}

function drawHold(context, hold, x, top, bottom) {
  context.strokeStyle = hold === "k" ? colors.faint : colors.ink;
  context.lineWidth = hold === "w" ? 1 : 2;
  context.setLineDash(hold === "w" ? [1, 3] : []);
  context.beginPath();
  context.moveTo(x, top);
  context.lineTo(x, bottom);
  context.stroke();
  context.setLineDash([]);
}

function isBrightMove(chart, [, gaveUp, , arrived]) {
  return !chart.past || chart.isLit(gaveUp) || chart.isLit(arrived || chart.subject.count - 1);
}

/** A shard that moves. If it never arrives, its arrow ends at the last event. Returns the function
 * that writes its number, at the first free place on the visible part of the arrow. */
function drawMove(chart, move) {
  const [shard, gaveUp, from, arrived, to] = move;
  const { context, subject: run } = chart;
  const last = arrived || run.count - 1;
  if (gaveUp > chart.last || last < chart.first || from === to) return;
  const [x, y] = [run.shardX(chart, from, shard), chart.middle(gaveUp)];
  const [toX, toY] = [run.shardX(chart, to, shard), chart.middle(last)];
  const isBright = isBrightMove(chart, move);
  context.strokeStyle = context.fillStyle = isBright ? colors.ink : colors.faint;
  context.lineWidth = 1.6;
  context.setLineDash(arrived ? [] : [6, 4]);
  stroke(context, x, y, toX, toY, 0);
  context.setLineDash([]);
  if (arrived) drawHead(context, Math.atan2(toY - y, toX - x), toX, toY);
  else drawLoss(context, toX, toY, 0);
  if (chart.zoom < 8) return;
  const shareAt = (edge) => Math.max(0, Math.min(1, (edge - y) / (toY - y)));
  const [top, bottom] = toY > y ? [shareAt(8), shareAt(chart.height - 8)] : [0, 1];
  return () => {
    context.font = chart.smallFont;
    context.textAlign = "center";
    context.textBaseline = "middle";
    LABEL_SHARES.map((share) => top + (bottom - top) * share).some((share) => chart.label(
      `${shard}`, x + (toX - x) * share, y + (toY - y) * share,
      isBright ? colors.ink : colors.soft));
  };
}
