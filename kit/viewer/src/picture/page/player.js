/* The player: it moves the timeline's cursor through the film, and draws the ring at that cursor.
 * It never starts by itself. */

/** After a longer pause between two frames, as in a hidden tab, the film does not jump. */
const LONGEST_FRAME_SECONDS = 0.25;

class Player {
  constructor(view, page) {
    this.view = view;
    this.page = page;
    this.film = new Film(view.subject);
    this.position = 0;
    /** The request for the next frame, while the film plays. */
    this.playing = 0;
    const { groups } = view.subject;
    const choice = page.byId("group");
    choice.hidden = groups.length < 2;
    choice.append(...groups.map(({ name }) => element("option", "", name)));
    choice.onchange = () => this.seek(this.position, view.chart.cursor);
    page.byId("play").onclick = () => this.toggle();
    page.byId("rewind").onclick = () => view.rewind();
    page.byId("back").onclick = () => view.step(-1);
    page.byId("forward").onclick = () => view.step(1);
    // The row at the cursor may be of a hidden kind.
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
    this.position = this.film.positions[this.view.chart.cursor];
    this.draw();
  }

  toggle() {
    if (this.page.view !== this.view) return;
    if (!this.playing) return this.play();
    this.pause();
    this.view.lay(false);
  }

  play() {
    const { view, film, page } = this;
    const { data, service } = view.subject;
    // The page has opened at the failure, but the reader has yet to see what the scenario does.
    const isAtOpening = view.chart.past && view.chart.cursor === view.openedAt;
    if (data.film.scenes.length && isAtOpening) view.rewind();
    if (view.chart.past) view.choose(null);
    const story = film.positions[view.epilogue] ?? film.length;
    if (this.position === story || this.position >= film.length) view.rewind();
    // The film stops at a broken rule, so that the reader can predict the harm, and at a wrong
    // answer, which the test may notice much later.
    const rows = [page.data.broken, service?.wrong?.returned];
    const stops = [...rows.map((row) => film.positions[row]), story];
    const end = stops.find((stop) => this.position < stop) ?? film.length;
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
    page.byId("play").textContent = "Pause";
    // A screen reader could not keep up with the events. It still reads the captions.
    page.byId("event").ariaLive = "off";
  }

  pause() {
    cancelAnimationFrame(this.playing);
    this.playing = 0;
    this.page.byId("play").textContent = "Play";
    this.page.byId("event").ariaLive = "polite";
    this.page.byId("event").style.minHeight = "";
  }

  changeSpeed(by) {
    const speed = this.page.byId("speed");
    speed.selectedIndex = Math.max(0, Math.min(speed.length - 1, speed.selectedIndex + by));
  }

  seek(position, row = this.film.rowAt(position)) {
    const { chart } = this.view;
    this.position = position;
    if (row !== chart.cursor || this.group !== this.drawnGroup) {
      chart.cursor = row;
      chart.reveal(row);
      // While the film plays, the event's box never shrinks, so that the ring stays in its place.
      const box = this.page.byId("event");
      if (this.playing) box.style.minHeight = `${box.offsetHeight}px`;
      this.page.showRow(this.view);
    }
    this.draw();
  }

  draw() {
    const { film, page } = this;
    const row = this.view.chart.cursor;
    const position = prefersStillness() ? film.positions[row] : this.position;
    this.drawnGroup = this.group;
    drawRing(page.byId("ring"), film, this.group, row, position);
    showCaption(page.byId("caption"), film.run, row);
    const seek = page.byId("seek");
    seek.value = film.length ? (seek.max * this.position) / film.length : 0;
    seek.ariaValueText = `${film.run.clock(row)} s`;
  }
}
