import { ask, byId, cluster, element, fill, linkTo, linked, nodeColour, number, time } from './shared.js';
import { countFact, drawRegistry, loadRegistry, registryFacts } from './registry.js';
import { drawSides } from './sides.js';
import { drawRing } from './ring.js';
import { drawHistory } from './history.js';
import { drawTypes } from './types.js';
import { drawResources } from './resources.js';
import { drawDetails } from './details.js';
import { drawList } from './lists.js';

const INTERVAL_MS = 1000, HISTORY_MS = 15 * 60_000;
const main = document.querySelector('main');
let incarnation = 0, version = 0;

// The links of `roster page` end with #token=…, which browsers do not send. Remove it from the address bar.
function takeToken() {
  const given = linked('token');
  if (given === null) return;
  sessionStorage.setItem('token', given);
  history.replaceState(null, '', linkTo('token', null));
}

function apply(update) {
  const { complete, changed, removed } = update.changes;
  ({ incarnation } = update);
  ({ version } = update.changes);
  const isRecounted = JSON.stringify(update.store.runningOn) !== JSON.stringify(cluster.store.runningOn);
  Object.assign(cluster, { node: update.node, builtFrom: update.builtFrom, nowMs: update.nowMs, store: update.store, types: update.types ?? [], quorum: update.quorum, log: update.log, names: update.names, budgets: update.budgets });
  if (isRecounted || changed.nodes || changed.workers || removed.nodes || removed.workers) cluster.revision++;
  // The history stays, because a node that has restarted has none.
  if (complete) [cluster.nodes, cluster.workers].forEach(table => table.clear());
  for (const [table, keys] of Object.entries(removed)) keys.forEach(key => cluster[table].delete(key));
  for (const [table, rows] of Object.entries(changed)) Object.entries(rows).forEach(([key, row]) => cluster[table].set(key, row));
  for (const table of [cluster.points, cluster.events]) {
    table.forEach((row, key) => row.atMs < update.nowMs - HISTORY_MS && table.delete(key));
  }
  [...cluster.nodes.keys()].sort().forEach(nodeColour);
  // It stays true, so that the layout does not jump while workers come and go.
  cluster.hasWorkers ||= cluster.workers.size > 0 || [update.store.states.ids, update.store.runningOn].flatMap(Object.values).some(Boolean);
}

function drawVerdict({ level, headline, details }) {
  const sentence = text => text.replace(/^the /, 'The ');
  byId('verdict').dataset.level = level;
  fill(byId('headline'), headline, () => [sentence(headline)]);
  fill(byId('findings'), details, () => [details.map(sentence).join(' · ')]);
  document.title = `${sentence(headline)} – Roster`;
}

function databaseFacts({ health: { location, problem, side, warnings }, idle }, stored) {
  const state = problem ? ['cannot be reached', 'bad'] : warnings.length ? ['up, with unsafe settings', 'warn'] : ['up', 'good'];
  const age = problem ? ' (last known)' : '';
  return [
    ['Store', location], ['State', ...state], ['Stored ids' + age, stored], ['Idle ids', number(idle)],
    ['Working side' + age, side.length > 8 ? `${side.length} nodes` : side.join(', ') || 'none'],
  ];
}

function memoryFacts({ states: { fill, bytes }, idle }, stored) {
  return [
    ['Store', 'memory'], ['Used', `${Math.floor(fill * 100)} % of its limit`, fill >= 1 ? 'bad' : fill >= 0.8 ? 'warn' : 'good'],
    ['One copy', `${number(Math.ceil(bytes / 1000))} kB`], ['Stored ids', stored], ['Idle ids', number(idle)],
  ];
}

function quorumFacts({ held, voters, reachable }) {
  const level = !held ? 'bad' : reachable.length < voters.length ? 'warn' : 'good';
  return [['Quorum', `${held ? 'held' : 'not held'}, ${reachable.length} of ${voters.length} voters`, level]];
}

function logFacts({ leader, voters }) {
  const votes = ({ role }) => role === 'leader' || role === 'voting';
  const lags = voters.map(it => `${it.name}: ${!votes(it) ? it.role : it.lag === null ? '?' : number(it.lag)}`);
  return [['Leader', leader || 'none', leader ? '' : 'bad'], ['Lag in entries', lags.join(', '), voters.every(votes) ? '' : 'warn']];
}

function drawStore() {
  const { store, quorum, log, names } = cluster;
  const stored = number(Object.values(store.states.ids).reduce((sum, count) => sum + count, 0));
  const facts = [
    ...names === undefined ? [] : [countFact('Names', names)], ...registryFacts(),
    ...quorum?.enabled ? quorumFacts(quorum) : [], ...log ? logFacts(log) : [],
    ...store.health ? databaseFacts(store, stored) : cluster.hasWorkers ? memoryFacts(store, stored) : [],
  ];
  fill(byId('store'), facts, () => facts.map(([name, value, className = '']) =>
    element('div', {}, element('dt', { className: 'soft' }, name), element('dd', { className }, value))));
}

function drawEvents() {
  const events = [...cluster.events.values()].sort((a, b) => b.atMs - a.atMs);
  fill(byId('events'), events, () => events.map(event => {
    const item = element('li', {}, element('time', {}, time(event.atMs)), element('i', { className: 'dot' }), event.text);
    item.dataset.level = event.level;
    return item;
  }));
}

function draw() {
  if (main.hidden) return;
  byId('viewpoint').textContent = `as seen from ${cluster.node}`;
  byId('commit').textContent = cluster.builtFrom ?? '';
  byId('clock').textContent = time(cluster.nowMs);
  main.classList.toggle('no-workers', !cluster.hasWorkers);
  drawSides();
  drawStore();
  drawRegistry();
  drawTypes();
  if (cluster.hasWorkers) {
    drawRing();
    drawHistory();
  }
  drawResources();
  drawEvents();
  drawList();
  drawDetails();
}

function drawProblem(problem) {
  const needsToken = problem.status === 401;
  byId('token').hidden = !needsToken;
  main.hidden ||= needsToken;
  main.classList.add('stale');
  if (needsToken) {
    const details = sessionStorage.getItem('token') ? ['The given token is not the token of this node.'] : [];
    drawVerdict({ level: 'warn', headline: 'This node needs a token', details });
  } else {
    const age = cluster.nowMs ? [`The picture is from ${time(cluster.nowMs)}`] : [];
    const details = [...age, 'The page of another node shows the rest of the cluster', ...problem.status ? [problem.message] : []];
    drawVerdict({ level: 'bad', headline: `${cluster.node || 'The node'} does not reply to this page`, details });
  }
}

async function refresh() {
  try {
    if (document.hidden) return;
    const update = await ask(`picture?incarnation=${incarnation}&version=${version}`).catch(drawProblem);
    if (!update) return;
    apply(update);
    byId('token').hidden = true;
    main.hidden = false;
    main.classList.remove('stale');
    drawVerdict(update.verdict);
    draw();
    loadRegistry().then(drawStore);
  } finally {
    setTimeout(refresh, INTERVAL_MS);
  }
}

byId('token').addEventListener('submit', event => {
  event.preventDefault();
  sessionStorage.setItem('token', event.target.querySelector('input').value);
});
for (const button of byId('span').children) {
  button.onclick = () => {
    [...byId('span').children].forEach(other => { other.ariaPressed = other === button; });
    draw();
  };
}
addEventListener('hashchange', () => {
  takeToken();
  draw();
});
addEventListener('resize', draw);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', draw);
takeToken();
refresh();
