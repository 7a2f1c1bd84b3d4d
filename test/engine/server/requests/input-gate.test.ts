// Who may go on sending while the node has much to do.
import { expect, test } from 'vitest';
import { type GatedConnection, InputGate } from '../../../../engine/server/requests/input-gate.ts';
import { ReadingTime } from '../../../../engine/server/requests/reading-time.ts';

const KIB = 1024;

function openGate(bytesMax = 100, spareBytesMax = 0) {
  const turns: (() => void)[] = [];
  const gate = new InputGate({ bytesMax, spareBytesMax, later: (run) => turns.push(run) });
  const resumed: string[] = [];
  const connection = (name: string, bufferedBytes = 0): GatedConnection & { bufferedBytes: number } => ({
    bufferedBytes,
    resumeReading: () => resumed.push(name),
  });
  const turn = () => {
    for (const run of turns.splice(0)) run();
    return resumed.splice(0);
  };
  return { gate, connection, turn };
}

test('[L7] at the limit whoever has something under way waits, and goes on in the order of coming', () => {
  const { gate, connection, turn } = openGate();
  const [first, second] = [connection('first'), connection('second')];
  expect(gate.admits(first)).toBe(true);
  gate.requestBytesChanged(100);
  expect([gate.admits(second), gate.admits(first), gate.admits(second)]).toEqual([false, false, false]);
  expect(turn()).toEqual([]);
  gate.requestBytesChanged(-1);
  expect(turn()).toEqual(['second', 'first']);
  expect(gate.admits(first)).toBe(true);
});

test('[L7] of many long requests a few arrive at a time, and each of those to its end', () => {
  const { gate, connection, turn } = openGate();
  const all = Array.from({ length: 6 }, (_, at) => connection(`${at}`, 100 * KIB));
  expect(all.map((one) => gate.admits(one)).filter(Boolean)).toHaveLength(4);
  // Also when there is no room any more: only whole requests can be dealt with, and make room.
  gate.requestBytesChanged(100);
  const [begun, next] = [all[0], all[4]];
  if (begun === undefined || next === undefined) throw new Error('no connections');
  begun.bufferedBytes = 900 * KIB;
  expect(gate.admits(begun)).toBe(true);
  begun.bufferedBytes = 0;
  expect(gate.admits(begun)).toBe(false);
  expect(turn()).toEqual([]);
  gate.requestBytesChanged(-100);
  expect(turn()).toEqual(['4', '0']);
  next.bufferedBytes = 200 * KIB;
  expect(gate.admits(next)).toBe(true);
});

test('[L7] while slow senders have all places, other long requests arrive, up to a size together', () => {
  const { gate, connection, turn } = openGate(100, 500 * KIB);
  for (let at = 0; at < 4; at++) gate.admits(connection(`slow ${at}`, 100 * KIB));
  const [quick, large] = [connection('quick', 200 * KIB), connection('large', 200 * KIB)];
  expect([gate.admits(quick), gate.admits(large)]).toEqual([true, true]);
  large.bufferedBytes = 400 * KIB;
  expect(gate.admits(large)).toBe(false);
  gate.forget(quick);
  expect(turn()).toEqual(['large']);
  expect(gate.admits(large)).toBe(true);
});

test('[L7] who begins a long request and sends nothing, or goes, keeps nobody waiting', () => {
  const { gate, connection, turn } = openGate();
  const silent = Array.from({ length: 4 }, (_, at) => connection(`silent ${at}`, 100 * KIB));
  for (const one of silent) gate.admits(one);
  const [late, gone] = [connection('late', 100 * KIB), connection('gone', 100 * KIB)];
  expect([gate.admits(gone), gate.admits(late)]).toEqual([false, false]);
  gate.forget(gone);
  gate.watch();
  expect(turn()).toEqual([]);
  gate.watch();
  expect(turn()).toEqual(['late']);
  expect(gate.waiting).toBe(0);
});

test('[L7] who sends a long request byte by byte keeps nobody waiting, and may go on when there is room', () => {
  const { gate, connection, turn } = openGate();
  const slow = Array.from({ length: 4 }, (_, at) => connection(`slow ${at}`, 100 * KIB));
  for (const one of slow) gate.admits(one);
  const late = connection('late', 100 * KIB);
  expect(gate.admits(late)).toBe(false);
  gate.watch();
  for (const one of slow) one.bufferedBytes += KIB;
  gate.watch();
  expect(turn()).toEqual(['late']);
  expect(slow.map((one) => gate.admits(one)).filter(Boolean)).toHaveLength(3);
});

test('[L7] a crowd that began long requests and sends nothing is passed over in a few turns', () => {
  const { gate, connection, turn } = openGate();
  for (let at = 0; at < 44; at++) gate.admits(connection('silent', 100 * KIB));
  gate.admits(connection('late', 100 * KIB));
  gate.watch();
  gate.watch();
  const resumed = Array.from({ length: 50 }, turn).flat();
  expect(resumed).toHaveLength(41);
  expect(resumed.at(-1)).toBe('late');
});

test('when the time for reading is up, those that had none of it go on first', () => {
  const [turns, read]: [(() => void)[], string[]] = [[], []];
  const time = new ReadingTime((run) => turns.push(run));
  time.spend(30);
  time.wait(() => read.push('served'), true);
  time.wait(() => read.push('waiting'), false);
  expect([time.isUp, read]).toEqual([true, []]);
  for (const run of turns) run();
  expect([time.isUp, read]).toEqual([false, ['waiting', 'served']]);
});

test('[L7] a long request that is read in several goes keeps its turn, and the next one has none', () => {
  const { gate, connection, turn } = openGate();
  const [old, young] = [connection('old', 10 * KIB), connection('young', 100 * KIB)];
  gate.requestBytesChanged(100);
  gate.admits(old);
  const round = (oldBytes: number): string[] => {
    gate.requestBytesChanged(-100);
    const resumed = turn();
    gate.requestBytesChanged(100);
    old.bufferedBytes = oldBytes;
    gate.forget(young);
    gate.admits(young);
    gate.admits(old);
    return resumed;
  };
  expect(round(100 * KIB)).toEqual(['old']);
  expect(round(10 * KIB)).toEqual(['old', 'young']);
  expect(round(10 * KIB)).toEqual(['young', 'old']);
});

test.each([10 * KIB, 100 * KIB])(
  '[L7] a new request of %d bytes does not overtake those that wait',
  (bytes) => {
    const { gate, connection, turn } = openGate(100, 500 * KIB);
    const [old, young] = [connection('old', bytes), connection('young', bytes)];
    gate.requestBytesChanged(100);
    expect(gate.admits(old)).toBe(false);
    gate.requestBytesChanged(-100);
    expect(gate.admits(young)).toBe(false);
    expect(turn()).toEqual(['old', 'young']);
    expect([gate.admits(old), gate.admits(young)]).toEqual([true, true]);
  },
);
