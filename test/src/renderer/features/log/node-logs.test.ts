// @vitest-environment node
// Whose log holds what, and what is said of it.
import { expect, test } from 'vitest';
import type { RaftStatus } from '../../../../../engine/protocol/control/node-status.ts';
import { WIPED } from '../../../../../engine/protocol/control/process-view.ts';
import type { ClusterItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { layOutLogs } from '../../../../../src/drawings/logs/log-columns.ts';
import { compareLogs } from '../../../../../src/drawings/logs/log-differences.ts';
import { logsOf } from '../../../../../src/drawings/logs/node-logs.ts';
import { entryWords } from '../../../../../src/renderer/features/log/entry-text.ts';
import { logsSentences } from '../../../../../src/renderer/features/log/logs-text.ts';
import { termColours } from '../../../../../src/renderer/features/log/term-colours.ts';
import { killed, processOf, progressOf, START, statusItem, viewAfter } from '../../sample-view.ts';

type Runs = RaftStatus['logTerms'];

function said(
  nodeId: number,
  logTerms: Runs,
  lastIndex: number,
  more: Partial<RaftStatus> = {},
): ClusterItem {
  return statusItem(nodeId, { raft: { logTerms, lastIndex, commitIndex: 0, ...more } });
}

const progress = [2, 3].map((id) => progressOf(id, { matchIndex: 0 }));
const leading = { role: 'leader', currentTerm: 5, progress } as const;

function look(...items: ClusterItem[]) {
  const view = viewAfter(...items);
  const logs = compareLogs(view);
  const { rows } = layOutLogs(logs, 20);
  const look = (nodeId: number, from: number, to: number) =>
    rows[nodeId - 1].runs
      .filter(({ state, first, last }) => state !== 'snapshot' && first <= to && last >= from)
      .map(
        ({ first, last, terms, state }) =>
          `${Math.max(first, from)}–${Math.min(last, to)} term ${terms}${state === 'committed' ? ' ✓' : ''}`,
      );
  return { logs, look, title: logsSentences(logs)[0] };
}

test('an entry is committed where the same one is, and not where another has its index', () => {
  const { look: parts, title } = look(
    said(
      1,
      [
        [1, 3],
        [11, 5],
      ],
      20,
      { ...leading, commitIndex: 15 },
    ),
    said(
      2,
      [
        [1, 3],
        [11, 4],
      ],
      13,
      { currentTerm: 4 },
    ),
    said(
      3,
      [
        [1, 3],
        [11, 5],
      ],
      18,
      { currentTerm: 5, commitIndex: 12 },
    ),
  );
  expect(parts(1, 1, 100)).toEqual(['1–10 term 3 ✓', '11–15 term 5 ✓', '16–20 term 5']);
  expect(parts(2, 9, 100)).toEqual(['9–10 term 3 ✓', '11–13 term 4']);
  expect(parts(3, 16, 17)).toEqual(['16–17 term 5']);
  expect(title).toEqual('n2 has 3 entries of term 4 that will be replaced.');
});

test('of a node that has diverged, no entry is said to be replaced', () => {
  const others = [said(1, [[1, 5]], 3, { ...leading, commitIndex: 3 }), said(3, [[1, 5]], 3)];
  const raft = { logTerms: [[1, 4]] as Runs, lastIndex: 3, commitIndex: 0, currentTerm: 5 };
  const wordsWith = (alarms: 'diverged'[]) => look(...others, statusItem(2, { raft, alarms })).title;
  expect(wordsWith([])).toEqual('n2 has 3 entries of term 4 that will be replaced.');
  expect(wordsWith(['diverged'])).toEqual('The logs conflict from entry 1.');
});

const CONFLICT = [
  said(1, [[1, 5]], 9, {
    ...leading,
    commitIndex: 9,
    progress: [progressOf(2, { matchIndex: 0, lagMs: 2000 })],
  }),
  said(2, [[1, 4]], 3),
  said(3, [[1, 5]], 9),
];

test.each([
  [true, 'n2 has 3 entries of term 4 that will be replaced.'],
  [false, 'The logs conflict from entry 1.'],
])('a replacement is predicted only with the safety rules on (%s)', (isOn, title) => {
  const view = { ...viewAfter(...CONFLICT), step: { rules: { 'one-vote': isOn } } };
  expect(logsSentences(compareLogs(view))[0]).toBe(title);
});

test('slow fsyncs without a disk fault do not displace a fault from the title', () => {
  const slow = statusItem(2, { disk: { syncedIndex: 110, syncInFlightMs: 900 } });
  const leader = said(1, [[1, 4]], 120, { ...leading, commitIndex: 120 });
  const { logs } = look(leader, slow, said(3, [[1, 4]], 100, { commitIndex: 100 }), {
    type: 'process',
    process: killed(3),
  });
  expect(logsSentences(logs)).toEqual(['n3 is behind, because it is down.']);
});

test('the last entries of a leader that is down are undecided', () => {
  const { title, look: parts } = look(
    said(1, [[1, 4]], 9782, { role: 'leader', currentTerm: 4, commitIndex: 9779 }),
    said(2, [[1, 4]], 9781),
    said(3, [[1, 4]], 9780),
    { type: 'process', process: killed(1) },
  );
  expect(title).toEqual('n1 has 3 entries of term 4 that are not known to be committed.');
  expect(parts(1, 9782, 9782)).toEqual(['9782–9782 term 4']);
});

test('a leader has what its followers have, whatever it said last', () => {
  const { logs } = look(said(1, [[1, 5]], 90, leading), said(2, [[1, 5]], 97), said(3, [[1, 5]], 95));
  expect(logs.nodes.map(({ lastIndex }) => lastIndex)).toEqual([97, 97, 95]);
});

test('a log begins behind its snapshot, and its oldest terms may be untold', () => {
  const snapshot = { firstIndex: 101, lastIncludedIndex: 100, commitIndex: 150 };
  const { look: parts, title } = look(
    said(1, [[121, 5]], 150, { ...leading, ...snapshot }),
    said(2, [[1, 2]], 40),
    said(3, [[121, 5]], 150, { currentTerm: 5 }),
  );
  expect(parts(1, 90, 130)).toEqual(['101–120 term 0 ✓', '121–130 term 5 ✓']);
  expect(title).not.toContain('replaced');
});

test('neighbouring terms never share a colour', () => {
  const runs: Runs = [
    [1, 1],
    [5, 5],
    [9, 9],
    [12, 10],
    [20, 14],
    [30, 15],
  ];
  const colours = [...termColours(look(said(1, runs, 40)).logs).values()];
  expect(colours.length).toBeGreaterThanOrEqual(6);
  for (const [position, colour] of colours.entries()) expect(colour).not.toBe(colours[position + 1]);
});

test('a node whose folder was emptied has an empty log', () => {
  const exit = { code: null, signal: null, reason: WIPED, at: START };
  const process = processOf(3, { state: 'stopped', pid: 0, exit });
  const { logs, look: parts } = look({ type: 'process', process });
  expect(logs.nodes.map(({ nodeId, lastIndex }) => [nodeId, lastIndex])).toEqual([
    [1, 120],
    [2, 120],
    [3, 0],
  ]);
  expect(parts(3, 1, 120)).toEqual([]);
});

const behindSnapshot = (nodeId: number, index: number, term: number) =>
  said(nodeId, [], index, { firstIndex: index + 1, commitIndex: index, lastLogTerm: term });

test('a compacted log matches a complete one', () => {
  const whole = (nodeId: number) => said(nodeId, [[1, 1]], 5, { commitIndex: 5 });
  expect(look(whole(1), behindSnapshot(2, 5, 1), whole(3)).title).toBe('The logs match.');
});

test('a snapshot of others does not make committed what a cut-off leader has in its place', () => {
  const stale = said(1, [[1, 2]], 8, { commitIndex: 7 });
  const terms: Runs = [
    [1, 2],
    [8, 3],
  ];
  const told = look(stale, behindSnapshot(2, 9, 3), said(3, terms, 9, { commitIndex: 9 }));
  expect(told.look(1, 7, 9)).toEqual(['7–7 term 2 ✓', '8–8 term 2']);
  expect(told.title).toEqual('n1 has 1 entry of term 2 that will be replaced.');
  const untold = look(stale, behindSnapshot(2, 9, 3), behindSnapshot(3, 9, 3));
  expect(entryWords(untold.logs, { nodeId: 1, index: 8 })).toBe('8 on n1: term 2, possibly committed');
  expect(untold.title).toContain('not known to be committed');
  // A later entry of its own term is committed, so this one is.
  expect(look(stale, behindSnapshot(2, 9, 2)).look(1, 7, 9)).toEqual(['7–8 term 2 ✓']);
});

test('what nodes have forgotten to be committed is not called uncommitted', () => {
  const restarted = (nodeId: number, lastIndex: number) =>
    said(nodeId, [[1, 4]], lastIndex, { commitIndex: 2 });
  const { logs } = look(restarted(1, 4), restarted(2, 3), restarted(3, 2));
  expect(entryWords(logs, { nodeId: 1, index: 3 })).toBe('3 on n1: term 4, possibly committed');
  expect(entryWords(logs, { nodeId: 1, index: 4 })).toBe('4 on n1: term 4, not committed');
  const leader = said(1, [[1, 4]], 4, { role: 'leader', currentTerm: 4, commitIndex: 2 });
  const led = look(leader, restarted(2, 3), restarted(3, 2));
  expect(entryWords(led.logs, { nodeId: 1, index: 3 })).toBe('3 on n1: term 4, not committed');
});

test('in logs that tell no terms, the commit of others says nothing about an entry', () => {
  const { logs } = look(said(1, [], 8, { commitIndex: 5 }), said(2, [], 9, { commitIndex: 9 }));
  expect(entryWords(logs, { nodeId: 1, index: 5 })).toContain(', committed');
  expect(entryWords(logs, { nodeId: 1, index: 8 })).toContain('possibly committed');
});

test('voters that have not spoken yet may hold an entry', () => {
  const configuration = { voters: [1, 2, 3, 4, 5], votersOutgoing: [], learners: [] };
  const { logs } = look(
    said(1, [[1, 2]], 5, { configuration }),
    ...[2, 3].map((nodeId) => said(nodeId, [[1, 2]], 4, { configuration })),
  );
  expect(entryWords(logs, { nodeId: 1, index: 5 })).toContain('possibly committed');
});

test('terms 2 to 6 have five different colors', () => {
  const runs = [2, 3, 4, 5, 6].map((term) => [term - 1, term] as const);
  expect(new Set(termColours(look(said(1, runs, 40)).logs).values()).size).toBe(5);
});

test.each([4, 6])('term %i does not get a hue next to that of term 1', (term) => {
  const { logs } = look(
    said(
      1,
      [
        [1, 1],
        [5, term],
      ],
      9,
    ),
    said(2, [[1, 1]], 4),
    said(3, [[1, 1]], 4),
  );
  expect(termColours(logs).get(term)).toBe(term + 1);
});

test('an entry is described as damaged, awaiting repair or only in memory on the affected node only', () => {
  const view = viewAfter(
    statusItem(2, { disk: { syncedIndex: 119, syncInFlightMs: 900 } }),
    statusItem(3, { raft: { lastIndex: 99, commitIndex: 99, refetching: { from: 100, to: 120 } } }),
  );
  view.nodes[0].process.damage = { cause: 'corruption', index: 100, isDetected: false };
  const logs = logsOf(view);
  const wordsAt = (index: number) => [1, 2, 3].map((nodeId) => entryWords(logs, { nodeId, index }));
  expect(wordsAt(100)).toEqual([
    '100 on n1: term 4, committed, damaged on disk',
    '100 on n2: term 4, committed',
    '100 on n3: no entry, awaiting repair',
  ]);
  expect(wordsAt(119)[1]).toBe('119 on n2: term 4, not committed');
  expect(wordsAt(120)[1]).toBe('120 on n2: term 4, not committed, only in memory');
});

test('the oldest columns are folded first, but the end of a lagging log is kept', () => {
  const runs = [1, 2, 3, 4, 5].map((term) => [term * 10 - 9, term] as const);
  const ahead = [1, 2].map((nodeId) => said(nodeId, runs, 50, { commitIndex: 50 }));
  const { logs } = look(...ahead, said(3, [[1, 1]], 5));
  expect(layOutLogs(logs, 4).columns.map(({ last }) => last)).toEqual([5, 30, 40, 50]);
});

test.each([
  ['a Lag', 'leader', undefined, 'n3 is behind.'],
  ['no Lag in step mode', 'leader', {}, 'n3 is 60 entries behind.'],
  ['no Lag without a leader', 'follower', undefined, 'n3 is 60 entries behind.'],
])('a gap is counted once if the card shows %s', (_, role, step, title) => {
  const followers = [progressOf(2), progressOf(3, { matchIndex: 20, lagMs: 2000 })];
  const view = viewAfter(
    statusItem(1, { raft: { role, commitIndex: 120, progress: followers } }),
    statusItem(3, { raft: { lastIndex: 60, commitIndex: 60 } }),
  );
  expect(logsSentences(compareLogs({ ...view, step }))).toEqual([title]);
});
