/** The picture as of the last update. Each table maps a key to a row. `revision` grows when nodes or workers change.
 * `store.health` is null without a database. `workers` has no idle ids, and only one in `store.stride` running workers. */
export const cluster = { node: '', nowMs: 0, revision: 0, hasWorkers: false, store: { states: { ids: {}, fill: 0, bytes: 0 }, runningOn: {}, idle: 0, stride: 1 }, types: [], nodes: new Map(), workers: new Map(), points: new Map(), events: new Map() };

export const NODE_STATES = {
  UP: 'up', STARTING: 'starting', DRAINING: 'draining', SUSPECT: 'not responding', DEAD: 'dead', CUT_OFF: 'cut off', LEFT: 'left',
};
export const WORKER_STATES = {
  running: ['running', 'good'], missing: ['not running', 'warn'], unreachable: ['state cannot be reached', 'bad'],
};

export const byId = id => document.getElementById(id);
export const number = value => value.toLocaleString('en-US', { maximumFractionDigits: Math.abs(value) < 10 ? 2 : 0 });
export const millis = value => (value >= 1000 ? `${number(value / 1000)} s` : `${number(value)} ms`);
export const percent = value => `${number(value)} %`;
export function bytes(value) {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, value)) / 3));
  return `${number(value / 1000 ** power)} ${['B', 'kB', 'MB', 'GB', 'TB'][power]}`;
}
/** In the largest unit that fits twice. A negative time is unknown. */
export function duration(ms) {
  const [unit, size] = [['d', 86_400_000], ['h', 3_600_000], ['min', 60_000]].find(([, it]) => ms >= 2 * it) ?? ['s', 1000];
  return ms < 0 ? '–' : `${Math.floor(ms / size)} ${unit}`;
}
export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? '' : 's'}`;
export const time = ms => new Date(ms).toLocaleTimeString('en-GB');
export const colour = name => getComputedStyle(document.documentElement).getPropertyValue('--' + name).trim();
/** A node may be named like a property of all objects. */
export const own = (object, key) => (Object.hasOwn(object, key) ? object[key] : undefined);
export const isUp = node => !['DEAD', 'CUT_OFF', 'LEFT'].includes(node.state);

/** Why this node's names, locks and leases may not be those of the cluster, or nothing. */
export function registryDoubt() {
  if (cluster.quorum?.enabled) {
    return cluster.quorum.held ? undefined : { isStale: true, short: 'may be outdated or incomplete', long: `Node ${cluster.node} has no quorum, so it cannot know who holds what. A name or lock that it lacks may have a holder, and one that it shows may have another.` };
  }
  return [...cluster.nodes.values()].some(node => node.state === 'CUT_OFF')
    ? { short: 'this side', long: `Node ${cluster.node} knows only this side of the split. The nodes that are cut off may have other holders.` } : undefined;
}

/** Names come from users, so text enters the page only as text nodes. */
export function element(tag, properties = {}, ...children) {
  const created = Object.assign(document.createElement(tag), properties);
  created.append(...children);
  return created;
}

const shown = new WeakMap();

/** Replaces the children only if `data` has changed, which keeps focus, selection and clicks intact. */
export function fill(parent, data, children) {
  const json = JSON.stringify(data);
  if (shown.get(parent) !== json) parent.replaceChildren(...children());
  shown.set(parent, json);
}

/** `columns` maps a title to a function that makes a row's cell. Only changed cells are replaced, so a click on another is not lost. */
export function fillTable(table, columns, rows) {
  const titles = Object.keys(columns).map(title => element('th', {}, title));
  const wanted = [titles, ...rows.map(row => Object.values(columns).map(make => make(row)))];
  while (table.rows.length > wanted.length) table.deleteRow(-1);
  wanted.forEach((cells, i) => {
    const row = table.rows[i] ?? table.insertRow();
    cells.forEach((next, j) => (row.cells[j] ? row.cells[j].isEqualNode(next) || row.cells[j].replaceWith(next) : row.append(next)));
  });
}

export const link = (text, onclick) => element('button', { className: 'link', title: text, onclick }, text);
export const cell = (content, className = '') => element('td', { className }, content);

const colourIndexes = new Map();

/** A node keeps its colour while the page is open. */
export function nodeColour(name) {
  if (!colourIndexes.has(name)) colourIndexes.set(name, colourIndexes.size % 8);
  return colour('node' + colourIndexes.get(name));
}

/** The address holds what is open after its #, so that it can be shared. */
export const linked = key => new URLSearchParams(location.hash.slice(1)).get(key);

/** The address of this page with one value changed, or removed by null. */
export function linkTo(key, value) {
  const values = new URLSearchParams(location.hash.slice(1));
  if (value === null) values.delete(key);
  else values.set(key, value);
  return location.pathname + (values.size ? '#' + values : '');
}

/** Unlike a link, it does not scroll to the top when nothing is left after the #. */
export function follow(key, value) {
  history.pushState(null, '', linkTo(key, value));
  dispatchEvent(new Event('hashchange'));
}

/** Sends a request to the admin port. The error of a refusal has its `status`. */
export async function ask(path, method = 'GET', reviver = undefined) {
  return (await exchange(path, method, reviver)).body;
}

export async function exchange(path, method = 'GET', reviver = undefined) {
  const token = sessionStorage.getItem('token');
  const response = await fetch(path, {
    method,
    headers: { 'Roster-Route': 'own', ...(token && { Authorization: 'Bearer ' + token }) },
    signal: method === 'GET' ? AbortSignal.timeout(10_000) : undefined,
  });
  const body = JSON.parse(await response.text(), reviver);
  if (!response.ok) throw Object.assign(new Error(body.error), { status: response.status });
  return { body, headers: response.headers };
}
