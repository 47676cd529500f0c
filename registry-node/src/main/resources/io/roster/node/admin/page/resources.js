import { NODE_STATES, byId, bytes, cell, cluster, element, fillTable, isUp, link, nodeColour, number, own, percent } from './shared.js';
import { SLOT_MS, drawChart, latencyChart, line, period, values } from './charts.js';
import { openNode } from './details.js';

const heapPercent = it => Math.round(100 * it.heapBytes / it.heapBytesMax);

function gauge(resources, share, text, high = 90) {
  if (!resources) return cell('–', 'soft');
  return element('td', {}, element('meter', { max: 100, high, optimum: 0, value: share(resources) }), text(resources));
}

function name({ node }) {
  const dot = element('i', { className: 'dot' });
  dot.style.background = nodeColour(node.name);
  return element('td', {}, dot, link(node.name, () => openNode(node.name)));
}

const NODES = {
  node: name,
  state: ({ node }) => cell(NODE_STATES[node.state], node.state === 'UP' ? '' : isUp(node) ? 'warn' : 'bad'),
  running: ({ node }) => cell(number(own(cluster.store.runningOn, node.name) ?? 0)),
  CPU: ({ resources }) => gauge(resources, it => it.cpuPercent, it => `${percent(it.cpuPercent)} of ${it.cores} ${it.cores === 1 ? 'core' : 'cores'}`),
  heap: ({ resources }) => gauge(resources, heapPercent, it => `${bytes(it.heapBytes)} of ${bytes(it.heapBytesMax)}`),
  budget: ({ budget }) => gauge(budget, it => Math.round(100 * it.usedBytes / Math.max(1, it.limitBytes)), it => `${bytes(it.usedBytes)} of ${bytes(it.limitBytes)}`, 60),
  'refused, last minute': ({ budget }) => (budget ? refusals(budget) : cell('–', 'soft')),
};

const refusals = ({ refused, dropped }) => cell(number(refused) + (dropped ? ` (${number(dropped)} dropped)` : ''), refused ? 'warn' : 'soft');

const BACKLOGS = { 'largest backlogs': it => cell(it.name), kind: it => cell(it.kind), node: name, size: it => cell(bytes(it.bytes)), refused: refusals };

/** Small backlogs come and go on a healthy node, and would make the page jump. */
function drawBacklogs(nodes) {
  const rows = nodes.flatMap(({ node, budget }) => (budget?.largest ?? [])
    .filter(() => budget.refused || budget.usedBytes > budget.limitBytes / 100).map(it => ({ ...it, node })));
  byId('backlog-table').hidden = rows.length === 0;
  fillTable(byId('backlog-table'), BACKLOGS, rows.sort((a, b) => b.bytes - a.bytes).slice(0, 10));
}

export function drawResources() {
  const shown = period(), { points } = shown;
  // The report of a busy node may miss the last point.
  const recent = points.filter(point => cluster.nowMs - point.atMs < 5 * SLOT_MS);
  const rows = [...cluster.nodes.values()].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))
    .map(node => ({ node, budget: own(cluster.budgets ?? {}, node.name), resources: isUp(node) && recent.map(point => own(point.resources ?? {}, node.name)).findLast(Boolean) }));
  fillTable(byId('node-table'), NODES, rows);
  drawBacklogs(rows);

  const names = [...new Set(points.flatMap(point => Object.keys(point.resources ?? {})))].sort();
  const byNode = share => {
    const of = (point, node) => (own(point.resources ?? {}, node) ? share(point.resources[node]) : null);
    const current = rows.filter(row => row.resources).map(row => share(row.resources));
    return {
      series: names.map(node => line(node, nodeColour(node), values(points, point => of(point, node)))),
      format: percent, axis: percent, scale: { min: 0, max: 100, interval: 50 },
      summary: current.length ? [[`highest ${percent(Math.max(...current))}`]] : [],
    };
  };
  drawChart('cpu', byNode(it => it.cpuPercent), shown);
  drawChart('heap', byNode(heapPercent), shown);
  if (!cluster.hasWorkers) return;
  drawChart('store-latency', latencyChart(points, {
    'write median': ['node0', it => it.storeWriteMs?.p50], 'write 99%': ['node3', it => it.storeWriteMs?.p99], 'read 99%': ['node1', it => it.storeReadMs?.p99],
  }, 'no requests'), shown);
}
