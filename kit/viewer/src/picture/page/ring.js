/* The ring: the servers of one group at one moment, with their links and the messages in flight. */

const RING = { x: 220, y: 126, across: 104, down: 84 };
const SERVER_RADIUS = 20;
const TIMER_RADIUS = 24;

/** Where messages go to clients and to other groups, and come from. */
const OUTSIDE = { x: 30, y: 12 };

const MOST_FLIGHTS = 60;

/** The letter in a message, by its kind. A heartbeat is small, and has none. */
const MESSAGE_LETTERS = { v: "V", e: "E", s: "S", c: "C", m: "M" };

function shape(tag, attributes, ...contents) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...contents);
  return made;
}

function drawRing(svg, film, group, row, position) {
  const { run } = film;
  const servers = Array.from({ length: group.count }, (_, at) => seatOf(run, group, at, row));
  const time = film.timeAt(row, position);
  const seat = (lane) => servers[lane - FIRST_SERVER_LANE - group.first] ?? OUTSIDE;
  const flights = film.flights(row, position)
    .filter(({ arrow }) => seat(arrow.fromLane) !== seat(arrow.toLane));
  const more = flights.length - MOST_FLIGHTS;
  const outside = run.groups.length > 1 ? "others" : "clients";
  svg.replaceChildren(
    shape("text", { x: 438, y: 12, class: "left" }, `${time.toFixed(3)} s`),
    shape("text", { x: 438, y: 228, class: "left" }, more > 0 ? `${more} more messages` : ""),
    shape("text", OUTSIDE, run.hasClients || run.groups.length > 1 ? outside : ""),
    ...linkShapes(servers, valueAt(run.data.film.cuts, row, [])),
    ...servers.map((server) => serverShape(server, film.timerLeft(server.number, time))),
    ...flights.slice(-MOST_FLIGHTS).map((flight) => messageShape(flight, seat)));
}

/** A server's place in the ring, and what is known about it. */
function seatOf(run, group, at, row) {
  const number = group.first + at;
  const { up, connected, term, role } = valueAt(run.states[number].bands, row);
  const angle = (2 * Math.PI * at) / group.count;
  const known = run.isUnseen(number, row) ? "unknown" : ROLES[role];
  const isPlain = run.isPlain(group);
  const title = isPlain ? "server" : known;
  return {
    number,
    isPlain,
    name: run.castName(number, row),
    x: RING.x + RING.across * Math.sin(angle),
    y: RING.y - RING.down * Math.cos(angle),
    term,
    role: up ? title : "crashed",
    isAway: !up || !connected,
  };
}

/** A cut link is dotted, with a bar near each server whose calls fail on it. */
function linkShapes(servers, cuts) {
  const isCut = (from, to) => cuts.some((it) => it[0] === from.number && it[1] === to.number);
  // A server on the smaller side of a partition counts as disconnected, but reaches its own side.
  const isAlone = (server) => server.role === "crashed"
    || (server.isAway && !cuts.some((it) => it[2] && it[0] === server.number));
  return servers.flatMap((one, at) => servers.slice(at + 1).flatMap((other) => {
    if (isAlone(one) || isAlone(other)) return [];
    const ways = [[one, other], [other, one]].filter(([from, to]) => isCut(from, to));
    const bars = ways.map(([from, to]) => shape("path", {
      class: "bar",
      "data-cut": `${from.number}>${to.number}`,
      d: `M${along(from, to, 0.1, -6)} L${along(from, to, 0.1, 6)}`,
    }));
    const d = `M${one.x},${one.y} L${other.x},${other.y}`;
    return [shape("path", { class: ways.length ? "cut" : "link", d }), ...bars];
  }));
}

/** The point at a share of the way between the edges of two servers, moved to the side. */
function along(from, to, share, aside) {
  const distance = Math.hypot(to.x - from.x, to.y - from.y);
  const edge = TIMER_RADIUS + 5;
  const ahead = edge + share * (distance - 2 * edge);
  const x = (to.x - from.x) / distance;
  const y = (to.y - from.y) / distance;
  return `${from.x + x * ahead - y * aside},${from.y + y * ahead + x * aside}`;
}

function serverShape({ number, name, x, y, term, role, isAway, isPlain }, timerLeft) {
  const inside = role === "unknown" ? "?" : `t${term}`;
  const side = x < RING.x - 1 ? "left" : "right";
  const beside = (TIMER_RADIUS + 5) * (side === "left" ? -1 : 1);
  // The words of the top server stay above its links.
  const top = y < RING.y - RING.down + 1 ? -28 : -8;
  const line = (kind, at, words) =>
    shape("text", { class: `${kind} ${side}`, x: beside, y: top + 15 * at }, words);
  const made = shape("g",
    { class: `server ${role} ${termClass(term)}`, transform: `translate(${x},${y})` },
    shape("circle", { class: "body", r: SERVER_RADIUS }),
    shape("text", { class: "number" }, isPlain ? "" : inside),
    line("name", 0, name),
    line("role", 1, role),
    line("away", 2, isAway && role !== "crashed" ? "disconnected" : ""));
  made.dataset.server = number;
  if (timerLeft > 0 && (role === "follower" || role === "candidate")) {
    made.append(shape("circle", {
      class: "timer",
      r: TIMER_RADIUS,
      pathLength: 1,
      "stroke-dasharray": `${timerLeft} 1`,
      transform: "rotate(-90)",
    }));
  }
  return made;
}

/** A request is round, and a reply is square. */
function messageShape({ arrow, share, isLost }, seat) {
  const way = prefersStillness() ? 0.3 : share;
  const letter = MESSAGE_LETTERS[arrow.kind] ?? "";
  const r = letter ? 9 : 4;
  const made = shape("g", {
    class: `message ${arrow.isReply ? "reply" : "request"} ${termClass(arrow.term)}`,
    transform: `translate(${along(seat(arrow.fromLane), seat(arrow.toLane), way, 5)})`,
  });
  if (!arrow.open) made.dataset.sent = arrow.from;
  if (isLost) {
    made.append(shape("path", { class: "bar", d: "M-4-4 4 4M-4 4 4-4" }));
  } else {
    const box = { class: "body", x: -r, y: -r, width: 2 * r, height: 2 * r };
    made.append(shape("rect", { ...box, rx: arrow.isReply ? 0 : r }), shape("text", {}, letter));
  }
  return made;
}
