/* The page's address holds the moment and the filters, so that a reload, Back and a copied link
 * return to them. */

/** These only move on from a moment, so Back skips them. */
const STEP_KEYS = /^(Arrow|Page|[ [\]+=0m-]$)/;

class Address {
  constructor(page) {
    this.page = page;
    this.opening = this.current();
    if (location.hash) this.restore();
    addEventListener("popstate", () => this.restore());
    // A key that is held down would change the address more often than browsers allow.
    addEventListener("keyup", ({ key, target }) =>
      this.update(!STEP_KEYS.test(key) && !target.matches("input")));
    addEventListener("change", ({ target }) => this.update(target.id !== "seek"));
    addEventListener("click", ({ target }) => this.update(!target.closest("#player, #more")));
  }

  current() {
    const { page } = this;
    const { view } = page;
    if (!view) return "";
    // A history has no such filters, but the reader may return to the timeline.
    const filtered = view.subject.states ? view : page.views[0].views[0];
    const values = {
      view: page.views.indexOf(page.shown),
      key: view.subject.key,
      row: view.chart.cursor,
      [view.showsStory ? "story" : "past"]: view.chosen,
      hide: [...filtered.hiddenKinds].sort().join(""),
      lanes: [...filtered.chart.hiddenLanes].join("-"),
      all: view.folds ? "" : 1,
      more: document.body.classList.contains("more") ? 1 : "",
      ...Object.fromEntries(["from", "to", "search"].map((id) => [id, page.byId(id).value])),
    };
    const isSet = ([name, value]) => (value ?? "") !== "" || (name === "key" && value === "");
    return new URLSearchParams(Object.entries(values).filter(isSet)).toString();
  }

  update(isJump) {
    const now = this.current();
    if (this.page.player?.playing || now === (location.hash.slice(1) || this.opening)) return;
    history[isJump ? "pushState" : "replaceState"](null, "", `#${now}`);
  }

  /** Ignores what does not fit this page, which may have been drawn again since. */
  restore() {
    const { page } = this;
    const values = new URLSearchParams(location.hash.slice(1) || this.opening);
    if (!values.has("row")) return;
    page.open(Number(values.get("view")));
    if (values.has("key") && page.view.subject.operations) page.showKey(values.get("key"));
    const { view } = page;
    const row = (name) => {
      const number = values.has(name) ? Number(values.get(name)) : NaN;
      return Number.isInteger(number) && number >= 0 && number < view.subject.count ? number : null;
    };
    for (const id of ["from", "to", "search"]) page.byId(id).value = values.get(id) ?? "";
    page.showMore(values.has("more"));
    const [timeline] = page.views[0].views;
    for (const each of view.subject.states ? page.shown.views : [timeline]) {
      each.hiddenKinds = new Set(values.get("hide") ?? "");
      each.chart.hiddenLanes = new Set(values.get("lanes")?.split("-").map(Number));
      each.folds = !values.has("all");
      if (each.chart.width) each.chart.placeLanes();
      each.filter();
    }
    page.showFilters();
    page.filterByTime();
    if (row("story") === null) view.choose(row("past"));
    else view.moveTo(row("story"));
    view.go(row("row") ?? view.chart.cursor);
    page.search.run();
  }
}
