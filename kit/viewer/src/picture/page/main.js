/* Reads the data, shows it, and keeps the parts of the page in step. */

/** A history and its events measure the same moment a little apart. */
const SAME_SECONDS = 1e-5;

const page = {
  byId: (id) => document.getElementById(id),

  start() {
    readColors();
    const data = JSON.parse(this.byId("data").textContent);
    this.data = data;
    const { commentary } = data;
    this.isLesson = commentary.is_lesson && data.runs[0]?.film.scenes.length > 0;
    if (this.isLesson) simplify(data);
    if (isFilm(data)) nameByLetters(data);
    document.body.classList.toggle("film", isFilm(data));
    const runs = data.runs.map((run) => new Run(run));
    const [run] = runs;
    run?.findMoments(data);
    for (const each of runs) each.comments = commentary.comments;
    document.body.classList.toggle("empty", !run?.count && !data.history);
    this.byId("test").textContent = commentary.name ?? run?.data.test ?? "A history of operations";
    this.byId("warning").textContent = commentary.warning;
    this.byId("about").textContent = run ? aboutRun(run, commentary.has_passed) : "";
    this.hasFailed = !commentary.has_passed
      && Boolean(commentary.diagnosis || data.failure || data.history?.reason);
    showDiagnosis(this, run, headline(data, run));
    this.byId("notices").replaceChildren(...data.notices.map((it) => element("li", "", it)));
    this.map = new RunMap(this.byId("map"));
    this.views = viewsOf(data, runs, this);
    if (run?.count) this.player = new Player(this.views[0].views[0], this);
    showHelp(this);
    this.showTabs();
    this.search = new Search(this);
    this.listen();
    listenToKeys(this);
    this.open(0);
    this.address = new Address(this);
    performance.mark("drawn");
  },

  showTabs() {
    const tabs = this.views.map(({ name }, at) => {
      const tab = element("button", "", name);
      tab.type = "button";
      tab.setAttribute("role", "tab");
      tab.onclick = () => this.open(at);
      return tab;
    });
    this.byId("views").replaceChildren(...(tabs.length > 1 ? tabs : []));
  },

  /** Shows one of the views: a chart, or two charts side by side. */
  open(at) {
    const shown = this.views[at];
    if (!shown) return;
    [...this.byId("views").children].forEach((tab, place) =>
      tab.setAttribute("aria-selected", String(place === at)));
    this.player?.pause();
    this.shown = shown;
    [this.view] = shown.views;
    this.byId("charts").replaceChildren(...shown.views.map((view) => view.chart.element));
    document.body.classList.toggle("beside", shown.views.length > 1);
    document.body.classList.toggle("history", !this.view.subject.states);
    this.showFilters();
    for (const view of shown.views) {
      if (view.isOpen) continue;
      view.isOpen = true;
      view.begin(this.hasFailed || !view.subject.states);
    }
    const isTimed = this.byId("from").value || this.byId("to").value;
    if (isTimed || this.view.window.some(Number.isFinite)) this.filterByTime();
    this.show(this.view);
    this.search.run();
  },

  showFilters() {
    if (this.view.subject.states) showKinds(this.byId("kinds"), this.shown.views);
    else showKeys(this.byId("kinds"), this);
    this.byId("fold").ariaPressed = this.view.folds;
  },

  /** Shows the history of another key. */
  showKey(key) {
    const { data, key: shown } = this.view.subject;
    if (key === shown || !data.operations.some((it) => it.key === key)) return;
    this.shown.views = [new View(new History(data, key), this)];
    this.open(this.views.indexOf(this.shown));
  },

  /** A time that cannot be read gets a message, and hides nothing. */
  filterByTime() {
    const fields = [this.byId("from"), this.byId("to")];
    const [from, to] = fields.map(({ value }) => (value.trim() ? secondsIn(value) : undefined));
    const problems = [from, to].map((it) => (Number.isNaN(it) ? "Write seconds, such as 1.5" : ""));
    if (from > to) problems[1] = "This time is before the first one";
    fields.forEach((field, at) => field.setCustomValidity(problems[at]));
    const isValid = fields.every((field) => field.validity.valid);
    for (const view of this.shown.views) {
      view.window = isValid ? [from ?? -Infinity, to ?? Infinity] : [-Infinity, Infinity];
      view.filter();
    }
  },

  /** Moves every view to the moment of a row of the timeline. */
  goTo(row) {
    const [{ subject: run }] = this.views[0].views;
    for (const view of this.views.flatMap(({ views }) => views)) {
      const { times, count } = view.subject;
      const atThatTime = Math.min(count - 1, lowerBound(times, run.times[row] - SAME_SECONDS));
      const ofClient = view.subject.rowOfOperation?.(run.service?.operationAt(row), run, row);
      view.opens = view.subject === run ? row : ofClient ?? atThatTime;
      if (view.isOpen) view.moveTo(view.opens);
    }
  },

  showMore(isShown) {
    document.body.classList.toggle("more", isShown);
    this.byId("more").ariaExpanded = isShown;
    for (const { chart } of this.views.flatMap(({ views }) => views)) chart.heads.inert = !isShown;
  },

  /** Updates the panel for the cursor of a view. */
  show(view) {
    const { subject, chart } = view;
    if (!subject.count || !this.shown.views.includes(view)) return;
    if (this.shown.views.length > 1) return this.showBoth();
    if (!subject.states) {
      showOperation(this.byId("event"), subject, chart.cursor);
      const isStated = this.byId("failure").textContent.includes(subject.data.reason);
      this.byId("state").replaceChildren(element("p", "", isStated ? "" : subject.data.reason));
    } else {
      this.showRow(view);
      this.player.follow();
    }
    this.search.mark();
  },

  /** While the film plays, the state may be that of a hidden row after the cursor. */
  showRow({ subject, chart }, row = chart.cursor) {
    // The table comes first. It measures its panel, which is slow after any change of the page.
    showState(this.byId("state"), subject, row, this.player.group);
    showEvent(this.byId("event"), subject, chart.cursor);
    this.byId("service").replaceChildren(...subject.service?.tablesAt(row) ?? []);
    // The table of clients may be below the screen.
    const { client, text, called, returned } = subject.service?.current ?? {};
    if (text && ![called, returned].includes(row)) {
      this.byId("event").append(element("p", "about", `for client ${client}: ${text}`));
    }
  },

  /** If there are two runs, shows only their states, because there is no room for more. */
  showBoth() {
    const tables = this.shown.views.map(({ subject, chart }) => {
      const box = element("div");
      this.byId("state").append(box);
      showState(box, subject, chart.cursor);
      return box;
    });
    this.byId("event").replaceChildren();
    this.byId("state").replaceChildren(...tables);
  },

  painted(view) {
    if (view === this.view) this.map.draw(view.chart);
  },

  hover(view, found, event) {
    const box = this.byId("hover");
    view.chart.canvas.style.cursor = found?.arrow ? "pointer" : "default";
    box.hidden = !found || event.pointerType === "touch";
    if (box.hidden) return;
    box.replaceChildren(...hoverLines(view.subject, found));
    const left = Math.min(event.clientX + 14, innerWidth - box.offsetWidth - 8);
    const top = Math.min(event.clientY + 14, innerHeight - box.offsetHeight - 8);
    box.style.transform = `translate(${left}px, ${top}px)`;
  },

  listen() {
    const each = (act) => this.shown.views.forEach(act);
    this.byId("more").onclick = () => this.showMore(!document.body.classList.contains("more"));
    const fold = this.byId("fold");
    fold.onclick = () => {
      const folds = fold.getAttribute("aria-pressed") !== "true";
      fold.setAttribute("aria-pressed", String(folds));
      each((view) => { view.folds = folds; view.lay(); });
    };
    for (const field of [this.byId("from"), this.byId("to")]) {
      field.onchange = () => this.filterByTime();
      // The message takes the focus, so it must not appear when the reader leaves the field.
      field.onkeyup = ({ key }) => key === "Enter" && field.reportValidity();
    }
    // A button that kept the focus after a click would take the space bar from the player.
    addEventListener("click", ({ target, detail }) => detail && target.closest("button")?.blur());
    matchMedia("(prefers-color-scheme: dark)").onchange = () => this.recolor();
    addEventListener("beforeprint", () => this.recolor(true));
    addEventListener("afterprint", () => this.recolor());
  },

  /** Paints everything again. On paper, the colours are light and the lines finer. */
  recolor(isForPaper = false) {
    document.documentElement.classList.toggle("paper", isForPaper);
    readColors();
    for (const { chart } of this.shown.views) {
      chart.scale = isForPaper ? 3 : undefined;
      chart.resize();
      if (isForPaper) chart.reveal(chart.cursor, 0.95);
      chart.paint();
    }
  },
};

/** Reads "1.5", "1,5", "1.5 s" or "1500 ms". Returns NaN for anything else. */
function secondsIn(text) {
  const [, number, unit] = text.trim().match(/^(\d*[.,]?\d+|\d+[.,]) *(m?s)?$/i) ?? [];
  return Number(number?.replace(",", ".")) / (unit?.length === 2 ? 1000 : 1);
}

function aboutRun(run, hasPassed) {
  const { seed, simulated } = run.data;
  const groups = run.groups.length > 1 ? ` in ${run.groups.length} groups` : "";
  const mode = simulated ? "simulated" : "real threads";
  const servers = run.servers === 1 ? "1 server" : `${run.servers} servers`;
  return `seed ${seed} · ${servers}${groups} · ${mode}${hasPassed ? " · passed" : ""}`;
}

function headline(data, run) {
  if (data.commentary.diagnosis) return data.commentary.diagnosis.headline;
  if (data.failure) return data.failure.split("\n", 1)[0];
  if (data.commentary.has_passed) return data.commentary.comments[0] || "This run passed.";
  if (data.history) return data.history.reason ?? `The history is ${data.history.verdict}.`;
  if (!run?.count) return "This file contains no events.";
  if (data.notices.length) return "The events shown contain no failure.";
  return "This run contains no failure.";
}

function viewsOf(data, runs, page) {
  const views = [];
  if (runs.length) {
    const view = new View(runs[0], page);
    view.story = storyRows(data.commentary.diagnosis, runs[0]);
    views.push({ name: "Timeline", views: [view] });
  }
  if (runs.length > 1) {
    const pair = runs.map((run) => new View(run, page));
    views.push({ name: "Compared with a run that passed", views: pair });
    bind(pair, data.parts);
  }
  if (data.history) {
    views.push({ name: "History", views: [new View(new History(data.history), page)] });
  }
  return views;
}

function hoverLines(subject, { row, arrow }) {
  const line = (at) => element("p", "", element("time", "", subject.clock(at)), subject.text(at));
  if (arrow) return arrow.rows.map(line);
  const thread = subject.thread?.(row);
  return [line(row), thread ? element("p", "about", thread) : null].filter(Boolean);
}

page.start();
