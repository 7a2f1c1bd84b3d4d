// Lists every change of the keys that clients share, in the order of the log: what a watch of them must report. [K10]
import type { AppliedEntry, Checker, NodeView } from './checker.ts';

export interface KeyChange {
  revision: number;
  key: string;
  /** Null: the key was deleted. */
  value: string | null;
}

export class Changes implements Checker {
  readonly name = 'changes';
  readonly list: KeyChange[] = [];
  readonly #there = new Set<string>();
  #lastIndex = 0;

  /** The first node that applies an entry shows what it does; the others do the same. [K1] */
  applied(_node: NodeView, { entry, proposal, result }: AppliedEntry): void {
    if (entry.index <= this.#lastIndex) return;
    this.#lastIndex = entry.index;
    // An entry that repeats an earlier write changes nothing.
    if (proposal === null || result === null || result.type === 'failed' || result.index !== entry.index)
      return;
    const { command } = proposal;
    const { index: revision } = entry;
    if (command.type === 'set') this.#put(revision, command.key, command.value);
    else if (command.type === 'bulkSet') {
      // Of a key that comes twice, the last one counts.
      const items = new Map(command.items.map(({ key, value }) => [key, value]));
      for (const [key, value] of items) this.#put(revision, key, value);
    } else if (command.type === 'cas' && result.type === 'cas' && result.swapped) {
      this.#put(revision, command.key, command.value);
    } else if (command.type === 'delete' && this.#there.delete(command.key)) {
      this.list.push({ revision, key: command.key, value: null });
    }
  }

  #put(revision: number, key: string, value: string): void {
    if (!isWatched(key)) return;
    this.#there.add(key);
    this.list.push({ revision, key, value });
  }
}

export const WATCHED_PREFIX = 'k';

function isWatched(key: string): boolean {
  return key.startsWith(WATCHED_PREFIX);
}
