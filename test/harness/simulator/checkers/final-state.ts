// Checks at the end of a simulation: the states of all nodes are equal byte for byte, and what clients saw is linearizable.
// [K1]

import type { Keyspace } from '../../../../engine/kv/keyspace.ts';
import { dumpKeyspace } from '../../../../engine/kv/keyspace-dump.ts';
import { crc32 } from '../../../../engine/protocol/bytes/crc32.ts';
import { checkHistory } from '../../../../src/checkers/linearizability/check.ts';
import type { HistoryEntry } from '../../../../src/checkers/linearizability/history.ts';
import { historyFromEntries } from '../../../../src/checkers/linearizability/parse-history.ts';
import { Violation } from './checker.ts';

/** Steps of the search. A correct history needs a few thousand. */
const BUDGET_STEPS = 300_000;

export function checkStatesEqual(nodes: readonly { id: number; keyspace: Keyspace }[]): void {
  let first: { id: number; sum: number } | null = null;
  for (const { id, keyspace } of nodes) {
    const sum = sumOfState(keyspace);
    first ??= { id, sum };
    if (sum !== first.sum) {
      throw new Violation(
        'final state',
        'K1',
        `the keys and sessions of n${id} differ from those of n${first.id}`,
      );
    }
  }
}

/** A checksum of all keys and sessions. Equal states have equal ones when they are written in blocks of the same size. */
export function sumOfState(keyspace: Keyspace, blockBytes?: number): number {
  let sum = 0;
  const view = keyspace.view();
  for (const block of dumpKeyspace(view, blockBytes)) sum = crc32(block, 0, block.length, sum);
  view.records.release();
  return sum;
}

/** False when the search was given up. */
export function checkLinearizable(entries: readonly HistoryEntry[]): boolean {
  const parsed = historyFromEntries(entries);
  if (!parsed.ok) throw new Error(`the history cannot be read: ${parsed.errors[0]?.message}`);
  const verdict = checkHistory(parsed.history, { budget: BUDGET_STEPS });
  if (verdict.result === 'violation') throw new Violation('linearizability', 'R2', verdict.reason);
  return verdict.result === 'ok';
}
