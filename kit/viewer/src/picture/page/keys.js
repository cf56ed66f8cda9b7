/* Selects which key of a history is shown. Each key has its own order. */

function showKeys(box, page) {
  const { data, key } = page.view.subject;
  const keys = [...new Set(data.operations.map((it) => it.key))];
  if (keys.length < 2) return box.replaceChildren();
  const select = element("select", "", ...keys.map((it) => {
    const option = element("option", "", `key ${it}${it === data.key ? " (no order)" : ""}`);
    option.value = it;
    option.selected = it === key;
    return option;
  }));
  select.setAttribute("aria-label", "Key");
  select.onchange = () => page.showKey(select.value);
  box.replaceChildren(select);
}
