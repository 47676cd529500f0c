import { NODE_STATES, ask, byId, cell, cluster, duration, element, fill, fillTable, isUp, link, number, registryDoubt, time } from './shared.js';
import { openLease } from './details.js';

const WAITERS_SHOWN = 3;
const NAMES_SUCCESSOR = ['taken-over', 'transferred', 'conflict'];
const LEVELS = { registered: 'good', locked: 'good', opened: 'good', expired: 'bad', ended: 'bad',
  'taken-over': 'warn', kept: 'warn', unreachable: 'warn', conflict: 'bad', crashed: 'bad', 'quorum-lost': 'bad', 'lease-ended': 'bad' };

/** The last reply, with the `prefix` of its names. */
let overview;
let isLoading = false;

const typedPrefix = () => byId('prefix').value.toWellFormed();
const name = text => element('td', { className: 'name', title: text }, text);
const tag = (kind, ...content) => element('bdi', { className: `tag ${kind}` }, ...content);
const soft = text => element('span', { className: 'soft' }, text);
const tags = all => element('td', { className: 'tags', title: all.map(it => it.textContent).join('\n') }, ...all.length ? all : [soft('–')]);

/** Two leases can have the same label. The `value` makes their cells differ, so that a link never opens the other. */
const holder = (text, key) => (key ? cell(Object.assign(link(text || key, () => openLease(key, text)), { value: key })) : cell(text, 'soft'));

/** Where the holder's code runs. A lease outlasts that node by its time to live. */
function place(nodeName, address) {
  if (!nodeName) return cell(address || '–', 'soft');
  const node = cluster.nodes.get(nodeName);
  return node && !isUp(node) ? cell(`${nodeName} (${NODE_STATES[node.state]})`, 'warn') : cell(nodeName);
}

const NAMES = {
  name: it => name(it.name),
  holder: it => holder(it.holder, it.lease),
  'runs on': it => place(it.holderNode, it.holderAddress),
  metadata: it => tags(Object.entries(it.metadata).map(([key, text]) => tag('', soft(`${key} `), text))),
};
const LOCKS = {
  lock: it => name(it.lock),
  holder: it => holder(it.holder, it.lease),
  'runs on': it => place(it.holderNode, it.holderAddress),
  'fencing token': it => cell(it.token, 'soft'),
  waiting: ({ waiting, waiters }) => tags(waiting ? [soft(`${number(waiting)} `), ...waiters.slice(0, WAITERS_SHOWN).map(it => tag('', it.holder || it.lease))] : []),
};
const LEASES = {
  holder: it => holder(it.holder, it.key),
  'runs on': it => place(it.holderNode, it.address),
  host: it => cell(it.node, 'soft'),
  age: it => cell(duration(it.ageMs)),
  'time to live': it => cell(duration(it.ttlMs)),
  'names and locks': ({ names, locks, owned }) => {
    const first = [...names.map(it => tag('name', it)), ...locks.map(it => tag('lock', soft('lock '), it))];
    return tags(owned > first.length ? [...first, soft(`and ${number(owned - first.length)} more`)] : first);
  },
};

function drawCard(id, columns, rows, total) {
  const table = byId(id).querySelector('table');
  table.hidden = rows.length === 0;
  fillTable(table, columns, rows);
  const share = total === undefined ? `first ${rows.length}` : `${rows.length} of ${number(total)}`;
  const notes = [registryDoubt()?.short, rows.length === overview.rowsMax && total !== rows.length && share];
  byId(id).querySelector('.note').textContent = notes.filter(Boolean).join(', ');
}

const level = (key, text) => element('bdi', { className: LEVELS[key] ?? 'soft' }, text);
const happened = ({ verb, detail, cause, node, holder, reason, remedy }) => (cause
  ? [soft(holder ? `of ${holder}: ` : `on ${node}: `), level(cause, reason), soft(remedy && `; ${remedy}`),
    soft(detail && !NAMES_SUCCESSOR.includes(cause) ? `; ${verb} ${detail}` : '')]
  : [level(verb, verb), ' ', soft(detail)]);
const change = it => element('li', {},
  element('time', {}, time(it.atMs)), tag(it.kind, it.kind),
  element('span', {}, element('bdi', {}, it.subject), ' ', ...happened(it)));

const isInUse = () => overview && (!cluster.hasWorkers || overview.leaseCount + overview.lockCount + overview.changes.length > 0);

/** A count of the cluster's names, locks or leases, as far as this node can know it. */
export function countFact(title, total) {
  const doubt = registryDoubt();
  if (doubt?.isStale) return [title, 'unknown', 'warn'];
  return [doubt ? `${title} (${doubt.short})` : title, number(total)];
}

export function registryFacts() {
  if (!isInUse()) return [];
  return [countFact('Leases', overview.leaseCount), countFact('Locks', overview.lockCount), ['Watches on this node', number(overview.watchCount)]];
}

export function drawRegistry() {
  byId('registry').hidden = !isInUse();
  if (!isInUse()) return;
  const doubt = registryDoubt();
  Object.assign(byId('registry-doubt'), { hidden: !doubt, textContent: doubt?.long ?? '' });
  byId('registry').classList.toggle('uncertain', Boolean(doubt?.isStale));
  drawCard('names', NAMES, overview.names, overview.prefix ? undefined : cluster.names);
  drawCard('locks', LOCKS, overview.locks, overview.lockCount);
  drawCard('leases', LEASES, overview.leases.toSorted((a, b) => a.holder.localeCompare(b.holder, 'en', { numeric: true })), overview.leaseCount);
  fill(byId('changes'), overview.changes, () => overview.changes.map(change));
}

/** One request runs at a time. It is repeated if the prefix has changed meanwhile. */
export async function loadRegistry() {
  if (isLoading) return;
  isLoading = true;
  const prefix = typedPrefix();
  try {
    overview = { ...await ask('picture/registry?prefix=' + encodeURIComponent(prefix)), prefix };
    byId('registry-problem').textContent = '';
  } catch (problem) {
    byId('registry-problem').textContent = `not current: ${problem.message}`;
  }
  isLoading = false;
  drawRegistry();
  if (prefix !== typedPrefix()) await loadRegistry();
}

byId('prefix').oninput = loadRegistry;
