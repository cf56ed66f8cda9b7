/* The text beside the rows of a chart. A long text takes several lines, and its row grows. */

/** In less room, the rows have no text. */
const LEAST_TEXT_PIXELS = 40;

/** A longer text, such as a huge value, would fill the screen. The panel shows all of it. */
const MOST_LINES = 24;

/** Lines after the first are indented. */
const INDENT_PIXELS = 8;

class RowLabels {
  constructor({ subject, font, width, textX }) {
    this.subject = subject;
    this.room = width - textX - 8;
    this.pen = document.createElement("canvas").getContext("2d");
    this.pen.font = font;
    this.widths = new Map();
    this.counts = new Uint8Array(subject.count);
  }

  /** The pixels that the text of a row needs beyond its first line. */
  extraPixels(row) {
    this.counts[row] ||= this.lines(row).length || 1;
    return (this.counts[row] - 1) * TEXT_PIXELS;
  }

  lines(row) {
    if (this.room < LEAST_TEXT_PIXELS) return [];
    const { subject } = this;
    const comment = subject.commentAt?.(row);
    return this.wrapped(subject.label(row) + (comment ? `  # ${comment}` : ""));
  }

  wrapped(text, room = this.room) {
    const lines = [""];
    let used = 0;
    for (const word of text.split(" ")) {
      for (const piece of this.width(word) > room - INDENT_PIXELS ? word : [word]) {
        if (used + this.width(piece) > room) {
          if (lines.length === MOST_LINES) return [...lines, "…"];
          lines.push("");
          used = INDENT_PIXELS;
        }
        lines[lines.length - 1] += piece;
        used += this.width(piece);
      }
      lines[lines.length - 1] += " ";
      used += this.width(" ");
    }
    return lines;
  }

  width(word) {
    if (!this.widths.has(word)) this.widths.set(word, this.pen.measureText(word).width);
    return this.widths.get(word);
  }
}
