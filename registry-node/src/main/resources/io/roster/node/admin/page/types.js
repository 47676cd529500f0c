import { ask, byId, bytes, cell, cluster, fillTable, follow, link, linked, millis, number, percent, time } from './shared.js';
import { SLOT_MS, drawChart, latencyChart, lineChart, perSecond, period } from './charts.js';
import { openWorker } from './details.js';

/** The type that is open, with the last response or problem. */
let opened = { type: null };

const optional = (value, format) => (value == null ? cell('–', 'soft') : cell(format(value)));
const errors = (value, text = number(value)) => cell(text, value ? 'bad' : 'soft');

function failedCalls({ calls, failedCalls: failed }) {
  const share = 100 * failed / Math.max(calls, failed);
  return errors(failed, failed ? `${number(failed)} (${share < 0.01 ? '< 0.01 %' : percent(share)})` : '0');
}

const TYPES = {
  type: ({ type }) => cell(link(type, () => follow('type', type))),
  calls: it => cell(number(it.lastMinute.calls)),
  'failed calls': it => failedCalls(it.lastMinute),
  'worker failures': it => errors(it.lastMinute.failures),
  median: it => optional(it.lastMinute.callerMs?.p50, millis),
  '99%': it => optional(it.lastMinute.callerMs?.p99, millis),
  slowest: it => optional(it.lastMinute.callerMs?.max, millis),
  'median state': it => optional(it.lastMinute.stateBytes?.p50, bytes),
  'largest state': it => optional(it.lastMinute.stateBytes?.max, bytes),
  running: it => cell(number(it.running)),
  'stored ids': it => cell(number(it.storedIds)),
};

const worker = ({ name }) => cell(link(name, () => openWorker(name)));
const BUSIEST = { worker, messages: it => cell(number(it.messages)) };
const FAILING = {
  worker, 'failed calls': it => errors(it.failedCalls), failures: it => errors(it.failures),
  'last at': it => cell(time(it.lastErrorMs)), 'last error': it => cell(it.lastError, 'error'),
};

function drawIds(id, columns, rows) {
  byId(id).hidden = rows.length === 0;
  fillTable(byId(id), columns, rows);
}

function drawType() {
  const { type, details, problem } = opened;
  byId('type').hidden = type === null;
  if (type === null) return;
  byId('type-name').textContent = type;
  byId('type-note').textContent = problem ? `Cannot be loaded: ${problem.message}`
    : details?.silentNodes.length ? `The lists lack the ids of ${details.silentNodes.join(', ')}` : '';
  byId('type-figures').hidden = !details;
  if (!details) return;
  const shown = period(details.points), { points } = shown;
  drawChart('type-calls', lineChart(points, {
    calls: ['node0', it => perSecond(it.calls)], 'messages handled': ['faint', it => perSecond(it.messages)],
  }, number, 'none'), shown);
  drawChart('type-errors', lineChart(points, {
    'failed calls': ['bad', it => perSecond(it.failedCalls)], 'worker failures': ['warn', it => perSecond(it.failures)],
  }, number, 'none'), shown);
  drawChart('type-latency', latencyChart(points, {
    median: ['node0', it => it.callerMs?.p50], '99%': ['node3', it => it.callerMs?.p99], 'worker 99%': ['faint', it => it.workerMs?.p99],
  }, 'no calls'), shown);
  drawChart('type-states', {
    ...lineChart(points, { median: ['node0', it => it.stateBytes?.p50], largest: ['node3', it => it.stateBytes?.max] }, bytes, 'none written or read'),
    axis: bytes,
  }, shown);
  drawIds('busiest', BUSIEST, details.busiest);
  drawIds('failing', FAILING, details.failing);
}

/** The node asks its peers for the ids, so this happens once for each point of the history. */
async function load(current) {
  if (current.type === null || current.isLoading || performance.now() - current.loadedMs < SLOT_MS) return;
  Object.assign(current, { isLoading: true, loadedMs: performance.now() });
  const result = await ask('worker-types/' + encodeURIComponent(current.type))
    .then(details => ({ details, problem: undefined }), problem => ({ problem }));
  Object.assign(current, result, { isLoading: false });
  drawType();
}

export function drawTypes() {
  const isFailing = ({ lastMinute }) => lastMinute.failedCalls + lastMinute.failures > 0;
  byId('types').hidden = !cluster.types.some(type => cluster.hasWorkers || isFailing(type));
  fillTable(byId('type-table'), TYPES, cluster.types.toSorted((a, b) => isFailing(b) - isFailing(a)));
  const isNew = linked('type') !== opened.type;
  if (isNew) opened = { type: linked('type'), loadedMs: -Infinity };
  drawType();
  if (isNew) byId('type').scrollIntoView({ block: 'nearest' });
  load(opened);
}

byId('type-close').onclick = () => follow('type', null);
