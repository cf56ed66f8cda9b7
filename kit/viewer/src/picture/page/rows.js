/* The positions of the rows. Every visible row has its own place, however much time has passed
 * since the previous row: a message takes 0.3 ms, but an election starts after 300 ms. A long pause
 * leaves a gap, and folded rows are very thin. */

/** The height of a folded row. The height of a full row is 1. */
const FOLDED = 0.14;

/** The steps of the test and its faults explain the run, so they have room for their text even when
 * they are folded. */
const FOLDED_STEP = 0.8;

/** The most room that the folded rows between two full rows take, however many there are. */
const MOST_FOLDED = 2.5;

/** The gap where two runs begin to differ. */
const BREAK = 1.2;

/** A shorter pause has no gap. */
const PAUSE_SECONDS = 0.02;

class Rows {
  constructor(count) {
    /** Where each row begins. The last element is where all rows end. */
    this.tops = new Float64Array(count + 1);
    /** The height of each row, without the gap that may follow. */
    this.heights = new Float64Array(count);
    this.count = count;
    /** The row that always has a gap before it, or -1. */
    this.breaks = -1;
  }

  /** Lays the rows out again. `height` returns the height of a row, or 0 if the row is hidden. */
  lay(times, height) {
    const [tops, heights] = [new Float64Array(this.count + 1), new Float64Array(this.count)];
    let top = 0;
    let before = NaN;
    for (let row = 0; row < this.count; row += 1) {
      const own = height(row);
      if (own > 0) {
        top += row === this.breaks ? BREAK : gap(times[row] - before);
        before = times[row];
      }
      tops[row] = top;
      heights[row] = own;
      top += own;
    }
    tops[this.count] = top;
    [this.tops, this.heights] = [tops, heights];
    this.squeeze();
  }

  /** Moves the full rows closer together, because there may be a minute without anything of
   * interest between them. */
  squeeze() {
    const { tops, heights, count } = this;
    let saved = 0;
    let first = 0;
    for (let row = 0; row <= count; row += 1) {
      if (row < count && heights[row] <= FOLDED && row !== this.breaks) continue;
      const top = tops[first];
      const share = Math.min(1, MOST_FOLDED / (tops[row] - top));
      for (let folded = first; folded < row; folded += 1) {
        tops[folded] = top + (tops[folded] - top) * share - saved;
        heights[folded] *= share;
      }
      if (first < row) saved += (tops[row] - top) * (1 - share);
      tops[row] -= saved;
      first = row + 1;
    }
  }

  get height() { return this.tops[this.count]; }

  /** The row at a position, or the last row above it. */
  at(place) {
    const after = lowerBound(this.tops, place, this.count);
    return Math.max(0, Math.min(this.count - 1, this.tops[after] > place ? after - 1 : after));
  }
}

/** The gap grows by the same amount each time the pause becomes ten times longer. */
function gap(seconds) {
  if (!(seconds > PAUSE_SECONDS)) return 0;
  return Math.min(1.6, 0.6 + 0.5 * Math.log10(seconds / PAUSE_SECONDS));
}

/** A layout between two others, for the moment in which one turns into the other. */
function between(one, other, share) {
  return one.map((top, row) => top + (other[row] - top) * share);
}
