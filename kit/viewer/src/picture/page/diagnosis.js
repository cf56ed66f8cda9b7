/* The diagnosis at the top of the page. It is one list, and selecting a line goes to its moment. */

/** A longer headline has smaller letters. */
const LONG_HEADLINE = 110;

function showDiagnosis(page, run, headline) {
  const title = page.byId("failure");
  title.append(...withCode(headline));
  title.classList.toggle("long", headline.length > LONG_HEADLINE);
  title.classList.toggle("passed", !page.hasFailed);
  const { diagnosis } = page.data.commentary;
  if (!diagnosis) return;
  const box = page.byId("diagnosis");
  const choices = [];
  const select = (chosen) => {
    for (const { option } of choices) option.ariaSelected = option === chosen.option;
    box.setAttribute("aria-activedescendant", chosen.option.id);
    chosen.option.scrollIntoView({ block: "nearest" });
    page.goTo(chosen.row);
  };
  const optionOf = (draw) => (line) => {
    const choice = { option: draw(line), row: run?.count ? run.rowAt(line.moment) : -1 };
    const { option } = choice;
    option.role = "option";
    if (choice.row < 0) return Object.assign(option, { ariaDisabled: true });
    choices.push(choice);
    const id = `line-${choices.length}`;
    return Object.assign(option, { id, ariaSelected: false, onclick: () => select(choice) });
  };
  const quotes = diagnosis.quotes.map(optionOf(quoteElement));
  const evidence = diagnosis.evidence.map(optionOf((line) => lineElement(line, "")));
  const remarks = diagnosis.remarks.map(optionOf((line) => lineElement(line, "remark")));
  // A story needs the wider column.
  const isStory = !quotes.length || evidence.length > 3;
  const [wide, rest] = isStory ? [evidence, quotes] : [quotes, evidence];
  const columns = [wide, [...rest, ...remarks]];
  box.append(...columns.filter((it) => it.length).map((lines) => element("div", "", ...lines)));
  const inOrder = columns.flat().flatMap((line) => choices.filter((it) => it.option === line));
  box.onkeydown = (event) => {
    const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const next = inOrder[inOrder.findIndex((it) => it.option.ariaSelected === "true") + by];
    if (!next) return;
    event.preventDefault();
    select(next);
  };
}

function quoteElement({ place, code, label, is_cause: isCause }) {
  const heading = element("p", "", element("span", "", ...withCode(label)),
    element("code", "about", place));
  const lines = element("pre", "", code.join("\n"));
  return element("div", isCause ? "quote cause" : "quote", heading, lines);
}

function lineElement({ margin, text, moment }, className) {
  // A line could break between the two characters of the terminal's arrow.
  const arrows = text.replaceAll(" -> ", " → ");
  const words = element("span", moment === "harm" ? "harm" : "", ...withCode(arrows));
  const label = margin ? element("span", "about", margin) : null;
  return element("div", `line ${className}`, label, words);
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
