// Checks the election's drawing after every report of seeded runs. `npm run explore -- election` tries new seeds.
import { expect, test } from 'vitest';
import { messageLabel } from '../../../../src/renderer/features/sequences/election-text.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { type Frame, framesOf } from './frames.ts';
import { PROPERTIES } from './properties.ts';
import { type Plan, randomPlan, recordRun } from './recorded-run.ts';

/** Names what a frame shows, so that a run cannot pass with empty drawings. */
function situationsIn({ election, content, arrows, timers }: Frame): string[] {
  const { kind } = election.state;
  if (election.isEarlier) return ['earlier'];
  if (election.occasion !== null) return [election.occasion];
  const leaders = content.lanes.filter(({ spans }) => spans.at(-1)?.role === 'leader');
  return [
    kind,
    `${kind}, missing ${content.missing}`,
    `${leaders.length} leaders`,
    `${timers.length} timers`,
    ...arrows.map(({ message }) => (message.isFaint ? `faint, ${message.delivery}` : messageLabel(message))),
    ...content.steps.map((step) => step.kind),
    ...content.rounds.map((round) => (round.kind === 'failed' ? round.failure : round.kind)),
    ...arrows.map(({ message }) => `${kind}, ${message.type} ${message.delivery}`),
  ];
}

/** Reports the first violation of each property, and returns the situations that occurred. */
async function check(plan: Plan): Promise<string[]> {
  const violations: Record<string, string> = {};
  const situations = new Set<string>();
  for (const frame of framesOf(await recordRun(plan))) {
    for (const situation of situationsIn(frame)) situations.add(situation);
    if (frame.arrows.some(({ message }) => message.reply)) situations.add('a reply');
    for (const [name, property] of Object.entries(PROPERTIES)) {
      const [violation] = property(frame);
      if (violation) violations[name] ??= `${violation} (item ${frame.view.sequence}, "${frame.title}")`;
    }
  }
  const replay = `QUORUMLAB_SEED=${plan.seed} npm run test:unit -- test/src/drawings/election`;
  expect.soft(violations, `seed ${plan.seed}: ${JSON.stringify(plan)}\nReplay: ${replay}`).toEqual({});
  return [...situations];
}

test.each(seedsFrom(SEED, 3 * VOLUME))('the drawing is true under random faults (%i)', async (seed) => {
  expect(await check(randomPlan(seed))).toContain('a reply');
});

const BASE: Plan = { seed: 1, nodes: 3, pace: 1, isLate: true, lines: ['kill leader'] };
const WON = ['won, missing none', 'won, RequestVoteResponse delivered', 'firstCommit'];
const GROWING = ['campaigning, RequestVote inFlight', 'campaigning, RequestVoteResponse inFlight'];

const CASES: [string, Partial<Plan>, string[]][] = [
  ['a failover of seven nodes', { nodes: 7 }, [...WON, 'faint, delivered', 'faint, lost']],
  ['restarted leaders', { lines: ['restart leader', 'kill leader', 'heal', 'restart leader'] }, WON],
  ['the slowest failover', { pace: 50 }, [...GROWING, ...WON]],
  [
    'step mode',
    { lines: ['step on', 'kill leader', 'timeout follower', ...Array(7).fill('deliver all')] },
    [...GROWING, ...WON],
  ],
  [
    'a partitioned leader',
    { nodes: 5, lines: ['timing paper', 'partition leader', 'heal'] },
    ['2 leaders', '4 timers', ...WON],
  ],
  [
    'two nodes down',
    { lines: ['kill follower', 'kill leader', 'heal'] },
    ['earlier', 'blocked', 'folded', ...WON],
  ],
  [
    'a split vote',
    { pace: 2, lines: ['timing split-vote', 'status', 'kill leader', 'status'] },
    ['waiting', 'splitVote'],
  ],
  [
    'a role change in an exchange that takes no time',
    { seed: 1_964_932_300, nodes: 5, lines: ['restart leader'] },
    ['a reply'],
  ],
  ['votes that take no time', { seed: 1_964_932_250, nodes: 7, lines: ['timing split-vote'] }, ['a reply']],
  [
    'a win that is reported before its votes',
    { seed: 999_515_162, nodes: 7, lines: ['cut n1 n2 --one-way', 'slow n1 n3 200ms', 'step-down'] },
    WON,
  ],
  [
    'a former leader whose clock is behind',
    { seed: 1_964_932_297, nodes: 5, lines: ['cut n1 n2 --one-way', 'slow n1 n3 200ms', 'step-down'] },
    WON,
  ],
];

test.each(CASES)('the drawing is true for %s', async (_name, plan, expected) => {
  const situations = await check({ ...BASE, ...plan });
  expect(situations).toEqual(expect.arrayContaining(expected));
});
