/* The player: it moves the timeline's cursor through the film, and draws the ring at that cursor.
 * It never starts by itself. */

/** After a longer pause between two frames, as in a hidden tab, the film does not jump. */
const LONGEST_FRAME_SECONDS = 0.25;

/** So many moments of the film show how much room the text above the ring will need. */
const RING_SAMPLES = 24;

class Player {
  constructor(view, page) {
    this.view = view;
    this.page = page;
    this.film = new Film(view.subject, () => true);
    this.position = 0;
    /** The row that the film has reached. The cursor stays at the last one that is shown. */
    this.row = 0;
    /** The request for the next frame, while the film plays. */
    this.playing = 0;
    const { groups } = view.subject;
    const choice = page.byId("group");
    choice.hidden = groups.length < 2;
    choice.append(...groups.map(({ name }) => element("option", "", name)));
    choice.onchange = () => this.seek(this.position, this.row);
    page.byId("play").onclick = () => this.toggle();
    page.byId("rewind").onclick = () => view.rewind();
    page.byId("back").onclick = () => view.step(-1);
    page.byId("forward").onclick = () => view.step(1);
    // The row at the cursor may be folded.
    page.byId("seek").onchange = () => view.lay(false);
    page.byId("seek").oninput = ({ target }) =>
      this.seek((this.film.length * target.value) / target.max);
  }

  get group() { return this.view.subject.groups[this.page.byId("group").selectedIndex]; }

  /** Selects the group in which a row happened, or else the nearest of its causes. */
  selectGroupOf(row) {
    const run = this.view.subject;
    const lanes = [...pastOf(run, row).keys()].map((it) => run.lane(it) - FIRST_SERVER_LANE);
    const server = lanes.find((it) => it >= 0);
    const group = run.groups.findLast(({ first }) => first <= server);
    if (group) this.page.byId("group").selectedIndex = group.place;
  }

  /** Follows a cursor that the reader has moved. */
  follow() {
    this.pause();
    this.row = this.view.chart.cursor;
    this.position = this.film.positions[this.row];
    this.ringTop = 0;
    this.holdRing();
    this.draw();
  }

  /** The film neither shows a hidden message, nor slows down for it. */
  refilter() {
    const { chart, subject, hiddenKinds } = this.view;
    const isShown = ({ kind, fromLane, toLane }) =>
      !hiddenKinds.has(kind) && chart.showsLane(fromLane) && chart.showsLane(toLane);
    const wasPlaying = this.playing;
    this.pause();
    this.film = new Film(subject, isShown);
    this.position = this.film.positions[this.row];
    if (this.drawnGroup) this.draw();
    if (wasPlaying) this.play();
  }

  /** The text above the ring changes its height. While the film plays, the ring stays below the
   * lowest place that it has needed. */
  holdRing() {
    const ring = this.page.byId("ring");
    ring.style.translate = "";
    if (!this.playing) return;
    const panel = this.page.byId("panel");
    const top = (ring.getBoundingClientRect().top - panel.getBoundingClientRect().top) / textScale()
      + panel.scrollTop;
    this.ringTop = Math.max(this.ringTop, top);
    ring.style.translate = `0 ${this.ringTop - top}px`;
  }

  toggle() {
    if (this.page.view !== this.view) return;
    if (!this.playing) return this.play();
    this.pause();
    this.view.lay(false);
    this.page.address.update(false);
  }

  play() {
    const { view, film, page } = this;
    const { data, service } = view.subject;
    // The page has opened at the failure, but the reader has yet to see what the scenario does.
    const isAtOpening = view.chart.past && view.chart.cursor === view.openedAt;
    if (data.film.scenes.length && isAtOpening) view.rewind();
    if (view.chart.past) view.choose(null);
    const story = film.positions[view.epilogue] ?? film.length;
    const last = film.positions[lowerBound(film.run.times, view.window[1])] ?? film.length;
    const isEarly = film.run.times[this.row] < view.window[0];
    if (this.position === story || this.position >= last || isEarly) view.rewind();
    // The film stops at a broken rule, so that the reader can predict the harm, and at a wrong
    // answer, which the test may notice much later.
    const rows = [page.data.broken, service?.wrong?.returned];
    const stops = [...rows.map((row) => film.positions[row]), story];
    const end = Math.min(last, stops.find((stop) => this.position < stop) ?? last);
    let before;
    const frame = (now) => {
      const seconds = Math.min(LONGEST_FRAME_SECONDS, (now - (before ?? now)) / 1000);
      before = now;
      this.playing = requestAnimationFrame(frame);
      this.seek(Math.min(end, this.position + seconds * page.byId("speed").value));
      if (this.position !== end) return;
      this.seek(end, rows[stops.indexOf(end)]);
      this.toggle();
    };
    this.playing = requestAnimationFrame(frame);
    for (let sample = 0; sample <= RING_SAMPLES; sample += 1) {
      const row = film.rowAt(end + ((this.position - end) * sample) / RING_SAMPLES);
      page.showRow(view, row);
      showCaption(page.byId("caption"), film.run, row);
      this.holdRing();
    }
    page.byId("play").textContent = "Pause";
    // A screen reader could not keep up with the events. It still reads the captions.
    page.byId("event").ariaLive = "off";
  }

  pause() {
    cancelAnimationFrame(this.playing);
    this.playing = 0;
    this.page.byId("play").textContent = "Play";
    this.page.byId("event").ariaLive = "polite";
  }

  changeSpeed(by) {
    const speed = this.page.byId("speed");
    speed.selectedIndex = Math.max(0, Math.min(speed.length - 1, speed.selectedIndex + by));
  }

  seek(position, row = this.film.rowAt(position)) {
    const { chart } = this.view;
    this.position = position;
    if (row !== this.row || this.group !== this.drawnGroup) {
      this.row = row;
      const shown = chart.shown.lastIndexOf(1, row);
      chart.cursor = shown < 0 ? row : shown;
      chart.reveal(chart.cursor);
      this.page.showRow(this.view, row);
    }
    this.draw();
  }

  draw() {
    const { film, page, row } = this;
    const position = prefersStillness() ? film.positions[row] : this.position;
    this.drawnGroup = this.group;
    drawRing(page.byId("ring"), film, this.group, row, position);
    showCaption(page.byId("caption"), film.run, row);
    if (this.playing) this.holdRing();
    page.byId("back").ariaDisabled = this.view.chart.cursor === 0;
    page.byId("forward").ariaDisabled = this.view.chart.cursor === film.run.count - 1;
    const seek = page.byId("seek");
    seek.value = film.length ? (seek.max * this.position) / film.length : 0;
    seek.ariaValueText = `${film.run.clock(row)} s`;
  }
}
