// The trace, what the reader has chosen of it, and helpers. A step only searches sorted lists and
// draws one screen, so its cost does not depend on the length of the trace.

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @type {Trace} */
const trace = JSON.parse(byId("trace").textContent ?? "");
const NODES = trace.nodes.map((_, index) => index + 1);
const HIDDEN_AT_FIRST = ["heartbeat", "timer"];

const view = {
  at: trace.start,
  key: 0,
  onlyKey: false,
  /** 0: all of them. */
  node: 0,
  hidden: new Set(HIDDEN_AT_FIRST),
  /** @type {Moment[]} The events that pass the filters. */
  rows: [],
};

/** @type {Moment[][]} */
const effects = trace.events.map(() => []);
/** @type {Moment[][]} Of each message that is sent. */
const arrivals = trace.events.map(() => []);
trace.events.forEach(({ causes, arrow }, moment) => {
  for (const cause of causes) effects[cause].push(moment);
  if (arrow?.is === "arrived" && arrow.sent !== null) arrivals[arrow.sent].push(moment);
});

/**
 * The position of the last item that is not after the limit, or -1.
 * @template T
 * @param {T[]} sorted
 * @param {number} limit
 * @param {(item: T) => number} of
 */
function lastUpTo(sorted, limit, of) {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (of(sorted[middle]) <= limit) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/**
 * @template T
 * @param {Track<T> | undefined} track
 * @returns {[Moment, T] | undefined}
 */
function entryAt(track, moment = view.at) {
  return track?.[lastUpTo(track, moment, (entry) => entry[0])];
}

/**
 * @template T
 * @param {Track<T> | undefined} track
 */
function valueAt(track, moment = view.at) {
  return entryAt(track, moment)?.[1];
}

/** The row of an event, or the one above it if it is hidden. @param {Moment} moment */
const rowOf = (moment) => lastUpTo(view.rows, moment, (it) => it);

/** The request to which an event belongs. @param {Moment} moment */
const requestAt = (moment) => trace.requests.at(trace.events[moment].request ?? Infinity);

/** @type {Map<Barrier[], number[][]>} */
const knownGroups = new Map();

/**
 * The nodes with barriers, grouped by whom they are cut off from: the sides of a partition.
 * @param {Barrier[]} barriers
 */
function groupsOf(barriers) {
  if (barriers.length > 0 && !knownGroups.has(barriers)) {
    /** @type {Record<string, number[]>} */
    const groups = {};
    for (const node of NODES) {
      const own = barriers.filter((it) => it.from === node || it.to === node);
      const ends = own.map((it) => `${it.from === node ? it.to : -it.from} ${it.holds}`);
      if (ends.length > 0) (groups[ends.sort().join()] ??= []).push(node);
    }
    knownGroups.set(barriers, Object.values(groups));
  }
  return knownGroups.get(barriers) ?? [];
}

/** @param {TraceEvent} event */
function passes({ kind, key, lane, arrow }) {
  if (kind === "scenario") return true;
  const other = arrow && (arrow.is === "arrived" ? arrow.from : arrow.to);
  return (
    !view.hidden.has(kind) &&
    (!view.onlyKey || key === undefined || key === view.key) &&
    (view.node === 0 || lane === 0 || lane === view.node || other === view.node)
  );
}

function applyFilters() {
  view.rows = trace.events.flatMap((event, moment) => (passes(event) ? [moment] : []));
}

/** @param {number} us */
const milliseconds = (us) => (us / 1000).toFixed(3);

/** @param {Lane} lane */
const laneName = (lane) => (lane < 0 ? `c${-lane}` : `n${lane}`);

/** Neighbours get distant hues. @param {number} number */
const hue = (number) => `--hue: ${(75 + number * 137.5) % 360}`;

/** @typedef {Record<string, string | number>} Attributes */

/**
 * All content of the page is made by this, so a string is always text.
 * @template {Element} E
 * @param {E} element
 * @param {Attributes} attributes
 * @param {(Node | string)[]} children
 */
function filled(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, `${value}`);
  element.append(...children);
  return element;
}

/** @type {(tag: string, attributes: Attributes, ...children: (Node | string)[]) => HTMLElement} */
const html = (tag, attributes, ...children) =>
  filled(document.createElement(tag), attributes, children);

/** @type {(tag: string, attributes: Attributes, ...children: (Node | string)[]) => SVGElement} */
const svg = (tag, attributes, ...children) =>
  filled(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
