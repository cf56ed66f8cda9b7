/* What the runner says about a run: the rows of its report, and the comments of its scenario. */

const LETTERS = "ABCDEFGHIJ";

/** Shows the report above the chart. A row that describes an event has a button that goes there. */
function showReport(page, run) {
  const { report, wrong } = page.data.commentary;
  const cells = report.flatMap(([label, text, event], at) => {
    const isWrong = text === wrong;
    let row = isWrong ? run?.data.kinds.indexOf("w") ?? -1 : -1;
    if (event !== null && run) row = run.rowOf(event);
    const words = element("span", isWrong ? "bad" : "", text);
    const isRepeated = report[at - 1]?.[0] === label;
    if (row < 0) return [element("span", "about", isRepeated ? "" : label), words];
    return [buttonToRow(page, label, row), words];
  });
  page.byId("report").replaceChildren(...cells);
}

/** The rows of the report's story, in order. A wrong step says more than a story. */
function storyRows({ report, wrong }, run) {
  const events = wrong ? [] : report.map((row) => row[2]).filter((event) => event !== null);
  return events.map((event) => run.rowOf(event)).filter((row) => row >= 0);
}

function buttonToRow(page, label, row) {
  const button = element("button", "", label);
  button.title = "Go to this event";
  button.onclick = () => page.goTo(row);
  return button;
}

Object.assign(Run.prototype, {
  /** The comments of the scenario: its introduction, then one for each step. */
  comments: [],

  /** The row of an event, or -1. A step of the test has no row if it only announces the next. */
  rowOf(event) {
    const row = lowerBound(this.numbers, event);
    return this.numbers[row] === event || "fu".includes(this.kind(row)) ? row : -1;
  },

  /** The step of the scenario that is being played at a row, or its first step. */
  sceneAt(row) {
    const { scenes } = this.data.film;
    if (!scenes.length) return null;
    const [begins, number, cast] = scenes[Math.max(0, placeAt(scenes, row))];
    return { begins, cast, comment: this.comments[number] ?? "" };
  },

  /** The comment of the step that begins at a row, or nothing. */
  commentAt(row) {
    const scene = this.kind(row) === "t" ? this.sceneAt(row) : null;
    return scene?.begins === row ? scene.comment : "";
  },

  /** A server's name, after its letter in the scenario if it has one. */
  castName(server, row) {
    const letter = LETTERS[this.sceneAt(row)?.cast.indexOf(server)];
    const name = this.serverName(server);
    return letter && letter !== name ? `${letter} (${name})` : name;
  },
});

/** The film of a scenario file with one group. Its captions call the servers by their letters. */
function isFilm({ runs: [run], commentary }) {
  return commentary.comments.length > 0 && run?.film.scenes.length > 0 && !run.groups;
}

/** Calls the servers by their letters everywhere. Only the first step still says who is who. */
function nameByLetters(data) {
  const [{ servers, film, texts, words }] = data.runs;
  const [firstStep, , cast] = film.scenes[0];
  const whoIsWho = words[texts[firstStep]];
  const rename = (text) =>
    text?.replace(/\bS\d\b/g, (name) => LETTERS[cast.indexOf(servers.indexOf(name))] ?? name);
  for (const run of data.runs) {
    run.words = run.words.map((text) => (text === whoIsWho ? text : rename(text)));
    run.names = run.names.map(rename);
    run.servers = run.servers.map(rename);
  }
  const { commentary } = data;
  for (const row of commentary.report) row[1] = rename(row[1]);
  commentary.wrong = rename(commentary.wrong);
  if (commentary.harm) commentary.harm.what = rename(commentary.harm.what);
  if (commentary.lesson) {
    commentary.lesson.outcome = rename(commentary.lesson.outcome);
    commentary.lesson.cause = rename(commentary.lesson.cause);
  }
  data.failure = rename(data.failure);
  if (data.history) data.history.reason = rename(data.history.reason);
}

/** If a film plays on past a broken rule, offers both moments. */
function showMoments(page, run) {
  const { broken, commentary: { harm } } = page.data;
  if (!harm || page.lesson) return;
  const button = (label, row) => buttonToRow(page, `${label} at ${run.clock(row)} s`, row);
  page.byId("moments").append(button("Violation", broken), button("Harm", run.count - 1),
    element("b", "bad", harm.what.split("\n", 1)[0]));
}

function showCaption(box, run, row) {
  const scene = run.sceneAt(row);
  box.hidden = !scene;
  if (!scene || box.dataset.row === `${scene.begins}`) return;
  box.dataset.row = scene.begins;
  box.replaceChildren(element("b", "", run.text(scene.begins)), scene.comment);
}
