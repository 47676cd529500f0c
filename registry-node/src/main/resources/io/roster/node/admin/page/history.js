import { cluster, colour, nodeColour, number, own } from './shared.js';
import { area, drawChart, latencyChart, line, perSecond, period, values } from './charts.js';

export function drawHistory() {
  const shown = period(), { points } = shown, last = points.at(-1);
  const nodes = [...new Set([cluster.node, ...points.flatMap(point => Object.keys(point.messages))])].sort();
  const [first, second, bad] = ['node0', 'node3', 'bad'].map(colour);
  const sum = key => number(points.reduce((total, point) => total + point[key], 0));
  const steps = (key, color) => line(key, color, values(points, point => point[key]), { ...area, step: 'start' });

  drawChart('calls', {
    series: [
      ...nodes.map(node => line(node, nodeColour(node), values(points, point => own(point.messages, node) ?? 0), { ...area, stack: 'all' })),
      ...points.some(point => point.failedCalls) ? [line('failed calls', bad, values(points, point => perSecond(point.failedCalls)))] : [],
    ],
    summary: [
      [number(Object.values(last?.messages ?? {}).reduce((a, b) => a + b, 0))],
      ...last?.failedCalls ? [[`failed ${number(perSecond(last.failedCalls))}`, bad]] : [],
    ],
    labelled: true,
  }, shown);
  drawChart('latency', latencyChart(points, {
    median: ['node0', point => point.callerMs?.p50], '99%': ['node3', point => point.callerMs?.p99], 'worker 99%': ['faint', point => point.p99],
  }, 'no calls'), shown);
  drawChart('moves', {
    series: [steps('restarts', second), steps('moves', first)],
    summary: [[`${sum('moves')} moved`, first], [`${sum('restarts')} restarted`, second]],
  }, shown);
  drawChart('mailboxes', {
    series: [line('all', first, values(points, point => point.mailbox), area), line('longest', second, values(points, point => point.mailboxMax))],
    summary: [[`all ${number(last?.mailbox ?? 0)}`, first], [`longest ${number(last?.mailboxMax ?? 0)}`, second]],
  }, shown);
}
