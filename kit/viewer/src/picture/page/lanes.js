/* A server's lane. Its colour is the term, and its width the role (a leader's lane is wide, a
 * follower's narrow). The lane is hatched while the server is crashed, and pale while it is
 * disconnected. Ticks show where the commit index (left) and the applied index (right) grow. */

const BAND_WIDTHS = [5, 10, 16];

/** The test's and the clients' lanes are a thin line. */
function drawLine(chart, lane) {
  if (!chart.weights[lane]) return;
  chart.context.fillStyle = colors.line;
  chart.context.fillRect(chart.x(lane) - 0.5, 0, 1, chart.height);
}

function drawLane(chart, server) {
  const { subject: run, context } = chart;
  const x = chart.x(server + FIRST_SERVER_LANE);
  const { bands, commit, applied } = run.states[server];
  for (let at = Math.max(0, placeAt(bands, chart.first)); at < bands.length; at += 1) {
    const [row, band] = bands[at];
    if (row > chart.last) break;
    const top = Math.max(-20, chart.top(row));
    const end = at + 1 < bands.length ? chart.top(bands[at + 1][0]) : chart.top(run.count);
    if (end - top > 0.3) drawBand(chart, band, x, top, Math.min(chart.height + 20, end));
  }
  if (chart.zoom < 3) return;
  context.lineWidth = 1.5;
  drawTicks(chart, commit, x - 9, -4, colors.soft);
  drawTicks(chart, applied, x + 9, 4, colors.ink);
}

function laneRoom({ laneWidth, subject }) { return laneWidth * subject.serverWeight; }

function drawBand(chart, band, x, top, end) {
  const { context } = chart;
  const width = BAND_WIDTHS[band.role];
  context.globalAlpha = band.connected ? 1 : 0.35;
  if (!band.connected && band.up) {
    const room = laneRoom(chart);
    context.fillStyle = colors.shade;
    context.fillRect(x - room / 2 + 2, top, room - 4, end - top);
  }
  if (!band.up) {
    context.globalAlpha = 1;
    context.fillStyle = chart.hatch;
    context.fillRect(x - 8, top, 16, end - top);
  } else {
    context.fillStyle = termColor(band.term);
    context.fillRect(x - width / 2, top, width, end - top);
  }
  context.globalAlpha = 1;
}

function drawTicks(chart, changes, x, length, color) {
  const { context } = chart;
  context.strokeStyle = color;
  context.beginPath();
  let drawn = -9;
  for (let at = Math.max(0, placeAt(changes, chart.first)); at < changes.length; at += 1) {
    if (changes[at][0] > chart.last) break;
    const y = Math.round(chart.middle(changes[at][0])) + 0.5;
    if (y - drawn < 2 || !changes[at][1]) continue;
    if (isFolded(chart, changes[at][0])) continue;
    drawn = y;
    context.moveTo(x, y);
    context.lineTo(x + length, y);
  }
  context.stroke();
}

/** The term, beside each band that has room for the text. */
function drawBandLabels(chart, server) {
  const { subject: run, context } = chart;
  const { bands } = run.states[server];
  const x = chart.x(server + FIRST_SERVER_LANE);
  context.font = chart.smallFont;
  context.textAlign = "left";
  context.textBaseline = "middle";
  // The text of the rows begins beside the last lane.
  const room = Math.min(laneRoom(chart), chart.textX - x);
  let before = null;
  for (let at = Math.max(0, placeAt(bands, chart.first)); at < bands.length; at += 1) {
    const [row, band] = bands[at];
    if (row > chart.last) break;
    const end = at + 1 < bands.length ? chart.top(bands[at + 1][0]) : chart.top(run.count);
    const y = Math.max(chart.top(row) + 8, 9);
    const words = bandWords(band, room);
    if (end - y < 8 || words === before || !hasRoom(chart, band)) continue;
    before = words;
    const rightmost = chart.textX - 2 - context.measureText(words).width;
    chart.label(words, Math.min(rightmost, x + BAND_WIDTHS[band.role] / 2 + 3), y, colors.ink);
  }
}

/** If the lanes are narrow, only leaders have text. */
function hasRoom(chart, band) {
  return laneRoom(chart) >= 26 || band.role === LEADER;
}

function bandWords(band, room) {
  if (!band.up) return room > 72 ? "crashed" : "✕";
  if (!band.term) return "";
  return `t${band.term}`;
}

/** What the test says about the network, as a bar on the test's lane while it lasts. */
function drawNetwork(chart) {
  const { context, subject: run } = chart;
  const x = chart.x(TEST_LANE);
  for (const [first, last, name] of run.bars) {
    if (first > chart.last || last < chart.first) continue;
    const top = Math.max(-9, chart.top(first));
    const end = Math.min(chart.height + 9, chart.top(last + 1));
    context.fillStyle = colors.shade;
    context.fillRect(x - 14, top, 28, end - top);
    context.fillStyle = colors.soft;
    context.fillRect(x - 14, top, 2, end - top);
    context.save();
    context.translate(x - 5, Math.max(top, 0) + 6);
    context.rotate(Math.PI / 2);
    context.font = chart.smallFont;
    context.textAlign = "left";
    context.textBaseline = "middle";
    if (end - Math.max(top, 0) > context.measureText(name).width + 6) context.fillText(name, 0, 0);
    context.restore();
  }
}
