/* A view: a chart with its filters, its cursor and its selection. The panel shows what is at the
 * cursor. */

class View {
  constructor(subject, page) {
    this.page = page;
    this.subject = subject;
    this.hiddenKinds = new Set();
    this.window = [-Infinity, Infinity];
    this.folds = true;
    /** The rows that the diagnosis describes. */
    this.story = [];
    /** From this row on, a scenario that has passed only settles. */
    this.epilogue = Infinity;
    this.chart = new Chart(subject, {
      choose: (row) => {
        page.view = this;
        this.choose(row);
      },
      hover: (found, event) => this.page.hover(this, found, event),
      go: (row) => this.go(row),
      filter: () => this.filter(),
      paint: () => this.page.painted(this),
    });
    const heartbeats = subject.data.kinds?.split("h").length - 1;
    if (heartbeats > FEW_HEARTBEATS) this.hiddenKinds.add("h");
    this.hiddenKinds.add("p");
    this.hiddenKinds.add("b");
    // Raft's log lines would bury the few operations of an experiment's clients.
    if (page.isLesson && subject.service) this.hiddenKinds.add("l");
    // The scenario of a service is about its clients, so Raft's details begin hidden.
    if (subject.isServiceScenario) {
      for (const kind of subject.groups.length > 1 ? "hrdve" : "hrd") this.hiddenKinds.add(kind);
    }
  }

  /** Shows the rows that pass the filters. */
  filter(moves = true) {
    const { chart, subject } = this;
    const [from, to] = this.window;
    for (let row = 0; row < subject.count; row += 1) {
      const time = subject.times[row];
      const isShown = !this.hiddenKinds.has(subject.kind(row)) && time >= from && time <= to
        && !chart.hiddenLanes.has(subject.lane(row)) && !subject.echoes?.includes(row);
      chart.shown[row] = isShown ? 1 : 0;
    }
    this.lay(moves);
    if (this === this.page.player?.view) this.page.player.refilter();
  }

  lay(moves = true) {
    const { chart } = this;
    const hidesOthers = chart.past && this.folds;
    for (let row = 0; row < this.subject.count; row += 1) chart.levels[row] = levelOf(chart, row);
    chart.relay((row) => {
      if (chart.isLit(row) || row === chart.cursor) return 1;
      if (!chart.shows(row)) return 0;
      const isEpilogue = row > this.epilogue && this.folds;
      if (!(hidesOthers || isEpilogue) || ALWAYS_SHOWN.includes(this.subject.kind(row))) return 1;
      // The rows of a story should fit the screen together.
      const isInStory = this.showsStory && row > this.story[0];
      return chart.levels[row] === LEVEL.step && !isInStory ? FOLDED_STEP : FOLDED;
    }, chart.cursor, moves);
  }

  /** Goes to a row, and shows the state at that row. */
  go(row) {
    const { chart } = this;
    chart.cursor = row;
    if (chart.rows.heights[row] <= FOLDED) this.lay(false);
    chart.reveal(row);
    this.page.show(this);
  }

  /** Goes to the first row, or past the start-up and the times that are hidden. */
  rewind() {
    const { data, times, count } = this.subject;
    const first = this.hiddenKinds.has("b") ? (data.kinds ?? "").lastIndexOf("b") + 1 : 0;
    this.go(Math.min(count - 1, Math.max(first, lowerBound(times, this.window[0]))));
  }

  /** Goes to the next or the previous row that passes the filters, or else to any. */
  step(by) {
    const { chart, subject } = this;
    const isRow = (row) => row >= 0 && row < subject.count;
    if (!isRow(chart.cursor + by)) return;
    let row = chart.cursor + by;
    // Even a hidden row may have changed the state from which a wrong transition began.
    const isExact = by < 0 && subject.kind(chart.cursor) === "w";
    while (!isExact && isRow(row) && !chart.isLit(row) && !chart.shows(row)) row += by;
    this.go(isRow(row) ? row : chart.cursor + by);
  }

  stop(by) {
    const { stops } = this.subject;
    const { cursor } = this.chart;
    const next = by > 0 ? stops.find((row) => row > cursor) : stops.findLast((row) => row < cursor);
    if (next !== undefined) this.go(next);
  }

  /** Highlights what led to a row. Without a row, nothing is highlighted. */
  choose(row) {
    const { chart, subject } = this;
    if (row !== null) chart.cursor = row;
    this.chosen = row;
    this.showsStory = false;
    chart.past = row === null || !subject.causes ? null : pastOf(subject, row);
    if (chart.past) {
      // A wrong step may show only in the reply to the request that it handles.
      const rows = subject.kind(row) === "w" ? subject.causes(row) : [row];
      for (const other of rows.flatMap((it) => callOf(subject, it))) {
        if (!chart.past.has(other)) chart.past.set(other, 1);
      }
      const isStartUp = (other) => other !== row && subject.kind(other) === "b";
      for (const other of [...chart.past.keys()].filter(isStartUp)) chart.past.delete(other);
      if (this === this.page.player?.view) this.page.player.selectGroupOf(row);
    }
    this.lay();
    this.page.show(this);
  }

  get failure() {
    const last = this.subject.stops.findLast((row) => this.subject.kind(row) === "x");
    return this.subject.harm ?? last ?? this.subject.count - 1;
  }

  /** A failure opens at its cause, and a film at its harm. A story without a cause opens at its
   * last row, which may be long before the test gave up. */
  get opening() {
    const { subject, story } = this;
    const cause = subject.causeRows?.at(-1) ?? this.failure;
    if (Number.isInteger(subject.broken)) return subject.harm;
    return subject.kind(cause) === "x" && story.length ? story.at(-1) : cause;
  }

  /** Any run that has not failed opens at its start. */
  begin(hasFailed) {
    const { chart, subject } = this;
    if (!hasFailed) {
      const { scenes } = subject.data.film;
      this.epilogue = scenes.find((scene) => !scene[1])?.[0] ?? Infinity;
      chart.cursor = scenes[0]?.[0] ?? 0;
    }
    this.filter(false);
    if (!hasFailed || !subject.count) return;
    this.openedAt = this.opens ?? this.opening;
    this.moveTo(this.openedAt);
  }

  /** Goes to a row, and highlights the story if the row is a part of it, or else the row's past. */
  moveTo(row) {
    const { chart, story, subject } = this;
    this.choose(row);
    const isWrongResult = row === subject.service?.wrong?.returned;
    const isTold = story.includes(row) || subject.isCause(row) || isWrongResult;
    if (story.length && isTold) {
      const rows = [...story, row].flatMap((it) => [it, ...callOf(subject, it)]);
      chart.past = new Map(rows.map((it) => [it, it === row ? 0 : 1]));
      this.showsStory = true;
      this.lay(false);
    }
    chart.reveal(row, row === story[0] ? 1 - OPENING_SHARE : OPENING_SHARE);
  }
}
