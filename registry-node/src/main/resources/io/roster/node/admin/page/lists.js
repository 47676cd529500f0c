import { WORKER_STATES, ask, byId, cluster, duration, element, exchange, fill, follow, link, linked, number, registryDoubt, time } from './shared.js';
import { openLease, openWorker } from './details.js';

const ROWS_MAX = 100, MEMBERS_MS = 1500;
/** The node searches all their rows. */
const NAMES = 'Names', LEASES = 'Leases', SEARCHED = [NAMES, LEASES, 'Locks', 'Groups', 'Topics', 'Processes'];
/** The node finds its rows by the start of their names. */
const STORED = 'Stored workers';
const DEAD = 'Dead letters';

/** The path and the columns of each list. A column is `key` or `key:title`. */
const LISTS = {
  Workers: ['', 'name', 'type', 'node', 'state'],
  [STORED]: ['workers', 'name', 'type', 'node', 'status', 'lastFailure:last failure'],
  Members: ['members', 'name', 'state', 'appVersion:app version', 'linked', 'inArbiter:in Hazelcast', 'weight', 'gossip:address'],
  Checks: ['doctor', 'name:check', 'ok', 'detail'],
  [NAMES]: ['names', 'name', 'holder', 'holderNode:node', 'holderAddress:address', 'epoch', 'metadata'],
  Moves: ['moves', 'name:worker', 'from', 'to', 'phase', 'tookMs:took ms'],
  Conflicts: ['conflicts', 'name', 'winner', 'losers', 'resolver', 'epoch', 'atMs:at'],
  'Kept states': ['kept-states', 'worker', 'id:kept state', 'node:written on', 'sinceMs:writer started', 'bytes'],
  [DEAD]: ['dead-letters', 'worker', 'id:dead letter', 'from', 'to', 'attempts', 'reason'],
  Links: ['nodes', 'node', 'route', 'protocol'],
  Groups: ['groups', 'scope', 'group', 'members', 'local'],
  Topics: ['topics', 'topic', 'subscribers:subscribers on this node'],
  Locks: ['locks', 'lock', 'holder', 'lease', 'holderNode:node', 'holderAddress:address', 'token', 'waiting'],
  [LEASES]: ['leases', 'key', 'holder', 'holderNode:node', 'address', 'node:host', 'ageMs:age', 'ttlMs:time to live', 'owned:names and locks'],
  Functions: ['functions', 'function', 'argument', 'result'],
  'Process types': ['process-types', 'type', 'argument'],
  Processes: ['processes', 'pid:process', 'name', 'kind', 'status', 'mailbox', 'handled'],
};

/** Each tab, and its lists. */
const TABS = {
  Workers: ['Workers', STORED, DEAD, 'Kept states', 'Moves'],
  Cluster: ['Members', 'Links', 'Checks'],
  Registry: [NAMES, LEASES, 'Locks', 'Conflicts', 'Groups', 'Topics'],
  Runtime: ['Processes', 'Process types', 'Functions'],
};

/** Workers follow the picture, and members reload themselves. Any other list is loaded when it is opened or reloaded. */
let list = { title: 'Workers' };

/** Lists that grow with the ids are limited. */
function query(title) {
  if (title === DEAD) return `?limit=${ROWS_MAX + 1}`;
  if (title !== STORED) return '';
  // The list starts after a name, so ask for the last possible one before the filter.
  const start = [...byId('filter').value.toWellFormed()], last = start.pop()?.codePointAt(0);
  const after = last > 1 ? start.join('') + String.fromCodePoint(last - 1, 0x10ffff).toWellFormed() : '';
  return `?limit=${ROWS_MAX + 1}&after=${encodeURIComponent(after)}`;
}

let lastSearch = Promise.resolve();

/** A long search ends a page early, and links to the next. */
async function firstRows(opened, path, first) {
  const rows = [];
  for (let next = first; next && opened === list && rows.length <= ROWS_MAX;) {
    const { body, headers } = await exchange(path + next);
    rows.push(...body);
    next = headers.get('Link')?.match(/\?[^>]*/)[0];
  }
  return rows;
}

/** A search reads every row, so one runs at a time, and text that has changed meanwhile is skipped. */
function searchAll(opened, path) {
  const text = encodeURIComponent(byId('filter').value.toWellFormed());
  const find = parameter => firstRows(opened, path, `?limit=${ROWS_MAX + 1}&${parameter}=${text}`);
  const key = LISTS[opened.title][1].split(':')[0];
  const search = async () => {
    const containing = await find('filter');
    if (!text || containing.length <= ROWS_MAX) return containing;
    // Other matches must not crowd out a name that was typed in full.
    return [...new Map([...await find('prefix'), ...containing].map(row => [JSON.stringify([row[key], row.group]), row])).values()];
  };
  return lastSearch = lastSearch.then(search, search);
}

function describeCount(rows) {
  if (SEARCHED.includes(list.title) && rows > ROWS_MAX) return `first ${ROWS_MAX}; the filter searches all ${list.title.toLowerCase()}`;
  if (list.title === STORED && rows > ROWS_MAX) return `first ${ROWS_MAX}; type the start of a name for others`;
  if (list.title === DEAD && list.rows.length > ROWS_MAX) return `${Math.min(rows, ROWS_MAX)} shown; roster dead-letters lists all`;
  const total = rows > ROWS_MAX ? `first ${ROWS_MAX} of ${number(rows)}` : `${rows || 'none'}`;
  if (list.title === 'Workers' && cluster.store.stride > 1) return `${total} · a sample of 1 in ${number(cluster.store.stride)}`;
  return total;
}

async function open(title) {
  list = { title, rows: [], note: 'loading…' };
  drawList();
  await load(list);
}

async function load(opened) {
  const { title } = opened, [path] = LISTS[title];
  opened.reloadMs = Infinity;
  if (!path) return;
  try {
    const body = await (SEARCHED.includes(title) ? searchAll(opened, path) : ask(path + query(title)));
    const doubt = TABS.Registry.includes(title) && registryDoubt();
    Object.assign(opened, { rows: body.members ?? body, note: `loaded at ${time(Date.now())}${doubt ? `, ${doubt.short}` : ''}` });
  } catch (problem) {
    opened.note = `cannot be loaded: ${problem.message}`;
  }
  if (title === 'Members') opened.reloadMs = performance.now() + MEMBERS_MS;
  drawList();
}

function describeMetadata(metadata = {}) {
  const lines = Object.entries(metadata).map(([key, text]) => element('div', {}, element('span', { className: 'soft' }, `${key}: `), text));
  return lines.length ? lines : ['–'];
}

function cell(key, row) {
  const value = row[key];
  if (value && (key === 'key' || key === 'lease')) return element('td', {}, link(value, () => openLease(value, row.holder)));
  if (key === 'ageMs' || key === 'ttlMs') return element('td', {}, duration(value));
  const isWorker = list.title === DEAD ? key === 'worker' : ['Workers', STORED].includes(list.title) && key === 'name';
  if (isWorker) return element('td', {}, element('button', { className: 'link', onclick: () => openWorker(value) }, value));
  if (list.title === 'Workers' && key === 'state') return element('td', { className: WORKER_STATES[value][1] }, WORKER_STATES[value][0]);
  if (key === 'metadata') return element('td', { className: 'metadata' }, ...describeMetadata(value));
  if (typeof value === 'boolean') return element('td', { className: value ? 'good' : 'bad' }, value ? 'yes' : 'no');
  return element('td', {}, key === 'atMs' || key === 'sinceMs' ? time(value) : [value].flat().join(', ') || '–');
}

/** Workers that need attention come first. */
function workers() {
  const rank = { unreachable: 0, missing: 1, running: 2 };
  return Array.from(cluster.workers, ([name, worker]) => ({ name, ...worker }))
    .sort((a, b) => rank[a.state] - rank[b.state] || (a.name < b.name ? -1 : 1));
}

function drawTabs() {
  const current = Object.keys(TABS).find(tab => TABS[tab].includes(list.title));
  [...byId('groups').children].forEach(tab => Object.assign(tab, { ariaPressed: tab.textContent === current }));
  fill(byId('views'), current, () => TABS[current].map(title => opener(title === 'Workers' ? 'Active' : title, title)));
  [...byId('views').children].forEach(view => Object.assign(view, { ariaPressed: view.value === list.title }));
}

const opener = (text, title) => element('button', { value: title, onclick: () => (title === list.title ? open(title) : follow('list', title)) }, text);

export function drawList() {
  const title = Object.hasOwn(LISTS, linked('list')) ? linked('list') : cluster.hasWorkers ? 'Workers' : 'Members';
  if (title !== list.title) open(title);
  else if (performance.now() > list.reloadMs) load(list);
  const [path, ...specs] = LISTS[list.title], columns = specs.map(spec => spec.split(':')), wanted = byId('filter').value;
  const matches = row => (list.title === STORED ? row.name.startsWith(wanted) : columns.some(([key]) => String(row[key]).includes(wanted)));
  const matching = (path ? list.rows : workers()).filter(row => !wanted || SEARCHED.includes(list.title) || matches(row));
  const rows = matching.slice(0, ROWS_MAX);
  const total = describeCount(matching.length);
  byId('count').textContent = path ? `${total} · ${list.note}` : total;
  byId('reload').hidden = !path;
  drawTabs();
  fill(byId('table'), [list.title, rows], () => [
    element('tr', {}, ...columns.map(column => element('th', {}, column.at(-1)))),
    ...rows.map(row => element('tr', {}, ...columns.map(([key]) => cell(key, row)))),
  ]);
}

byId('groups').append(...Object.entries(TABS).map(([tab, [first]]) => opener(tab, first)));
byId('reload').onclick = () => open(list.title);
byId('filter').oninput = () => ([STORED, ...SEARCHED].includes(list.title) ? open(list.title) : drawList());
