// Deduplication by client ID and sequence number.
import { expect, it } from 'vitest';
import { CommandChecksums } from '../../../engine/kv/command-checksums.ts';
import { Keyspace } from '../../../engine/kv/keyspace.ts';
import { encodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import { Machine } from './machine.ts';

const NOW = 1_700_000_000_000;
const HOUR = 3_600_000;

function increment(machine: Machine, id: string, sequence: number) {
  const client = { client: id.padEnd(16), sequence };
  return machine.propose({ command: { type: 'incr', key: 'n', by: '1' }, session: null, client });
}

it('[X5] a retry gets the first reply, also on a node that was restored from a snapshot', () => {
  const machine = new Machine().at(NOW);
  const first = increment(machine, 'a', 1);
  const restored = machine.copy();
  for (const each of [machine, restored]) {
    expect(increment(each, 'a', 1)).toEqual(first);
    expect(increment(each, 'b', 1)).toMatchObject({ value: '2' });
    expect(increment(each, 'a', 0)).toMatchObject({ type: 'failed', outcome: 'unknown' });
  }
  expect(restored.dump()).toBe(machine.dump());
});

it('[X5] a client is evicted after an idle hour, and a retry counts as a use', () => {
  const machine = new Machine().at(NOW);
  increment(machine, 'idle', 1);
  increment(machine, 'active', 1);
  increment(machine.at(NOW + HOUR - 1), 'active', 1);
  machine.at(NOW + HOUR);
  expect(increment(machine, 'active', 1)).toMatchObject({ value: '2' });
  expect(increment(machine, 'idle', 1)).toMatchObject({ value: '3' });
});

it('[X5] a client that wrote before the first timestamp counts as used at that timestamp', () => {
  const machine = new Machine();
  increment(machine, 'a', 1);
  expect(increment(machine.at(NOW), 'a', 1)).toMatchObject({ value: '1' });
});

it('[X5] the least recently used of 10,001 clients is evicted', () => {
  const machine = new Machine().at(NOW);
  for (let id = 0; id <= 10_000; id++) increment(machine, String(id), 1);
  expect(increment(machine, '1', 1)).toMatchObject({ value: '2' });
  expect(increment(machine, '0', 1)).toMatchObject({ value: '10002' });
});

it('[L12] the checksum differs from that of release 1de9600c from the first entry that it applied differently', () => {
  const keyspace = new Keyspace();
  const previousRelease = new CommandChecksums();
  const client = { client: 'a'.padEnd(16), sequence: 1 };
  const { data } = encodeProposal({
    command: { type: 'incr', key: 'n', by: '1' },
    session: null,
    client,
    isLegacy: true,
  });
  const agrees = [1, 2].map((index) => {
    keyspace.apply(index, 1, data);
    previousRelease.add(index, 1, data, 0, data.length);
    return keyspace.checksums.latest === previousRelease.latest;
  });
  expect(agrees).toEqual([true, false]);
});
