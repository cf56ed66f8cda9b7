/* The diagnosis at the top of the page. It is one list, and selecting a line goes to its moment. */

/** A longer headline has smaller letters. */
const LONG_HEADLINE = 110;

/** A group of lines stays in one column unless that takes this many more pixels. */
const COST_OF_SPLIT_GROUP = 60;

function showDiagnosis(page, run, headline) {
  const title = page.byId("failure");
  title.append(...withCode(headline));
  title.classList.toggle("long", headline.length > LONG_HEADLINE);
  title.classList.toggle("passed", !page.hasFailed);
  const { diagnosis } = page.data.commentary;
  if (!diagnosis) return;
  const box = page.byId("diagnosis");
  const groups = [
    diagnosis.quotes.map(quoteElement),
    diagnosis.evidence.map((line) => lineElement(line, "")),
    diagnosis.remarks.map((line) => lineElement(line, "remark")),
  ];
  const options = groups.flat();
  const lines = [...diagnosis.quotes, ...diagnosis.evidence, ...diagnosis.remarks];
  // A quote stands for the moment at which its line ran, and the evidence for what that changed.
  const rowOf = (line) => (line.place ? run.rowAt(line.moment) : run.rowOfChange(line.moment));
  const rows = lines.map((line) => (run?.count ? rowOf(line) : -1));
  if (run?.count) {
    run.described = [...options, title]
      .map((line, at) => ({ line, row: rows[at] >= 0 ? rows[at] : run.failure }));
  }
  let selected = -1;
  const select = (chosen) => {
    selected = chosen;
    options.forEach((option, at) => { option.ariaSelected = at === chosen; });
    box.setAttribute("aria-activedescendant", options[chosen].id);
    options[chosen].scrollIntoView({ block: "nearest" });
    if (rows[chosen] >= 0) page.goTo(rows[chosen]);
  };
  options.forEach((option, at) => {
    Object.assign(option, { id: `line-${at}`, role: "option", ariaSelected: false });
    option.classList.toggle("moment", rows[at] >= 0);
    if (rows[at] >= 0) option.onclick = () => select(at);
  });
  fillColumns(box, groups);
  box.onkeydown = (event) => {
    const next = selected + { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!options[next]) return;
    event.preventDefault();
    select(next);
  };
}

/** Divides the lines into two columns of about the same height, if possible between two groups. */
function fillColumns(box, groups) {
  const lines = groups.flat();
  if (!lines.length) return;
  const [left, right] = [element("div", "", ...lines), element("div")];
  box.append(left, right);
  const heights = lines.map((line) => line.offsetHeight);
  const sum = (numbers) => numbers.reduce((all, it) => all + it, 0);
  const cost = (at) => Math.max(sum(heights.slice(0, at)), sum(heights.slice(at)))
    + (groups.some(([first]) => first === lines[at]) ? 0 : COST_OF_SPLIT_GROUP);
  const costs = lines.map((_, at) => cost(at + 1));
  right.append(...lines.slice(costs.indexOf(Math.min(...costs)) + 1));
}

function quoteElement({ place, code, label, is_cause: isCause }) {
  const heading = element("p", "", element("span", "", ...withCode(label)),
    element("code", "about", place));
  const lines = element("pre", "", code.join("\n"));
  return element("div", isCause ? "quote cause" : "quote", heading, lines);
}

function lineElement({ margin, text, moment, is_row: isRow }, className) {
  // The terminal aligns the columns of a table with blanks, which needs its font.
  const isOfTable = / {2}\S.* {2}\S/.test(text);
  if (isOfTable) return element("div", "line row", element("code", "", margin + text));
  // A line could break between the two characters of the terminal's arrow.
  const arrows = text.replaceAll(" -> ", " → ");
  const words = element("span", moment === "harm" ? "harm" : "", ...withCode(arrows));
  const label = margin.trim() ? element("span", "about", margin.trim()) : null;
  return element("div", `line ${isRow ? "row" : className}`, label, words);
}

/** The pieces of a text. What stands between two backticks is code. */
function withCode(text) {
  return text.split(/`([^`]+)`/).map((piece, at) => (at % 2 ? element("code", "", piece) : piece));
}

/** The rows that the diagnosis describes, in order. A wrong step has its own past instead. */
function storyRows(diagnosis, run) {
  if (!diagnosis || diagnosis.cause === "wrong_step") return [];
  const told = diagnosis.evidence.map(({ moment }) => run.rowAt(moment)).filter((row) => row >= 0);
  return [...told, ...run.rowsAroundPause()].sort((one, other) => one - other);
}
