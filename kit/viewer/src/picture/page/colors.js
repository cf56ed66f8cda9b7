/* The colours from style.css. A term has the same one of six colours everywhere. */

const TERM_COLORS = 6;

const colors = {};

/** Reads the current colours: light or dark. */
function readColors() {
  const style = getComputedStyle(document.documentElement);
  for (const name of "page ink soft faint line cursor found bad good shade".split(" ")) {
    colors[name] = style.getPropertyValue(`--${name}`).trim();
  }
  colors.terms = Array.from({ length: TERM_COLORS }, (_, at) =>
    style.getPropertyValue(`--term-${at}`).trim());
}

/** The colour of a term. 0 means that there is no term yet. */
function termColor(term) {
  return term > 0 ? colors.terms[(term - 1) % TERM_COLORS] : colors.faint;
}

/** The class that gives an element the colour of a term. */
function termClass(term) {
  return term > 0 ? `term term-${(term - 1) % TERM_COLORS}` : "term";
}
