/* The controls behind the button "More": the filters for kinds of events and for lanes, and the
 * help. Also the keyboard shortcuts, which work while those are hidden. */

/** If there are more heartbeats than this, they are hidden at first. */
const FEW_HEARTBEATS = 60;

const KEYS = [
  ["space", "play or pause"],
  ["[  ]", "slower, faster"],
  ["Home, End", "go to the start, or to the end"],
  ["↓ ↑ or → ←", "next event, previous event"],
  ["n  p", "next or previous violation, cause, crash or new leader"],
  ["x", "go to the failure"],
  ["Enter, click", "highlight what led to this event"],
  ["Esc", "clear the highlighting"],
  ["f", "hide or show events that did not lead here"],
  ["+  −  0", "zoom in, zoom out, show everything"],
  ["h", "hide or show heartbeats"],
  ["m", "show or hide the filters, the search and the whole run"],
  ["/", "search; Enter goes to the next match, and Shift+Enter to the previous one"],
];

/** A filter for each kind that occurs, with the number of its events and a sample of its
 * messages. */
function showKinds(box, views) {
  const [view] = views;
  const counts = {};
  for (const kind of view.subject.data.kinds) counts[kind] = (counts[kind] ?? 0) + 1;
  box.replaceChildren();
  for (const [kinds, name] of FILTERS) {
    const count = [...kinds].reduce((sum, kind) => sum + (counts[kind] ?? 0), 0);
    if (!count) continue;
    const button = element("button", "kind", sample(kinds), name);
    button.title = `${count.toLocaleString("en")} events`;
    button.type = "button";
    button.dataset.kinds = kinds;
    button.setAttribute("aria-pressed", String(!view.hiddenKinds.has(kinds[0])));
    button.onclick = () => {
      const isShown = button.getAttribute("aria-pressed") === "true";
      button.setAttribute("aria-pressed", String(!isShown));
      for (const each of views) {
        for (const kind of kinds) each.hiddenKinds[isShown ? "add" : "delete"](kind);
        each.filter();
      }
    };
    box.append(button);
  }
}

/** The line style of a kind of message. */
function sample(kinds) {
  const stroke = MESSAGE_KINDS[kinds];
  if (!stroke) return null;
  const style = { "stroke-width": stroke.width, "stroke-dasharray": stroke.dash.join(" ") };
  const line = shape("path", { d: "M0 4H18", ...style });
  return shape("svg", { viewBox: "0 0 18 8", "aria-hidden": true }, line);
}

/** The names of the lanes. A click shows or hides a lane. */
function drawHeads(chart) {
  const { subject } = chart;
  const heads = chart.lanesX.map((x, lane) => {
    const name = subject.laneName(lane);
    const isHidden = chart.hiddenLanes.has(lane);
    const short = subject.shortName?.(lane) ?? shortened(name, chart, lane);
    const head = element("button", isHidden ? "hidden" : "", short);
    head.type = "button";
    head.style.left = `${x}px`;
    head.title = `${isHidden ? "Show" : "Hide"} ${name}`;
    head.dataset.lane = lane;
    head.setAttribute("aria-pressed", String(!isHidden));
    head.onclick = () => {
      chart.hiddenLanes[isHidden ? "delete" : "add"](lane);
      chart.placeLanes();
      chart.on.filter();
    };
    head.hidden = !name || !chart.weights[lane];
    return head;
  });
  chart.heads.replaceChildren(...subject.groupHeads?.(chart) ?? [], ...heads);
}

/** As much of a lane's name as fits above it: "A (S1)", "S1" or "S". */
function shortened(name, { context, weights, laneWidth }, lane) {
  context.font = `600 13px ${UI_FONT}`;
  const fits = (text) => context.measureText(text).width <= weights[lane] * laneWidth;
  return [name, name.replace(/.* \(?|\)/g, "")].find(fits) ?? name.slice(0, 1);
}

/** Keyboard shortcuts, which work unless the focus is in a field. */
function listenToKeys(page) {
  const keys = {
    " ": () => page.player?.toggle(),
    "[": () => page.player?.changeSpeed(-1), "]": () => page.player?.changeSpeed(1),
    ArrowDown: () => page.view.step(1), ArrowRight: () => page.view.step(1),
    ArrowUp: () => page.view.step(-1), ArrowLeft: () => page.view.step(-1),
    PageDown: () => page.view.chart.scrollBy(page.view.chart.height * 0.8),
    PageUp: () => page.view.chart.scrollBy(-page.view.chart.height * 0.8),
    Home: () => page.view.rewind(), End: () => page.view.go(page.view.subject.count - 1),
    n: () => page.view.stop(1), p: () => page.view.stop(-1),
    x: () => page.view.moveTo(page.view.failure),
    Enter: () => page.view.choose(page.view.chart.cursor), Escape: () => page.view.choose(null),
    f: () => page.byId("fold").click(),
    h: () => page.byId("kinds").querySelector("[data-kinds=h]")?.click(),
    "+": () => page.view.chart.zoomBy(1.3), "=": () => page.view.chart.zoomBy(1.3),
    "-": () => page.view.chart.zoomBy(1 / 1.3), 0: () => page.view.chart.zoomBy(0),
    m: () => page.byId("more").click(),
    "/": () => {
      page.showMore(true);
      page.byId("search").focus();
    },
    "?": () => page.byId("help").showModal(),
  };
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || page.byId("help").open) return;
    const playsFromSlider = event.target.id === "seek" && event.key === " ";
    if (event.target.matches("input, select") && !playsFromSlider) {
      if (event.key === "Escape") event.target.blur();
      return;
    }
    if (["Enter", " "].includes(event.key) && event.target.matches("button")) return;
    // These keys belong to the diagnosis.
    if (event.target.id === "diagnosis" && /^(Arrow(Up|Down)|Page)/.test(event.key)) return;
    const act = keys[event.key];
    if (!act) return;
    event.preventDefault();
    act();
  });
}

function showHelp(page) {
  const keys = KEYS.flatMap(([key, does]) => [element("dt", "", key), element("dd", "", does)]);
  page.byId("keys").replaceChildren(...keys);
  const terms = [1, 2, 3, 4, 5, 6].map((term) => element("i", termClass(term), `t${term}`));
  const says = (words) => element("li", "", words);
  page.byId("legend").replaceChildren(
    element("p", "", "Terms: ", ...terms, ", then the colours repeat"),
    element("ul", "",
      says("A column is wide while its server leads, narrow while it follows, hatched while it is \
down, and pale while it is disconnected."),
      says("A lost message ends in a cross, a delayed one bends, and a duplicated one is a double \
line."),
      says("A tick on the left of a column marks a higher commit index, and one on the right an \
applied entry."),
      says("A diamond is a transition: a change of the state that your view shows. Red marks the \
cause: a wrong transition, a wrong result, or the pause of a race from its line 1 to its line 2."),
      says("In the ring, an arc is what is left of an election timeout. Requests are round, and \
replies square: V RequestVote, E AppendEntries, S a snapshot, C a client, M any other. \
Small ones are heartbeats. A bar across a link stops the calls of the server next to it."),
      says("In the table, a dashed entry is not known to be committed. Without a view, ≥ marks \
the highest commit index in a server's messages."),
      page.data.runs[0]?.shards && says("Each shard has a line beside a group. It is solid while \
the group serves the shard, dotted while the group waits for it, and pale until the group has \
deleted what it gave up. A box has the number of a configuration, and an arrow that of a shard."),
      says("While the filters are shown, a click on a server's name hides it.")));
  page.byId("help-button").onclick = () => page.byId("help").showModal();
}
