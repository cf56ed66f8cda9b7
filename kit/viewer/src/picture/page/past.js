/* Finds what led to an event: its causes, their causes, and so on. */

/** The largest number of events that are highlighted, besides the direct causes. The events that
 * are the fewest steps away come first. */
const LIT = 60;

/** For each row that led to this row: the number of steps between them. The row itself has 0. */
function pastOf(run, row, limit = LIT + run.causes(row).length) {
  const steps = new Map([[row, 0]]);
  const open = [row];
  for (const next of open) {
    for (const cause of run.causes(next).sort((one, other) => other - one)) {
      if (steps.size >= limit) return steps;
      if (steps.has(cause)) continue;
      steps.set(cause, steps.get(next) + 1);
      open.push(cause);
    }
  }
  return steps;
}

/** The other events of a message's call: a request and its reply belong together. */
function callOf(run, row) {
  for (const arrow of run.arrowsBetween(row, row)) {
    if (arrow.rows.includes(row)) return arrow.rows;
  }
  return [];
}
