/* The picture of an experiment. It opens at the harm: one sentence, and then the table that shows
 * the damage. The test's report is folded. Only the page of an experiment has this file. */

class Lesson {
  constructor(page, run) {
    this.page = page;
    this.run = run;
    /** The test may notice a wrong answer much later than the client gets it. */
    this.harm = run.service?.wrong?.returned ?? run.count - 1;
    // Raft's log lines would bury the few operations of the clients.
    if (run.service) page.player.view.hiddenKinds.add("l");
  }

  begin() {
    const { page } = this;
    this.showOutcome();
    if (!page.hasFailed) return;
    document.body.classList.add("harmed");
    this.showMoments();
    this.foldReport();
    const table = page.byId(this.run.service ? "service" : "state");
    page.byId("stage").prepend(table);
    page.byId("ring").after(page.byId("event"));
    page.byId("map").before(page.byId("panel"));
    this.goToHarm();
    // The table grows during the film, which would move the caption below it.
    table.style.minHeight = `${table.offsetHeight}px`;
  }

  showOutcome() {
    const { page } = this;
    const { lesson, comments } = page.data.commentary;
    const title = page.byId("failure");
    title.textContent = lesson.outcome;
    const rule = lesson.expected ? `Expected: ${lesson.expected}` : comments[0];
    title.after(element("p", "rule", rule));
  }

  showMoments() {
    const { page, run } = this;
    const { broken, commentary } = page.data;
    const harm = element("button", "", `Harm at ${run.clock(this.harm)} s`);
    harm.onclick = () => this.goToHarm();
    page.byId("moments").append(harm);
    if (broken === null) return;
    const violation = buttonToRow(page, `Violation at ${run.clock(broken)} s`, broken);
    page.byId("moments").append(violation, element("span", "", commentary.lesson.cause));
  }

  foldReport() {
    const { page } = this;
    const report = page.byId("report");
    report.prepend(element("span", "about", "what"), element("span", "", page.data.failure));
    const summary = element("summary", "", "The test's report");
    page.byId("middle").prepend(element("details", "", summary, report));
  }

  goToHarm() {
    const { page, run, harm } = this;
    for (const { views: [view] } of page.views) {
      view.chart.cursor = view.subject === run ? harm : view.failure;
    }
    page.goTo(harm);
    const { view } = page;
    view.openedAt = harm;
    const rows = run.service ? this.rowsOfClients() : [...view.chart.past.keys()];
    const lit = rows.filter((row) => row < harm && run.kind(row) !== "b");
    view.chart.past = new Map([[harm, 0], ...lit.map((row) => [row, 1])]);
    view.lay(false);
    view.chart.reveal(harm, 0.9);
  }

  /** The messages that carried a wrong answer explain little. The earlier operations do. */
  rowsOfClients() {
    const { operations, wrong } = this.run.service;
    const related = operations.filter(({ key }) => !wrong || key === wrong.key);
    const rows = related.flatMap(({ called, returned }) => [called, returned ?? called]);
    const lost = this.run.arrows.find(({ kind, isReply, why }) => kind === "c" && isReply && why);
    return [...rows, ...this.page.view.story, ...lost?.rows ?? []];
  }

  /** The harm may name a command, so a reader could take the number in an entry for one. */
  legendAt(row) {
    const hasEntries = this.run.states.some((state) => lastIndex(logAt(state, row)) > 0);
    if (!this.page.hasFailed || !hasEntries) return "";
    const index = this.run.data.film.damaged_index;
    const mark = index && row >= this.harm ? `. ✕ marks each entry at index ${index}` : "";
    return `. The number in a log entry is its term${mark}`;
  }

  /** At the harm, marks a server's damaged entry, or its role if its term has another leader. */
  markDamage(line, { run, server, row, columns }) {
    if (run !== this.run || !this.page.hasFailed || row < this.harm) return;
    if (run.groups.length > 1) return;
    const index = run.data.film.damaged_index;
    const place = columns.findIndex(({ first, last }) => first <= index && index <= last);
    const entry = line.querySelectorAll(".cell")[place];
    if (entry?.firstChild) entry.classList.add("damaged");
    const ledTerms = run.states.map(({ role, term }) =>
      valueAt(role, row, FOLLOWER) === LEADER && valueAt(term, row, 0));
    const leaders = ledTerms.filter((term) => term && term === ledTerms[server]);
    if (leaders.length > 1) line.querySelector(".role")?.classList.add("damaged");
  }
}
