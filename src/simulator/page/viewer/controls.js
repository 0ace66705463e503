// Keys, buttons, filters and the address: all that changes the view.

const KINDS = [...new Set(trace.events.map((it) => it.kind))].filter((it) => it !== "scenario");
const FINDINGS_MAX = 6;
const slider = /** @type {HTMLInputElement} */ (byId("slider"));
const keyChoice = /** @type {HTMLSelectElement} */ (byId("key"));
const nodeChoice = /** @type {HTMLSelectElement} */ (byId("node"));
const onlyKey = /** @type {HTMLInputElement} */ (byId("only"));
const boxes = KINDS.sort().map(
  (value) => /** @type {HTMLInputElement} */ (html("input", { type: "checkbox", value })),
);
let addressTimer = 0;

function address() {
  const parts = new URLSearchParams({ at: `${view.at}`, key: `${view.key}` });
  const hidden = [...view.hidden].sort().join(".");
  if (view.onlyKey) parts.set("only", "1");
  if (view.node) parts.set("node", `${view.node}`);
  if (hidden !== HIDDEN_AT_FIRST.join(".")) parts.set("hide", hidden);
  return `#${parts}`;
}

/** A part that is missing, or that the page does not have, gets its default. */
function followAddress() {
  const parts = new URLSearchParams(location.hash.slice(1));
  /** @param {string} name @param {number} count */
  const below = (name, count) => {
    const text = parts.get(name) ?? "";
    return /^\d+$/.test(text) && Number(text) < count ? Number(text) : undefined;
  };
  view.at = below("at", trace.events.length) ?? trace.start;
  view.key = below("key", trace.keys.length) ?? trace.events[view.at].key ?? 0;
  view.node = below("node", NODES.length + 1) ?? 0;
  view.onlyKey = parts.has("only");
  view.hidden = new Set(parts.get("hide")?.split(".").filter((it) => it) ?? HIDDEN_AT_FIRST);
  nodeChoice.value = `${view.node}`;
  onlyKey.checked = view.onlyKey;
  for (const box of boxes) box.checked = !view.hidden.has(box.value);
  refilter();
}

function readFilters() {
  view.key = Number(keyChoice.value);
  view.node = Number(nodeChoice.value);
  view.onlyKey = onlyKey.checked;
  view.hidden = new Set(boxes.filter((it) => !it.checked).map((it) => it.value));
  refilter();
}

function refilter() {
  applyFilters();
  slider.max = `${view.rows.length - 1}`;
  layOutLanes();
  select(view.at);
}

/** @param {Moment} moment */
function select(moment, reveals = true) {
  view.at = moment;
  if (reveals) revealRow();
  drawLanes();
  showPanels();
  keyChoice.value = `${view.key}`;
  slider.value = `${rowOf(moment)}`;
  byId("position").textContent = `${rowOf(moment) + 1} of ${view.rows.length}`;
  byId("address").setAttribute("href", address());
  // Browsers limit how often the address may change.
  clearTimeout(addressTimer);
  addressTimer = setTimeout(() => history.replaceState(null, "", address()), 300);
}

/** Selects an event, and shows its key. @param {Moment} moment */
function pick(moment, reveals = true) {
  const key = trace.events[moment].key ?? view.key;
  const refilters = view.onlyKey && key !== view.key;
  [view.at, view.key] = [moment, key];
  if (refilters) refilter();
  else select(moment, reveals);
}

/** @param {number} rows */
function step(rows) {
  const row = rowOf(view.at);
  const from = rows < 0 && view.rows[row] !== view.at ? row + 1 : row;
  pick(view.rows[Math.max(0, Math.min(view.rows.length - 1, from + rows))]);
}

/** @param {Moment | undefined} moment */
const pickIfAny = (moment) => (moment === undefined ? undefined : pick(moment));

/** @type {Record<string, (() => void) | undefined>} By the name of the key. */
const ACTIONS = {
  ArrowRight: () => step(1),
  ArrowDown: () => step(1),
  ArrowLeft: () => step(-1),
  ArrowUp: () => step(-1),
  PageDown: () => step(20),
  PageUp: () => step(-20),
  Home: () => step(-Infinity),
  End: () => step(Infinity),
  c: () => pickIfAny(trace.events[view.at].causes.at(-1)),
  e: () => pickIfAny(effects[view.at][0]),
  o: () => pickIfAny(requestAt(view.at)?.outcome?.at),
  f: () => pickIfAny((trace.findings.find((it) => it[0] > view.at) ?? trace.findings[0])?.[0]),
};

function showHeader() {
  document.title = `${trace.title} · quorate`;
  byId("title").textContent = trace.title;
  const narrowed = trace.narrowed && ` (without ${trace.narrowed})`;
  byId("setup").textContent = trace.script[0][1] + narrowed;
  byId("failure").textContent = trace.failure;
  const findings = limited(trace.findings, FINDINGS_MAX, (it) => jump(it[0], it[1], "finding"));
  byId("findings").replaceChildren(...findings);
  trace.keys.forEach((key, value) => keyChoice.append(html("option", { value }, key.name)));
  nodeChoice.append(...NODES.map((value) => html("option", { value }, laneName(value))));
  byId("kinds").append(...boxes.map((box) => html("label", {}, box, box.value)));
}

document.addEventListener("keydown", (event) => {
  const isPlain = !event.altKey && !event.ctrlKey && !event.metaKey;
  const action = ACTIONS[event.key];
  // Also on a filter: its list gets the keys only while it is open.
  if (!isPlain || !action) return;
  event.preventDefault();
  action();
});
document.addEventListener("click", ({ target }) => {
  const source = target instanceof Element && target.closest("[data-moment], [data-key]");
  if (!(source instanceof HTMLElement)) return;
  const { moment, key } = source.dataset;
  if (key) ACTIONS[key]?.();
  else pick(Number(moment), !scroller.contains(source));
});
document.addEventListener("change", ({ target }) => target !== slider && readFilters());
slider.addEventListener("input", () => pick(view.rows[Number(slider.value)]));
scroller.addEventListener("scroll", () => firstRow() !== layout.first && drawLanes());
addEventListener("hashchange", followAddress);
addEventListener("resize", () => {
  layOutLanes();
  drawLanes();
});
showHeader();
followAddress();
