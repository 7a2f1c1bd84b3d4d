// Each switch of the sandbox changes the result of one schedule.
import { expect, it } from 'vitest';
import { EXTENSIONS, SAFETY_SWITCHES } from '../../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import { openSandbox } from './sandbox.ts';

const N1_LEADS = 'timeout n1, settle';
const N2_TAKES_OVER = 'timeout n2, deliver n2 n3, deliver n3 n2, drop all';
const N2_COMMITS = 'at n2 set x 3, deliver n2 n3, deliver n3 n2, drop all';

const VIOLATIONS: Record<
  (typeof SAFETY_SWITCHES)[number],
  { violates: string; moves: string[]; nodes?: number }
> = {
  'one-vote': { violates: 'oneLeaderATerm', moves: ['timeout n1, timeout n2, settle'] },
  'consistency-check': {
    violates: 'logsMatch',
    moves: [
      `${N1_LEADS}, set x 1, settle, set x 2, drop all, ${N2_TAKES_OVER}, ${N2_COMMITS}`,
      'timeout n3, deliver n3 n2, deliver n2 n3, drop all, at n3 set y 1, settle, timeout n3, settle',
    ],
  },
  'election-restriction': {
    violates: 'committedEntryLost',
    moves: [`${N1_LEADS}, set x 1, deliver n1 n2, deliver n2 n1, drop all, kill n1, timeout n3, settle`],
  },
  'current-term-commit': {
    violates: 'committedEntryLost',
    nodes: 5,
    moves: [
      `timeout n2, settle, set x 1, settle, ${N1_LEADS}, set x 2, deliver n1 n2, drop all, kill n1`,
      'timeout n5, deliver n5 n3, deliver n5 n4, deliver n3 n5, deliver n4 n5, set x 3, drop all, kill n5',
      'restart n1, timeout n1, drop all, timeout n1, deliver n1 n2, deliver n1 n3, deliver n2 n1, deliver n3 n1',
      'drop all, timeout n1',
      'deliver n1 n2, deliver n2 n1',
      ...Array(2).fill('deliver n1 n3, deliver n3 n1'),
      'drop all, kill n1, restart n5, timeout n5, drop all, timeout n5, settle, timeout n5, settle',
    ],
  },
  'fsync-before-reply': {
    violates: 'committedEntryLost',
    moves: [`${N1_LEADS}, set x 1, settle, power-cut all, heal, timeout n2, settle, set y 2, settle`],
  },
  'read-confirmation': {
    violates: 'linearizable',
    moves: [`${N1_LEADS}, set x 1, settle, ${N2_TAKES_OVER}, ${N2_COMMITS}, at n1 get x, settle`],
  },
};

interface Effect {
  moves: string;
  /** A last line, which may be rejected. */
  request?: string;
  observe: (view: ClusterView) => unknown;
  off: unknown;
  on: unknown;
}

const raftOf = ({ nodes }: ClusterView, nodeId: number) => nodes[nodeId - 1]?.status?.raft;

const EFFECTS: Record<(typeof EXTENSIONS)[number], Effect> = {
  'pre-vote': {
    moves: `${N1_LEADS}, timeout n3, drop all, timeout n3`,
    observe: (view) => raftOf(view, 3)?.currentTerm,
    off: 3,
    on: 1,
  },
  'check-quorum': {
    moves: [N1_LEADS, ...Array(20).fill('timeout n1, drop all')].join(', '),
    observe: (view) => raftOf(view, 1)?.role === 'leader',
    off: true,
    on: false,
  },
  'fast-failover': {
    moves: `${N1_LEADS}, timeout n1, settle, kill n1, settle`,
    observe: (view) => Math.max(...[2, 3].map((id) => raftOf(view, id)?.currentTerm ?? 0)),
    off: 1,
    on: 2,
  },
  'leader-noop': { moves: N1_LEADS, observe: (view) => raftOf(view, 1)?.commitIndex, off: 0, on: 1 },
  sessions: {
    moves: `${N1_LEADS}, incr x, settle, retry, settle`,
    observe: ({ step }) => step?.finished?.at(-1)?.text,
    off: '2',
    on: '1',
  },
  'empty-heartbeats': {
    moves: `${N1_LEADS}, set x 1, drop all, timeout n1`,
    observe: ({ step }) =>
      step?.held
        .filter(({ to }) => to === 2)
        .map(({ fields }) => fields.entries)
        .join(),
    off: '[1@1]',
    on: '[],[1@1]',
  },
  pipelining: {
    moves: `${N1_LEADS}, set x 1, settle, set x 2`,
    observe: (view) => raftOf(view, 1)?.progress.find(({ id }) => id === 2)?.nextIndex,
    off: 2,
    on: 3,
  },
  'heartbeat-messages': {
    moves: `${N1_LEADS}, timeout n1`,
    observe: ({ step }) => step?.held[0]?.type,
    off: 'AppendEntries',
    on: 'Heartbeat',
  },
  forwarding: {
    moves: `${N1_LEADS}, timeout n1, settle`,
    request: 'at n2 set x 1',
    observe: ({ step }) => step?.held.some(({ type }) => type === 'Propose'),
    off: false,
    on: true,
  },
  'rejection-hints': {
    moves: `${N1_LEADS}, set x 1, set x 2, set x 3, drop all, restart n1, timeout n1, deliver all, deliver all, deliver all, deliver all`,
    observe: (view) => raftOf(view, 1)?.progress.find(({ id }) => id === 2)?.nextIndex,
    off: 3,
    on: 1,
  },
};

it.each(SAFETY_SWITCHES)('a schedule violates safety only while %s is off', async (rule) => {
  const { violates, moves, nodes } = VIOLATIONS[rule];
  const { run, view } = await openSandbox(nodes);
  await run(moves.join(', '));
  expect((await view()).step?.violations).toEqual([]);
  await run(`sandbox reset, rule ${rule} off, ${moves.join(', ')}`);
  expect((await view()).step?.violations).toContainEqual(
    expect.objectContaining({ rule: violates, allowedBy: [rule] }),
  );
});

it('does not attribute a violation to rules that played no part in it', async () => {
  const { run, view } = await openSandbox();
  await run(SAFETY_SWITCHES.map((rule) => `rule ${rule} off`).join(', '));
  await run(
    `${N1_LEADS}, set x 1, deliver n1 n2, deliver n2 n1, get x, drop all, kill n1, timeout n3, settle`,
  );
  expect((await view()).step?.violations[0]?.allowedBy).toEqual(['election-restriction']);
});

it.each(EXTENSIONS)('%s changes the result of a schedule', async (rule) => {
  const { moves, request, observe, off, on } = EFFECTS[rule];
  const { run, execute, view } = await openSandbox();
  await run(`rule ${rule} off, ${moves}`);
  if (request) await execute(request);
  expect(observe(await view())).toBe(off);
  await run(`sandbox reset, rule ${rule} on, ${moves}`);
  if (request) await execute(request);
  expect(observe(await view())).toBe(on);
});

it.each([
  ['differ only after the displayed part', '2', true],
  ['have the same command', '1', false],
])('compares two entries that %s', async (_, ending, isViolation) => {
  const { run, view } = await openSandbox();
  const start = 'a'.repeat(300);
  await run(
    `rule one-vote off, timeout n1, timeout n2, settle, at n1 set x ${start}1, at n2 set x ${start}${ending}`,
  );
  expect((await view()).step?.violations.some(({ rule }) => rule === 'logsMatch')).toBe(isViolation);
});

it('shows the log that a follower has after a power cut, not the one that it had acknowledged', async () => {
  const { run, view } = await openSandbox();
  await run(
    `${N1_LEADS}, set a 1, settle, rule fsync-before-reply off, set b 1, settle, power-cut n3, restart n3`,
  );
  expect(raftOf(await view(), 3)?.lastIndex).toBe(1);
});
