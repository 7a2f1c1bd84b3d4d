// @vitest-environment node
// The timeline leaves room for the rest of the window, however many nodes there are and have been.
import { expect, test } from 'vitest';
import type { OutlineSpan } from '../../../../../src/analysis/timeline/outline.ts';
import { shortName, shortNames } from '../../../../../src/drawings/diagram/short-names.ts';
import { placesFor } from '../../../../../src/renderer/features/timeline/strip-places.ts';
import { nodesWithin, spansByNode } from '../../../../../src/renderer/model/playback/node-spans.ts';

test('fifty nodes take hardly more room than seven', () => {
  expect(placesFor(50, 1000).height).toBeLessThan(placesFor(7, 1000).height * 1.5);
});

test('names of five letters are whole', () => {
  expect(['alice', 'n12', 'raft-12', 'charlie'].map(shortName)).toEqual(['alice', 'n12', 'r12', 'charl']);
  const among = (names: string) => shortNames(names.split(' ')).join(' ');
  expect(among('alice bob charlie')).toBe('alice bob charl');
  expect(among('server-1 server-2 server-10')).toBe('s1 s2 s10');
  expect(among('127.0.0.1:7001 127.0.0.1:7002')).toBe('7001 7002');
  expect(among('10.0.0.11:2379 10.0.0.12:2379')).toBe('.11 .12');
  expect(among('raft-east.example.org raft-west.example.org')).toBe('east west');
  expect(among('replicaonereplica replicatworeplica')).toBe('#1 #2');
});

test('a node that was removed is there while its time is shown', () => {
  const span = (nodeId: number, at: number, role: OutlineSpan['role']) => ({ nodeId, at, role, term: 1 });
  const byNode = spansByNode({
    spans: [span(1, 0, 'leader'), span(2, 0, 'follower'), span(4, 10, 'follower'), span(4, 50, 'dead')],
  });
  const shown = (from: number, present: readonly number[]) => [
    ...nodesWithin(byNode, { from, to: 100 }, present).keys(),
  ];
  expect(shown(20, [1, 2])).toEqual([1, 2, 4]);
  expect(shown(60, [1, 2])).toEqual([1, 2]);
  // Dead, and still a member.
  expect(shown(60, [1, 2, 4])).toEqual([1, 2, 4]);
});

test('the nodes of a deleted cluster have no row, although the range starts before the new cluster', () => {
  const byNode = spansByNode({
    spans: [
      { nodeId: 4, at: 49, role: 'dead', term: 1 },
      { nodeId: 4, at: 50, role: 'gone', term: 1 },
      { nodeId: 1, at: 51, role: 'follower', term: 1 },
    ],
  });
  expect([...nodesWithin(byNode, { from: 0, to: 100 }, [1]).keys()]).toEqual([1]);
});
