// @vitest-environment node
// A link's state from the faults that both of its ends have, each seen from its own side.
import { expect, test } from 'vitest';
import type { LinkFault } from '../../../../../engine/protocol/control/faults.ts';
import type { ClusterItem, NodeView } from '../../../../../src/analysis/model/cluster-view.ts';
import {
  briefLinkFaults,
  linkCondition,
  linkFaultsInWords,
  linkStates,
} from '../../../../../src/renderer/model/cluster/links.ts';
import { killed, linkOf, processOf, START, statusItem, viewAfter } from '../../sample-view.ts';

function linkWith(faultsOf1: readonly LinkFault[], faultsOf2: readonly LinkFault[] = []) {
  const view = viewAfter(
    statusItem(1, { faults: { disk: [], links: faultsOf1 }, at: START + 1 }),
    statusItem(2, { faults: { disk: [], links: faultsOf2 }, at: START + 1 }),
  );
  const link = linkStates(view.nodes).find(({ a, b }) => a === 1 && b === 2);
  if (link === undefined) throw new Error('no link 1-2');
  return link;
}

const cut = (peer: number, direction: LinkFault['direction']): LinkFault => ({
  id: `cut-${direction}`,
  peer,
  direction,
  effect: { kind: 'cut' },
});

test('of fifty nodes, the links of the leader are shown, and those with a fault', () => {
  const [leader, first, second] = viewAfter(
    statusItem(2, { faults: { disk: [], links: [cut(7, 'both')] }, at: START + 1 }),
  ).nodes as [NodeView, NodeView, NodeView];
  const others = Array.from({ length: 47 }, (_, place) => {
    return { ...second, process: { ...second.process, nodeId: 4 + place } };
  });
  const links = linkStates([leader, first, second, ...others]);
  expect(links).toHaveLength(50);
  expect(links.filter(({ a }) => a !== 1).map(({ a, b }) => [a, b])).toEqual([[2, 7]]);
});

test('three nodes have three links, whole while nobody has a fault', () => {
  const links = linkStates(viewAfter().nodes);
  expect(links.map(({ a, b }) => [a, b])).toEqual([
    [1, 2],
    [1, 3],
    [2, 3],
  ]);
  expect(links.map(linkCondition)).toEqual(['whole', 'whole', 'whole']);
});

test('cut both ways on either end is cut', () => {
  expect(linkCondition(linkWith([cut(2, 'both')]))).toBe('cut');
  expect(linkCondition(linkWith([], [cut(1, 'both')]))).toBe('cut');
});

test('outbound on one end and inbound on the other are the same lane', () => {
  const outbound = linkWith([cut(2, 'outbound')]);
  const inbound = linkWith([], [cut(1, 'inbound')]);
  for (const link of [outbound, inbound]) {
    expect(linkCondition(link)).toBe('halfCut');
    expect([link.forward.cut, link.backward.cut]).toEqual([true, false]);
  }
});

test('delays of both ends add up; losses multiply what gets through', () => {
  const slow: LinkFault = {
    id: 's',
    peer: 2,
    direction: 'both',
    effect: { kind: 'delay', delayMs: 30, jitterMs: 0 },
  };
  const lossy: LinkFault = {
    id: 'l',
    peer: 2,
    direction: 'both',
    effect: { kind: 'loss', probability: 0.5 },
  };
  const link = linkWith(
    [slow, lossy],
    [
      { ...slow, peer: 1 },
      { ...lossy, peer: 1 },
    ],
  );
  expect(linkCondition(link)).toBe('faulty');
  expect(linkFaultsInWords(link)).toBe('slowed by 60 ms, loses 75 %');
  expect(briefLinkFaults(link)).toBe('60 ms');
  expect(link.faults.map(({ nodeId, fault }) => `${nodeId}:${fault.id}`)).toEqual([
    '1:s',
    '1:l',
    '2:s',
    '2:l',
  ]);
});

test('a round trip counts only while a running node measures it', () => {
  const links = [linkOf(2, { roundTripMs: 0.4 }), linkOf(3, { roundTripMs: 0.5, connected: false })];
  const leads = statusItem(1, { links, raft: { role: 'leader' }, at: START + 1 });
  const trips = (...items: ClusterItem[]) =>
    linkStates(viewAfter(...items).nodes).map(({ roundTripMs }) => roundTripMs);
  expect(trips(leads)).toEqual([0.4, null, null]);
  expect(trips(leads, { type: 'process', process: killed(1) })).toEqual([null, null, null]);
  expect(trips(leads, { type: 'process', process: processOf(2, { state: 'paused' }) })).toEqual([
    null,
    null,
    null,
  ]);
  expect(trips(statusItem(1, { links, at: START + 1 }))).toEqual([0.4, null, null]);
});
