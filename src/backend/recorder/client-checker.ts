// Checks whether the operations of the panel's own clients are linearizable (Herlihy and Wing 1990). Every reply names the log
// index at which it was served, so the order of all operations is known and need not be searched for. An operation must not
// come before another one that had ended when it began, and a read must see the last write before it.
import type { OrderWitness } from '../../analysis/model/cluster-view.ts';
import { firstWhere } from '../../analysis/model/first-where.ts';

/** An operation that was answered. */
export interface AnsweredOperation {
  /** `get`, `set` and so on. */
  what: string;
  /** It has its own log entry. */
  isWrite: boolean;
  /** Milliseconds of one clock that never goes back. */
  startedAt: number;
  at: number;
  /** Log index of the write, or at which the read was served. */
  index: number;
  /**
   * The key, and its revision that was read or written; null for a read that found none. Null for an operation on several
   * keys, or on none.
   */
  key: { name: string; revision: number | null } | null;
}

export interface BrokenOrder {
  message: string;
  /** From the beginning of the earlier one to the end of the later one. */
  from: number;
  to: number;
  witnesses: readonly OrderWitness[];
}

/** Keys whose last write is remembered. */
const KEYS_MAX = 20_000;
/** Longer than any operation of the panel takes. */
const REMEMBERED_MS = 60_000;

export class ClientJudge {
  /** Only operations with a higher index than all before them, so that both their times and their indexes rise. */
  #answered: AnsweredOperation[] = [];
  readonly #writes = new Map<string, AnsweredOperation>();
  /** Those whose answers could be checked. */
  operations = 0;

  /** Returns how the operation contradicts the order, or null. */
  judge(operation: AnsweredOperation): BrokenOrder | null {
    const { key } = operation;
    // Somebody else may have deleted a key that was written here.
    const isOpen = key?.revision === null && this.#writes.has(key.name);
    if (!isOpen) this.operations += 1;
    const before = this.#lastBefore(operation.startedAt);
    this.#remember(operation);
    if (
      before !== null &&
      (before.index > operation.index || (operation.isWrite && before.index === operation.index))
    ) {
      return brokenOrder(
        before,
        operation,
        `took effect at index ${operation.index}, but must follow index ${before.index}`,
      );
    }
    return this.#judgeKey(operation);
  }

  /** To be called when a new cluster begins, because its log begins anew. */
  forget(): void {
    this.#answered = [];
    this.#writes.clear();
  }

  #judgeKey(operation: AnsweredOperation): BrokenOrder | null {
    const { key, index, isWrite } = operation;
    if (key === null || key.revision === null) return null;
    const written = this.#writes.get(key.name);
    if (!isWrite) {
      const isMissed = written !== undefined && written.index <= index && written.index > key.revision;
      return isMissed ? brokenOrder(written, operation, `missed the write at index ${written.index}`) : null;
    }
    if (written === undefined || written.index < index) {
      // The newest last, so that the oldest goes first.
      this.#writes.delete(key.name);
      this.#writes.set(key.name, operation);
    }
    if (this.#writes.size > KEYS_MAX) {
      for (const oldest of this.#writes.keys()) {
        this.#writes.delete(oldest);
        break;
      }
    }
    return null;
  }

  #lastBefore(moment: number): AnsweredOperation | null {
    return this.#answered[firstWhere(this.#answered, ({ at }) => at >= moment) - 1] ?? null;
  }

  #remember(operation: AnsweredOperation): void {
    const last = this.#answered.at(-1);
    if (last !== undefined && last.index >= operation.index) return;
    // One of each millisecond is enough, so that any load needs little memory.
    const isSoon = last !== undefined && Math.floor(last.at) === Math.floor(operation.at);
    if (isSoon) this.#answered.pop();
    this.#answered.push(operation);
    // Only now and then, because it copies the list.
    if (isSoon || this.#answered.length % 4096 !== 0) return;
    const first = this.#answered.findIndex(({ at }) => at > operation.at - REMEMBERED_MS);
    this.#answered = this.#answered.slice(Math.max(0, first - 1));
  }
}

function brokenOrder(earlier: AnsweredOperation, later: AnsweredOperation, what: string): BrokenOrder {
  const name = later.key === null ? '' : ` ${later.key.name}`;
  const ms = (later.startedAt - earlier.at).toFixed(1);
  const message = `${later.what}${name} ${what}: ${earlier.what} completed ${ms} ms before this operation started`;
  const witnesses = [earlier, later].map(({ isWrite, index, startedAt, at }) => ({
    isWrite,
    index,
    from: startedAt,
    to: at,
  }));
  return { message, from: earlier.startedAt, to: later.at, witnesses };
}
