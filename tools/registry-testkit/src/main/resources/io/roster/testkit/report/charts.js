// Draws each Chart of the page with ECharts, and fills the table below it with the same data.
const theme = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : null;

const colors = { "peer down": "firebrick", "peer up": "seagreen", granted: "gray", lost: "orange", released: "steelblue" };

function axis({ name, scale }, nameGap) {
  const axisLabel = { interval: 0 };
  return { name, type: scale.toLowerCase(), nameLocation: "middle", nameGap, axisLabel };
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
  const view = echarts.init(element, theme, { renderer: "svg" });
  view.setOption({
    animation: false,
    backgroundColor: "transparent",
    aria: { enabled: true },
    legend: {},
    tooltip: {},
    xAxis: axis(chart.x, 35),
    yAxis: { ...axis(chart.y, 60), data: lanes },
    series,
  });
  addEventListener("resize", () => view.resize());
}

function fill(table, chart) {
  const rows = Object.entries(chart.series).flatMap(([name, data]) => data.map((point) => [name, ...point]));
  for (const cells of [["series", chart.x.name, chart.y.name], ...rows]) {
    const row = table.insertRow();
    cells.forEach((cell) => (row.insertCell().textContent = cell));
  }
}

for (const figure of document.querySelectorAll("figure")) {
  const chart = JSON.parse(figure.querySelector("script").textContent);
  draw(figure.querySelector(".chart"), chart);
  fill(figure.querySelector("table"), chart);
}
