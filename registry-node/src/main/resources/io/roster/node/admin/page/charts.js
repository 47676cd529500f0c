import { byId, cluster, colour, element, fill, millis, number, time } from './shared.js';

export const SLOT_MS = 2000;
const MINUTE_MS = 60_000, LABEL_PX_PER_CHAR = 6.5, LABEL_CHARS_MAX = 24, AXIS_PX = 52;
const charts = new Map(), drawn = new Map();

const compact = value => value.toLocaleString('en-US', { notation: 'compact' });
export const perSecond = value => value * 1000 / SLOT_MS;

/** The time axis of all charts, with the points and events on it. It grows with the history, so that the first minutes of a node fill it. */
export function period(all = cluster.points.values()) {
  const spanMs = byId('span').querySelector('[aria-pressed=true]').dataset.minutes * MINUTE_MS;
  const max = Math.ceil(cluster.nowMs / SLOT_MS) * SLOT_MS, sorted = [...all].sort((a, b) => a.atMs - b.atMs);
  const range = { min: Math.max(max - spanMs, Math.min(sorted[0]?.atMs ?? max, max - MINUTE_MS)), max };
  const isShown = it => it.atMs >= range.min;
  return { range, points: sorted.filter(isShown), events: [...cluster.events.values()].filter(isShown) };
}

/** A gap in the history, such as a restart of this node, interrupts the lines. */
export function values(points, value) {
  return points.flatMap((point, i) => {
    const gap = i > 0 && point.atMs - points[i - 1].atMs > 3 * SLOT_MS ? [[point.atMs - SLOT_MS, null]] : [];
    return [...gap, [point.atMs, value(point) ?? null]];
  });
}

export const line = (name, color, data, more) => ({ name, color, data, type: 'line', symbol: 'none', lineStyle: { width: 1.5 }, ...more });
export const area = { areaStyle: { opacity: 0.22 } };

/** Every event gets a line. A labelled chart names as many as fit: failures first, then the newest. */
function marks(events, labelled, range, width) {
  const taken = [], byRank = [...events].sort((a, b) => (b.level === 'bad') - (a.level === 'bad') || b.atMs - a.atMs);
  const data = byRank.map(event => {
    const text = event.text.length > LABEL_CHARS_MAX ? event.text.slice(0, LABEL_CHARS_MAX - 1).toWellFormed() + '…' : event.text;
    const x = (event.atMs - range.min) / (range.max - range.min) * width, length = text.length * LABEL_PX_PER_CHAR;
    const align = x + length > width ? 'right' : 'left', from = align === 'left' ? x : x - length;
    const row = [0, 1].find(it => taken.every(other => other.row !== it || other.to < from || other.from > from + length));
    if (row !== undefined) taken.push({ row, from, to: from + length });
    const color = colour(event.level);
    const label = { show: labelled && row !== undefined, formatter: () => text, color, fontSize: 11, align, distance: 2 + 13 * (row ?? 0) };
    return { xAxis: event.atMs, lineStyle: { color, width: 1, type: [3, 3] }, label };
  });
  return { type: 'line', data: [], markLine: { symbol: 'none', silent: true, data } };
}

/** Draws into the figure `id`. `summary` has a text and a colour for each current value. */
export function drawChart(id, { series, format = number, axis = compact, summary, scale = { minInterval: 1 }, labelled = false }, { events, range }) {
  const figure = byId(id), box = figure.querySelector('div');
  fill(figure.querySelector('b'), summary, () => summary.map(([text, color]) => {
    const dot = element('i', { className: 'dot', hidden: !color });
    dot.style.background = color ?? '';
    return element('span', {}, dot, text);
  }));
  if (!charts.has(id)) charts.set(id, echarts.init(box));
  const chart = charts.get(id), width = box.clientWidth, soft = colour('soft'), faint = { color: colour('line') };
  const key = JSON.stringify([range, width, soft, events, series]);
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
    grid: { left: AXIS_PX, right: 6, top: labelled ? 32 : 10, bottom: 22 },
    tooltip: { trigger: 'axis', renderMode: 'richText', confine: true, formatter: tooltip, backgroundColor: colour('card'), borderColor: faint.color, textStyle: { color: colour('text'), fontSize: 11 } },
    xAxis: {
      type: 'time', ...range, splitNumber: width < 450 ? 3 : 4, axisTick: { show: false }, axisLine: { lineStyle: faint },
      axisLabel: { color: soft, fontSize: 10, hideOverlap: true, formatter: ms => time(ms).slice(0, isShort ? 8 : 5) },
    },
    yAxis: { splitNumber: 2, ...scale, splitLine: { lineStyle: faint }, axisLabel: { color: soft, fontSize: 10, formatter: axis } },
    series: [...series, marks(marked, labelled, range, width - AXIS_PX)],
  }, { replaceMerge: 'series' });
}

/** Logarithmic, because one slow second would flatten everything else. */
function latencyScale(series) {
  const logs = series.flatMap(it => it.data).filter(([, value]) => value > 0).map(([, value]) => Math.log10(value));
  const low = Math.floor(Math.min(0, ...logs)), high = Math.ceil(Math.max(1, ...logs)), step = Math.ceil((high - low) / 4);
  return { type: 'log', logBase: 10 ** step, splitNumber: 5, min: 10 ** (step * Math.floor(low / step)), max: 10 ** (step * Math.ceil(high / step)) };
}

/** `lines` maps a name to a colour and to the value of a point. The first is on top. `none` is the summary if the last point has no value. */
export function lineChart(points, lines, format, none) {
  const named = Object.entries(lines).map(([name, [color, value]]) => ({ name, color: colour(color), value, last: points.length ? value(points.at(-1)) : null }));
  // A value between two gaps has no line, so it gets a dot.
  const series = named.map(({ name, color, value }, index) => {
    const data = values(points, value), isAlone = i => data[i - 1]?.[1] == null && data[i + 1]?.[1] == null;
    return line(name, color, data, { z: 9 - index, symbol: 'circle', showAllSymbol: true, symbolSize: (_, { dataIndex }) => (isAlone(dataIndex) ? 4 : 0) });
  });
  const summary = named.filter(it => it.last != null).map(it => [`${it.name} ${format(it.last)}`, it.color]);
  return { series, format, summary: summary.length ? summary : [[none]] };
}

/** A `lineChart` of milliseconds. */
export function latencyChart(points, lines, none) {
  const chart = lineChart(points, lines, millis, none);
  return { ...chart, axis: millis, scale: latencyScale(chart.series) };
}
