import { byId, cluster, element, fill, isUp, nodeColour } from './shared.js';

const NODES_MAX = 12;

/** The level, title and consequence of this side and of the rest, about which this node can only infer. */
function standings(lost) {
  const { enabled, held, voters } = cluster.quorum ?? {};
  if (!enabled) {
    return [['warn', 'This side', 'Grants names and locks on its own'], ['warn', 'Cut off', 'May grant the same ones until the heal']];
  }
  const rest = voters.filter(it => lost.includes(it)).length > voters.length / 2
    ? ['warn', 'Cut off, with most voters', 'May still grant names and locks']
    : ['bad', 'Cut off, without the quorum', 'Loses its names and locks'];
  return [held ? ['good', 'This side has the quorum', 'Grants names and locks'] : ['bad', 'This side has no quorum', 'Refuses names and locks'], rest];
}

function side(names, [level, title, consequence]) {
  const nodes = names.slice(0, NODES_MAX).map(name => {
    const node = element('b', {}, name);
    node.style.background = nodeColour(name);
    return node;
  });
  const more = names.length > NODES_MAX ? `and ${names.length - NODES_MAX} more` : '';
  const card = element('div', { className: 'card side' }, element('h2', {}, title), element('div', {}, ...nodes, more), element('p', { className: 'soft' }, consequence));
  card.dataset.level = level;
  return card;
}

export function drawSides() {
  const names = condition => [...cluster.nodes.values()].filter(condition).map(node => node.name).sort();
  const reached = names(isUp), lost = names(node => node.state === 'CUT_OFF');
  const [here, there] = standings(lost);
  byId('sides').hidden = !lost.length;
  fill(byId('sides'), [reached, lost, here, there, nodeColour(cluster.node)], () => [side(reached, here), element('span', { ariaHidden: true }, '✕'), side(lost, there)]);
}
