// Checks a growing client history for linearizability, key by key, with bounded memory and time.

import type { TapeHeader } from '../../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../../analysis/recording/reader.ts';
import { canonicalJson, type JsonValue } from '../../../checkers/linearizability/json-values.ts';
import { judgeClients } from '../../../checkers/recording/clients.ts';
import type { Finding } from '../../../checkers/recording/rules.ts';

const KEYS_MAX = 200;
const KEY_LINES_MAX = 4000;
/** Search steps for one key. The check runs on the thread that routes the nodes' messages. */
const BUDGET = 100_000;

interface KeyHistory {
  lines: NumberedLine[];
  hasChanged: boolean;
  verified: number;
}

/** A key that exceeds a limit is left to the final check of the recording, because a part of a history proves nothing. */
export class ClientHistories {
  /** The number of operations that were found to be linearizable. */
  verified = 0;
  readonly #header: TapeHeader;
  /** The least recently used key comes first. */
  readonly #keys = new Map<string, KeyHistory>();
  readonly #abandoned = new Set<string>();
  /** The key of each client's pending call. */
  readonly #pending = new Map<unknown, string>();

  constructor(header: TapeHeader) {
    this.#header = header;
  }

  add(numbered: NumberedLine): void {
    const { process, type, key: given = null } = numbered.line as NumberedLine['line'] & { key?: JsonValue };
    const key = type === 'invoke' ? canonicalJson(given) : this.#pending.get(process);
    if (key === undefined) return;
    if (type === 'invoke') this.#pending.set(process, key);
    else this.#pending.delete(process);
    if (this.#abandoned.has(key)) return;
    const history = this.#keys.get(key) ?? { lines: [], hasChanged: false, verified: 0 };
    this.#keys.delete(key);
    this.#keys.set(key, history);
    history.lines.push(numbered);
    history.hasChanged ||= type !== 'invoke';
    if (history.lines.length > KEY_LINES_MAX) this.#abandon(key);
    const [oldest] = this.#keys.keys();
    if (this.#keys.size > KEYS_MAX && oldest !== undefined) this.#abandon(oldest);
  }

  /** Checks the keys with new replies. Returns the first violation. */
  check(): Finding | null {
    for (const [key, history] of this.#keys) {
      if (!history.hasChanged) continue;
      history.hasChanged = false;
      const { lines } = history;
      const { result, finding, operations } = judgeClients(
        { header: this.#header, lines },
        { budget: BUDGET },
      );
      if (result !== 'ok') this.#abandon(key);
      if (finding !== null) {
        const last = lines.findLast(({ number }) => finding.witnesses.includes(number));
        return { rule: 'linearizable', ...finding, at: last?.line.t ?? 0 };
      }
      if (result !== 'ok') continue;
      this.verified += operations - history.verified;
      history.verified = operations;
    }
    return null;
  }

  #abandon(key: string): void {
    this.#keys.delete(key);
    this.#abandoned.add(key);
  }
}
