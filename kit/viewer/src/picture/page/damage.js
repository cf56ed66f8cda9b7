/* What the table of states marks once a run has come to its harm. */

function isHarmed(run, row) {
  return run.causeRows.length > 0 && row >= run.harm && run.groups.length === 1;
}

/** The harm may name a command, so a reader could take the number in an entry for one. */
function legendAt(run, row) {
  const hasEntries = run.states.some((state) => lastIndex(logAt(state, row)) > 0);
  if (!hasEntries) return "";
  const index = run.data.film.damaged_index;
  const mark = index && isHarmed(run, row) ? `. Index ${index} is framed` : "";
  return `. Each entry shows its term${mark}`;
}

/** Marks a server's damaged entry, or its role if its term has another leader. */
function markDamage(line, { run, server, row, columns }) {
  if (!isHarmed(run, row)) return;
  const index = run.data.film.damaged_index;
  const place = columns.findIndex(({ first, last }) => first <= index && index <= last);
  const entry = line.querySelectorAll(".cell")[place];
  if (entry?.firstChild) entry.classList.add("damaged");
  const ledTerms = run.states.map(({ role, term }) =>
    valueAt(role, row, FOLLOWER) === LEADER && valueAt(term, row, 0));
  const leaders = ledTerms.filter((term) => term && term === ledTerms[server]);
  if (leaders.length > 1) line.querySelector(".role")?.classList.add("damaged");
}
