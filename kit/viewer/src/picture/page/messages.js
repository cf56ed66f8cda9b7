/* Messages as arrows from lane to lane. The colour is the sender's term, and the line style is the
 * kind. A lost message ends in a cross, a delayed one bends, and a duplicated one is a double
 * line. */

/** How each kind is drawn, by its letter. */
const MESSAGE_KINDS = {
  v: { width: 1.6, dash: [5, 3] },
  e: { width: 2, dash: [] },
  h: { width: 1, dash: [] },
  s: { width: 4, dash: [] },
  c: { width: 1.2, dash: [1.5, 2.5] },
  p: { width: 1, dash: [1.5, 4] },
  m: { width: 1.2, dash: [8, 2, 2, 2] },
};

/** If more messages than this are in view, only their density is drawn. */
const MOST_ARROWS = 1500;

/** If more messages than this are in view, they are plain lines. */
const FEW_ARROWS = 250;

/** Nothing is drawn for a folded row, so that the highlighted ones stand out. */
function isFolded(chart, row) { return chart.rows.heights[row] <= FOLDED; }

/** The messages in view: those that led to the selected event, and the others. If there are too
 * many others, they are returned separately, and only their density is drawn. */
function messagesInView(chart) {
  const [lit, plain] = [[], []];
  for (const arrow of chart.subject.arrowsBetween(chart.first, chart.last)) {
    if (chart.isLit(arrow.from) && (arrow.open || chart.isLit(arrow.to))) lit.push(arrow);
    else if (chart.shows(arrow.from) && chart.showsLane(arrow.toLane)) {
      if (!isFolded(chart, arrow.from)) plain.push(arrow);
    }
  }
  const areMany = plain.length > MOST_ARROWS;
  return { lit, plain: areMany ? [] : plain, dense: areMany ? plain : [] };
}

/** The messages that are not highlighted. If nothing is highlighted, they have their colours.
 * Otherwise they are faint lines, drawn in one stroke. */
function drawPlain(chart, arrows) {
  if (!chart.past && arrows.length <= FEW_ARROWS) {
    for (const arrow of arrows) drawArrow(chart, arrow, false);
    return;
  }
  const { context } = chart;
  context.lineWidth = 1;
  context.globalAlpha = 0.5;
  const colorOf = (arrow) => (chart.past ? colors.faint : termColor(arrow.term));
  for (const [color, same] of Map.groupBy(arrows, colorOf)) {
    context.strokeStyle = color;
    context.beginPath();
    for (const arrow of same) {
      const [x, y, toX, toY] = chart.ends(arrow);
      context.moveTo(x, y);
      context.lineTo(toX, toY);
    }
    context.stroke();
  }
  context.globalAlpha = 1;
}

function drawArrow(chart, arrow, isLit) {
  const { context } = chart;
  const { width, dash } = MESSAGE_KINDS[arrow.kind] ?? MESSAGE_KINDS.m;
  const [x, y, toX, toY] = chart.ends(arrow);
  context.strokeStyle = context.fillStyle = arrow.term ? termColor(arrow.term) : colors.soft;
  context.lineWidth = isLit ? width + 0.4 : width;
  context.setLineDash(dash);
  const bend = arrow.late ? Math.min(40, Math.abs(toY - y) / 3) : 0;
  stroke(context, x, y, toX, toY, bend);
  if (arrow.again) stroke(context, x, y + 3, toX, toY + 3, bend);
  context.setLineDash([]);
  if (arrow.open) drawLoss(context, toX, toY, arrow.why);
  else drawHead(context, Math.atan2(toY - y - bend, toX - x), toX, toY);
}

function stroke(context, x, y, toX, toY, bend) {
  context.beginPath();
  context.moveTo(x, y);
  if (bend) context.bezierCurveTo(x + (toX - x) / 2, y, toX, y + bend, toX, toY);
  else context.lineTo(toX, toY);
  context.stroke();
}

function drawHead(context, angle, x, y) {
  context.save();
  context.translate(x, y);
  context.rotate(angle);
  context.beginPath();
  context.moveTo(0, 0);
  context.lineTo(-7, -3.5);
  context.lineTo(-7, 3.5);
  context.fill();
  context.restore();
}

/** A cross where a message was lost, or a ring if it is still on its way when the events end. */
function drawLoss(context, x, y, why) {
  context.strokeStyle = colors.ink;
  context.lineWidth = 1.6;
  context.beginPath();
  if (why) {
    context.moveTo(x - 3.5, y - 3.5);
    context.lineTo(x + 3.5, y + 3.5);
    context.moveTo(x - 3.5, y + 3.5);
    context.lineTo(x + 3.5, y - 3.5);
  } else {
    context.arc(x, y, 2.5, 0, 7);
  }
  context.stroke();
}

/** The number of messages that cross between two lanes, for every few pixels. */
function drawDensity(chart, arrows) {
  const step = 3;
  const { context } = chart;
  const lanes = chart.lanes;
  const counts = new Uint16Array(lanes * (Math.ceil(chart.height / step) + 1));
  for (const arrow of arrows) {
    const slot = Math.floor(chart.middle(arrow.from) / step);
    if (slot < 0 || slot * step > chart.height) continue;
    const left = Math.min(arrow.fromLane, arrow.toLane);
    const right = Math.max(arrow.fromLane, arrow.toLane);
    for (let lane = left; lane < right; lane += 1) counts[slot * lanes + lane] += 1;
  }
  const most = counts.reduce((one, other) => Math.max(one, other), 1);
  context.fillStyle = colors.soft;
  counts.forEach((count, at) => {
    if (!count) return;
    const lane = at % lanes;
    context.globalAlpha = 0.04 + 0.3 * Math.sqrt(count / most);
    const left = chart.x(lane);
    context.fillRect(left, Math.floor(at / lanes) * step, chart.x(lane + 1) - left, step);
  });
  context.globalAlpha = 1;
}
