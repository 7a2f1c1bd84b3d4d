// @vitest-environment node
// Messages stand where they were, long enough to be read.
import { expect, test } from 'vitest';
import type { TapeMessage } from '../../../../../src/analysis/timeline/messages.ts';
import {
  consistentWithCards,
  messagesUnderWay,
} from '../../../../../src/renderer/features/topology/messages-in-flight.ts';
import { viewAfter } from '../../sample-view.ts';

const asked: TapeMessage = {
  ...({ type: 'RequestVote', term: 5, body: {}, from: 1, to: 2 } as const),
  ...{ sentAt: 100, receivedAt: 120, lost: false, untold: 0, delayMs: 0 },
};
const shares = (messages: readonly TapeMessage[], at: number, legibleMs = 4) =>
  messagesUnderWay(messages, at, legibleMs).map(({ share }) => share);

test('a slow message is as far as it was', () => {
  expect([99, 100, 110, 120, 121].map((at) => shares([asked], at))).toEqual([[], [0], [0.5], [1], []]);
});

test('a fast one stays long enough to be read, and a lost one ends on its way', () => {
  const fast = { ...asked, receivedAt: 100.2 };
  expect(shares([fast], 102)).toEqual([0.5]);
  expect(shares([{ ...fast, receivedAt: null, lost: true }], 104)).toEqual([0.5]);
});

test('the newest of a way is shown, and heartbeats are not', () => {
  const heartbeat: TapeMessage = { ...asked, type: 'Heartbeat', sentAt: 109 };
  expect(shares([asked, { ...asked, sentAt: 105, receivedAt: 115 }, heartbeat], 110)).toEqual([0.5]);
  expect(shares([asked, { ...asked, from: 2, to: 1 }], 110)).toHaveLength(2);
});

test('once the card says Leader, a delivered request disappears and a vote rests at the leader', () => {
  const { nodes } = viewAfter();
  const shown = (message: TapeMessage) =>
    consistentWithCards([{ message, share: 0.5 }], 130, nodes).map(({ share }) => share);
  expect(shown(asked)).toEqual([]);
  expect(shown({ ...asked, receivedAt: 140 })).toEqual([0.5]);
  expect(shown({ ...asked, type: 'RequestVoteResponse', from: 2, to: 1 })).toEqual([1]);
  expect(shown({ ...asked, type: 'PreVoteResponse', from: 2, to: 1 })).toEqual([]);
});
