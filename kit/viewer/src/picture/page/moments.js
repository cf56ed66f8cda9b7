/* The rows at which the moments of a diagnosis are (kit/viewer/src/picture/diagnosis.rs). */

Object.assign(Run.prototype, {
  /** The rows of a paused thread: before the pause, perhaps during it, and after it. */
  pause: [],

  /** The rows that the headline describes. Only these are red. */
  causeRows: [],

  /** The rows of violations that only follow from the failure. They are not shown. */
  echoes: [],

  isCause(row) { return this.causeRows.includes(row); },

  /** Finds the failure, its harm and its cause. */
  findMoments({ broken, wrong_result: wrongResult, commentary: { diagnosis } }) {
    const violations = this.stops.filter((row) => this.kind(row) === "x");
    // One mistake may break several rules at once. The test fails for the first of them.
    const isAtEnd = (row) => row !== broken && this.times[row] === this.times[violations.at(-1)];
    const atEnd = diagnosis ? violations.filter(isAtEnd) : [];
    const violation = atEnd[0] ?? violations.at(-1) ?? -1;
    this.violation = violation;
    this.echoes = atEnd.slice(1);
    this.stops = this.stops.filter((row) => !this.echoes.includes(row));
    this.broken = broken;
    this.pause = this.stops.filter((row) => this.kind(row) === "z");
    this.harm = wrongResult ?? (violation < 0 ? this.count - 1 : violation);
    this.failure = broken ?? this.harm;
    const moment = diagnosis?.cause ?? "wrong_step";
    const row = this.rowAt(moment);
    // If the events end early, the last one may have nothing to do with the failure.
    if (row < 0 || moment === "failure") this.causeRows = violation < 0 ? [] : [this.failure];
    else this.causeRows = this.kind(row) === "z" ? this.pause : [row];
  },

  /** The row of a moment, or -1. */
  rowAt(moment) {
    if (moment?.event !== undefined) return this.rowOf(moment.event);
    const rows = {
      failure: this.failure,
      harm: this.harm,
      wrong_step: this.stops.find((row) => this.kind(row) === "w"),
      before_pause: this.pause[0],
      during_pause: this.pause.at(-2),
      after_pause: this.pause.at(-1),
    };
    return rows[moment] ?? -1;
  },

  /** The row of an event, or -1. A step of the test has no row if it only announces the next. */
  rowOf(event) {
    const row = lowerBound(this.numbers, event);
    return this.numbers[row] === event || "fu".includes(this.kind(row)) ? row : -1;
  },

  /** Whether the top of the page says what a row says. */
  isStated(row) {
    return this.isCause(row) || row === this.violation || row === this.broken;
  },

  /** The text beside a row. The panel and the pointer show all of it. */
  label(row) {
    // The mark of a pause is in its server's lane, and the text begins with the mark's number.
    if (this.kind(row) === "z") return this.data.words[this.data.texts[row]].trim();
    if (this.kind(row) !== "x" || !this.isStated(row)) return brief(this.text(row));
    if (row === this.broken) return "the test would fail here, but the run plays on";
    if (!Number.isInteger(this.broken)) return "the test fails";
    return row === this.harm ? "the harm" : "the test notices the harm";
  },

  /** The rows of the pause, each with the change that it has made and the message for it. */
  rowsAroundPause() {
    return this.pause.flatMap((row) => {
      const change = this.changeAfter(row);
      return change === row ? [row] : [row, change, ...this.causes(change)];
    });
  },

  /** Like `rowAt`, but a moment of the pause includes the change that its thread has made. */
  rowOfChange(moment) {
    const row = this.rowAt(moment);
    return this.pause.includes(row) ? this.changeAfter(row) : row;
  },

  /** The row of the change that follows a row of the pause, or else that row. */
  changeAfter(row) {
    const end = Math.min(this.pause.find((it) => it > row) ?? this.count, row + ROWS_UNTIL_CHANGE);
    for (let next = row + 1; next < end; next += 1) {
      if (this.kind(next) === "r" && this.thread(next) === this.thread(row)) return next;
    }
    return row;
  },
});

/** A transition ends within this many rows after its thread has taken the lock. */
const ROWS_UNTIL_CHANGE = 8;

/** Leaves out the source lines of a transition, and keeps only the last digits of a clerk's random
 * id, as the diagnosis does. */
function brief(text) {
  return text.replace(/ +\S+\.rs:\d+ \((guess|transition)\)/g, "")
    .replace(/\b\d{8,}(\d{4})\b/g, "..$1");
}
