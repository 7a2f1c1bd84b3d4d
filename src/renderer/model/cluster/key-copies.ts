// Decides which copies of a key are stale by comparing the nodes' replies with each other, which needs no quorum.
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import type { KeyCopies, KeyCopy } from '../../../shared/key-view.ts';

export interface ComparedCopy extends Omit<KeyCopy, 'index'> {
  isStale: boolean;
}

export interface ComparedCopies {
  key: ByteString;
  copies: readonly ComparedCopy[];
}

export class CopyComparison {
  /** The recent replies, oldest first. */
  #rounds: readonly (KeyCopies & { at: number })[] = [];

  /** Whether a node lacked a change in the latest replies, so that it may become stale without another write. */
  hasDifference = false;

  /** Marks the copies that lack a change which another node had applied at least `graceMs` before `at`. */
  compare({ key, copies }: KeyCopies, at: number, graceMs: number): ComparedCopies {
    const rounds = this.#rounds.filter((round) => round.key === key);
    const position = rounds.findLastIndex((round) => at - round.at >= graceMs);
    const earlier = rounds[position]?.copies ?? [];
    // A node that has stopped replying has still applied the changes that it reported.
    const silent = rounds
      .at(-1)
      ?.copies.filter(({ nodeId }) => copies.every((each) => each.nodeId !== nodeId));
    const known = [...copies, ...(silent ?? [])];
    this.#rounds = [...rounds.slice(Math.max(0, position)), { key, copies: known, at }];
    this.hasDifference = copies.some((copy) => lacksChange(copy, known));
    return {
      key,
      copies: copies.map((copy) => ({
        nodeId: copy.nodeId,
        record: copy.record,
        isStale: lacksChange(copy, earlier) && lacksChange(copy, known),
      })),
    };
  }
}

/** A deletion leaves no revision, so the node that has applied more entries has the later state. */
function lacksChange(copy: KeyCopy, others: readonly KeyCopy[]): boolean {
  return others.some(({ index, record }) =>
    record === null ? copy.record !== null && index > copy.index : record.revision > copy.index,
  );
}
