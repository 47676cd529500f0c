// Draws each Chart of the page with ECharts, and fills the table below it with the same data.
const theme = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : null;

const colors = { "peer down": "firebrick", "peer up": "seagreen", granted: "gray", lost: "orange", released: "steelblue", "no owner": "firebrick" };
// Among spans, red and orange mean trouble.
const calm = ["steelblue", "seagreen", "mediumpurple", "darkturquoise", "olive", "slategray", "navy", "tan", "teal"];
const spanColor = (name, i) => colors[name] ?? (name.endsWith("(zombie)") ? "darkorange" : calm[i % calm.length]);

function axis({ name, scale }, nameGap) {
  const axisLabel = { interval: 0 };
  return { name, type: scale.toLowerCase(), nameLocation: "middle", nameGap, axisLabel };
}

const charts = [...document.querySelectorAll("figure")].map((it) => [it, JSON.parse(it.querySelector("script").textContent)]);
const hasClock = (chart) => chart.x.name === "time of day";
const clock = (seconds) => new Date(Math.round(seconds * 1000)).toISOString().slice(11, 23);

// All charts with the time of day share their range and margins, so that they line up.
function useClock(option, lanes) {
  const points = charts.flatMap(([, it]) => (hasClock(it) ? Object.values(it.series).flat() : []));
  const times = points.flatMap(([from, , until]) => [from, until ?? from]);
  const marks = option.series.at(-1).markLine;
  times.push(...marks.data.map(({ xAxis }) => xAxis));
  const [first, last] = [Math.min, Math.max].map((pick) => times.reduce((a, b) => pick(a, b)));
  const axisLabel = { formatter: (it) => clock(it).slice(0, 8), showMinLabel: false, showMaxLabel: false };
  Object.assign(option.xAxis, { min: Math.floor(first), max: Math.ceil(last), minInterval: 1, axisLabel, splitLine: { show: false } });
  Object.assign(option.yAxis, { axisLabel: { interval: 0, width: 140, overflow: "truncate" }, splitLine: { show: true } });
  marks.label = { formatter: "{b}", rotate: 90, align: "left", verticalAlign: "middle", color: "gray" };
  marks.silent = true;
  option.grid = { left: 150, right: 40, top: 100, bottom: 50 };
  option.tooltip.formatter = ({ seriesName, value }) => `${seriesName} ${clock(value[0])}`;
  option.yAxis = [option.yAxis, { show: false, min: 0, max: lanes.length }];
}

// A point with a third value is a span. Each series has its own height in a lane, so that rivals do not hide each other.
function spans(series, height, lanes) {
  const data = series.data.flatMap(([from, lane, until]) => [from, until, null].map((x) => [x, lanes.indexOf(lane) + height]));
  return { ...series, type: "line", yAxisIndex: 1, data, symbol: "rect", symbolSize: [1, 7], lineStyle: { width: 7 } };
}

function draw(element, chart) {
  const isTimeline = chart.y.scale === "CATEGORY";
  const type = isTimeline ? "scatter" : chart.x.scale === "CATEGORY" ? "bar" : "line";
  const label = { show: type === "bar", position: "top" };
  const series = Object.entries(chart.series).map(([name, data]) => ({ name, type, data, label, color: colors[name] }));
  const lanes = isTimeline ? [...new Set(series.flatMap(({ data }) => data.map(([, y]) => y)))] : undefined;
  lanes?.sort((a, b) => b.localeCompare(a, "en", { numeric: true }));
  const marks = Object.entries(chart.marks);
  series.push({
    type: "scatter",
    // Invisible points extend the axis to the marks.
    data: marks.map(([, value]) => series[0].data[0].with(isTimeline ? 0 : 1, value)),
    symbolSize: 0,
    markLine: {
      symbol: "none",
      lineStyle: { color: "gray" },
      label: { formatter: "{b}", position: "insideEndTop" },
      data: marks.map(([name, value]) => ({ name, [isTimeline ? "xAxis" : "yAxis"]: value })),
    },
  });
  const option = {
    animation: false,
    backgroundColor: "transparent",
    aria: { enabled: true },
    legend: {},
    tooltip: {},
    xAxis: axis(chart.x, 35),
    yAxis: { ...axis(chart.y, 60), data: lanes },
    series,
  };
  if (hasClock(chart)) {
    useClock(option, lanes);
    option.series = series.map((it, i) => (it.name && it.data[0].length > 2 ? spans({ ...it, color: spanColor(it.name, i) }, 1 - (i + 1) / series.length, lanes) : it));
    element.style.height = `${150 + lanes.length * Math.max(40, 8 * series.length)}px`;
  }
  const view = echarts.init(element, theme, { renderer: "svg" });
  view.setOption(option);
  addEventListener("resize", () => view.resize());
}

function fill(table, chart) {
  const rows = Object.entries(chart.series).flatMap(([name, data]) => data.map((point) => [name, ...point]));
  for (const cells of [["series", chart.x.name, chart.y.name], ...rows]) {
    const row = table.insertRow();
    cells.forEach((cell) => (row.insertCell().textContent = hasClock(chart) && typeof cell === "number" ? clock(cell) : cell));
  }
}

for (const [figure, chart] of charts) {
  draw(figure.querySelector(".chart"), chart);
  fill(figure.querySelector("table"), chart);
}
