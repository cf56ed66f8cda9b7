/* The clock of the film. A message flies for less than a millisecond, but a timer runs for
 * hundreds. So the film slows down while a message flies, and rests at each step of a scenario. A
 * position is a number of seconds in the film at normal speed. */

const SLOW_MOTION = 3;
const FLIGHT_SECONDS = 0.6;
/** Heartbeats, and the calls of clients, are too many to follow. */
const QUICK_FLIGHT_SECONDS = { h: 0.2, c: 0.05, p: 0.01 };
const SCENE_SECONDS = 0.8;
/** A comment describes the result of its step, so this rest comes at the step's end. */
const COMMENT_SECONDS = 1.8;
/** The rest after a client of a scenario has got an answer. */
const ANSWER_SECONDS = 0.8;

/** A message that never arrives flies this share of its way, and then stays for a moment. */
const LOST_WAY = 0.45;

class Film {
  constructor(run, isShown) {
    this.run = run;
    this.isShown = isShown;
    const { times, count } = run;
    const slowness = new Float64Array(count).fill(SLOW_MOTION);
    for (const { kind, from, to } of run.arrows.filter(isShown)) {
      const needed = flightSeconds(kind) / (times[to] - times[from]);
      if (needed <= SLOW_MOTION || needed === Infinity) continue;
      for (let row = from; row < to; row += 1) slowness[row] = Math.max(slowness[row], needed);
    }
    const scenes = new Set(run.data.film.scenes.map(([row]) => row));
    const answers = new Set(run.service?.answers.map(({ returned }) => returned));
    /** The position of each row. */
    this.positions = new Float64Array(count);
    for (let row = 0; row + 1 < count; row += 1) {
      let length = (times[row + 1] - times[row]) * slowness[row];
      if (scenes.has(row)) length += SCENE_SECONDS;
      if (scenes.size && answers.has(row)) length += ANSWER_SECONDS;
      if (scenes.has(row + 1) && run.sceneAt(row).comment) length += COMMENT_SECONDS;
      this.positions[row + 1] = this.positions[row] + length;
    }
    this.length = this.positions[count - 1];
  }

  /** The last row that has happened at a position. */
  rowAt(position) { return Math.max(0, lowerBound(this.positions, position + 1e-9) - 1); }

  /** The time of the run at a position between a row and the next one. */
  timeAt(row, position) {
    const { times } = this.run;
    if (row + 1 >= times.length) return times[row];
    return times[row] + (times[row + 1] - times[row]) * this.share(row, row + 1, position);
  }

  share(from, to, position) {
    const length = this.positions[to] - this.positions[from];
    return length > 0 ? (position - this.positions[from]) / length : 0;
  }

  /** The messages in flight after a row, each with the share of its way that it has flown. */
  flights(row, position) {
    const flights = [];
    const first = Math.min(row, lowerBound(this.positions, position - FLIGHT_SECONDS));
    for (const arrow of this.run.arrowsBetween(first, row).filter(this.isShown)) {
      const age = (position - this.positions[arrow.from]) / flightSeconds(arrow.kind);
      if (arrow.open && age < 1) {
        const isLost = arrow.why && age > LOST_WAY;
        flights.push({ arrow, share: Math.min(age, LOST_WAY), isLost });
      } else if (!arrow.open && row < arrow.to) {
        flights.push({ arrow, share: this.share(arrow.from, arrow.to, position) });
      }
    }
    return flights;
  }

  /** The share of a server's election timeout that is left, or 0 if no deadline is known. */
  timerLeft(server, time) {
    const timers = this.run.data.film.timers[server];
    const now = Math.round(time * 1e6);
    const [set, length] = timers[placeAt(timers, now)] ?? [0, 0];
    // Anything shorter is the time of a reset, which was read a moment after the step began.
    return length > 10_000 ? Math.max(0, 1 - (now - set) / length) : 0;
  }
}

function flightSeconds(kind) {
  return QUICK_FLIGHT_SECONDS[kind] ?? FLIGHT_SECONDS;
}
