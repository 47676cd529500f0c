import { ask, byId, count, element, number, time } from './shared.js';

const CHARACTERS_MAX = 20_000;

/** The latest request. A state may be large, so it is loaded only when the panel opens or reloads. */
let latest;

/** Keeps the digits of a long that a JavaScript number would round. */
const exact = (_, value, context) =>
  (Number.isInteger(value) && !Number.isSafeInteger(value) && JSON.rawJSON ? JSON.rawJSON(context.source) : value);

const date = ms => new Date(Number(ms.rawJSON ?? ms)).toLocaleString('en-GB');

function json(value, indent, prefix = '') {
  const text = JSON.stringify(value, null, indent);
  const rest = text.length > CHARACTERS_MAX ? '\n… cut; roster workers show prints all of it' : '';
  return element('pre', {}, prefix + text.slice(0, CHARACTERS_MAX) + rest);
}

function item(title, facts, { type, bytes, value, problem }) {
  return element('li', {}, element('b', {}, title), element('p', { className: 'soft' }, facts.filter(Boolean).join(' · ')),
    problem ? element('p', { className: 'warn' }, `${type}, ${count(bytes, 'byte')}, ${problem}`) : json(value, 0, type + ' '));
}

const timer = it => item(it.key, [
  `due ${date(it.dueMs)}`, it.periodMs && `every ${Number(it.periodMs.rawJSON ?? it.periodMs) / 1000} s`,
  it.cron && `${it.cron} ${it.zone}`, it.latestOnly && 'latest only', it.failures && count(it.failures, 'failure'),
], it.message);

const send = it => item(`to ${it.to}`, [`sent ${date(it.sentMs)}`, it.id], it.message);

const letter = it => item(it.reason, [
  it.id, `from ${it.from} to ${it.to}`, count(it.attempts, 'attempt'), `last ${date(it.atMs)}`, it.retrying && 'retrying',
], it.message);

function section(title, listing, row) {
  return listing.count ? [element('h3', {}, `${title} (${number(listing.count)})`), element('ol', {}, ...listing.rows.map(row))] : [];
}

function describe(worker) {
  const facts = [
    ['Type', worker.type],
    ...worker.version ? [['Version', worker.version], ['Size', count(worker.bytes, 'byte')]] : [],
    ['Tags', worker.tags.join(', ') || 'none'], ['Topics', worker.topics.join(', ') || 'none'],
    ['Expires', worker.expiresMs ? date(worker.expiresMs) : 'no'], ['Remembered calls', number(worker.rememberedCalls)],
  ];
  return [
    ...worker.notes.map(note => element('p', { className: 'warn' }, note[0].toUpperCase() + note.slice(1))),
    element('dl', {}, ...facts.flatMap(([name, value]) => [element('dt', {}, name), element('dd', {}, value)])),
    ...worker.state === null ? [] : [element('h3', {}, 'State'), json(worker.state, 2)],
    ...section('Timers', worker.timers, timer),
    ...section('Unconfirmed sends', worker.sends, send),
    ...section('Dead letters', worker.deadLetters, letter),
  ];
}

export async function showStored(name) {
  const request = latest = {};
  byId('stored').hidden = false;
  byId('reread').onclick = () => showStored(name);
  byId('read').textContent = 'loading…';
  byId('contents').replaceChildren();
  const contents = await ask('workers/' + encodeURIComponent(name), 'GET', exact)
    .then(describe, problem => [element('p', { className: 'warn' }, `Cannot be loaded: ${problem.message}`)]);
  if (request !== latest) return;
  byId('read').textContent = `loaded at ${time(Date.now())}`;
  byId('contents').replaceChildren(...contents);
}

export function hideStored() {
  byId('stored').hidden = true;
}
