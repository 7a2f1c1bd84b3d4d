// What clients asked for on a tape, and what came of it: joins the line of each call with the one of its reply.

import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { ClientOperation } from '../model/cluster-view.ts';
import type { TapeLine, TimedItem } from '../model/recording-line.ts';

type Fields = Readonly<Record<string, unknown>>;

const OUTCOMES: Readonly<Record<string, ClientOperation['outcome']>> = { ok: 'ok', fail: 'failed' };
/** What the window calls them. */
const NAMES: Readonly<Record<string, string>> = { read: 'get', write: 'set' };
const WORD_CHARS_MAX = 40;

export class ClientLines {
  readonly #open = new Map<unknown, { call: Fields; at: number }>();

  /** Null for a call, and for a reply to nothing. `at`: milliseconds since 1970. */
  add(line: TapeLine, at: number): ClientOperation | null {
    const fields = line as unknown as Fields;
    const open = this.#open.get(line.process);
    if (line.type === 'invoke') {
      this.#open.set(line.process, { call: fields, at });
      return open === undefined ? null : operationOf(open.call, open.at, { reply: {}, at });
    }
    this.#open.delete(line.process);
    return open === undefined ? null : operationOf(open.call, open.at, { reply: fields, at });
  }

  /** The calls without a reply so far. */
  unanswered(): ClientOperation[] {
    return [...this.#open.values()].map(({ call, at }) => operationOf(call, at, null));
  }
}

/** Of all lines of clients on a tape, in order. `startedAt`: from the tape's header. */
export function operationsOfLines(lines: readonly TapeLine[], startedAt: number): ClientOperation[] {
  const clients = new ClientLines();
  return [...lines.flatMap((line) => clients.add(line, startedAt + line.t) ?? []), ...clients.unanswered()];
}

function operationOf(call: Fields, from: number, end: { reply: Fields; at: number } | null): ClientOperation {
  const outcome = OUTCOMES[String(end?.reply.type)] ?? 'unknown';
  return {
    client: String(call.process).replace(/^(?=\d+$)/, 'c'),
    words: wordsOf(call, outcome === 'ok' ? end?.reply.value : undefined),
    ...{ from, to: end === null ? null : Math.max(from, end.at), outcome },
    ...{ isWitness: call.witness === true, untold: 0 },
  };
}

function wordsOf({ f, key, value }: Fields, read: unknown): string {
  const name = [NAMES[String(f)] ?? String(f), ...(key === undefined || key === null ? [] : [wordOf(key)])];
  if (f === 'read') return [...name, ...(read === undefined ? [] : ['→', wordOf(read)])].join(' ');
  const values =
    f === 'cas' && Array.isArray(value) ? [wordOf(value[0]), '→', wordOf(value[1])] : [wordOf(value)];
  return [...name, ...values].join(' ');
}

function wordOf(value: unknown): string {
  return shortened(
    typeof value === 'string' && value !== '' ? value : (JSON.stringify(value) ?? ''),
    WORD_CHARS_MAX,
  );
}

const OPERATIONS_MAX = 50_000;

/** Keeps all witnesses, and of the others an even choice. */
export class ChosenOperations {
  #kept: ClientOperation[] = [];
  /** Of so many in a row, one is kept. */
  #stride = 1;
  #count = 0;

  add(operation: ClientOperation): void {
    this.#count += 1;
    if (!operation.isWitness && this.#count % this.#stride !== 0) return;
    this.#kept.push(operation);
    if (this.#kept.length <= OPERATIONS_MAX) return;
    this.#kept = this.#kept.filter(({ isWitness }, position) => isWitness || position % 2 === 0);
    this.#stride *= 2;
  }

  all(): ClientOperation[] {
    const untold = this.#stride - 1;
    if (untold === 0) return [...this.#kept];
    return this.#kept.map((operation) => (operation.isWitness ? operation : { ...operation, untold }));
  }
}

/** What the panel's own clients did. */
export function operationsIn(items: readonly TimedItem[]): ClientOperation[] {
  return items.flatMap(({ item }) => (item.type === 'operations' ? item.operations : []));
}
