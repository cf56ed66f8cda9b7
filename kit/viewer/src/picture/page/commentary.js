/* What the runner says about a run: the rows of its report, and the comments of its scenario. */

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
    const button = element("button", "", label);
    button.title = "Go to this event";
    button.onclick = () => {
      page.open(0);
      page.view.choose(row);
      page.view.chart.reveal(row, 0.6);
    };
    return [button, words];
  });
  page.byId("report").replaceChildren(...cells);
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
    const letter = "ABCDEFGHIJ"[this.sceneAt(row)?.cast.indexOf(server)];
    return letter ? `${letter} (${this.serverName(server)})` : this.serverName(server);
  },
});

function showCaption(box, run, row) {
  const scene = run.sceneAt(row);
  box.hidden = !scene;
  if (!scene || box.dataset.row === `${scene.begins}`) return;
  box.dataset.row = scene.begins;
  box.replaceChildren(element("b", "", run.text(scene.begins)), scene.comment);
}
