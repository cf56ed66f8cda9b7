/* The steps of a scenario: their comments, and the letters by which they call the servers. */

const LETTERS = "ABCDEFGHIJ";
const SERVER_NAME = /\bS\d\b/g;

Object.assign(Run.prototype, {
  /** The comments of the scenario: its introduction, then one for each step. */
  comments: [],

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
    const name = (this.data.givenNames ?? this.data.servers)[server];
    return letter ? `${letter} (${name})` : name;
  },
});

/** The film of a scenario file with one group. Its captions call the servers by their letters. */
function isFilm({ runs: [run], commentary }) {
  return commentary.comments.length > 0 && run?.film.scenes.length > 0 && !run.groups;
}

/** Calls the servers by their letters in the rows. The diagnosis and the headings use both
 * names. */
function nameByLetters(data) {
  const [{ servers, film, texts, words }] = data.runs;
  const [firstStep, , cast] = film.scenes[0];
  const whoIsWho = words[texts[firstStep]];
  const letterOf = (name) => LETTERS[cast.indexOf(servers.indexOf(name))];
  const rename = (text) => text.replace(SERVER_NAME, (name) => letterOf(name) ?? name);
  for (const run of data.runs) {
    run.words = run.words.map((text) => (text === whoIsWho ? text : rename(text)));
    run.names = run.names.map(rename);
    run.givenNames = run.servers;
    run.servers = run.servers.map(rename);
  }
  const both = (name) => (letterOf(name) ? `${letterOf(name)} (${name})` : name);
  const { diagnosis } = data.commentary;
  if (!diagnosis) return;
  diagnosis.headline = diagnosis.headline.replace(SERVER_NAME, both);
  for (const line of [...diagnosis.evidence, ...diagnosis.remarks]) {
    line.text = line.text.replace(SERVER_NAME, both);
  }
}

function showCaption(box, run, row) {
  const scene = run.sceneAt(row);
  box.hidden = !scene;
  if (!scene || box.dataset.row === `${scene.begins}`) return;
  box.dataset.row = scene.begins;
  box.replaceChildren(element("b", "", run.text(scene.begins)), scene.comment);
}
