/* A service as its clients see it at the cursor: their operations, the keys, the locks, the
 * commands in the log and the owners of the shards. Only the page of a run with clients has
 * this file. */

const RECENT_OPERATIONS = 4;
const MOST_CLIENTS = 8;
const MOST_KEYS = 4;
const MOST_COMMANDS = 5;

class Service {
  constructor(run) {
    this.run = run;
    Object.assign(this, run.data.service);
    this.answers = this.operations.filter(({ returned }) => returned !== null)
      .sort((one, other) => one.returned - other.returned);
    this.hasKeys = this.operations.some(({ key }) => key !== null);
    // If two clients hold a lock, the answers that they got may all be right.
    const isLockBroken = this.locksAt(run.count).some(({ holders }) => holders.length > 1);
    this.wrong = isLockBroken ? undefined : this.answers.find((answer) => answer.is_wrong);
  }

  tablesAt(row) {
    const called = this.operations.filter((operation) => operation.called <= row);
    this.current = this.operationAt(row);
    return [
      ...this.keyTable(called, row),
      ...this.lockTable(row),
      ...this.commandTable(row),
      ...this.clientTable(called, row),
      ...this.ownerTable(row),
    ];
  }

  /** The operation that begins or ends at a row, or to whose request the row belongs. */
  operationAt(row) {
    const sent = callOf(this.run, row)[0] ?? row;
    const own = this.operations.find(({ called, returned }) => called === row || returned === row);
    if (own || this.run.lane(sent) !== CLIENT_LANE) return own;
    const client = this.run.text(sent).match(/\d+/)?.[0];
    return this.operations.findLast((it) => `${it.client}` === client && it.called <= sent);
  }

  /** The committed commands that the diagnosis describes, or else the latest ones. */
  commandTable(row) {
    const committed = this.commands.filter((command) => command.committed <= row);
    this.told ??= this.operationsOf(page.views[0].views[0].story);
    const told = committed.filter(({ operation }) => this.told.has(this.operations[operation]));
    const lines = (told.length ? told : committed).slice(-MOST_COMMANDS).map((command) => {
      const { client, text } = this.operations[command.operation];
      const first = committed.find(({ operation }) => operation === command.operation);
      const again = first !== command
        && element("b", "", `same operation as ${this.placeOf(first)}`);
      const term = element("span", termClass(command.term), `t${command.term}`);
      const cells = [this.placeOf(command), term, client, element("div", "", text, again)];
      return tableLine(command.committed === row ? "changed" : "", cells);
    });
    if (!lines.length) return [];
    const title = `Committed commands in the log (${lines.length} of ${committed.length})`;
    return titledTable("commands", title, ["index", "term", "client", "command"], lines);
  }

  placeOf({ group, index }) {
    const { groups } = this.run;
    return groups.length > 1 ? `${index} in ${groups[group].name}` : `${index}`;
  }

  /** The operations that begin, end or send a request at these rows. */
  operationsOf(rows) {
    const firstRows = new Set(rows.flatMap((row) => [row, ...callOf(this.run, row).slice(0, 1)]));
    const calls = new Set([...firstRows].flatMap((row) => [row, ...this.run.causes(row)]));
    const isTold = ({ called, returned }) => calls.has(called) || firstRows.has(returned);
    return new Set(this.operations.filter((it) => it.is_evidence || isTold(it)));
  }

  /** The latest operations, the last one of each client, and those that prove the failure. */
  clientTable(called, row) {
    const clients = latestBy(called, "client");
    const main = this.hasKeys ? called.filter(({ key }) => key !== null) : called;
    const recent = [...main.slice(-RECENT_OPERATIONS), ...clients.slice(0, MOST_CLIENTS),
      this.current];
    const lines = called.filter((operation) => operation.is_evidence || recent.includes(operation))
      .map((operation) => {
        const line = this.operationLine(operation, row);
        line.classList.toggle("current", operation === this.current);
        return line;
      });
    const title = titleOfPart("Clients", clients.length, MOST_CLIENTS);
    return titledTable("clients", title, ["client", "operation", "result"], lines);
  }

  operationLine(operation, row) {
    const { client, text, result, returned } = operation;
    if (returned === null || returned > row) return tableLine("", [client, text, aside("waiting")]);
    const line = tableLine(returned === row ? "changed" : "", [client, text, result || "done"]);
    line.classList.toggle("evidence", operation.is_evidence && this.wrong?.returned <= row);
    if (operation === this.wrong) {
      line.classList.add("wrong");
      line.lastChild.append(element("b", "", "✕ does not fit"));
    }
    return line;
  }

  keyTable(called, row) {
    const blamed = called.filter((it) => it === this.wrong || it === this.current);
    const keys = latestBy([...called, ...blamed].filter(({ key }) => key !== null), "key");
    if (!keys.length) return [];
    const shown = keys.slice(0, MOST_KEYS).sort((one, other) => one.key.localeCompare(other.key));
    const lines = shown.map(({ key, shard }) => tableLine("", [
      JSON.stringify(key),
      this.valueCell(key, row),
      ...(shard === null ? [] : [shard, this.ownerCell(shard, row)]),
    ]));
    const heads = ["key", "value", ...(keys[0].shard === null ? [] : ["shard", "owner"])];
    const title = titleOfPart("Keys, as the answers show them", keys.length, MOST_KEYS);
    return titledTable("values", title, heads, lines);
  }

  valueCell(key, row) {
    const answers = this.answers
      .filter((answer) => answer.key === key && answer.value && answer.returned <= row);
    const sure = answers.filter(({ value }) => !value.is_in_doubt);
    const last = sure.at(-1);
    const isWrong = last && last === this.wrong;
    const doubts = answers.slice(answers.indexOf(last) + 1);
    return element("div", "",
      last ? element("b", isWrong ? "wrong" : "", valueText(last)) : aside("not known yet"),
      isWrong && sure.length > 1 && aside(`before: ${valueText(sure.at(-2))}`),
      last?.value.is_concurrent && last.value.version === null && aside("overlapped by a write"),
      ...doubts.map((answer) => aside(`or maybe ${valueText(answer)}`)));
  }

  /** The owner by the configuration, and the groups whose own reports differ from it. */
  ownerCell(shard, row) {
    const [current, ...proposals] = this.configurationsAt(row);
    if (!current) return aside("not known yet");
    const owner = this.groupName(current[2][shard]);
    const asked = new Set(proposals.map(([, , owners]) => this.groupName(owners[shard])));
    asked.delete(owner);
    const reports = this.run.groups.map((group) => {
      const hold = valueAt(this.run.holdsOf(group), row)?.holds[shard];
      const isExpected = hold === "s" && group.name === owner;
      return HOLDS[hold] && !isExpected && aside(`${group.name} ${HOLDS[hold]} it`);
    });
    return element("div", "", element("b", "", owner), ...reports,
      ...[...asked].map((name) => aside(`${name} proposed`)));
  }

  locksAt(row) {
    const locks = new Map();
    for (const [, name, client, step] of this.locks.slice(0, placeAt(this.locks, row) + 1)) {
      locks.set(name, (locks.get(name) ?? new Map()).set(client, step));
    }
    return [...locks].map(([name, steps]) => {
      const who = (step) => [...steps.keys()].filter((client) => steps.get(client) === step);
      return { name, holders: who("holds"), waiting: who("asks") };
    });
  }

  lockTable(row) {
    const names = (clients) => clients.map((client) => `client ${client}`).join(", ") || "nobody";
    const lines = this.locksAt(row).map(({ name, holders, waiting }) => {
      const cells = [JSON.stringify(name), element("b", "", names(holders)), names(waiting)];
      return tableLine(holders.length > 1 ? "wrong damaged" : "", cells);
    });
    return lines.length ? titledTable("locks", "Locks", ["lock", "held by", "waiting"], lines) : [];
  }

  ownerTable(row) {
    const configurations = this.configurationsAt(row);
    if (!configurations.length) return [];
    const [[, , current]] = configurations;
    const name = (owner, shard) =>
      element("span", owner === current[shard] ? "" : "changed", this.groupName(owner));
    const lines = configurations.map(([, number, owners], place) =>
      tableLine("", [place ? `${number} proposed` : number, ...owners.map(name)]));
    const title = "Owner of each shard, in the latest known configuration";
    return titledTable("owners", title, ["config.", ...current.keys()], lines);
  }

  /** The latest known configuration, and then the later ones that have been proposed. */
  configurationsAt(row) {
    const current = this.configurations[placeAt(this.configurations, row)];
    const isOpen = ([since, number]) => since <= row && number > current[1];
    return current ? [current, ...this.proposals.filter(isOpen)] : [];
  }

  groupName(number) {
    return this.run.groups.find(({ name }) => name === `G${number}`)?.name ?? `${number || "–"}`;
  }
}

/** The last operation for each value of a field, newest first. */
function latestBy(operations, field) {
  const seen = new Set();
  return [...operations].reverse()
    .filter((operation) => !seen.has(operation[field]) && seen.add(operation[field]));
}

function valueText({ value }) {
  const sum = value.pieces.join(" + ");
  // The values of a lesson are short enough to read as one string.
  const pieces = page.isLesson ? sum.replaceAll('" + "', "") : sum;
  const text = `${value.lacks_start ? "… + " : ""}${pieces}`;
  return value.version === null ? text : `${text}, version ${value.version}`;
}

function titleOfPart(title, count, most) {
  return count > most ? `${title} (the latest ${most} of ${count})` : title;
}

function aside(text) { return element("div", "about", text); }

function tableLine(className, cells, tag = "td") {
  const contents = cells.map((content) => (content instanceof Node ? content : `${content}`));
  return element("tr", className, ...contents.map((content) => element(tag, "", content)));
}

function titledTable(className, title, heads, lines) {
  const head = element("thead", "", tableLine("", heads, "th"));
  const body = element("tbody", "", ...lines);
  return [element("div", className, element("h2", "", title), element("table", "", head, body))];
}
