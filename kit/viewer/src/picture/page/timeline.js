/* A run as the subject of a chart: its lanes, what is drawn on them, and which rows are shown. */

/** The kinds of events that can be hidden: their letters, and their name. */
const FILTERS = [
  ["v", "Votes"], ["e", "Entries"], ["h", "Heartbeats"], ["s", "Snapshots"], ["c", "Clients"],
  ["m", "Other messages"], ["p", "Polling"], ["g", "Shards"], ["r", "Changes"], ["d", "Disk"],
  ["a", "Service"], ["l", "Log"], ["tkfu", "Test, faults"], ["b", "Start-up"],
];

Object.assign(Run.prototype, {
  /** The width of a server's lane, relative to the others. */
  serverWeight: 1,

  widestLane: 76,

  /** The room for the text beside the lanes. */
  textRoom(width) { return Math.min(440, width * 0.5); },

  isStop(row) {
    const at = lowerBound(this.stops, row);
    return this.stops[at] === row;
  },

  clock(row, isShort) { return this.times[row].toFixed(isShort || page.isLesson ? 3 : 4); },

  /** The relative widths of the lanes. The clients have a lane only if there are any. */
  laneWeights(hidden) {
    const clients = this.hasClients ? 1.6 : 0;
    const servers = Array.from({ length: this.servers }, () => this.serverWeight);
    const weights = [clients ? 1.1 : 0.9, clients, ...servers];
    return weights.map((weight, lane) => (hidden.has(lane) ? 0.3 : weight));
  },

  laneName(lane) {
    if (lane === TEST_LANE) return "Test";
    if (lane === CLIENT_LANE) return "Clients";
    // With several groups, the letters pass from one to another.
    const server = lane - FIRST_SERVER_LANE;
    return this.groups.length > 1 ? this.serverName(server) : this.castName(server, 0);
  },

  draw(chart) {
    drawNetwork(chart);
    drawLine(chart, TEST_LANE);
    drawLine(chart, CLIENT_LANE);
    const lanes = Array.from({ length: this.servers }, (_, server) => server);
    const shown = lanes.filter((server) => chart.showsLane(server + FIRST_SERVER_LANE));
    const { lit, plain, dense } = messagesInView(chart);
    if (dense.length) drawDensity(chart, dense);
    for (const server of shown) drawLane(chart, server);
    this.drawShards?.(chart);
    drawViolations(chart);
    drawPlain(chart, plain);
    for (const arrow of lit) drawArrow(chart, arrow, true);
    drawMarks(chart);
    drawPause(chart);
    for (const server of shown) drawBandLabels(chart, server);
  },
});

/** A violation is a line through all lanes. The state just above it is the state at the
 * violation. */
function drawViolations(chart) {
  const { context, subject: run } = chart;
  for (const row of run.stops) {
    if (row < chart.first || row > chart.last || run.kind(row) !== "x") continue;
    context.fillStyle = run.isCause(row) ? colors.bad : colors.soft;
    context.fillRect(chart.timeX, chart.middle(row) - 0.75, chart.textX - chart.timeX - 4, 1.5);
  }
}

/** A pause is a dashed line beside its server's lane, from a 1 to a 2. A diamond is what another
 * thread did meanwhile. */
function drawPause(chart) {
  const { context, subject: run } = chart;
  const { pause } = run;
  if (!pause.length || !chart.showsLane(run.lane(pause[0]))) return;
  const lane = chart.x(run.lane(pause[0]));
  const x = lane - Math.min(19, laneRoom(chart) / 2);
  const ends = [pause[0], pause.at(-1)].map((row) => chart.middle(row));
  const color = run.isCause(pause[0]) ? colors.bad : colors.ink;
  context.strokeStyle = context.fillStyle = color;
  context.lineWidth = 3;
  context.setLineDash([5, 3]);
  stroke(context, x, Math.max(-9, ends[0]), x, Math.min(chart.height + 9, ends[1]), 0);
  context.setLineDash([]);
  for (const row of pause.slice(1, -1)) diamond(context, lane, chart.middle(row), 8);
  context.font = chart.smallFont;
  context.textAlign = "center";
  context.textBaseline = "middle";
  ends.forEach((y, at) => {
    if (!chart.claim(x - 9, y, 18)) return;
    context.fillStyle = color;
    circle(context, x, y, 9);
    context.fill();
    context.fillStyle = colors.page;
    context.fillText(`${at + 1}`, x, y + 0.5);
  });
}

/** Draws what happens on a lane itself. */
const MARKS = {
  d: (context, x, y) => { context.strokeRect(x - 2.5, y - 2.5, 5, 5); },
  a: (context, x, y) => { circle(context, x, y, 2); context.fill(); },
  g: (context, x, y) => { circle(context, x, y, 3); context.fill(); },
  r: (context, x, y) => { diamond(context, x, y, 4); },
  w: (context, x, y) => { diamond(context, x, y, 8); },
  l: (context, x, y) => { flag(context, x + 6, y - 4); },
  t: (context, x, y) => { circle(context, x, y, 3); context.fill(); },
  k: (context, x, y) => { tick(context, x, y, colors.good); },
  f: (context, x, y) => { context.fillRect(x - 10, y - 1, 20, 2); },
  u: (context, x, y) => { circle(context, x, y, 4); context.stroke(); },
  x: (context, x, y) => { cross(context, x, y); },
};

function drawMarks(chart) {
  const { context, subject: run } = chart;
  // When zoomed out, draw only the marks of rows with text, because more would overlap.
  const isFar = chart.zoom < 8;
  const count = isFar ? chart.worded.length : chart.last - chart.first + 1;
  for (let at = 0; at < count; at += 1) {
    const row = isFar ? chart.worded[at].row : chart.first + at;
    const mark = MARKS[run.kind(row)];
    const isShown = chart.shows(row) || chart.isLit(row);
    if (!mark || !isShown || !chart.showsLane(run.lane(row))) continue;
    const isOfTest = "xktw".includes(run.kind(row));
    if (isFolded(chart, row) || (chart.rowHeight(row) < 6 && !isOfTest)) continue;
    const isBright = !chart.past || chart.isLit(row) || isOfTest;
    context.fillStyle = context.strokeStyle = isBright ? colors.ink : colors.faint;
    if (run.isCause(row)) context.fillStyle = colors.bad;
    context.lineWidth = 1.3;
    mark(context, chart.x(run.lane(row)), chart.middle(row));
  }
}

/** A line of the log, the student's own included. */
function flag(context, x, y) {
  context.fillRect(x, y, 1, 8);
  context.fillRect(x, y, 6, 4);
}

/** A step that changes the state of a server. */
function diamond(context, x, y, radius) {
  context.beginPath();
  context.moveTo(x - radius, y);
  context.lineTo(x, y - radius);
  context.lineTo(x + radius, y);
  context.lineTo(x, y + radius);
  context.fill();
}

function circle(context, x, y, radius) {
  context.beginPath();
  context.arc(x, y, radius, 0, 7);
}

function tick(context, x, y, color) {
  context.strokeStyle = color;
  context.lineWidth = 2;
  context.beginPath();
  context.moveTo(x - 4, y);
  context.lineTo(x - 1, y + 3.5);
  context.lineTo(x + 5, y - 4);
  context.stroke();
}

function cross(context, x, y) {
  circle(context, x, y, 7.5);
  context.fill();
  context.strokeStyle = colors.page;
  context.lineWidth = 2;
  context.beginPath();
  context.moveTo(x - 3, y - 3);
  context.lineTo(x + 3, y + 3);
  context.moveTo(x - 3, y + 3);
  context.lineTo(x + 3, y - 3);
  context.stroke();
}
