// The diagram: a lane for each client and node, and a row for each event. Only the rows on the
// screen exist.

// On a narrow screen, a label has three lines.
const rowHeight = () => (matchMedia("(max-width: 56rem)").matches ? 41 : 26);
const SPARE_ROWS = 4;
const CLIENTS = [...new Set(trace.requests.map((it) => -it.node))].sort((a, b) => b - a);
// The sides of the largest partition lie next to each other.
const [LARGEST = []] = trace.barriers.map((it) => it[1]).sort((a, b) => b.length - a.length);
const SIDES = groupsOf(LARGEST);
const IS_PARTITIONED = SIDES.some((it) => it.length > 1);
const LANES = [...new Set([...CLIENTS, ...(IS_PARTITIONED ? SIDES.flat() : []), ...NODES])];
const scroller = byId("diagram");
const layout = { laneWidth: 0, row: rowHeight(), first: -1 };

/** @type {Map<Lane, Track<number>>} How many requests each client is waiting for. */
const waiting = new Map(
  CLIENTS.map((lane) => {
    const own = trace.requests.filter((it) => it.node === -lane);
    const changes = own.flatMap((it) => [[it.sent, 1], [it.outcome?.at ?? Infinity, -1]]);
    let count = 0;
    changes.sort((a, b) => a[0] - b[0] || 0);
    return [lane, changes.map(([moment, by]) => [moment, (count += by)])];
  }),
);

/** @param {Lane} lane */
const xOf = (lane) => (LANES.indexOf(lane) + 0.5) * layout.laneWidth;

/** @param {Moment} moment */
const yOf = (moment) => (rowOf(moment) - layout.first + 0.5) * layout.row;

function layOutLanes() {
  const least = scroller.clientWidth < 600 ? 14 : 22;
  layout.row = rowHeight();
  layout.laneWidth = Math.min(76, Math.max(least, (scroller.clientWidth * 0.34) / LANES.length));
  scroller.style.setProperty("--row", `${layout.row}px`);
  scroller.style.setProperty("--lane", `${layout.laneWidth}px`);
  scroller.style.setProperty("--lanes", `${layout.laneWidth * LANES.length}px`);
  byId("sheet").style.height = `${view.rows.length * layout.row}px`;
  const names = LANES.map((it) => html("b", { class: it < 0 ? "dim" : "" }, laneName(it)));
  byId("names").replaceChildren(...names);
}

/**
 * What holds from an event until the next row: bands for faults, and bars for open requests.
 * @param {Moment} moment
 */
function bands(moment) {
  const [y, width, height] = [yOf(moment), layout.laneWidth, layout.row];
  /** @type {(name: string, x: number, width: number) => SVGElement} */
  const band = (name, x, width) => svg("rect", { class: name, x, y, width, height });
  const shapes = [];
  const barriers = valueAt(trace.barriers, moment) ?? [];
  groupsOf(barriers).forEach((group, index) => {
    const tint = { class: "cut", y, width, height, style: hue(index) };
    shapes.push(...group.map((it) => svg("rect", { ...tint, x: xOf(it) - width / 2 })));
  });
  // A wall stands only where no message can cross.
  const running = NODES.filter((it) => valueAt(trace.nodes[it - 1].state, moment));
  for (const x of barriers.length > 0 ? running.map((it) => xOf(it) - width / 2) : []) {
    const left = running.filter((it) => xOf(it) < x);
    const across = barriers.filter(
      ({ from, to }) =>
        running.includes(from) && running.includes(to) && xOf(from) < x !== xOf(to) < x,
    );
    if (left.length > 0 && across.length >= 2 * left.length * (running.length - left.length)) {
      shapes.push(svg("path", { class: "wall", d: `M${x} ${y}v${height}` }));
    }
  }
  for (const node of NODES) {
    const state = valueAt(trace.nodes[node - 1].state, moment);
    if (state) shapes.push(band("lane", xOf(node) - 0.75, 1.5));
    if (state && state !== "running") shapes.push(band(state, xOf(node) - width / 4, width / 2));
  }
  for (const lane of CLIENTS) {
    const isOpen = valueAt(waiting.get(lane), moment);
    shapes.push(isOpen ? band("open", xOf(lane) - 3, 6) : band("lane", xOf(lane) - 0.5, 1));
  }
  return shapes;
}

/**
 * An arrow. One that does not get there breaks off after a share of its way.
 * @param {number[]} line From and to, each as x and y.
 * @param {string} classes
 * @param {{share?: number, lost?: boolean}} [end]
 */
function arrow([x1, y1, x2, y2], classes, { share = 1, lost = false } = {}) {
  const length = Math.hypot(x2 - x1, y2 - y1) * share - (share === 1 ? 5 : 0);
  const angle = (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI;
  const head = lost ? "m-4 -4l8 8m0 -8l-8 8" : "m-6 -3.5l6 3.5l-6 3.5";
  const transform = `translate(${x1} ${y1}) rotate(${angle})`;
  const name = `arrow ${classes} ${lost ? "lost" : ""}`;
  return svg("path", { class: name, d: `M0 0H${length}${head}`, transform });
}

/**
 * The arrows that begin at an event, and one that ends there if it begins above the screen.
 * @param {Moment} moment
 */
function arrows(moment) {
  const { arrow: it, lane, kind } = trace.events[moment];
  if (!it) return [];
  const [x, y] = [xOf(lane), yOf(moment)];
  /** @param {Moment} sent @param {Moment} arrived */
  const look = (sent, arrived) =>
    `${kind} ${[sent, arrived].includes(view.at) ? "current" : sent > view.at ? "future" : ""}`;
  /** @param {Moment} arrival */
  const flight = (arrival) => {
    const { arrow: end, lane } = trace.events[arrival];
    if (end?.is !== "arrived") return [];
    const sent = end.sent ?? arrival;
    const line = [xOf(end.from), yOf(sent), xOf(lane), yOf(arrival)];
    return [arrow(line, look(sent, arrival), end.lost ? { share: 0.85, lost: true } : {})];
  };
  if (it.is === "instant") return [arrow([x, y, xOf(it.to), y], look(moment, moment))];
  if (it.is === "arrived") {
    return it.sent === null || rowOf(it.sent) < layout.first ? flight(moment) : [];
  }
  if (arrivals[moment].length > 0) return arrivals[moment].flatMap(flight);
  const line = [x, y, xOf(it.to), y + layout.row * 0.7];
  return [arrow(line, look(moment, moment), { share: 0.6, lost: it.lost })];
}

/** How an event is related to the selected one. @param {Moment} moment */
function relation(moment) {
  if (moment === view.at) return "current";
  if (trace.events[view.at].causes.includes(moment)) return "cause";
  return trace.events[moment].causes.includes(view.at) ? "effect" : "";
}

/** @param {Moment} moment @param {number} index */
function row(moment, index) {
  const { us, label, says, tone } = trace.events[moment];
  const above = trace.events[view.rows[layout.first + index - 1]];
  const mark = relation(moment);
  const isGap = view.rows[rowOf(view.at)] === moment && moment !== view.at;
  const classes = `row ${mark} ${moment > view.at ? "future" : ""} ${isGap ? "gap" : ""}`;
  return html(
    "div",
    { class: classes, "data-moment": moment, title: trace.texts[says] },
    html("time", {}, above?.us === us && index > SPARE_ROWS + 1 ? "" : milliseconds(us)),
    html("span", { class: `label ${tone ?? ""}` }, trace.texts[label]),
    html("small", {}, mark === "current" ? "" : mark),
  );
}

/** @param {Moment} moment */
function dot(moment) {
  const { lane, kind, tone } = trace.events[moment];
  const [x, y] = [xOf(lane), yOf(moment)];
  const name = `dot ${tone ?? ""} ${relation(moment)} ${moment > view.at ? "future" : ""}`;
  if (lane === 0) {
    return svg("path", { class: "rule", d: `M0 ${y}H${LANES.length * layout.laneWidth}` });
  }
  if (kind !== "copy") return svg("circle", { class: name, cx: x, cy: y, r: 3.5 });
  return svg("rect", { class: name, x: x - 4.5, y: y - 4.5, width: 9, height: 9 });
}

const firstRow = () => Math.max(0, Math.floor(scroller.scrollTop / layout.row) - SPARE_ROWS);

function drawLanes() {
  layout.first = firstRow();
  const count = Math.ceil(scroller.clientHeight / layout.row) + 2 * SPARE_ROWS;
  const moments = view.rows.slice(layout.first, layout.first + count);
  const shapes = [...moments.flatMap(bands), ...moments.flatMap(arrows), ...moments.map(dot)];
  byId("window").style.top = `${layout.first * layout.row}px`;
  byId("window").replaceChildren(
    ...moments.map(row),
    svg("svg", { height: moments.length * layout.row, "aria-hidden": "true" }, ...shapes),
  );
}

/** Keeps the selected row, and some after it, on the screen. */
function revealRow() {
  const [y, height] = [rowOf(view.at) * layout.row, scroller.clientHeight];
  const [least, most] = [y - height * 0.5, y - height * 0.15];
  scroller.scrollTop = Math.min(most, Math.max(least, scroller.scrollTop));
}
