import { byId, cluster, colour, element, fill, nodeColour, number, time } from './shared.js';

const SLOT_MS = 2000, MINUTE_MS = 60_000, LABEL_PX_PER_CHAR = 6.5, AXIS_PX = 52;
const charts = new Map(), drawn = new Map();
let spanMs = 15 * MINUTE_MS;

const millis = value => (value >= 1000 ? `${number(value / 1000)} s` : `${number(value)} ms`);
const compact = value => value.toLocaleString('en-US', { notation: 'compact' });

/** A gap in the history, such as a restart of this node, interrupts the lines. */
function values(points, value) {
  return points.flatMap((point, i) => {
    const gap = i > 0 && point.atMs - points[i - 1].atMs > 3 * SLOT_MS ? [[point.atMs - SLOT_MS, null]] : [];
    return [...gap, [point.atMs, value(point) ?? null]];
  });
}

const line = (name, color, data, more) => ({ name, color, data, type: 'line', symbol: 'none', lineStyle: { width: 1.5 }, ...more });
const area = { areaStyle: { opacity: 0.22 } };

/** Every event gets a line. The first chart labels as many as fit: failures first, then the newest. */
function marks(events, labelled, range, width) {
  const taken = [], byRank = [...events].sort((a, b) => (b.level === 'bad') - (a.level === 'bad') || b.atMs - a.atMs);
  const data = byRank.map(event => {
    const x = (event.atMs - range.min) / (range.max - range.min) * width, length = event.text.length * LABEL_PX_PER_CHAR;
    const align = x + length > width ? 'right' : 'left', from = align === 'left' ? x : x - length;
    const row = [0, 1].find(it => taken.every(other => other.row !== it || other.to < from || other.from > from + length));
    if (row !== undefined) taken.push({ row, from, to: from + length });
    const color = colour(event.level);
    const label = { show: labelled && row !== undefined, formatter: () => event.text, color, fontSize: 11, align, distance: 2 + 13 * (row ?? 0) };
    return { xAxis: event.atMs, lineStyle: { color, width: 1, type: [3, 3] }, label };
  });
  return { type: 'line', data: [], markLine: { symbol: 'none', silent: true, data } };
}

function drawChart(id, { series, format = number, axis = compact, summary, scale = { minInterval: 1 } }, events, range) {
  const figure = byId(id), box = figure.querySelector('div');
  fill(figure.querySelector('b'), summary, () => summary.map(([text, color]) => {
    const dot = element('i', { className: 'dot', hidden: !color });
    dot.style.background = color ?? '';
    return element('span', {}, dot, text);
  }));
  if (!charts.has(id)) charts.set(id, echarts.init(box));
  const chart = charts.get(id), width = box.clientWidth, soft = colour('soft'), faint = { color: colour('line') };
  const key = JSON.stringify([range, width, soft, events, summary]);
  if (drawn.get(id) === key) return;
  drawn.set(id, key);
  if (chart.getWidth() !== width) chart.resize();
  const tooltip = items => {
    const at = items[0].value[0], near = Math.max(SLOT_MS, (range.max - range.min) / 100);
    const rows = items.filter(item => item.value[1] !== null).map(item => `${item.marker}${item.seriesName}  ${format(item.value[1])}`);
    return [time(at), ...rows, ...events.filter(event => Math.abs(event.atMs - at) <= near).map(event => event.text)].join('\n');
  };
  const isShort = range.max - range.min < 6 * MINUTE_MS, marked = events.filter(event => event.level !== 'note');
  chart.setOption({
    animation: false,
    textStyle: { fontFamily: getComputedStyle(box).fontFamily },
    grid: { left: AXIS_PX, right: 6, top: id === 'calls' ? 32 : 10, bottom: 22 },
    tooltip: { trigger: 'axis', renderMode: 'richText', confine: true, formatter: tooltip, backgroundColor: colour('card'), borderColor: faint.color, textStyle: { color: colour('text'), fontSize: 11 } },
    xAxis: {
      type: 'time', ...range, splitNumber: width < 450 ? 3 : 4, axisTick: { show: false }, axisLine: { lineStyle: faint },
      axisLabel: { color: soft, fontSize: 10, hideOverlap: true, formatter: ms => time(ms).slice(0, isShort ? 8 : 5) },
    },
    yAxis: { splitNumber: 2, ...scale, splitLine: { lineStyle: faint }, axisLabel: { color: soft, fontSize: 10, formatter: axis } },
    series: [...series, marks(marked, id === 'calls', range, width - AXIS_PX)],
  }, { replaceMerge: 'series' });
}

/** Logarithmic, because one slow second would flatten everything else. */
function latencyScale(points) {
  const timed = points.filter(point => point.p50 > 0), log = key => timed.map(point => Math.log10(point[key]));
  const low = Math.floor(Math.min(0, ...log('p50'))), high = Math.ceil(Math.max(1, ...log('p99'))), step = Math.ceil((high - low) / 4);
  return { type: 'log', logBase: 10 ** step, splitNumber: 5, min: 10 ** (step * Math.floor(low / step)), max: 10 ** (step * Math.ceil(high / step)) };
}

export function drawHistory() {
  const all = [...cluster.points.values()].sort((a, b) => a.atMs - b.atMs);
  const max = Math.ceil(cluster.nowMs / SLOT_MS) * SLOT_MS;
  // The axis grows with the history, so that the first minutes of a node fill the chart.
  const range = { min: Math.max(max - spanMs, Math.min(all[0]?.atMs ?? max, max - MINUTE_MS)), max };
  const points = all.filter(point => point.atMs >= range.min), last = points.at(-1);
  const events = [...cluster.events.values()].filter(event => event.atMs >= range.min);
  const nodes = [...new Set([cluster.node, ...points.flatMap(point => Object.keys(point.messages))])].sort();
  const [first, second] = [colour('node0'), colour('node3')];
  const sum = key => number(points.reduce((total, point) => total + point[key], 0));
  const steps = (key, color) => line(key, color, values(points, point => point[key]), { ...area, step: 'start' });
  const rate = (point, node) => (Object.hasOwn(point.messages, node) ? point.messages[node] : 0);

  drawChart('calls', {
    series: nodes.map(node => line(node, nodeColour(node), values(points, point => rate(point, node)), { ...area, stack: 'all' })),
    summary: [[number(Object.values(last?.messages ?? {}).reduce((a, b) => a + b, 0))]],
  }, events, range);
  drawChart('latency', {
    series: [line('median', first, values(points, point => point.p50)), line('99%', second, values(points, point => point.p99))],
    format: millis, axis: millis, scale: latencyScale(points),
    summary: last?.p50 == null ? [['no calls']] : [[`median ${millis(last.p50)}`, first], [`99% ${millis(last.p99)}`, second]],
  }, events, range);
  drawChart('moves', {
    series: [steps('restarts', second), steps('moves', first)],
    summary: [[`${sum('moves')} moved`, first], [`${sum('restarts')} restarted`, second]],
  }, events, range);
  drawChart('mailboxes', {
    series: [line('all', first, values(points, point => point.mailbox), area), line('longest', second, values(points, point => point.mailboxMax))],
    summary: [[`all ${number(last?.mailbox ?? 0)}`, first], [`longest ${number(last?.mailboxMax ?? 0)}`, second]],
  }, events, range);
}

for (const button of byId('span').children) {
  button.onclick = () => {
    spanMs = button.dataset.minutes * MINUTE_MS;
    [...byId('span').children].forEach(other => { other.ariaPressed = other === button; });
    drawHistory();
  };
}
