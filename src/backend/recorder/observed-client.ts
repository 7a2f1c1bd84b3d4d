// Wraps a client, and reports its operations: each that was answered, so that LiveJudge can check it, and how each ended.

import type { Receipt } from '../../../engine/client/call.ts';
import type { Client } from '../../../engine/client/client-api.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { readByteString, textFromByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import type {
  TransactionOperation,
  TransactionRequest,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import type { TransactionResult } from '../../../engine/protocol/json-lines/client-result.ts';
import { isRead, KEY_OPERATION_NAMES } from '../../../engine/protocol/operations/command.ts';
import type { WriteAttempt } from '../../analysis/incident/reports.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import type { AnsweredOperation } from './client-checker.ts';
import type { EndedOperation } from './slow-operations.ts';

/** By method: whether it always has an entry of its own in the log. */
const IS_WRITE: Readonly<Record<string, boolean>> = {
  ...Object.fromEntries([...KEY_OPERATION_NAMES].map((name) => [name, !isRead(name)])),
  scanPage: false,
  txn: false,
  set: true,
  bulkSet: true,
  bulkLoad: true,
  incr: true,
  cas: true,
  expire: true,
};

interface Answer {
  receipt: Receipt;
  revision?: number | null;
  /** False: the key stays as it was. */
  written?: boolean;
  success?: boolean | null;
  swapped?: boolean;
  existed?: boolean;
  results?: readonly TransactionResult[];
  /** The branch that a transaction took. */
  succeeded?: boolean;
  /** The number of items that were written. */
  count?: number | null;
}

type Method = (...parameters: readonly unknown[]) => Promise<Answer>;

const UNAVAILABLE_CODES: readonly string[] = ['UNAVAILABLE', 'TIMEOUT', 'NO_SPACE'];

export interface Observer {
  attempted?: (attempt: WriteAttempt) => void;
  /** `keys` are the text keys that the operation wrote. */
  answered: (operation: AnsweredOperation, receipt: Receipt, keys: readonly string[]) => void;
  /** Called for each acknowledged operation that has changed keys, also inside a transaction. */
  changed?: (keys: readonly string[], index: number) => void;
  ended: (operation: EndedOperation) => void;
}

/**
 * Returns an observer for a client that uses only one node. An acknowledgement shows that the cluster accepts writes,
 * but a wait or a failure concerns that node alone, so a write is reported only once it is acknowledged.
 */
export function oneNodeObserver(observer: Observer): Observer {
  return {
    ...observer,
    attempted: (attempt) => {
      if (attempt.stage !== 'acknowledged') return;
      observer.attempted?.({ stage: 'sent' });
      observer.attempted?.(attempt);
    },
  };
}

export function observedClient<Observed extends Partial<Client>>(
  client: Observed,
  observer: Observer,
): Observed {
  const methods = new Map<string | symbol, unknown>();
  return new Proxy(client, {
    get(target, name) {
      const known = methods.get(name);
      if (known !== undefined) return known;
      const member: unknown = Reflect.get(target, name, target);
      if (typeof member !== 'function') return member;
      const method = member.bind(target) as Method;
      const observed = observedMethod(method, String(name), observer);
      methods.set(name, observed);
      return observed;
    },
  });
}

function observedMethod(
  method: Method,
  name: string,
  { attempted, answered, changed, ended }: Observer,
): Method {
  if (name !== 'run' && IS_WRITE[name] === undefined) return method;
  return async (...parameters) => {
    const startedAt = wallClockMs();
    const report = isWriteCall(name, parameters[0]) ? attempted : undefined;
    report?.({ stage: 'sent' });
    const end = (outcome: EndedOperation['outcome']) =>
      ended({
        from: startedAt,
        to: wallClockMs(),
        outcome,
        isRead: name === 'get',
        words: () => wordsOf(name, parameters[0]),
      });
    const answer = await method(...parameters).catch((error: unknown) => {
      const isAnswer = error instanceof ClientError && error.code !== 'CLOSED';
      const outcome = isAnswer && error.outcome === 'unknown' ? 'unknown' : 'failed';
      if (isAnswer) end(outcome);
      const isUnavailable = isAnswer && (outcome === 'unknown' || UNAVAILABLE_CODES.includes(error.code));
      report?.({ stage: isUnavailable ? outcome : 'dropped', latencyMs: wallClockMs() - startedAt });
      throw error;
    });
    end('ok');
    const { receipt } = answer;
    const latencyMs = wallClockMs() - startedAt;
    report?.(receipt.term === null ? { stage: 'dropped' } : { stage: 'acknowledged', latencyMs, receipt });
    const { index } = receipt;
    // A stale read need not be linearizable.
    if (index !== null && (report || !parameters.some(isStaleOptions))) {
      const { key, ...of } = name === 'run' ? given(parameters[0], answer) : called(name, parameters[0]);
      const keys = report ? (name === 'bulkLoad' ? loadedKeys : writtenKeys)(parameters[0], answer) : [];
      answered(
        { ...of, startedAt, at: wallClockMs(), index, key: keyOf(of.what, key, answer) },
        receipt,
        keys,
      );
      if (name === 'txn')
        for (const each of appliedOperations(parameters[0], answer)) changed?.(changedKeys(each), index);
      else if (report && isApplied(answer)) changed?.(keys, index);
    }
    return answer;
  };
}

function isStaleOptions(parameter: unknown): boolean {
  return (parameter as { consistency?: unknown } | undefined)?.consistency === 'stale';
}

function isApplied({ written, success, swapped, existed }: Answer): boolean {
  return written !== false && success !== false && swapped !== false && existed !== false;
}

/** Returns the operations of the branch that ran, without those that failed. */
function appliedOperations(request: unknown, { succeeded, results = [] }: Answer): TransactionOperation[] {
  const { success = [], failure = [] } = request as TransactionRequest;
  return (succeeded ? success : failure).filter(
    (_, at) => results[at]?.success !== false && !results[at]?.error,
  );
}

/** The Keys tab sends every key as bytes. */
function changedKeys(operation: TransactionOperation): string[] {
  if (isRead(operation.command)) return [];
  const keys = 'items' in operation ? operation.items.map(({ key }) => key) : [operation.key];
  return keys.flatMap((key) =>
    typeof key === 'string' ? key : (textFromByteString(readByteString(key)) ?? []),
  );
}

/** Every transaction counts as an attempt to write. */
function isWriteCall(name: string, first: unknown): boolean {
  if (name === 'run') return !isRead((first as TransactionOperation).command);
  return name === 'txn' || IS_WRITE[name] === true;
}

/** `request` is a key, a list of items, an operation or a transaction. */
function writtenKeys(request: unknown, answer: Answer): string[] {
  if (typeof request === 'string') return [request];
  if (Array.isArray(request)) return request.flatMap((part) => writtenKeys(part, answer));
  const { command, key, items, success, failure } = (request ?? {}) as Record<string, unknown>;
  const part = key ?? items ?? (answer.succeeded ? success : failure);
  if (part === undefined || (command && isRead(command as TransactionOperation['command']))) return [];
  return writtenKeys(part, answer);
}

/** Returns the text keys of a batch of a restore, or none if some of its items were skipped. */
function loadedKeys(request: unknown, { count }: Answer): string[] {
  const itemsJson = request as readonly string[];
  if (count !== itemsJson.length) return [];
  return itemsJson.flatMap((json) => {
    const item = JSON.parse(json) as [string] | { key: string; key_encoding?: string };
    if (Array.isArray(item)) return item[0];
    return item.key_encoding === 'base64' ? [] : item.key;
  });
}

/** Without values, which are nobody's business who is sent the recording. */
function wordsOf(name: string, first: unknown): string {
  const { command, key } =
    name === 'run' ? (first as { command: string; key?: unknown }) : { command: name, key: first };
  // As the console names them.
  const word = command.replace('scanPage', 'scan').replace('bulkLoad', 'restore');
  return typeof key === 'string' ? `${word} ${key}` : word;
}

type Asked = Pick<AnsweredOperation, 'what' | 'isWrite'> & { key: unknown };

function called(name: string, key: unknown): Asked {
  return { what: name, isWrite: IS_WRITE[name] === true, key };
}

/** For methods that take the operation as data. It is a write when the answer has a term. */
function given(operation: unknown, { receipt }: Answer): Asked {
  const { command, ...rest } = operation as TransactionOperation;
  return { what: command, isWrite: receipt.term !== null, key: 'key' in rest ? rest.key : null };
}

function keyOf(what: string, key: unknown, { revision, written, success }: Answer): AnsweredOperation['key'] {
  if ((what !== 'get' && what !== 'set') || typeof key !== 'string') return null;
  if (what === 'get') return { name: key, revision: revision ?? null };
  const isUnchanged = written === false || success === false;
  return typeof revision !== 'number' || isUnchanged ? null : { name: key, revision };
}
