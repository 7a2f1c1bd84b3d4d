// Selects the held messages that a lesson's text refers to.
import { expect, test } from 'vitest';
import type { HeldMessage } from '../../../../../engine/protocol/control/stepping.ts';
import { messagesNamedIn } from '../../../../../src/renderer/model/text/held-messages.ts';

test('a field name selects its messages, and a plain word does not', () => {
  const held: HeldMessage[] = [
    { id: 1, type: 'RequestVote', from: 1, to: 2, term: 2, fields: { lastLogIndex: 0 } },
    { id: 2, type: 'AppendEntries', from: 3, to: 2, term: 1, fields: { prevLogIndex: 0, entries: '1@1' } },
  ];
  expect(messagesNamedIn('n1 has no entries, so lastLogIndex is 0.', held)).toEqual([held[0]]);
});
