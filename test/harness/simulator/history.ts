// What clients saw, in the order in which they saw it, for src/checkers/linearizability. Keys are registers: a set or delete is
// a write, a compare-and-set that succeeds is a cas, and one that fails has read the value.
import type { HistoryEntry, HistoryFunction } from '../../../src/checkers/linearizability/history.ts';
import type { JsonValue } from '../../../src/checkers/linearizability/json-values.ts';

/** One operation on one key. Its meaning may become known only with its reply. */
export interface RecordedOperation {
  process: string;
  f: HistoryFunction;
  key: string;
  value: JsonValue;
}

interface Line {
  time: number;
  type: 'invoke' | 'ok' | 'fail' | 'info';
  operation: RecordedOperation;
}

export class HistoryRecorder {
  readonly #lines: Line[] = [];
  readonly #now: () => number;

  /** Calls so far. */
  operationCount = 0;

  /** `now`: simulated time. */
  constructor(now: () => number) {
    this.#now = now;
  }

  invoke(operation: RecordedOperation): RecordedOperation {
    this.operationCount += 1;
    this.#lines.push({ time: this.#now(), type: 'invoke', operation });
    return operation;
  }

  /** `fail`: it did not happen. `info`: nobody knows; its process must not be used again. */
  finish(operation: RecordedOperation, type: 'ok' | 'fail' | 'info'): void {
    this.#lines.push({ time: this.#now(), type, operation });
  }

  entries(): HistoryEntry[] {
    return this.#lines.map(({ time, type, operation: { process, f, key, value } }) => {
      const entry = { time, process, type, f, key };
      return type === 'invoke' && f === 'read' ? entry : { ...entry, value };
    });
  }
}
