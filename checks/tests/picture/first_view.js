/* Counts what a reader faces: the controls, and the texts that are red or repeat the headline. */
(() => {
  const controls = [...document.querySelectorAll("button, input, select, summary, [tabindex]")]
    .filter((it) => it.checkVisibility() && !it.closest("[inert]"));
  const headline = page.byId("failure");
  const red = getComputedStyle(headline).color;
  const words = headline.textContent.slice(0, 30);
  const statements = new Set();
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { data, parentElement: owner } = texts.currentNode;
    if (!data.trim() || !owner.checkVisibility({ opacityProperty: true })) continue;
    const isStatement = getComputedStyle(owner).color === red || data.includes(words);
    if (isStatement) statements.add(owner.closest("h1") ?? owner);
  }
  // The rows of one cause are one mark, also if it is a pause with its two ends.
  const { chart, subject } = page.view;
  const rows = chart.worded.map(({ row }) => row);
  const marks = rows.some((row) => subject.isCause(row)) ? 1 : 0;
  const repeats = rows.filter((row) => subject.label(row).includes(words));
  return { controls: controls.length, statements: statements.size + marks + repeats.length };
})()
