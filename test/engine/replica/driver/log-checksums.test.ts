import { expect, test } from 'vitest';
import { Keyspace } from '../../../../engine/kv/keyspace.ts';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import { RaftLog } from '../../../../engine/raft/log.ts';
import { EntryKind } from '../../../../engine/raft/types.ts';
import { LogChecksums } from '../../../../engine/replica/driver/log-checksums.ts';

const command = { type: 'delete', key: 'a' };
const client = { client: 'c'.repeat(16), sequence: 1 };
const dataOf = (proposal = {}) => encodeProposal({ command, session: null, ...proposal }, 5).data;

function logOf(commands: (Uint8Array | null)[]) {
  const entries = commands.map((data, at) => ({
    index: at + 1,
    term: 1,
    kind: data === null ? EntryKind.noop : EntryKind.command,
    data: data ?? new Uint8Array(0),
  }));
  return new RaftLog({ lastIncludedIndex: 0, lastIncludedTerm: 0, entries, commitIndex: 0 });
}

test('[L12] the checksum of an unapplied entry is the one that applying it yields', () => {
  const invalid = Uint8Array.of(6, 0xff);
  const commands = [
    null,
    dataOf(),
    dataOf({ client }),
    null,
    dataOf({ client }),
    dataOf({ isLegacy: true }),
    invalid,
  ];
  const log = logOf(commands);
  const keyspace = new Keyspace();
  const checksums = new LogChecksums(keyspace);
  const all = () => commands.map((_, at) => checksums.at(log, at + 1));
  const predicted = all();
  for (const [at, data] of commands.entries()) {
    if (data !== null) keyspace.apply(at + 1, 1, data);
    expect(keyspace.checksums.latest).toBe(predicted[at]);
    expect(all()).toEqual(predicted);
  }
});

test('[L12] a replaced entry changes the checksum', () => {
  const log = logOf([dataOf(), dataOf()]);
  const checksums = new LogChecksums(new Keyspace());
  checksums.at(log, 2);
  log.truncate(2);
  log.append({ index: 2, term: 2, kind: EntryKind.noop, data: new Uint8Array(0) });
  expect(checksums.at(log, 2)).toBe(checksums.at(log, 1));
});

test('[L12] the checksum of an unapplied legacy write with a client ID is unknown', () => {
  const log = logOf([dataOf({ client, isLegacy: true })]);
  expect(new LogChecksums(new Keyspace()).at(log, 1)).toBeNull();
});
