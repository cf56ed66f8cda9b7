/* Returns the texts of the page and of its charts whose contrast is too low. */
(() => {
  const pen = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
  /** Of the colour that results if these are painted on each other. */
  const luminance = (layers) => {
    for (const layer of layers) {
      pen.fillStyle = layer;
      pen.fillRect(0, 0, 1, 1);
    }
    const linear = (it) => (it <= 0.04045 ? it / 12.92 : ((it + 0.055) / 1.055) ** 2.4);
    const [red, green, blue] = pen.getImageData(0, 0, 1, 1).data;
    return 0.2126 * linear(red / 255) + 0.7152 * linear(green / 255) + 0.0722 * linear(blue / 255);
  };
  const low = new Set();
  const check = (text, color, opacity, below) => {
    const ink = `color-mix(in srgb, ${color} ${opacity * 100}%, transparent)`;
    const ratio = (luminance([...below, ink]) + 0.05) / (luminance(below) + 0.05);
    if (Math.max(ratio, 1 / ratio) < 4.5) low.add(`${text}: ${color} on ${below.at(-1)}`);
  };

  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { data, parentElement: owner } = texts.currentNode;
    if (!data.trim() || !owner.checkVisibility({ opacityProperty: true })) continue;
    const styles = [];
    for (let it = owner; it; it = it.parentElement) styles.unshift(getComputedStyle(it));
    const below = styles.map((style) => style.backgroundColor);
    const body = owner.previousElementSibling;
    if (body?.matches(".body")) below.push(getComputedStyle(body).fill);
    const { color, fill } = styles.at(-1);
    const opacity = styles.reduce((all, style) => all * style.opacity, 1);
    check(data, owner instanceof SVGElement ? fill : color, opacity, below);
  }

  for (const { chart } of page.shown?.views ?? []) {
    const { context } = chart;
    let outlined = null;
    context.strokeText = (text) => { outlined = text; };
    context.fillText = (text, x, y) => {
      const at = context.getTransform().transformPoint({ x, y });
      const [red, green, blue, alpha] = context.getImageData(at.x, at.y, 1, 1).data;
      const below = text === outlined ? context.strokeStyle : `rgb(${red} ${green} ${blue})`;
      if (alpha) check(text, context.fillStyle, context.globalAlpha, [below]);
    };
    chart.paint();
  }
  return [...low];
})()
