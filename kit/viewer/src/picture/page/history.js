/* A history of clients' operations as the subject of a chart. Each operation is a bar on its
 * client's lane, from its call to its return. A line runs through the longest order that explains
 * the operations. The first operation that does not fit into this order is red. An `unordered`
 * history has no line, and all operations that prove its fault are red. */

/** The room at the left of a bar, for the number of its operation in the order. */
const NUMBER_PIXELS = 26;

class History {
  widestLane = 210;

  /** Each key has its own order. A key without a valid order is shown first. */
  constructor(data, key = data.key ?? data.operations[0]?.key ?? null) {
    this.data = data;
    this.key = key;
    this.operations = data.operations.filter((operation) => operation.key === key);
    this.clients = [...new Set(this.operations.map((it) => it.client))].sort((one, it) => one - it);
    const calls = this.operations.map((operation) => ({ at: operation.call, operation }));
    const returned = this.operations.filter((operation) => operation.return !== null);
    const returns = returned.map((operation) =>
      ({ at: operation.return, operation, isReturn: true }));
    const events = data.events.map((event) => ({ at: event.at, says: event.says }));
    this.events = [...calls, ...returns, ...events].sort((one, other) =>
      one.at - other.at || Number(one.isReturn ?? 0) - Number(other.isReturn ?? 0));
    this.count = this.events.length;
    this.times = Float64Array.from(this.events, (event) => event.at);
    // An operation that never returned lasts until the end.
    for (const operation of this.operations) operation.last = this.count - 1;
    this.events.forEach((event, row) => {
      if (event.operation) event.operation[event.isReturn ? "last" : "first"] = row;
    });
    const stuck = this.operations.filter((it) => it.stuck);
    this.stops = stuck.map((it) => it.last).sort((one, other) => one - other);
    this.order = orderOf(this.operations);
  }

  kind(row) {
    const { operation, isReturn } = this.events[row];
    if (!operation) return "t";
    if (operation.stuck) return isReturn ? "x" : "c";
    return "c";
  }

  text(row) {
    const { operation, isReturn, says } = this.events[row];
    if (!operation) return says;
    const client = `client ${operation.client}`;
    const fault = this.data.unordered ? ": part of the proof" : ": does not fit any order";
    if (isReturn) return `${client} returns${operation.stuck ? fault : ""}`;
    return `${client} ${operation.says}${operation.return === null ? " (never returned)" : ""}`;
  }

  label(row) { return this.text(row); }
  isCause(row) { return this.kind(row) === "x"; }
  textRoom(width) { return Math.min(300, width * 0.3); }

  clock(row, isShort) {
    if (this.data.unit === "line") return `${this.times[row]}`;
    return this.times[row].toFixed(isShort || page.isLesson ? 3 : 4);
  }

  /** The row at which an operation of the timeline begins or ends, if this key has it. */
  rowOfOperation(operation, run, row) {
    if (!operation) return undefined;
    const distance = ({ call }) => Math.abs(call - run.times[operation.called]);
    const own = this.operations.filter(({ client }) => `${client}` === `${operation.client}`)
      .find((it) => distance(it) <= SAME_SECONDS * (run.data.simulated ? 1 : 1000));
    return row === operation.returned ? own?.last : own?.first;
  }

  isStop(row) { return this.stops.includes(row); }
  lane(row) { return this.clients.indexOf(this.events[row].operation?.client) + 1; }
  laneWeights(hidden) {
    return [0.3, ...this.clients.map((_, at) => (hidden.has(at + 1) ? 0.3 : 1))];
  }
  laneName(lane) { return lane ? `client ${this.clients[lane - 1]}` : ""; }

  draw(chart) {
    const isInView = ({ first, last }) => first <= chart.last && last >= chart.first;
    const inView = this.operations.filter(isInView);
    for (const operation of inView) this.drawBar(chart, operation);
    this.drawOrder(chart);
    for (const operation of inView) this.writeInBar(chart, operation);
  }

  boxOf(chart, { first, last }) {
    const width = Math.max(8, chart.laneWidth * chart.weights[this.lane(first)] - 8);
    const reach = Math.min(9, chart.zoom * 0.45);
    const top = chart.middle(first) - reach;
    const left = chart.x(this.lane(first)) - width / 2;
    return { left, top, width, height: Math.max(3, chart.middle(last) + reach - top) };
  }

  drawBar(chart, operation) {
    const { context } = chart;
    const { left, top, width, height } = this.boxOf(chart, operation);
    const color = operation.place === null ? colors.faint : colors.terms[0];
    context.fillStyle = context.strokeStyle = operation.stuck ? colors.bad : color;
    context.lineWidth = operation.stuck ? 2.5 : 1;
    context.beginPath();
    context.roundRect(left, top, width, height, 4);
    context.stroke();
    context.globalAlpha = 0.15;
    context.fill();
    context.globalAlpha = 1;
  }

  /** Writes an operation into the visible part of its bar, if all of it fits. */
  writeInBar(chart, operation) {
    const { context } = chart;
    const { left, top, width, height } = this.boxOf(chart, operation);
    const room = width - NUMBER_PIXELS - 2;
    if (room < LEAST_TEXT_PIXELS) return;
    const lines = chart.rowLabels.wrapped(operation.says, room);
    const first = Math.max(0, top);
    if (first + lines.length * TEXT_PIXELS > top + height) return;
    context.font = chart.font;
    context.textAlign = "left";
    context.textBaseline = "middle";
    context.fillStyle = colors.ink;
    lines.forEach((line, at) =>
      context.fillText(line, left + NUMBER_PIXELS, first + 10 + at * TEXT_PIXELS));
  }

  /** The order, as a line through the moments at which the operations took effect. */
  drawOrder(chart) {
    const { context } = chart;
    const point = ({ operation, row }) => {
      const { left, width } = this.boxOf(chart, operation);
      return [left + Math.min(width, NUMBER_PIXELS) / 2, chart.middle(row)];
    };
    // Include a few operations beyond the edges, so that the line does not end at the edge.
    const [first, last] = [chart.first - 50, chart.last + 50];
    const inView = this.order.filter(({ row }) => row >= first && row <= last);
    context.strokeStyle = colors.terms[0];
    context.lineWidth = 1;
    context.globalAlpha = 0.5;
    context.beginPath();
    for (const placed of inView) context.lineTo(...point(placed));
    context.stroke();
    context.globalAlpha = 1;
    context.font = chart.smallFont;
    context.textAlign = "center";
    context.textBaseline = "middle";
    for (const placed of inView) {
      const [x, y] = point(placed);
      context.fillStyle = colors.terms[0];
      const number = `${placed.operation.place + 1}`;
      const width = Math.max(18, context.measureText(number).width + 4);
      const hasNumber = chart.zoom > 16 && chart.claim(x - width / 2, y, width);
      circle(context, x, y, 2.5);
      if (hasNumber) context.roundRect(x - width / 2, y - 8, width, 16, 8);
      context.fill();
      context.fillStyle = colors.page;
      if (hasNumber) context.fillText(number, x, y + 0.5);
    }
  }

  drawMap(map) {
    const { context, width } = map;
    const lane = width / Math.max(1, this.clients.length);
    for (const operation of this.operations) {
      const top = map.y(operation.first);
      context.fillStyle = operation.stuck ? colors.bad : colors.faint;
      context.fillRect((this.lane(operation.first) - 1) * lane, top, lane - 0.5,
        Math.max(1, map.y(operation.last) - top));
    }
  }
}

/** Each operation of the order, with the earliest row at which it can have taken effect. */
function orderOf(operations) {
  const placed = operations.filter((it) => it.place !== null && it.first !== undefined);
  placed.sort((one, other) => one.place - other.place);
  let row = 0;
  return placed.map((operation) => {
    row = Math.max(row, operation.first);
    return { operation, row };
  });
}

function showOperation(panel, history, row) {
  const { operation, says } = history.events[row];
  if (!operation) return panel.replaceChildren(element("p", "text", says));
  const unit = history.data.unit === "line" ? "line " : "";
  const time = (at) => (page.isLesson ? at.toFixed(3) : at);
  const times = operation.return === null
    ? `called at ${unit}${time(operation.call)}, never returned`
    : `${unit}${time(operation.call)} to ${time(operation.return)}`;
  const state = operation.state === null || operation.state === undefined ? null
    : element("p", "", "Value afterwards: ", element("code", "", operation.state));
  panel.replaceChildren(
    element("p", "about", `client ${operation.client} · ${times}`),
    element("p", "text", operation.says),
    element("p", "", describePlace(operation, history.data.unordered)),
    ...(state ? [state] : []));
}

function describePlace({ stuck, place }, isUnordered) {
  if (isUnordered) return stuck ? "One of the operations that no order explains." : "";
  if (stuck) return "The first operation that does not fit into any order.";
  if (place === null) return "It is not in the longest valid order that was found.";
  return `Number ${place + 1} in the longest valid order that was found.`;
}
