import { NODE_STATES, byId, cluster, colour, count, element, fill, isUp, nodeColour, number } from './shared.js';
import { openNode, openWorker } from './details.js';

const TURN = 2 * Math.PI, ARC_WIDTH = 9, HOLE = 0.4, FLOW_MS = 5000, CROWDED = 12;
const SPACINGS = [24, 20, 17, 14, 12, 10, 8.5, 7, 6, 5, 4, 3];
const stage = byId('stage'), labels = new Map();
const calm = matchMedia('(prefers-reduced-motion: reduce)');
let chart, drawn;

/** For each worker: its seat in a sector, and the node on which it last ran. */
const traces = new Map();
/** Recent moves, by pair of nodes. */
const flows = new Map();

const polar = (island, radius, angle) => [island.x + radius * Math.sin(angle), island.y - radius * Math.cos(angle)];

/** Nodes that are cut off form a second island, beside or below the first. */
function placeIslands(near, far, width, height) {
  const margin = width < 600 ? 50 : 58;
  const island = (nodes, x, y, w, h) => ({ nodes, x: x + w / 2, y: y + h / 2, radius: Math.max(40, Math.min(w, h) / 2 - margin) });
  if (far.length === 0) return [island(near, 0, 0, width, height)];
  const share = Math.min(0.58, Math.max(0.5, near.length / (near.length + far.length)));
  return width > height
    ? [island(near, 0, 0, width * share, height), island(far, width * share, 0, width * (1 - share), height)]
    : [island(near, 0, 0, width, height * share), island(far, 0, height * share, width, height * (1 - share))];
}

/** One sector per node. On the hash ring each node has hundreds of points, which would show as noise. */
function placeSectors(island) {
  const weight = node => (isUp(node) ? 1 : 0.45);
  const total = island.nodes.reduce((sum, node) => sum + weight(node), 0);
  const gap = island.nodes.length === 1 ? 0 : Math.min(0.04, 0.4 / island.nodes.length);
  // The first sector is centred at the top, where a label has the most room.
  let angle = -TURN * weight(island.nodes[0]) / total / 2;
  return island.nodes.map(node => {
    const from = angle;
    angle += TURN * weight(node) / total;
    return { node, island, from: from + gap, to: angle - gap, middle: (from + angle) / 2, dots: [], running: 0, colour: colourOf(node) };
  });
}

function colourOf(node) {
  const special = { DEAD: 'bad', CUT_OFF: 'bad', SUSPECT: 'warn', LEFT: 'faint' }[node.state];
  return special ? colour(special) : nodeColour(node.name);
}

/** The positions of a sector's dots: row by row from the arc inwards, each row from its middle. */
function seats({ island, from, to, middle }, spacing) {
  const all = [];
  for (let radius = island.radius - ARC_WIDTH - 6 - spacing / 2; radius > island.radius * HOLE; radius -= spacing) {
    const length = Math.max(1, Math.floor((to - from) * radius / spacing));
    const offsets = Array.from({ length }, (_, i) => i - (length - 1) / 2).sort((a, b) => Math.abs(a) - Math.abs(b));
    offsets.forEach(offset => all.push(polar(island, radius, middle + offset * (to - from) / length)));
  }
  return all;
}

/** A worker keeps its seat if it can, so that only real moves cross the ring. */
function assignSeats(sector) {
  const taken = new Set(), unseated = [];
  for (const { trace } of sector.dots) {
    if (trace.sector === sector.node.name && trace.seat < sector.dots.length && !taken.has(trace.seat)) taken.add(trace.seat);
    else unseated.push(trace);
  }
  let seat = 0;
  for (const trace of unseated) {
    while (taken.has(seat)) seat++;
    Object.assign(trace, { sector: sector.node.name, seat: seat++ });
  }
}

function hash(text) {
  let value = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) value = Math.imul(value ^ text.charCodeAt(i), 0x01000193);
  return Math.imul(value ^ value >>> 15, 0x2c1b3c6d) >>> 12;
}

/** Counts all workers and their moves, and gives a dot to one in `stride`. */
function distribute(sectors, stride) {
  traces.forEach((_, name) => cluster.workers.has(name) || traces.delete(name));
  for (const [name, worker] of cluster.workers) {
    if (!traces.has(name)) traces.set(name, { hash: hash(name) });
    const trace = traces.get(name), sector = sectors.get(worker.node);
    if (worker.state === 'running') {
      if (trace.ranOn && trace.ranOn !== worker.node) addToFlow(trace.ranOn, worker.node);
      trace.ranOn = worker.node;
    }
    if (!sector) continue;
    if (trace.hash % stride === 0) sector.dots.push({ name, worker, trace });
  }
  const runningOn = new Map(Object.entries(cluster.store.runningOn));
  sectors.forEach((sector, name) => { sector.running = runningOn.get(name) ?? 0; });
}

function addToFlow(from, to) {
  const key = `${from} ${to}`;
  flows.set(key, { from, to, workers: (flows.get(key)?.workers ?? 0) + cluster.store.stride, atMs: cluster.nowMs });
}

function dotSeries(sectors, stride) {
  // Without a database, a node that is cut off may still run the workers that it had.
  const ghosts = ({ node }) => (node.state === 'CUT_OFF' && !cluster.store.health ? Math.round((node.resumed + node.pending) / stride) : 0);
  const fits = spacing => sectors.every(sector => seats(sector, spacing).length >= sector.dots.length + ghosts(sector));
  const spacing = SPACINGS.find(fits) ?? SPACINGS.at(-1);
  const hollow = name => ({ color: 'transparent', borderColor: colour(name), borderWidth: spacing > 8 ? 1.5 : 1, opacity: 1 });
  const missing = hollow('bad'), ghost = hollow('faint'), dots = [], ghostDots = [];
  for (const sector of sectors) {
    const places = seats(sector, spacing), place = seat => places[seat % places.length];
    const running = { color: sector.colour, opacity: 1 };
    assignSeats(sector);
    for (const { name, worker, trace } of sector.dots) {
      dots.push({ id: name, name, value: place(trace.seat), itemStyle: worker.state === 'running' ? running : missing });
    }
    for (let i = 0; i < ghosts(sector); i++) ghostDots.push({ value: place(sector.dots.length + i), itemStyle: ghost });
  }
  const common = { type: 'scatter', symbolSize: spacing * 0.7, progressive: 0, clip: false, z: 3 };
  return [{ ...common, id: 'workers', data: dots }, { ...common, id: 'ghosts', data: ghostDots, silent: true }];
}

function arcSeries(sectors) {
  const renderItem = ({ dataIndex }) => {
    const { island, from, to, node, colour: fill } = sectors[dataIndex];
    const band = (outer, inner, style) => ({
      type: 'sector', transition: ['shape'], style, emphasisDisabled: true,
      shape: { cx: island.x, cy: island.y, r: outer, r0: inner, startAngle: from - TURN / 4, endAngle: to - TURN / 4, cornerRadius: 4 },
    });
    const outline = { fill: 'transparent', stroke: fill, lineWidth: 1.5, lineDash: [5, 4], opacity: 1 };
    const solid = { fill, stroke: fill, lineWidth: 0, opacity: node.state === 'UP' || node.state === 'SUSPECT' ? 1 : 0.4 };
    return {
      type: 'group',
      children: [
        band(island.radius - ARC_WIDTH - 2, island.radius * HOLE - 8, { fill, opacity: 0.07 }),
        band(island.radius, island.radius - ARC_WIDTH, isUp(node) ? solid : outline),
      ],
    };
  };
  const data = sectors.map(({ node, island }) => ({ id: node.name, name: node.name, value: [island.x, island.y] }));
  return { id: 'nodes', type: 'custom', renderItem, data, tooltip: { show: false } };
}

function flowSeries(sectors) {
  const centre = sector => polar(sector.island, sector.island.radius * 0.62, sector.middle);
  const label = { show: true, position: 'middle', fontWeight: 'bold', color: colour('text'), textBorderColor: colour('card'), textBorderWidth: 4 };
  const data = [...flows.values()].filter(flow => sectors.has(flow.from) && sectors.has(flow.to)).map(flow => {
    const { island } = sectors.get(flow.to), [x1, y1] = centre(sectors.get(flow.from)), [x2, y2] = centre(sectors.get(flow.to));
    // Bends away from the caption in the middle of the island.
    const side = (x2 - x1) * (island.y - y1) - (y2 - y1) * (island.x - x1) > 0 ? 1 : -1;
    return {
      coords: [[x1, y1], [x2, y2]], lineStyle: { curveness: side * (flow.from < flow.to ? 0.2 : 0.32) },
      label: { ...label, show: flows.size <= 8, formatter: () => number(flow.workers) },
    };
  });
  return {
    id: 'flows', type: 'lines', coordinateSystem: 'cartesian2d', data, silent: true, z: 4, animation: false,
    symbol: ['circle', 'arrow'], symbolSize: [6, 12], lineStyle: { color: colour('text'), width: 2, opacity: 0.85 },
  };
}

/** A zigzag line between the islands. */
function riftSeries([near, far], width, height) {
  const data = [], isUpright = width > height;
  if (far) {
    const axis = isUpright ? 'x' : 'y', between = (near[axis] + near.radius + far[axis] - far.radius) / 2;
    for (let along = 24, side = 1; along < (isUpright ? height : width) - 16; along += 16, side = -side) {
      data.push(isUpright ? [between + 4 * side, along] : [along, between + 4 * side]);
    }
  }
  return { id: 'rift', type: 'line', data, symbol: 'none', silent: true, animation: false, lineStyle: { color: colour('bad'), width: 1.5, opacity: 0.6 } };
}

/** Labels are elements, so that the keyboard and screen readers reach them. */
function drawLabels(islands, sectors, width) {
  const unused = new Set(labels.keys());
  const label = (key, create, position, title, text) => {
    if (!labels.has(key)) labels.set(key, byId('labels').appendChild(create()));
    const it = labels.get(key);
    unused.delete(key);
    fill(it, [title, text], () => [element('b', {}, title), element('span', {}, text)]);
    const half = it.offsetWidth / 2 + 4, [x, y] = position(it);
    Object.assign(it.style, { left: Math.min(width - half, Math.max(half, x)) + 'px', top: y + 'px' });
    return it;
  };
  for (const { node, island, middle, running, colour } of sectors) {
    const workers = count(running, 'worker'), state = NODE_STATES[node.state];
    const text = node.state === 'UP' ? workers : node.state === 'DRAINING' && running === 0 ? 'drained' : state;
    const create = () => element('button', { className: 'node', onclick: () => openNode(node.name) });
    const reach = it => (it.offsetWidth * Math.abs(Math.sin(middle)) + it.offsetHeight * Math.abs(Math.cos(middle))) / 2;
    const button = label(node.name, create, it => polar(island, island.radius + 3 + reach(it), middle), node.name, text);
    button.dataset.state = node.state;
    button.style.setProperty('--colour', colour);
  }
  const running = sectors.reduce((sum, sector) => sum + sector.running, 0);
  islands.forEach((island, i) => {
    const [title, text] = i === 0 ? [number(running), islands.length > 1 ? 'this side' : 'running'] : ['?', 'other side'];
    const caption = label(`island ${i}`, () => element('div', { className: 'island' }), () => [island.x, island.y], title, text);
    caption.style.setProperty('--radius', island.radius + 'px');
  });
  unused.forEach(key => { labels.get(key).remove(); labels.delete(key); });
}

export function drawRing() {
  const nodes = [...cluster.nodes.values()].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const far = nodes.filter(node => node.state === 'CUT_OFF'), near = nodes.filter(node => !far.includes(node));
  if (near.length === 0) return;
  stage.classList.toggle('split', far.length > 0);
  stage.classList.toggle('crowded', nodes.length > CROWDED);
  const { clientWidth: width, clientHeight: height } = stage;
  if (!chart) {
    chart = echarts.init(byId('ring'));
    chart.on('click', ({ seriesId, name }) => (seriesId === 'workers' ? openWorker(name) : openNode(name)));
  }
  if (chart.getWidth() !== width || chart.getHeight() !== height) chart.resize();
  flows.forEach((flow, key) => cluster.nowMs - flow.atMs > FLOW_MS && flows.delete(key));
  const inputs = () => [cluster.revision, flows.size, width, height, colour('card')].join();
  if (drawn === inputs()) return;

  const islands = placeIslands(near, far, width, height), sectors = islands.flatMap(placeSectors);
  const byName = new Map(sectors.map(sector => [sector.node.name, sector]));
  const stride = 2 ** Math.max(0, Math.ceil(Math.log2(cluster.workers.size / (width < 600 ? 500 : 1400))));
  distribute(byName, stride);
  const perDot = stride * cluster.store.stride;
  byId('scale').textContent = perDot === 1 ? '1 dot = 1 worker' : `1 dot ≈ ${number(perDot)} workers`;
  drawLabels(islands, sectors, width);
  chart.setOption({
    animation: !calm.matches, animationDuration: 300, animationDurationUpdate: 900, animationEasingUpdate: 'cubicInOut',
    grid: { left: 0, right: 0, top: 0, bottom: 0 },
    xAxis: { show: false, min: 0, max: width },
    yAxis: { show: false, min: 0, max: height, inverse: true },
    // Tooltips are drawn on the canvas, so a name cannot inject HTML.
    tooltip: { renderMode: 'richText', confine: true, formatter: ({ name }) => name, backgroundColor: colour('card'), textStyle: { color: colour('text') } },
    series: [arcSeries(sectors), ...dotSeries(sectors, stride), flowSeries(byName), riftSeries(islands, width, height)],
  });
  drawn = inputs();
}
