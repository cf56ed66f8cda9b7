/* Returns the texts of the page and of its charts that overlap, or are too small. */
(() => {
  const LEAST_PIXELS = 12;
  /** The boxes of two lines may touch, because they are higher than their letters. */
  const TOLERANCE_PIXELS = 3;
  const boxes = [];
  const problems = new Set();
  const cut = (one, other) => ({
    left: Math.max(one.left, other.left), right: Math.min(one.right, other.right),
    top: Math.max(one.top, other.top), bottom: Math.min(one.bottom, other.bottom),
  });
  const isReal = (box) =>
    box.right - box.left > TOLERANCE_PIXELS && box.bottom - box.top > TOLERANCE_PIXELS;
  const add = (text, pixels, box, floats = false) => {
    if (!text.trim() || !isReal(box)) return;
    if (pixels < LEAST_PIXELS - 0.01) problems.add(`${text}: ${pixels} pixels`);
    if (floats) return;
    const below = boxes.find((other) => isReal(cut(box, other.box)));
    if (below) problems.add(`${text} overlaps ${below.text}`);
    boxes.push({ text, box });
  };

  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { data, parentElement: owner } = texts.currentNode;
    if (!owner.checkVisibility({ opacityProperty: true })) continue;
    const pixels = parseFloat(getComputedStyle(owner).fontSize) * (owner.getScreenCTM?.().a ?? 1);
    const range = document.createRange();
    range.selectNode(texts.currentNode);
    for (let box of range.getClientRects()) {
      for (let it = owner; it; it = it.parentElement) {
        if (getComputedStyle(it).overflow !== "visible") box = cut(box, it.getBoundingClientRect());
      }
      // Messages fly past each other, and the help and the pointer's box lie above the page.
      add(data, pixels, box, Boolean(owner.closest(".message, dialog, #hover")));
    }
  }

  for (const { chart } of page.shown?.views ?? []) {
    const { context, canvas } = chart;
    const frame = canvas.getBoundingClientRect();
    context.fillText = (text, x, y) => {
      const size = context.measureText(text.trimEnd());
      const corners = [
        { x: x - size.actualBoundingBoxLeft, y: y - size.actualBoundingBoxAscent },
        { x: x + size.actualBoundingBoxRight, y: y + size.actualBoundingBoxDescent },
      ].map((corner) => context.getTransform().transformPoint(corner));
      const [xs, ys] = [corners.map((it) => frame.x + it.x), corners.map((it) => frame.y + it.y)];
      const across = { left: Math.min(...xs), right: Math.max(...xs) };
      const box = { ...across, top: Math.min(...ys), bottom: Math.max(...ys) };
      add(text, parseFloat(context.font.match(/[\d.]+px/)[0]), cut(box, frame));
    };
    chart.paint();
    delete context.fillText;
  }
  return [...problems];
})()
