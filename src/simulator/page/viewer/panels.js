// What the page shows of the selected moment, beside the diagram.

const LINKS_MAX = 8;
const VERSIONS_MAX = 50;

/** @param {Moment} moment @param {string} text */
const jump = (moment, text, name = "") =>
  html("button", { class: `link ${name}`, "data-moment": moment }, text);

/**
 * The first items, and a button that shows the others.
 * @template T
 * @param {T[]} items
 * @param {number} most
 * @param {(item: T) => HTMLElement} show
 */
function limited(items, most, show) {
  const shown = items.slice(0, most).map(show);
  if (items.length <= most) return shown;
  const more = html("button", { class: "link more" }, `and ${items.length - most} more`);
  more.onclick = () => more.replaceWith(...items.slice(most).map(show));
  return [...shown, more];
}

/** @param {string} title @param {Moment[]} moments */
function related(title, moments) {
  const items = limited(moments, LINKS_MAX, (moment) => {
    const { us, label } = trace.events[moment];
    return html("div", {}, html("time", {}, milliseconds(us)), jump(moment, trace.texts[label]));
  });
  return items.length > 0 ? [html("h3", { class: title.toLowerCase() }, title), ...items] : [];
}

function showEvent() {
  const { us, line, says, causes, tone } = trace.events[view.at];
  const statement = trace.script[lastUpTo(trace.script, line, (it) => it[0])];
  const isHidden = view.rows[rowOf(view.at)] !== view.at;
  byId("when").textContent = `${milliseconds(us)} ms${isHidden ? ", hidden by a filter" : ""}`;
  byId("statement").textContent = `line ${line}: ${statement?.[1] ?? ""}`;
  byId("statement").dataset.line = `${line}`;
  byId("says").textContent = trace.texts[says];
  byId("says").className = tone === "bad" ? "bad" : "";
  const end = requestAt(view.at)?.outcome?.at ?? view.at;
  byId("related").replaceChildren(
    ...related("Outcome", end === view.at ? [] : [end]),
    ...related("Causes", causes),
    ...related("Effects", effects[view.at]),
  );
}

/** @param {Replica} replica */
function versions({ versions, remark }) {
  const chips = limited(versions, VERSIONS_MAX, ({ value, stamp, request }) => {
    const write = request === null ? [] : [trace.requests[request]];
    return html(
      "div",
      { class: "version", style: hue(request ?? 0) },
      html("b", { class: "value" }, value),
      html("span", { class: "stamp" }, stamp),
      ...write.map((it) => jump(it.sent, `#${it.number}`)),
    );
  });
  return remark ? [...chips, html("div", { class: "remark dim" }, remark)] : chips;
}

/** @param {TraceKey} key @param {number} node */
function copyRow(key, node) {
  const [owners, coming] = valueAt(key.owners) ?? [[], []];
  const { state, clock_offset_us } = trace.nodes[node - 1];
  const [copy, standIn] = [entryAt(key.copies[node]), entryAt(key.stand_ins[node])];
  const outsider = coming.includes(node) ? "coming owner" : "not an owner";
  const role = owners.includes(node) ? "" : outsider;
  const offset = valueAt(clock_offset_us) ?? 0;
  const clock = offset ? `clock ${offset > 0 ? "+" : ""}${offset / 1000} ms` : "";
  const life = valueAt(state) ?? "not started";
  const notes = [life === "running" ? "" : life, role, clock].filter((it) => it).join(", ");
  const held = copy?.[1] ? versions(copy[1]) : [html("span", { class: "dim" }, "nothing")];
  const extra = standIn?.[1] ? [html("td", {}, "as a stand-in:", ...versions(standIn[1]))] : [];
  const isNew = view.at > 0 && [copy?.[0], standIn?.[0]].includes(view.at);
  return html(
    "tr",
    { "data-node": node, class: isNew ? "changed" : "" },
    html("th", {}, laneName(node), html("small", {}, notes)),
    html("td", { class: "copy" }, ...held),
    ...extra,
  );
}

/** @param {TraceRequest} request */
function requestCard({ number, node, text, level, sent, answers, outcome }) {
  const come = answers.slice(0, lastUpTo(answers, view.at, (it) => it.at) + 1);
  const chips = come
    .slice(-16)
    .map((it) => jump(it.at, `${laneName(it.node)} ${it.verb}`, it.is_ack ? "ack" : "ack other"));
  const end = !outcome
    ? html("span", { class: "dim" }, "no outcome on this page")
    : outcome.at > view.at
      ? jump(outcome.at, "waiting", "outcome")
      : jump(outcome.at, outcome.text, `outcome ${outcome.tone}`);
  return html(
    "li",
    {},
    html("div", {}, jump(sent, `#${number} ${laneName(-node)}: ${text}`), " → ", end),
    html("div", {}, html("small", {}, `level ${level}`), ...chips),
  );
}

/** The latest requests, and that of the selected event. */
function showRequests() {
  const last = lastUpTo(trace.requests, view.at, (it) => it.sent);
  const all = new Set([trace.events[view.at].request ?? -1, last - 2, last - 1, last]);
  const shown = [...all].filter((it) => it >= 0).sort((a, b) => a - b);
  const cards = shown.map((it) => requestCard(trace.requests[it]));
  byId("requests").replaceChildren(...cards);
}

/** @param {number} turn From 0 to 1. @param {number} radius */
const onRing = (turn, radius) =>
  `${radius * Math.sin(2 * Math.PI * turn)} ${-radius * Math.cos(2 * Math.PI * turn)}`;

/** @type {Ring | undefined} */
let drawnRing;

/** @param {TraceKey | undefined} key */
function showRing(key) {
  const ring = valueAt(trace.ring);
  if (ring !== drawnRing) {
    const arcs = (ring?.arcs ?? []).map(([end, node], index, all) => {
      const start = all[index - 1]?.[0] ?? 0;
      const dashes = `0 ${start} ${end - start} 360`;
      const shape = { r: 36, pathLength: 360, "stroke-dasharray": dashes };
      return svg("circle", { ...shape, transform: "rotate(-90)", style: hue(node) });
    });
    byId("arcs").replaceChildren(...arcs);
    byId("epoch").textContent = `epoch ${ring?.epoch}`;
    drawnRing = ring;
  }
  const pin = key ? `M${onRing(key.position, 26)}L${onRing(key.position, 48)}` : "";
  byId("pin").setAttribute("d", pin);
  const [owners, coming] = valueAt(key?.owners) ?? [[], []];
  /** @param {number} node */
  const name = (node) => html("b", { class: "owner", style: hue(node) }, laneName(node));
  const moving = coming.length > 0 ? [html("div", {}, "moving to ", ...coming.map(name))] : [];
  byId("owners").replaceChildren(html("div", {}, ...owners.map(name)), ...moving);
}

function showVerdicts() {
  const head = NODES.map((it) => html("th", {}, laneName(it)));
  const rows = NODES.map((node) => {
    const { state, verdicts } = trace.nodes[node - 1];
    const runs = (valueAt(state) ?? "down") !== "down";
    const cells = NODES.map((peer) => (runs && valueAt(verdicts[peer])) || "");
    const shown = cells.map((it) => html("td", { class: it }, it || "·"));
    return html("tr", { "data-node": node }, html("th", {}, `${laneName(node)} sees`), ...shown);
  });
  byId("verdicts").replaceChildren(html("tr", {}, html("td", {}), ...head), ...rows);
  const barriers = valueAt(trace.barriers) ?? [];
  const groups = groupsOf(barriers);
  const links = [false, true].flatMap((holds) => {
    /** @type {(from: number[], to: number[]) => boolean} */
    const bars = ([from], [to]) =>
      barriers.some((it) => it.from === from && it.to === to && it.holds === holds);
    const names = groups.flatMap((from) =>
      groups.flatMap((to) => {
        const sign = bars(to, from) ? "↔" : "→";
        if (!bars(from, to) || (sign === "↔" && to[0] < from[0])) return [];
        return [[from, to].map((it) => it.map(laneName).join(" ")).join(` ${sign} `)];
      }),
    );
    return names.length > 0 ? [`${holds ? "Held" : "Cut"}: ${names.join(", ")}.`] : [];
  });
  byId("links").textContent = links.join(" ");
}

/** @param {TraceKey | undefined} key */
function showHints(key) {
  const pairs = valueAt(key?.hints) ?? [];
  const lines = NODES.flatMap((node) => {
    const own = pairs.filter((it) => it[0] === node).map((it) => laneName(it[1]));
    const others = (valueAt(trace.nodes[node - 1].hints) ?? 0) - own.length;
    return [
      ...own.map((to) => `${laneName(node)} holds one for ${to}: ${key?.name}`),
      ...(others > 0 ? [`${laneName(node)} holds ${others} for other keys`] : []),
    ];
  });
  byId("hints").replaceChildren(...lines.map((it) => html("li", {}, it)));
}

function showPanels() {
  /** @type {TraceKey | undefined} */
  const key = trace.keys[view.key];
  showEvent();
  byId("rule").textContent = key ? `${key.name}, ${valueAt(key.rule)}` : "";
  byId("copies").replaceChildren(...(key ? NODES.map((it) => copyRow(key, it)) : []));
  showRequests();
  showRing(key);
  showVerdicts();
  showHints(key);
}
