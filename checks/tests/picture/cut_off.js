/* Steps through a run, and returns the labels that are incomplete or leave their box. */
(() => {
  const { view } = page;
  const { chart, subject } = view;
  const { context } = chart;
  const problems = new Set();
  const letters = (text) => text.replace(/\s/g, "");
  let painted = "";
  context.fillText = (text, x) => {
    if (x < chart.textX) return;
    painted += letters(text);
    if (x + context.measureText(text).width > chart.width) problems.add(text);
  };
  const boxes = "#panel, #event, #caption, #service > *, #service td, .heads";
  for (let row = 0; row < subject.count - 1; row += Math.ceil(subject.count / 100)) {
    painted = "";
    view.go(row);
    chart.paint();
    if (!painted.includes(letters(subject.label(row)))) problems.add(subject.label(row));
    for (const box of document.querySelectorAll(boxes)) {
      const isTooHigh = box.id !== "panel" && box.scrollHeight > box.clientHeight + 1;
      if (isTooHigh || box.scrollWidth > box.clientWidth + 1) problems.add(box.id || box.innerText);
    }
  }
  delete context.fillText;
  return [...problems].join("\n");
})()
