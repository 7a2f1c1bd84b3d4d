import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Keyspace } from '../../../../engine/kv/keyspace.ts';
import { Records } from '../../../../engine/kv/records/records.ts';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import { RaftLog } from '../../../../engine/raft/log.ts';
import { EntryKind } from '../../../../engine/raft/types.ts';
import { LogChecksums } from '../../../../engine/replica/driver/log-checksums.ts';
import { property } from '../../../support/property.ts';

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

/** Each step is a command, a no-op or a new term. A command names its `branch`, as two leaders never write the same. */
function entriesOf(steps: readonly string[], branchAt: (position: number) => string) {
  let term = 1;
  return steps.map((step, at) => {
    if (step === 'term') term++;
    const isCommand = step === 'command';
    const data = isCommand ? dataOf({ command: { type: 'delete', key: branchAt(at) } }) : new Uint8Array(0);
    return { index: at + 1, term, kind: isCommand ? EntryKind.command : EntryKind.noop, data };
  });
}

/** A node that has committed all entries, and applied and compacted the first `appliedCount`. */
function nodeOf(entries, appliedCount = entries.length) {
  const keyspace = new Keyspace();
  const applied = entries.slice(0, appliedCount);
  for (const { index, term, kind, data } of applied)
    if (kind === EntryKind.command) keyspace.apply(index, term, data);
  keyspace.restore({ ...keyspace.view(), records: new Records() });
  const start = { lastIncludedIndex: applied.length, lastIncludedTerm: applied.at(-1)?.term ?? 0 };
  const log = new RaftLog({ ...start, entries: entries.slice(applied.length), commitIndex: entries.length });
  const { termSpans } = keyspace.checksums;
  return {
    termSpans,
    compare: (leader) => new LogChecksums(keyspace).compareCommitted(log, leader.termSpans),
  };
}

const steps = fc.array(fc.constantFrom('command', 'command', 'noop', 'term'), { maxLength: 12 });

test('[L12] the term spans of a leader show whether its history contains the committed commands', () =>
  property(
    fc.tuple(steps, steps, steps, fc.boolean(), fc.nat(25)),
    ([common, ownRest, leaderRest, isSameLeader, appliedCount]) => {
      // Either the node's last leader continued, or another leader began a term, possibly one that the node has too.
      const ownSteps = isSameLeader
        ? common
        : [...common, ...(ownRest.length % 2 ? ['term'] : []), ...ownRest];
      const leaderSteps = [...common, ...(isSameLeader ? [] : ['term']), ...leaderRest];
      const own = entriesOf(ownSteps, (at) => (at < common.length ? 'common' : 'own'));
      const leader = entriesOf(leaderSteps, (at) => (at < common.length ? 'common' : 'leader'));
      const isLost = own.slice(common.length).some(({ kind }) => kind === EntryKind.command);
      expect(nodeOf(own, appliedCount).compare(nodeOf(leader))).toBe(isLost ? 'different' : 'same');
    },
    { runs: 2000 },
  ));

test('[L12] a term that two leaders began at different indexes differs, even if no checksum is comparable', () => {
  const commands = (count: number) => Array(count).fill('command');
  const own = entriesOf([...commands(6), 'term', ...commands(3)], (at) => (at < 2 ? 'common' : 'own'));
  const leader = entriesOf([...commands(2), 'term', ...commands(12)], (at) => (at < 2 ? 'common' : 'leader'));
  expect(nodeOf(own).compare(nodeOf(leader))).toBe('different');
});

test.each([
  [256, 'same'],
  [257, 'unknown'],
])(
  '[L12] a node whose last command is %i terms before the end of the spans compares as %s',
  (terms, expected) => {
    const entries = entriesOf(Array.from({ length: terms }, () => ['term', 'command']).flat(), () => 'key');
    const leader = nodeOf(entries);
    expect(leader.termSpans).toHaveLength(256);
    expect(nodeOf(entries.slice(0, 2)).compare(leader)).toBe(expected);
  },
);
