// The tokens of armed faults for nodes in memory. It is the counterpart of engine/node/control/kill-token.ts.

import type { KillToken, SeenWrite, WriteTally } from '../../../engine/protocol/control/kill-point.ts';
import type { JournalRecord, SweepJournal } from '../../../engine/protocol/control/sweep.ts';

interface Shared {
  count: number;
  inFlight: number;
  listed: SeenWrite[];
  journal: JournalRecord[];
}

const ENDED: WriteTally = { count: () => 0, begin: () => 0, settle: () => {}, list: () => {} };

export class MemoryKillTokens {
  readonly #unclaimed = new Set<string>();
  /** By token, until the parent takes its writes. */
  readonly #shared = new Map<string, Shared>();
  #lastId = 0;

  create(): KillToken {
    const path = `kill-${++this.#lastId}`;
    const shared: Shared = { count: 0, inFlight: 0, listed: [], journal: [] };
    this.#unclaimed.add(path);
    this.#shared.set(path, shared);
    return {
      path,
      revoke: () => void this.#unclaimed.delete(path),
      // The parent receives the exit of a node in memory before any client can notice it.
      isClaimedBy: () => false,
      record: this.journalOf(path).append,
      takeWrites: () => {
        this.#shared.delete(path);
        return { count: shared.count, listed: shared.listed, journal: shared.journal };
      },
    };
  }

  claim(path: string): boolean {
    return this.#unclaimed.delete(path);
  }

  isUnclaimed(path: string): boolean {
    return this.#unclaimed.has(path);
  }

  tallyOf(path: string): WriteTally {
    const shared = this.#shared.get(path);
    if (shared === undefined) return ENDED;
    return {
      count: () => ++shared.count,
      begin: () => ++shared.inFlight + shared.count,
      settle: () => void shared.inFlight--,
      list: (write) => void shared.listed.push(write),
    };
  }

  journalOf(path: string): SweepJournal {
    let readCount = 0;
    return {
      append: (record) => void this.#shared.get(path)?.journal.push(record),
      readNew: () => {
        const records = this.#shared.get(path)?.journal.slice(readCount) ?? [];
        readCount += records.length;
        return records;
      },
    };
  }
}
