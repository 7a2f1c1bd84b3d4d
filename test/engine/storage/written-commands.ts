// Log entries with every kind of command, and with the values whose zeros resemble a torn write.
import fc from 'fast-check';
import { Random } from '../../../engine/platform/random.ts';
import type { Command } from '../../../engine/protocol/operations/command.ts';
import { encodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import { type Entry, EntryKind } from '../../../engine/raft/types.ts';
import { command } from '../kv/arbitrary-log.ts';
import { proposal } from '../protocol/operations/arbitraries.ts';

const random = new Random(1);
const setOf = (value: Uint8Array): Command => ({
  type: 'set',
  key: 'k',
  kind: 0,
  value: String.fromCharCode(...value),
});

function sparseValue(setBits: number): Uint8Array {
  const value = new Uint8Array(random.within([1, 1600]));
  for (let left = setBits; left > 0; left--)
    value[random.below(value.length)] |= 1 << random.pick([2, 2, 0, 7]);
  return value;
}

export const PROPOSALS = [
  ...fc.sample(proposal, { seed: 1, numRuns: 300 }),
  ...fc
    .sample(command, { seed: 1, numRuns: 900 })
    .map((each) => ({ command: each, session: null, time: 1.8e12 })),
  ...Array.from({ length: 400 }, (_, at) => ({ command: setOf(sparseValue(at % 4)), session: null })),
].filter((each) => encodeProposal(each).data.length <= 1700);

const CONTENTS = [
  ...PROPOSALS.map((each) => ({ kind: EntryKind.command, data: encodeProposal(each).data.slice() })),
  ...Array(60).fill({ kind: EntryKind.noop, data: new Uint8Array(0) }),
];

/** The same arguments always give the same entry. */
export function commandEntry(index: number, term: number, salt: number): Entry {
  return { index, term, ...new Random(salt + index * 7919 + term * 104_729).pick(CONTENTS) };
}
