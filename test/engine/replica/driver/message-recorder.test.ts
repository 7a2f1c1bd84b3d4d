// Which messages are told one by one, and whether both ends of a link tell the same.
import { expect, test } from 'vitest';
import { messageKey, type RecordedMessage } from '../../../../engine/protocol/control/recorded-message.ts';
import type { Message } from '../../../../engine/raft/types.ts';
import { MessageRecorder } from '../../../../engine/replica/driver/message-recorder.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { entry } from '../../raft/single-node.ts';

/** A wall clock that has nothing to do with the other one. */
const WALL_MS = 1_700_000_000_000;

class TestClock extends FakeClock {
  override readonly wallTime = (): number => WALL_MS + this.ms;
}

function append(prevLogIndex: number, ends = { from: 1, to: 2 }): Message {
  const entries = [entry(prevLogIndex + 1, 3), entry(prevLogIndex + 2, 3)];
  return { type: 'AppendEntries', ...ends, term: 3, prevLogIndex, prevLogTerm: 3, entries, leaderCommit: 7 };
}

const vote = { type: 'RequestVoteResponse', from: 1, to: 2, term: 4, voteGranted: true } as const;

function indexesOf(messages: readonly RecordedMessage[]): unknown[] {
  return messages.map(({ body }) => body.prevLogIndex);
}

test('nothing is told until something happens; then the quarter second before it and the second after', () => {
  const clock = new TestClock(5000);
  const recorder = new MessageRecorder(1, clock);
  const told: RecordedMessage[] = [];
  for (let index = 0; index < 100; index++) {
    if (index === 50) recorder.somethingHappened();
    recorder.sent([append(index)], clock.now());
    clock.pass(25);
    if (index % 2 === 1) told.push(...(recorder.take()?.messages ?? []));
  }
  // Every 25 ms one; the last look at them comes up to 50 ms after the second is over.
  expect(indexesOf(told)).toEqual(Array.from({ length: 52 }, (_, at) => 40 + at));
  expect(told[0]).toEqual({
    at: WALL_MS + 6000,
    direction: 'sent',
    peer: 2,
    type: 'AppendEntries',
    term: 3,
    body: { prevLogIndex: 40, prevLogTerm: 3, entries: 2, leaderCommit: 7 },
    lost: false,
  });
  recorder.somethingHappened();
  expect(indexesOf(recorder.take()?.messages ?? [])).toEqual([92, 93, 94, 95, 96, 97, 98, 99]);
});

test('sender and receiver name a message alike', () => {
  const clock = new TestClock();
  const [sender, receiver] = [new MessageRecorder(1, clock), new MessageRecorder(2, clock)];
  const clocks = { time: 0, wall: 1234 };
  const heartbeat = { type: 'Heartbeat', from: 1, to: 2, term: 4, leaderCommit: 9, readRound: 0 } as const;
  const messages: Message[] = [append(1), vote, { ...vote, voteGranted: false }, { ...heartbeat, clocks }];
  for (const recorder of [sender, receiver]) recorder.somethingHappened();
  sender.sent(messages, clock.now());
  receiver.received(messages);
  clock.pass(10);
  const sent = sender.take()?.messages.map((message) => messageKey(1, message));
  const received = receiver.take()?.messages.map((message) => messageKey(2, message));
  expect(sent).toEqual([
    '1 2 AppendEntries 3 1 3 2 7',
    '1 2 RequestVoteResponse 4 true 0',
    '1 2 RequestVoteResponse 4 false 0',
    '1 2 Heartbeat 4 0 9 1234',
  ]);
  expect(received).toEqual(sent);
});

test.each([
  [100, 1000],
  [1000, 10_000],
])('with a heartbeat interval of %i ms, messages are reported for %i ms', (heartbeatIntervalMs, windowMs) => {
  const clock = new TestClock(0);
  const recorder = new MessageRecorder(1, clock, heartbeatIntervalMs);
  const reported: RecordedMessage[] = [];
  recorder.somethingHappened();
  while (clock.now() < 2 * windowMs) {
    recorder.sent([vote], clock.now());
    clock.pass(50);
    reported.push(...(recorder.take()?.messages ?? []));
  }
  expect(reported.at(-1)?.at).toBe(WALL_MS + windowMs);
});

test('what the transport throws away is told as lost, on its way out and in', () => {
  const clock = new TestClock();
  const recorder = new MessageRecorder(1, clock);
  recorder.somethingHappened();
  const messages = [append(1), append(2), append(3)];
  recorder.lost(messages[1] as Message);
  recorder.sent(messages, clock.now());
  recorder.sent(messages, clock.now());
  recorder.lost(append(4, { from: 2, to: 1 }));
  clock.pass(10);
  const told = recorder.take()?.messages ?? [];
  expect(told.map(({ lost }) => lost)).toEqual([false, true, false, false, false, false, true]);
  expect(told.at(-1)).toMatchObject({ direction: 'received', peer: 2 });
});

test('too many are thinned out evenly, alike at both ends, and votes are kept', () => {
  const clock = new TestClock();
  const [sender, receiver] = [new MessageRecorder(1, clock), new MessageRecorder(2, clock)];
  for (const recorder of [sender, receiver]) recorder.somethingHappened();
  for (let index = 0; index < 3000; index++) {
    sender.sent([append(index)], clock.now());
    receiver.received([append(index)]);
    if (index !== 1500) continue;
    sender.sent([vote], clock.now());
    receiver.received([vote]);
  }
  clock.pass(50);
  const [sent, received] = [sender.take(), receiver.take()];
  // Two a millisecond, of the quarter second before and of these 50 ms.
  expect(sent?.messages).toHaveLength(600);
  expect(sent?.dropped).toBe(2401);
  expect(sent?.messages.filter(({ type }) => type === 'RequestVoteResponse')).toHaveLength(1);
  expect(indexesOf(received?.messages ?? [])).toEqual(indexesOf(sent?.messages ?? []));
  const indexes = indexesOf(sent?.messages ?? []).filter((index) => typeof index === 'number');
  const gaps = indexes.slice(1).map((index, at) => index - (indexes[at] as number));
  expect(Math.max(...gaps)).toBeLessThan(15);
});

test('the ring forgets what is oldest', () => {
  const clock = new TestClock();
  const recorder = new MessageRecorder(1, clock);
  for (let index = 0; index < 5000; index++) recorder.sent([append(index)], clock.now());
  clock.pass(249);
  recorder.somethingHappened();
  const { messages = [], dropped = 0 } = recorder.take() ?? {};
  expect(messages.length + dropped).toBe(4096);
  expect(Math.min(...messages.map(({ body }) => Number(body.prevLogIndex)))).toBeGreaterThanOrEqual(904);
});

test('a process that is set aside while it reads its clocks tells the right times all the same', () => {
  const stalls = [44];
  class StalledClock extends FakeClock {
    override readonly wallTime = (): number => {
      this.pass(stalls.pop() ?? 0);
      return WALL_MS + this.ms;
    };
  }
  const clock = new StalledClock(5000);
  const recorder = new MessageRecorder(1, clock);
  recorder.somethingHappened();
  recorder.sent([vote], clock.now());
  expect(recorder.take()?.messages.map(({ at }) => at)).toEqual([WALL_MS + 5000]);
});
