// What people may ask of the marks of a tape, and what they are told when they ask wrongly.
import { expect, test } from 'vitest';
import { foreignProcess } from '../../../../src/analysis/model/external-nodes.ts';
import { type MarkFacts, markFacts, parseCondition } from '../../../../src/analysis/timeline/filter.ts';
import type { Outline, OutlineMark } from '../../../../src/analysis/timeline/outline.ts';

const elected: OutlineMark = {
  ...({ at: 50, kind: 'election', source: 'node', nodeId: 2 } as const),
  event: { type: 'leaderElected', term: 5, leaderId: 2, votes: [1, 2], rule: 'E4' },
};
const death: OutlineMark = {
  ...({ at: 40, kind: 'process', source: 'process', nodeId: 1 } as const),
  process: { ...foreignProcess(1, 40), state: 'crashed' },
};
const healed: OutlineMark = { at: 60, kind: 'you', source: 'userAction', nodeId: null, text: 'Healed all' };
const outline: Outline = {
  ...{ from: 0, to: 100, gaps: [], marks: [elected, death, healed] },
  spans: [
    { at: 0, nodeId: 1, role: 'leader', term: 4 },
    { at: 0, nodeId: 2, role: 'follower', term: 4 },
    { at: 40, nodeId: 1, role: 'dead', term: 4 },
    { at: 51, nodeId: 2, role: 'leader', term: 5 },
  ],
};
const facts = markFacts(outline);
const fitting = (condition: string) => facts.filter(parseCondition(condition)).map(({ mark }) => mark);

test('a death is that of what died, an election that of who won it', () => {
  const said = ({ kind, node, term, role }: MarkFacts) => [kind, node, term, role];
  expect(facts.map(said)).toEqual([
    ['process', 1, 4, 'leader'],
    ['election', 2, 5, 'leader'],
    ['you', 0, 5, ''],
  ]);
});

test.each([
  ['', [death, elected, healed]],
  ['term > 4 and role = leader', [elected]],
  ['process and role = leader', [death]],
  ['fault or election', [elected]],
  ['node = n1 or you', [death, healed]],
  ['node=2', [elected]],
  ['not (process or elections)', [healed]],
  ['you or election and term = 4', [healed]],
  ['role != LEADER', [healed]],
  ['node = N2 and role != pre-candidate', [elected]],
])('%s', (condition, marks) => {
  expect(fitting(condition)).toEqual(marks);
});

test.each([
  ['rle = leader', 'Unknown term "rle". Use election, process,'],
  ['term', 'Expected an operator after "term": = != < <= > >='],
  ['term > four', '"term >" needs a whole number, for example term > 2'],
  ['role = boss', 'Unknown role "boss". Use one of leader, follower,'],
  ['role > leader', 'Compare a role with = or !='],
  ['election fault', 'Expected "and" or "or" before "fault"'],
  ['(election', 'A ")" is missing'],
  ['election and', 'The condition is incomplete'],
])('%s is refused with what would be right', (condition, message) => {
  expect(() => parseCondition(condition)).toThrow(message);
});

test('nodes are called by their own names, where they have some', () => {
  const names = new Map([
    [1, 'alice'],
    [2, 'n1'],
  ]);
  const fits = (condition: string) => facts.filter(parseCondition(condition, names)).map(({ mark }) => mark);
  expect(fits('node = alice')).toEqual([death]);
  expect(fits('node = n1')).toEqual([elected]);
  expect(() => fits('node = bob')).toThrow('needs a node, for example node = alice');
});
