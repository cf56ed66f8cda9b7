/* Paints a chart: the cursor's row, the subject's lanes, the time and the text. */

/** How important the text of a row is, if there is no room for all. */
const LEVEL = { time: 0, plain: 1, step: 2, lit: 3, cursor: 4, violation: 5 };

/** The kinds of rows that are never folded: the wrong step, a pause and a violation. */
const ALWAYS_SHOWN = "wzx";

/** If the rows are too low for text, only the time is shown, at this interval. */
const TIME_PIXELS = 75;

Chart.prototype.paint = function paint() {
  this.planned = 0;
  const { context, width, height, rows } = this;
  if (!width || !height) return;
  context.fillStyle = colors.page;
  context.fillRect(0, 0, width, height);
  if (!this.subject.count) return;
  this.first = rows.at(this.scroll / this.zoom);
  this.last = rows.at((this.scroll + height) / this.zoom);
  this.worded = wordedRows(this);
  this.labels = [];
  paintCursor(this);
  paintHits(this);
  this.subject.draw(this);
  let time = "";
  for (const worded of this.worded) time = paintRow(this, worded, time);
  this.on.paint();
};

function paintCursor(chart) {
  const { context, cursor } = chart;
  const y = chart.middle(cursor);
  const half = Math.max(9, chart.rowHeight(cursor) / 2);
  context.fillStyle = colors.cursor;
  context.fillRect(0, y - half, chart.width, half * 2);
}

/** A match of the search has a bar at the right edge, and a shade behind its text. */
function paintHits(chart) {
  const { context, hits, textX, width } = chart;
  for (const row of hits.slice(lowerBound(hits, chart.first), lowerBound(hits, chart.last + 1))) {
    const height = Math.max(2, chart.rowHeight(row) - 2);
    const top = chart.middle(row) - height / 2;
    context.fillStyle = colors.found;
    context.fillRect(textX - 3, top, width - textX + 3, height);
    context.fillStyle = colors.ink;
    context.fillRect(width - 3, top, 3, height);
  }
}

/** The rows that show their text: the most important row for every few pixels. */
function wordedRows(chart) {
  const { levels, rows, zoom, scroll, cursor } = chart;
  const chosen = [];
  for (let row = chart.first; row <= chart.last; row += 1) {
    let level = levels[row];
    if (row === cursor && rows.heights[row]) level = LEVEL.cursor;
    if (!level) continue;
    const height = rows.heights[row];
    if (level === LEVEL.plain && Math.min(1, height) * zoom < TEXT_PIXELS - 1) level = LEVEL.time;
    const y = (rows.tops[row] + height / 2) * zoom - scroll;
    // How far the first and the last line are from the middle of the row.
    const reach = level === LEVEL.time ? 0 : chart.rowLabels.extraPixels(row) / 2;
    const distance = (other) => y - reach - other.y - other.reach;
    let last = chosen.at(-1);
    // A less important row that is too close gives way.
    while (last && distance(last) < TEXT_PIXELS && last.level < level) {
      chosen.pop();
      last = chosen.at(-1);
    }
    const room = level === LEVEL.time ? TIME_PIXELS : TEXT_PIXELS;
    if (!last || distance(last) >= room) chosen.push({ row, y, level, reach });
  }
  return chosen;
}

/** How important the text of a row is, regardless of the cursor. */
function levelOf(chart, row) {
  const isLit = chart.isLit(row);
  if (!isLit && !chart.shows(row)) return 0;
  const kind = chart.subject.kind(row);
  if (ALWAYS_SHOWN.includes(kind)) return LEVEL.violation;
  if (isLit) return LEVEL.lit;
  return "tkfug".includes(kind) || chart.subject.isStop(row) ? LEVEL.step : LEVEL.plain;
}

/** Paints the text of a row, and its time if that differs from the previous row's. Returns the
 * time. */
function paintRow(chart, { row, y, level, reach }, before) {
  const { context, subject } = chart;
  const isBright = !chart.past || chart.isLit(row) || row === chart.cursor;
  context.textBaseline = "middle";
  context.font = chart.font;
  context.fillStyle = colors.soft;
  context.textAlign = "right";
  const time = subject.clock(row, chart.isNarrow);
  if (time !== before) context.fillText(time, chart.timeX - 6, y + 0.5);
  if (level === LEVEL.time) return time;
  context.textAlign = "left";
  context.fillStyle = subject.isCause(row) ? colors.bad : wordColor(subject.kind(row), isBright);
  chart.rowLabels.lines(row).forEach((line, at) => {
    const x = chart.textX + (at ? INDENT_PIXELS : 0);
    context.fillText(line, x, y - reach + at * TEXT_PIXELS + 0.5);
  });
  return time;
}

function wordColor(kind, isBright) {
  if (kind === "x") return colors.ink;
  if (!isBright) return colors.soft;
  if (kind === "k") return colors.good;
  return colors.ink;
}
