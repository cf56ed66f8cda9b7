/* The whole run beside the chart, on a linear time scale: who was the leader, who was disconnected
 * or crashed, where the run failed, and which part the chart shows. Dragging moves the cursor. */

class RunMap {
  constructor(canvas) {
    this.canvas = canvas;
    this.context = canvas.getContext("2d");
    const go = (event) => {
      if (event.buttons !== 1) return;
      canvas.setPointerCapture(event.pointerId);
      const { times } = this.chart.subject;
      const row = lowerBound(times, this.begin + (event.offsetY / this.height) * this.span);
      this.chart.on.go(Math.min(row, times.length - 1));
    };
    canvas.onpointerdown = go;
    canvas.onpointermove = go;
    new ResizeObserver(() => this.draw(this.chart)).observe(canvas);
  }

  /** Draws the run once, and keeps the image. Each frame only moves the frame around the visible
   * part. */
  draw(chart) {
    this.chart = chart;
    const { canvas, context } = this;
    if (!chart?.subject.count || !canvas.clientHeight) return;
    const { subject } = chart;
    const key = [canvas.clientWidth, canvas.clientHeight, colors.page].join();
    if (this.drawn !== subject || this.key !== key) {
      this.drawn = subject;
      this.key = key;
      this.drawWhole(subject);
    }
    context.clearRect(0, 0, this.width, this.height);
    context.drawImage(this.whole, 0, 0, this.width, this.height);
    const first = this.y(chart.first ?? 0);
    const last = Math.max(first + 3, this.y(chart.last ?? 0));
    context.fillStyle = colors.cursor;
    context.globalAlpha = 0.2;
    context.fillRect(0, first, this.width, last - first);
    context.globalAlpha = 1;
    context.strokeStyle = colors.ink;
    context.lineWidth = 1;
    context.strokeRect(0.5, Math.round(first) + 0.5, this.width - 1, Math.round(last - first));
    canvas.setAttribute("aria-valuetext", `${subject.clock(chart.cursor)} s`);
  }

  drawWhole(subject) {
    const { canvas } = this;
    const scale = window.devicePixelRatio || 1;
    [this.width, this.height] = [canvas.clientWidth, canvas.clientHeight];
    canvas.width = this.width * scale;
    canvas.height = this.height * scale;
    this.begin = subject.times[0];
    this.span = Math.max(1e-6, subject.times[subject.count - 1] - this.begin);
    this.context.setTransform(scale, 0, 0, scale, 0, 0);
    subject.drawMap(this);
    this.whole = document.createElement("canvas");
    [this.whole.width, this.whole.height] = [canvas.width, canvas.height];
    this.whole.getContext("2d").drawImage(canvas, 0, 0);
  }

  y(row) {
    return ((this.chart.subject.times[row] - this.begin) / this.span) * (this.height - 2) + 1;
  }
}

Run.prototype.drawMap = function drawMap(map) {
  const { context, width, height } = map;
  const lane = width / this.servers;
  this.states.forEach(({ bands }, server) => {
    bands.forEach(([row, band], at) => {
      const top = map.y(row);
      const end = at + 1 < bands.length ? map.y(bands[at + 1][0]) : height;
      context.globalAlpha = band.connected ? 1 : 0.3;
      context.fillStyle = band.up ? termColor(band.term) : colors.ink;
      const share = band.up ? [0.3, 0.55, 1][band.role] : 0.15;
      context.fillRect((server + 0.5 - share / 2) * lane, top, share * lane - 0.5, end - top);
    });
  });
  context.globalAlpha = 1;
  context.fillStyle = colors.bad;
  const y = (row) => Math.min(height - 7, map.y(row));
  for (const row of this.causeRows) diamond(context, width / 2, y(row), 7);
};
