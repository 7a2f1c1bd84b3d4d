// On the tape of another program a node says only what has changed, also after a restart.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import { readTape, TapeReader } from '../../../../src/analysis/recording/reader.ts';
import { reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { property } from '../../../support/property.ts';

const BEGINNING = [
  { tape: 1, nodes: ['1', '2'] },
  ...['1', '2'].map((n) => ({ n, term: 4, vote: '1', log: [[1, 4]], last: 10, commit: 10 })),
];

/** The picture at the end. `frameAt`: before this line, another reader takes over with nothing but the picture. */
function lastView(rows: readonly object[], frameAt = -1): ClusterView {
  const { header, lines } = readTape([...BEGINNING, ...rows].map((row) => JSON.stringify(row)).join('\n'));
  let reader = new TapeReader(header);
  let view = reader.begin();
  for (const [place, { line }] of lines.entries()) {
    if (place === frameAt) {
      reader = new TapeReader(header);
      reader.items({ t: line.t, frame: view });
    }
    const items = reader.items(line);
    view = reduceBatch(view, { sequence: view.sequence + 1, at: line.t, dropped: 0, items });
  }
  return view;
}

function remembered({ nodes }: ClusterView) {
  return nodes.map(({ process, status, lastWords }) => {
    const { currentTerm, votedFor, lastIndex, logTerms } = (status ?? lastWords)?.raft ?? {};
    const { role, commitIndex } = status?.raft ?? {};
    return { state: process.state, role, commitIndex, currentTerm, votedFor, lastIndex, logTerms };
  });
}

test.each(['starting', 'up'])('a node that is %s again has its term, vote and log', (life) => {
  const view = lastView([
    { n: '2', life: 'dead' },
    { n: '2', life },
  ]);
  expect(remembered(view)[1]).toMatchObject({ currentTerm: 4, votedFor: 1, lastIndex: 10, commitIndex: 0 });
});

test('one that is wiped after its death has none of them', () => {
  const view = lastView([
    { n: '2', life: 'dead' },
    { n: '2', life: 'wiped', reason: 'a new disk' },
  ]);
  expect(view.nodes[1]).toMatchObject({ status: null, lastWords: null });
  expect(view.feed.at(-1)).toMatchObject({ text: 'a new disk' });
});

test('wherever a key frame falls, the nodes end the same', () => {
  const row = fc.record(
    {
      n: fc.constantFrom('1', '2'),
      life: fc.constantFrom('starting', 'up', 'paused', 'dead', 'wiped'),
      role: fc.constantFrom('follower', 'candidate', 'leader'),
      term: fc.integer({ min: 4, max: 6 }),
      vote: fc.constantFrom('1', '2', null),
      commit: fc.integer({ min: 0, max: 12 }),
      last: fc.integer({ min: 8, max: 12 }),
    },
    { requiredKeys: ['n'] },
  );
  const onlyLife = row.map(({ n, life }) => ({ n, life }));
  const endsTheSame = (rows: readonly object[]) => {
    const straight = remembered(lastView(rows));
    for (let at = 2; at < rows.length + 2; at++) expect(remembered(lastView(rows, at))).toEqual(straight);
  };
  endsTheSame([
    { n: '2', life: 'wiped', role: 'candidate' },
    { n: '2', term: 4 },
  ]);
  property(fc.array(fc.oneof(row, onlyLife), { maxLength: 8 }), endsTheSame, { runs: 100 });
});
