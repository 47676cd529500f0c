import { NODE_STATES, WORKER_STATES, ask, byId, cluster, count, duration, element, fill, isUp, number } from './shared.js';
import { hideStored, showStored } from './stored.js';

const dialog = byId('details');

/** What the panel shows: `load` fetches what the picture lacks, `describe` returns facts and an action. */
let subject;

function open(kind, name, load, describe) {
  subject = { load, describe };
  byId('kind').textContent = kind;
  byId('subject').textContent = name;
  byId('outcome').textContent = '';
  if (kind === 'Worker') showStored(name);
  else hideStored();
  if (!dialog.open) dialog.showModal();
  drawDetails();
}

export function openNode(name) {
  const load = async () => (await ask('members')).members.findLast(member => member.name === name);
  open('Node', name, load, member => {
    const node = cluster.nodes.get(name);
    if (!node) return { facts: [['State', 'no longer a member']] };
    const running = new Map(Object.entries(cluster.store.runningOn)).get(name) ?? 0;
    const latest = [...cluster.points.values()].reduce((a, b) => (a.atMs > b.atMs ? a : b), { atMs: 0, messages: {} });
    const link = name === cluster.node ? 'serves this page' : node.relay ? `through ${node.relay}` : member?.linked ? 'direct' : 'none';
    const facts = [
      ['State', NODE_STATES[node.state]],
      node.state === 'CUT_OFF' && ['Cause', `The network is split, the node is paused, or its host is down. ${
        cluster.store.health ? 'Only the working side runs workers.' : 'If it still runs, it has its own copies of the workers.'}`],
      node.state === 'DEAD' && ['Cause', 'Its host refuses connections, so the process has exited.'],
      isUp(node) && ['Workers', number(running)],
      node.resumed > 0 && ['Now elsewhere', count(node.resumed, 'worker')],
      isUp(node) && ['Messages', `${number(new Map(Object.entries(latest.messages)).get(name) ?? 0)} per second`],
      ...!member ? [] : [
        member.appVersion && ['App version', member.appVersion],
        ['Commit', member.commit ? `${member.commit} of ${member.commitDate}` : 'unknown'],
        ['Link', link],
        isUp(node) && member.roundTripMicros >= 0 && ['Round trip', `${number(member.roundTripMicros / 1000)} ms`],
        ['Hazelcast', !member.inArbiter ? 'not a member' : member.arbiterReady ? 'member' : 'joining'],
        ['Weight', member.weight], ['Roles', member.roles.join(', ') || 'none'],
        ['Gossip address', member.gossip], ['Link address', member.link], ['Incarnation', member.incarnation],
      ],
    ];
    const path = `nodes/${name}/`;
    const action = node.state === 'DRAINING'
      ? { verb: 'Undrain', path: path + 'undrain', consequence: 'The node accepts workers again, and its share moves back.', done: () => `${name} accepts workers again.` }
      : {
        verb: 'Drain', path: path + 'drain', done: report => `${count(report.moved, 'worker')} moved, ${report.ended} stopped.`,
        consequence: 'Its workers move to other nodes with their state. Workers that no other node can run stop. The node stays a member.',
      };
    return { facts, action: isUp(node) && node.state !== 'SUSPECT' && action };
  });
}

export function openWorker(name) {
  const path = 'names/' + encodeURIComponent(name);
  const load = async () => {
    // The picture may have only a sample of the running workers.
    const worker = cluster.workers.get(name) ?? (cluster.store.stride > 1 ? { state: 'running', node: (await ask(path)).node } : undefined);
    return { worker, process: worker?.state === 'running' ? await ask(`nodes/${worker.node}/${path}/process`).catch(() => undefined) : undefined };
  };
  open('Worker', name, load, ({ worker: found, process } = {}) => {
    const worker = cluster.workers.get(name) ?? found, isRunning = worker?.state === 'running';
    if (!worker) return { facts: [['State', 'idle or stopped']] };
    const facts = [
      ['State', WORKER_STATES[worker.state][0]],
      worker.type && ['Type', worker.type], [isRunning ? 'Runs on' : 'Belongs on', worker.node || 'no node can run it'],
      ...process ? [['Mailbox', count(process.mailbox, 'message')], ['Process', process.pid]] : [],
    ];
    const consequence = 'Its process exits at once, and calls in progress fail. The worker restarts with its last stored state, unless it is temporary.';
    return { facts, action: isRunning && { verb: 'Kill', path: path + '/kill', consequence, done: () => 'The process was killed.' } };
  });
}

export function openLease(key, holder) {
  const path = 'leases/' + key;
  const load = () => ask(path).catch(problem => ({ state: problem.status === 404 ? 'ended' : `unknown: ${problem.message}` }));
  open('Lease', holder || key, load, (lease = { state: 'loading…' }) => {
    if (lease.state) return { facts: [['State', lease.state], ['Key', key]] };
    const facts = [
      lease.label && ['Label', lease.label], lease.tokenName && ['Token name', lease.tokenName], lease.address && ['Address', lease.address],
      ['Holder runs', lease.holderNode ? `on ${lease.holderNode}` : 'outside the cluster'], ['Host', lease.node], ['Age', duration(lease.ageMs)], ['Time to live', duration(lease.ttlMs)], ['Key', key],
      ['Names', lease.names.join('\n') || 'none'], ['Locks', lease.locks.join('\n') || 'none'],
    ];
    const consequence = 'Its names and locks become free at once. The holder learns of that at its next renewal, so it may still be working when another takes its lock. It can open a new lease.';
    return { facts, action: { verb: 'End lease', path: path + '/end', consequence, done: () => 'The lease has ended.' } };
  });
}

function confirm({ verb, path, consequence, done }) {
  const asked = subject;
  const report = (text, className) => subject === asked && Object.assign(byId('outcome'), { textContent: text, className });
  byId('question').textContent = `${verb} ${byId('subject').textContent}?`;
  byId('consequence').textContent = consequence;
  byId('proceed').textContent = verb;
  byId('proceed').onclick = () => {
    byId('confirm').close();
    report('In progress…', 'soft');
    ask(path, 'POST').then(result => report(done(result), 'good'), problem => report(`${verb} failed: ${problem.message}`, 'bad'));
  };
  byId('confirm').showModal();
}

function show({ describe, loaded }) {
  const { facts, action } = describe(loaded), rows = facts.filter(Boolean);
  fill(byId('facts'), rows.map(([name]) => name), () => rows.flatMap(([name]) => [element('dt', {}, name), element('dd')]));
  byId('facts').querySelectorAll('dd').forEach((value, i) => fill(value, rows[i], () => [rows[i][1]]));
  fill(byId('actions'), action?.path ?? '', () => (action ? [element('button', { onclick: () => confirm(action) }, action.verb + '…')] : []));
}

export async function drawDetails() {
  if (!dialog.open) return;
  const current = subject;
  show(current);
  if (current.isLoading) return;
  current.isLoading = true;
  // A worker may be moving or its node failing. The picture's own facts are still shown.
  current.loaded = await current.load().catch(() => undefined);
  current.isLoading = false;
  if (subject === current) show(current);
}

byId('close').onclick = () => dialog.close();
byId('cancel').onclick = () => byId('confirm').close();
