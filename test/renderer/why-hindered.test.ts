// @vitest-environment node
// A card does not offer a node as one that might have won when something else than its log kept it from that.
import { expect, test } from 'vitest';
import { NAMED_DISK_FAULTS } from '../../engine/control/faults.ts';
import type { FeedItem } from '../../engine/tape/picture.ts';
import { asks, cardOf, died, elected, happened } from './why-cards.ts';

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
  expect(cardWith().otherwise?.title).toBe('Had n2 asked first');
  for (const event of [
    { type: 'alarmRaised', alarm: 'diskHung', message: '' },
    { type: 'faultsChanged', faults: { disk: [hang], links: [] } },
  ] as const) {
    expect(cardWith(happened(4000, 2, event))).toMatchObject({
      answer: expect.stringContaining('n2’s disk hung'),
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
  expect(answer).toContain('n2 was cut off from n4.');
});
