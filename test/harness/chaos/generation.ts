// A generation: a group of keys that the clients of a chaos run use for some seconds, with all calls on them. Its history is
// short enough to be checked for linearizability, key by key.
import { checkHistory } from '../../../src/checkers/linearizability/check.ts';
import type { HistoryEntry, HistoryFunction } from '../../../src/checkers/linearizability/history.ts';
import type { JsonValue } from '../../../src/checkers/linearizability/json-values.ts';
import { historyFromEntries } from '../../../src/checkers/linearizability/parse-history.ts';

export const REGISTERS = 12;
const COUNTERS = 2;
/** Groups of keys that are always written together. */
const TWINS = 2;
/** The checker gives up after so many steps. A history without an error needs some thousands. */
export const GENERATION_BUDGET_STEPS = 3_000_000;

/** One call on one key. `f` and `value` may change with the reply: a compare-and-swap that failed counts as a read. */
export interface RecordedCall {
  process: string;
  f: HistoryFunction;
  key: string;
  value: JsonValue;
  /** Milliseconds since the run began, with a fraction. */
  callMs: number;
  reply: { type: 'ok' | 'fail' | 'info'; atMs: number } | null;
}

export interface Judgement {
  result: 'ok' | 'violation' | 'undecided';
  reason: string;
  /** The keys whose history is not linearizable. */
  keys: readonly string[];
}

export class Generation {
  readonly number: number;
  readonly beganAtMs: number;
  readonly calls: RecordedCall[] = [];
  /** Calls of any kind that have no reply yet. */
  open = 0;
  /** Calls of any kind. */
  used = 0;

  constructor(number: number, beganAtMs: number) {
    this.number = number;
    this.beganAtMs = beganAtMs;
  }

  register(at: number): string {
    return `g${this.number}/k${at % REGISTERS}`;
  }

  counter(at: number): string {
    return `g${this.number}/n${at % COUNTERS}`;
  }

  /** Prefix of keys that are always written together with the same value. */
  twins(at: number): string {
    return `g${this.number}/t${at % TWINS}/`;
  }

  invoke(call: Omit<RecordedCall, 'reply'>): RecordedCall {
    const recorded: RecordedCall = { ...call, reply: null };
    this.calls.push(recorded);
    return recorded;
  }

  entries(): HistoryEntry[] {
    return this.calls.flatMap((call): HistoryEntry[] => {
      const { process, f, key, value, callMs, reply } = call;
      const invoke: HistoryEntry = {
        process,
        type: 'invoke',
        f,
        key,
        time: callMs,
        ...(f !== 'read' && { value }),
      };
      if (reply === null) return [invoke];
      const { type, atMs: time } = reply;
      return [invoke, { process, type, f, key, time, ...(f === 'read' && type === 'ok' && { value }) }];
    });
  }
}

/** Throws when the entries are not a valid history, which is an error of the recording. */
export function judge(entries: readonly HistoryEntry[]): Judgement {
  const parsed = historyFromEntries(entries);
  if (!parsed.ok) throw new Error(`the history cannot be read: ${parsed.errors[0]?.message}`);
  const { result, reason, keys } = checkHistory(parsed.history, { budget: GENERATION_BUDGET_STEPS });
  const failing = keys
    .filter((key) => key.result === 'violation')
    .map(({ key }) => JSON.parse(key) as string);
  return { result, reason, keys: failing };
}
