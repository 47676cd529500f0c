/** The picture as of the last update. Each table maps a key to a row. `revision` grows when nodes or workers change.
 * `store.health` is null without a database. `workers` has no idle ids, and only one in `store.stride` running workers. */
export const cluster = { node: '', nowMs: 0, revision: 0, store: { states: { ids: {}, fill: 0, bytes: 0 }, runningOn: {}, idle: 0, stride: 1 }, nodes: new Map(), workers: new Map(), points: new Map(), events: new Map() };

export const NODE_STATES = {
  UP: 'up', STARTING: 'starting', DRAINING: 'draining', SUSPECT: 'not responding', DEAD: 'dead', CUT_OFF: 'cut off', LEFT: 'left',
};
export const WORKER_STATES = {
  running: ['running', 'good'], missing: ['not running', 'warn'], unreachable: ['state cannot be reached', 'bad'],
};

export const byId = id => document.getElementById(id);
export const number = value => value.toLocaleString('en-US', { maximumFractionDigits: Math.abs(value) < 10 ? 2 : 0 });
export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? '' : 's'}`;
export const time = ms => new Date(ms).toLocaleTimeString('en-GB');
export const colour = name => getComputedStyle(document.documentElement).getPropertyValue('--' + name).trim();
export const isUp = node => !['DEAD', 'CUT_OFF', 'LEFT'].includes(node.state);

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

const colourIndexes = new Map();

/** A node keeps its colour while the page is open. */
export function nodeColour(name) {
  if (!colourIndexes.has(name)) colourIndexes.set(name, colourIndexes.size % 8);
  return colour('node' + colourIndexes.get(name));
}

/** Sends a request to the admin port. The error of a refusal has its `status`. */
export async function ask(path, method = 'GET', reviver = undefined) {
  const token = sessionStorage.getItem('token');
  const response = await fetch(path, {
    method,
    headers: { 'Roster-Route': 'own', ...(token && { Authorization: 'Bearer ' + token }) },
    signal: method === 'GET' ? AbortSignal.timeout(10_000) : undefined,
  });
  const body = JSON.parse(await response.text(), reviver);
  if (!response.ok) throw Object.assign(new Error(body.error), { status: response.status });
  return body;
}
