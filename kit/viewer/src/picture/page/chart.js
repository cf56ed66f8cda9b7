/* The chart: the rows of a run from top to bottom, with the time on the left, the lanes in the
 * middle and the text of each event on the right. It pans and zooms, and knows what is under the
 * pointer. Its subject, a run or a history, draws the lanes. */

const ROW_PIXELS = 21;
const MOST_ROW_PIXELS = 60;
const TEXT_PIXELS = 16;
const MOVE_MILLISECONDS = 220;

/** What led to an event matters more than what followed, so it is shown this far down. */
const OPENING_SHARE = 0.8;

/** Some room above the first row and below the last one. */
const MARGIN_PIXELS = 24;

class Chart {
  /** `subject` is a `Run` or a `History`. `on` contains the callbacks for a hover, a choice and a
   * move. */
  constructor(subject, on) {
    this.subject = subject;
    this.on = on;
    this.rows = new Rows(subject.count);
    this.zoom = ROW_PIXELS;
    this.scroll = 0;
    this.cursor = Math.max(0, subject.count - 1);
    this.past = null;
    this.shown = new Uint8Array(subject.count).fill(1);
    /** How important the text of each row is (`LEVEL`). */
    this.levels = new Uint8Array(subject.count);
    this.hiddenLanes = new Set();
    /** The rows that the search has found, in order. */
    this.hits = [];
    /** The boxes of the labels that are painted. */
    this.labels = [];
    this.element = document.createElement("div");
    this.element.className = "chart";
    this.canvas = document.createElement("canvas");
    this.canvas.tabIndex = 0;
    this.canvas.setAttribute("role", "application");
    this.canvas.setAttribute("aria-label", "Events, newest last: arrow keys select one");
    this.heads = document.createElement("div");
    this.heads.className = "heads";
    this.heads.inert = !document.body.classList.contains("more");
    this.element.append(this.heads, this.canvas);
    this.context = this.canvas.getContext("2d");
    new ResizeObserver(() => this.resize()).observe(this.canvas);
    listen(this);
  }

  // Functions that subjects call while they draw.

  x(lane) { return this.lanesX[lane] ?? this.textX; }
  top(row) { return this.rows.tops[row] * this.zoom - this.scroll; }
  rowHeight(row) { return this.rows.heights[row] * this.zoom; }
  middle(row) { return this.top(row) + this.rowHeight(row) / 2; }
  isLit(row) { return this.past ? this.past.has(row) : false; }
  shows(row) { return this.shown[row] === 1; }
  showsLane(lane) { return !this.hiddenLanes.has(lane); }

  /** Where an arrow begins and ends. The arrow of a message that does not arrive ends early. */
  ends(arrow) {
    const way = Math.sign(arrow.toLane - arrow.fromLane);
    const [x, y] = [this.x(arrow.fromLane) + way * arrow.fromEdge, this.middle(arrow.from)];
    const toX = this.x(arrow.toLane) - way * arrow.toEdge;
    if (!arrow.open) return [x, y, toX, this.middle(arrow.to)];
    // On the next lane, it would seem to have arrived there.
    const length = Math.min(Math.abs(toX - x), this.laneWidth) * 0.55;
    return [x, y, x + way * length, y + Math.min(12, Math.max(3, this.zoom * 0.5))];
  }

  /** Reserves a box for a label. Returns false if it would overlap an earlier one. */
  claim(left, y, width, height = 14) {
    const overlaps = (box) => left < box.left + box.width && box.left < left + width
      && Math.abs(y - box.y) < (height + box.height) / 2;
    if (this.labels.some(overlaps)) return false;
    this.labels.push({ left, y, width, height });
    return true;
  }

  /** Text on the lanes, readable on any background. Returns whether there was room for it. */
  label(words, x, y, color) {
    const { context } = this;
    const { width } = context.measureText(words);
    const share = { center: 0.5, right: 1 }[context.textAlign] ?? 0;
    if (!this.claim(x - width * share, y, width)) return false;
    context.lineWidth = 3;
    context.lineJoin = "round";
    context.strokeStyle = colors.page;
    context.strokeText(words, x, y);
    context.fillStyle = color;
    context.fillText(words, x, y);
    return true;
  }

  // Layout.

  resize() {
    const scale = this.scale ?? (window.devicePixelRatio || 1);
    const { clientWidth, clientHeight } = this.canvas;
    const isFirst = !this.height;
    const hadCursor = this.middle(this.cursor) < this.height;
    this.textScale = textScale();
    [this.width, this.height] = [clientWidth / this.textScale, clientHeight / this.textScale];
    this.canvas.width = Math.round(clientWidth * scale);
    this.canvas.height = Math.round(clientHeight * scale);
    this.context.setTransform(scale * this.textScale, 0, 0, scale * this.textScale, 0, 0);
    this.placeLanes();
    if (isFirst && clientHeight) this.reveal(this.cursor, OPENING_SHARE);
    else if (hadCursor && this.middle(this.cursor) > this.height - 20) this.reveal(this.cursor);
    // Paint immediately, because the canvas is empty now.
    this.paint();
  }

  placeLanes() {
    const isNarrow = this.isNarrow = this.width < 560;
    this.timeX = isNarrow ? 50 : 66;
    this.weights = this.subject.laneWeights(this.hiddenLanes);
    const { weights } = this;
    const sum = weights.reduce((total, weight) => total + weight, 0);
    const before = weights.map((_, lane) => this.subject.roomBefore?.(lane, isNarrow) ?? 0);
    const words = isNarrow ? 120 : this.subject.textRoom(this.width);
    const room = this.width - this.timeX - words - before.reduce((all, it) => all + it, 0);
    const widest = isNarrow ? 36 : this.subject.widestLane;
    this.laneWidth = Math.max(isNarrow ? 17 : 26, Math.min(widest, room / sum));
    let x = this.timeX + 6;
    this.lanesX = weights.map((weight, lane) => {
      x += before[lane];
      const middle = x + (weight * this.laneWidth) / 2;
      x += weight * this.laneWidth;
      return middle;
    });
    this.lanes = weights.length;
    this.textX = x + 10;
    this.font = `${isNarrow ? 12 : 13}px ${UI_FONT}`;
    this.smallFont = `600 12px ${UI_FONT}`;
    this.hatch = hatch(this.context);
    drawHeads(this);
    if (!this.width) return;
    this.rowLabels = new RowLabels(this);
    if (this.heightOf) this.relay(this.heightOf, this.cursor, false);
  }

  /** Lays the rows out again. `anchor` keeps its position on the screen. */
  relay(height, anchor = this.cursor, moves = true) {
    const y = this.middle(anchor);
    const before = this.rows.tops;
    this.heightOf = height;
    this.rows.lay(this.subject.times, (row) => {
      const own = height(row);
      const hasText = own > FOLDED && this.rowLabels;
      return hasText ? own + this.rowLabels.extraPixels(row) / ROW_PIXELS : own;
    });
    const after = this.rows.tops;
    this.finalTops = after;
    const keep = () => { this.scroll += this.middle(anchor) - y; };
    cancelAnimationFrame(this.moving);
    if (!moves || !before[this.rows.count] || !this.height || prefersStillness()) {
      keep();
      this.clamp();
      return this.draw();
    }
    const began = performance.now();
    const move = (now) => {
      const share = Math.min(1, Math.max(0, (now - began) / MOVE_MILLISECONDS));
      this.rows.tops = share < 1 ? between(before, after, 1 - (1 - share) ** 3) : after;
      keep();
      if (share < 1) this.moving = requestAnimationFrame(move);
      else this.clamp();
      this.paint();
    };
    move(began);
  }

  // Moves.

  clamp() {
    if (!this.height) return;
    const room = this.height - 2 * MARGIN_PIXELS;
    const least = Math.min(ROW_PIXELS, room / Math.max(1, this.rows.height));
    this.zoom = Math.max(least, Math.min(MOST_ROW_PIXELS, this.zoom));
    const most = this.rows.height * this.zoom - room - MARGIN_PIXELS;
    this.scroll = Math.max(-MARGIN_PIXELS, Math.min(most, this.scroll));
  }

  scrollBy(pixels) {
    this.scroll += pixels;
    this.clamp();
    this.draw();
  }

  zoomBy(factor, y = this.height / 2) {
    const place = (this.scroll + y) / this.zoom;
    this.zoom *= factor;
    this.clamp();
    this.scroll = place * this.zoom - y;
    this.clamp();
    this.draw();
  }

  /** Scrolls until a row is in view. `share` says where, if the row is not in view yet. */
  reveal(row, share = null) {
    if (!this.height) return;
    // Rows that are still moving would scroll back to their anchor.
    cancelAnimationFrame(this.moving);
    this.rows.tops = this.finalTops ?? this.rows.tops;
    const y = this.middle(row);
    if (share === null && y > 40 && y < this.height - 40) return this.draw();
    this.scroll += y - this.height * (share ?? (y < 40 ? 0.3 : 0.7));
    this.clamp();
    this.draw();
  }

  /** Paints before the next frame. */
  draw() {
    if (this.planned) return;
    this.planned = requestAnimationFrame(() => this.paint());
  }
}

const UI_FONT = "system-ui, -apple-system, 'Segoe UI', Roboto, 'Noto Sans', sans-serif";

/** A large screen enlarges everything by this factor (style.css). */
function textScale() {
  return Number(getComputedStyle(document.documentElement).getPropertyValue("--scale"));
}

function prefersStillness() {
  return matchMedia("(prefers-reduced-motion: reduce)").matches;
}

/** The pattern for crashed servers. */
function hatch(context) {
  const tile = document.createElement("canvas");
  tile.width = tile.height = 6;
  const pen = tile.getContext("2d");
  pen.strokeStyle = colors.soft;
  pen.lineWidth = 1.2;
  pen.beginPath();
  for (const shift of [-6, 0, 6]) {
    pen.moveTo(shift, 6);
    pen.lineTo(shift + 6, 0);
  }
  pen.stroke();
  return context.createPattern(tile, "repeat");
}
