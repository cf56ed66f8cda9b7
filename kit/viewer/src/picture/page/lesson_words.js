/* Simplifies the texts of an experiment's picture, before anything is drawn. */

/** The kinds of rows with which a test sets up its servers and clients. */
const START_UP_KINDS = /[tkfuldra]/g;

function simplify({ runs, history }) {
  for (const run of runs) {
    const start = run.film.scenes[0]?.[0] ?? 0;
    run.kinds = run.kinds.slice(0, start).replace(START_UP_KINDS, "b") + run.kinds.slice(start);
    run.words = run.words.map(withRoundTimes);
    if (run.groups) replaceLetters(run);
  }
  if (history?.reason) history.reason = withRoundTimes(history.reason);
}

function withRoundTimes(text) {
  return text.replace(/\b(\d+\.\d{4,}) ms\b/g, (_, time) => `${(time / 1000).toFixed(3)} s`);
}

/** With several groups, the letters pass from one group to another, and C is also the name of a
 * column. So each action names its servers as the columns do. */
function replaceLetters({ film, servers, texts, words }) {
  for (const [row, , cast] of film.scenes) {
    const [action] = words[texts[row]].split(";");
    const name = (letter) => servers[cast[LETTERS.indexOf(letter)]] ?? letter;
    words[texts[row]] = action.replace(/\b[A-J]\b/g, name);
    cast.length = 0;
  }
}
