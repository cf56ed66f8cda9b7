/* The search. It finds a row by its time, its thread, its text, and what the diagnosis says about
 * it. It marks the matches in the chart, in the diagnosis and in the panel. */

class Search {
  constructor(page) {
    this.page = page;
    this.field = page.byId("search");
    this.field.oninput = () => this.run();
    this.field.onkeydown = ({ key, shiftKey }) => {
      if (key === "Enter") this.next(shiftKey ? -1 : 1);
      if (key !== "Escape") return;
      this.field.value = "";
      this.run();
    };
  }

  get wanted() { return comparable(this.field.value); }

  run() {
    const { page, wanted } = this;
    for (const { chart, subject } of page.shown?.views ?? []) {
      chart.hits = [];
      if (wanted) subject.searched ??= this.textsOf(subject);
      for (let row = 0; wanted && row < subject.count; row += 1) {
        if (subject.searched[row].includes(wanted)) chart.hits.push(row);
      }
      chart.draw();
    }
    this.mark();
  }

  textsOf(subject) {
    const texts = Array.from({ length: subject.count }, (_, row) => {
      const whole = subject.whole?.(row) ?? subject.text(row);
      const words = [subject.label(row), whole, subject.thread?.(row), subject.commentAt?.(row)];
      const number = subject.numbers && `event ${subject.numbers[row]}`;
      return [subject.clock(row), subject.clock(row, true), number, ...words].join("\n");
    });
    for (const { row, line } of subject.described ?? []) texts[row] += `\n${line.textContent}`;
    return texts.map(comparable);
  }

  next(by) {
    const { view } = this.page;
    const { hits, cursor } = view.chart;
    const next = by > 0 ? hits.find((row) => row > cursor) ?? hits[0]
      : hits.findLast((row) => row < cursor) ?? hits.at(-1);
    if (next !== undefined) view.go(next);
  }

  /** Counts the matches, and marks them outside the chart. */
  mark() {
    const { page, wanted } = this;
    const { hits = [], cursor } = page.view?.chart ?? {};
    const [at, all] = [hits.indexOf(cursor) + 1, hits.length].map((it) => it.toLocaleString("en"));
    const count = at === "0" ? `${all} found` : `${at} of ${all}`;
    page.byId("found").textContent = wanted ? count : "";
    const ranges = wanted ? ["failure", "diagnosis", "panel"].flatMap((id) =>
      rangesOf(wanted, page.byId(id))) : [];
    CSS.highlights?.set("found", new Highlight(...ranges));
  }
}

/** A keyboard has no arrow. */
function comparable(text) { return text.trim().toLowerCase().replaceAll("->", "→"); }

function rangesOf(wanted, box) {
  const ranges = [];
  const texts = document.createTreeWalker(box, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const node = texts.currentNode;
    const text = node.data.toLowerCase();
    for (let at = text.indexOf(wanted); at >= 0; at = text.indexOf(wanted, at + wanted.length)) {
      const range = new Range();
      range.setStart(node, Math.min(at, node.length));
      range.setEnd(node, Math.min(at + wanted.length, node.length));
      ranges.push(range);
    }
  }
  return ranges;
}
