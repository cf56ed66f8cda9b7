/* Mouse and touch on a chart: dragging and the wheel move it, Ctrl with the wheel or two fingers
 * zoom, and a click selects what is under the pointer. */

/** If the pointer moved less than this, it was a click. */
const CLICK_PIXELS = 5;
const NEAR_PIXELS = 6;

function listen(chart) {
  const { canvas } = chart;
  const fingers = new Map();
  let moved = 0;
  let spread = 0;
  const place = ({ offsetX, offsetY }) => [offsetX, offsetY].map((it) => it / chart.textScale);
  canvas.addEventListener("wheel", (event) => {
    event.preventDefault();
    const lines = event.deltaMode === 1 ? 20 : 1;
    if (event.ctrlKey || event.metaKey) {
      chart.zoomBy(Math.exp(-event.deltaY * lines * 0.004), place(event)[1]);
    } else chart.scrollBy(event.deltaY * lines);
  }, { passive: false });
  canvas.addEventListener("pointerdown", (event) => {
    fingers.set(event.pointerId, event);
    canvas.setPointerCapture(event.pointerId);
    if (fingers.size === 1) moved = 0;
    spread = 0;
  });
  canvas.addEventListener("pointermove", (event) => {
    const before = fingers.get(event.pointerId);
    if (!before) return chart.on.hover(under(chart, ...place(event)), event);
    fingers.set(event.pointerId, event);
    moved += Math.abs(event.clientY - before.clientY) + Math.abs(event.clientX - before.clientX);
    if (fingers.size === 1 && moved > CLICK_PIXELS) {
      chart.on.hover(null, event);
      chart.scrollBy((before.clientY - event.clientY) / chart.textScale);
    }
    if (fingers.size === 2) {
      const [one, other] = [...fingers.values()];
      const now = Math.hypot(one.clientX - other.clientX, one.clientY - other.clientY);
      if (spread) chart.zoomBy(now / spread, (place(one)[1] + place(other)[1]) / 2);
      spread = now;
    }
  });
  canvas.addEventListener("pointerup", (event) => {
    const isClick = fingers.size === 1 && moved <= CLICK_PIXELS;
    fingers.delete(event.pointerId);
    if (!isClick) return;
    const found = under(chart, ...place(event));
    if (found) chart.on.choose(found.row);
  });
  canvas.addEventListener("pointercancel", (event) => fingers.delete(event.pointerId));
  canvas.addEventListener("pointerleave", (event) => chart.on.hover(null, event));
}

/** What is at a position: a message near it, or else the row. */
function under(chart, x, y) {
  if (!chart.subject.count) return null;
  const arrow = x > chart.timeX && x < chart.textX ? arrowAt(chart, x, y) : null;
  if (arrow) return { row: arrow.open ? arrow.from : arrow.to, arrow };
  let nearest = null;
  for (const worded of chart.worded ?? []) {
    const distance = Math.abs(worded.y - y);
    if (distance < TEXT_PIXELS && distance < (nearest?.distance ?? 99)) {
      nearest = { row: worded.row, distance };
    }
  }
  return nearest ?? { row: chart.rows.at((chart.scroll + y) / chart.zoom) };
}

function arrowAt(chart, x, y) {
  let [found, least] = [null, NEAR_PIXELS];
  if (!chart.subject.arrowsBetween) return null;
  for (const arrow of chart.subject.arrowsBetween(chart.first, chart.last)) {
    if (!chart.isLit(arrow.from) && !(chart.shows(arrow.from) && chart.showsLane(arrow.toLane))) {
      continue;
    }
    const distance = distanceTo(x, y, chart.ends(arrow)) + (chart.isLit(arrow.from) ? 0 : 1);
    if (distance < least) [found, least] = [arrow, distance];
  }
  return found;
}

/** The distance from a point to a line segment. */
function distanceTo(x, y, [fromX, fromY, toX, toY]) {
  const [dx, dy] = [toX - fromX, toY - fromY];
  const length = dx * dx + dy * dy;
  const along = length ? ((x - fromX) * dx + (y - fromY) * dy) / length : 0;
  const share = Math.max(0, Math.min(1, along));
  return Math.hypot(x - fromX - share * dx, y - fromY - share * dy);
}
