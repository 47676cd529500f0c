import { WORKER_STATES, ask, byId, cluster, element, fill, number, time } from './shared.js';
import { openWorker } from './details.js';

const ROWS_MAX = 100;

/** The path and the columns of each list. A column is `key` or `key:title`. */
const LISTS = {
  Workers: ['', 'name', 'type', 'node', 'state'],
  Members: ['members', 'name', 'state', 'linked', 'inArbiter:in Hazelcast', 'weight', 'gossip:address', 'incarnation'],
  Checks: ['doctor', 'name:check', 'ok', 'detail'],
  Names: ['names', 'name', 'node', 'pid:process', 'epoch'],
  Moves: ['moves', 'name:worker', 'from', 'to', 'phase', 'tookMs:took ms'],
  Conflicts: ['conflicts', 'name', 'winner', 'losers', 'resolver', 'epoch', 'atMs:at'],
  'Kept states': ['kept-states', 'worker', 'id:kept state', 'node:written on', 'sinceMs:writer started', 'bytes'],
  Links: ['nodes', 'node', 'route', 'protocol'],
  Groups: ['groups', 'scope', 'group', 'members', 'local'],
  Topics: ['topics', 'topic', 'subscribers:subscribers on this node'],
  Locks: ['locks', 'lock', 'node', 'owner', 'token'],
  Functions: ['functions', 'function', 'argument', 'result'],
  'Process types': ['process-types', 'type', 'argument'],
  Processes: ['processes?limit=50000', 'pid:process', 'name', 'kind', 'status', 'mailbox', 'handled'],
};

/** Workers follow the picture. Any other list is loaded when it is opened or reloaded. */
let list = { title: 'Workers' };

async function open(title) {
  const opened = list = { title, rows: [], note: 'loading…' }, [path] = LISTS[title];
  drawList();
  if (!path) return;
  try {
    const body = await ask(path);
    Object.assign(opened, { rows: body.members ?? body, note: `loaded at ${time(Date.now())}` });
  } catch (problem) {
    opened.note = `cannot be loaded: ${problem.message}`;
  }
  drawList();
}

function cell(key, value) {
  if (list.title === 'Workers' && key === 'name') return element('td', {}, element('button', { className: 'link', onclick: () => openWorker(value) }, value));
  if (list.title === 'Workers' && key === 'state') return element('td', { className: WORKER_STATES[value][1] }, WORKER_STATES[value][0]);
  if (typeof value === 'boolean') return element('td', { className: value ? 'good' : 'bad' }, value ? 'yes' : 'no');
  return element('td', {}, key === 'atMs' || key === 'sinceMs' ? time(value) : [value].flat().join(', ') || '–');
}

/** Workers that need attention come first. */
function workers() {
  const rank = { unreachable: 0, missing: 1, running: 2, idle: 2 };
  return Array.from(cluster.workers, ([name, worker]) => ({ name, ...worker }))
    .sort((a, b) => rank[a.state] - rank[b.state] || (a.name < b.name ? -1 : 1));
}

export function drawList() {
  const [path, ...specs] = LISTS[list.title], columns = specs.map(spec => spec.split(':')), wanted = byId('filter').value;
  const matching = (path ? list.rows : workers()).filter(row => !wanted || columns.some(([key]) => String(row[key]).includes(wanted)));
  const rows = matching.slice(0, ROWS_MAX);
  const total = matching.length > ROWS_MAX ? `first ${ROWS_MAX} of ${number(matching.length)}` : `${matching.length || 'none'}`;
  byId('count').textContent = path ? `${total} · ${list.note}` : total;
  byId('reload').hidden = !path;
  [...byId('tabs').children].forEach(tab => { tab.ariaPressed = tab.textContent === list.title; });
  fill(byId('table'), [list.title, rows], () => [
    element('tr', {}, ...columns.map(column => element('th', {}, column.at(-1)))),
    ...rows.map(row => element('tr', {}, ...columns.map(([key]) => cell(key, row[key])))),
  ]);
}

byId('tabs').append(...Object.keys(LISTS).map(title => element('button', { onclick: () => open(title) }, title)));
byId('reload').onclick = () => open(list.title);
byId('filter').oninput = drawList;
