// @vitest-environment node
// A card does not offer a node as one that might have won when something else than its log kept it from that.
import { expect, test } from 'vitest';
import {
  type LinkEffect,
  NAMED_DISK_FAULTS,
  type NodeFaults,
} from '../../../../../engine/protocol/control/faults.ts';
import type { FeedItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { asks, cardOf, died, elected, happened, runs } from './why-cards.ts';

test('a node whose disk hangs, with an alarm or before it, could not have led, nor one that died after its answer', () => {
  const hang = { id: 'hang', ...NAMED_DISK_FAULTS['sync-hangs'].fault };
  const logEnd = { term: 2, index: 7 };
  const vote = { type: 'voteCast', term: 3, candidate: 3, preVote: false, granted: true } as const;
  const cardWith = (...troubles: FeedItem[]) =>
    cardOf('election', [
      ...[died(5000, 1), asks(5100, 3, { term: 3, index: 7 })],
      happened(5101, 2, { ...vote, logEnd, candidateLogEnd: logEnd, reason: '', rule: 'E6' }),
      ...troubles,
      happened(5400, 3, { ...elected, term: 3, leaderId: 3, votes: [3, 4, 5] }),
    ]);
  expect(cardWith().otherwise?.title).toBe('If n2 had campaigned first');
  for (const event of [
    { type: 'alarmRaised', alarm: 'diskHung', message: '' },
    { type: 'faultsChanged', faults: { disk: [hang], links: [] } },
  ] as const) {
    expect(cardWith(happened(4000, 2, event))).toMatchObject({
      answer: expect.stringContaining('n2’s disk was stalled'),
      otherwise: null,
    });
  }
  expect(cardWith(died(5200, 2)).otherwise).toBeNull();
});

test('a rival that could not reach a voter is said to be cut off from it', () => {
  const logEnd = { term: 2, index: 7 };
  const vote = { type: 'voteCast', term: 3, candidate: 3, preVote: false, granted: true } as const;
  const links = [{ id: 'cut', peer: 4, direction: 'both', effect: { kind: 'cut' } }] as const;
  const { answer } = cardOf('election', [
    happened(4000, 2, { type: 'faultsChanged', faults: { disk: [], links } }),
    ...[died(5000, 1), asks(5100, 3, { term: 3, index: 7 })],
    happened(5101, 2, { ...vote, logEnd, candidateLogEnd: logEnd, reason: '', rule: 'E3' }),
    happened(5400, 3, { ...elected, term: 3, leaderId: 3, votes: [2, 3, 4] }),
  ]);
  expect(answer).toContain('n2 was partitioned from n4.');
});

const stepsDown = happened(5300, 1, { type: 'quorumLost', term: 2, active: [1], rule: 'E8' });
const slowDisk = { id: 'slow', operations: ['sync'], effect: { kind: 'delay', delayMs: 20 } } as const;
const linksWith = (effect: LinkEffect) =>
  [2, 3].map((peer) => ({ id: `${effect.kind} ${peer}`, peer, direction: 'both', effect }) as const);
const slowLinks = linksWith({ kind: 'delay', delayMs: 10, jitterMs: 0 });
const faulty = (at: number, faults: Partial<NodeFaults>) =>
  happened(at, 1, { type: 'faultsChanged', faults: { disk: [], links: [], ...faults } });

test.each([{ disk: [slowDisk] }, { links: slowLinks }])(
  'a fault of the leader is not blamed when its followers have died: %#',
  (faults) => {
    const { headline } = cardOf('election', [faulty(1000, faults), died(5000, 2), died(5001, 3), stepsDown]);
    expect(headline).toBe('No leader. n1 lost contact with all followers');
  },
);

test('bad links are blamed while the others run, but cut ones first', () => {
  const cut = linksWith({ kind: 'cut' });
  const headlineAfter = (...faults: FeedItem[]) =>
    cardOf('election', [runs(10, 2), runs(11, 3), ...faults, stepsDown]).headline;
  expect(headlineAfter(faulty(5000, { links: slowLinks }))).toContain('after link n1–n2 was slowed');
  const both = faulty(5200, { links: [...cut, ...slowLinks], disk: [slowDisk] });
  expect(headlineAfter(faulty(3000, { links: cut }), both)).toContain('n1 was partitioned');
});

test('the full disk of the former leader is named when its vote was waited for in vain', () => {
  const logEnd = { term: 2, index: 7 };
  const vote = { type: 'voteCast', candidate: 3, preVote: false, granted: true, logEnd } as const;
  const { answer } = cardOf('election', [
    happened(4000, 1, { type: 'alarmRaised', alarm: 'noSpace', message: '' }),
    asks(5100, 3, { term: 3, index: 7 }),
    happened(5101, 1, { ...vote, term: 3, candidateLogEnd: logEnd, reason: '', rule: 'E3' }),
    happened(5400, 3, {
      type: 'electionStarted',
      term: 4,
      preVote: true,
      logEnd,
      reason: 'no majority',
      rule: 'E2',
    }),
    asks(5500, 3, { term: 4, index: 7 }),
    happened(5600, 3, { ...elected, term: 4, leaderId: 3, votes: [1, 3] }),
  ]);
  expect(answer).toContain('n1’s disk was full');
});

test('a cut that takes the last majority is blamed, and none that came when that was gone', () => {
  const follows = happened(2, 2, { type: 'leaderChanged', term: 2, leaderId: 1, rule: 'E4' });
  const cut = faulty(4500, { links: linksWith({ kind: 'cut' }).slice(0, 1) });
  const headlineAfter = (...deaths: FeedItem[]) =>
    cardOf('election', [follows, ...deaths, cut, stepsDown]).headline;
  expect(headlineAfter(died(1000, 3))).toContain('after link n1–n2 was cut');
  expect(headlineAfter(died(4400, 2), died(4401, 3))).not.toContain('was cut');
});

test('a card about a disk and links asks about both', () => {
  const { question } = cardOf('fault', [faulty(1000, { disk: [slowDisk], links: slowLinks })]);
  expect(question).toBe('What was the effect of the fault on n1’s disk and on n1’s links?');
});

test.each([300, 1200])(
  'votes within a minority %d ms before the leader dies do not date its death',
  (earlierMs) => {
    const logEnd = { term: 2, index: 7 };
    const vote = {
      type: 'voteCast',
      term: 3,
      preVote: false,
      granted: true,
      logEnd,
      candidateLogEnd: logEnd,
    } as const;
    const voted = (at: number, voter: number, candidate: number, term: number) =>
      happened(at, voter, { ...vote, candidate, term, reason: '', rule: 'E3' });
    const { steps } = cardOf('election', [
      ...[asks(5000 - earlierMs, 2, { term: 3, index: 7 }), voted(5001 - earlierMs, 3, 2, 3)],
      ...[died(5000, 1), asks(5100, 4, { term: 4, index: 7 }), voted(5101, 5, 4, 4), voted(5102, 3, 4, 4)],
      happened(5103, 4, { ...elected, term: 4, leaderId: 4, votes: [3, 4, 5] }),
    ]);
    expect(steps?.find(({ text }) => text.includes('n1, the leader of term 2'))?.at).toBe(15_000);
  },
);
