// Carries out operations that only read, by themselves or in a transaction, where they see what those before them did.
import type { OperationResult, ReadOperation, StoredValue } from '../protocol/operations/command.ts';
import { ValueKind } from '../protocol/operations/command.ts';
import { seededKey } from './random-key.ts';
import type { KeyRecord } from './records/key-record.ts';
import type { KeyStore } from './records/key-store.ts';
import { keysPage } from './scan.ts';

/** Bytes of one page of keys. Never change it: sessions remember results, which must be the same on all nodes. */
const KEYS_BYTES_MAX = 8 * 1024 * 1024;

/** Passing a key, whether it has ended or not, is as much work as reading so many bytes. [K9] */
const PASSED_BYTES = 512;

export function executeRead(store: KeyStore, operation: ReadOperation): OperationResult {
  switch (operation.type) {
    case 'get': {
      const record = store.find(operation.key);
      return { type: 'value', value: storedOf(record), revision: record?.revision ?? 0 };
    }
    case 'getMany': {
      const values = operation.keys.map((key) => storedOf(store.find(key)));
      return { type: 'values', values, revision: 0 };
    }
    case 'getrange': {
      const facts = store.factsOf(operation.key);
      const { from, to } = rangeOf(facts?.valueBytes ?? 0, operation);
      const value = store.slice(operation.key, from, to);
      return { type: 'value', value: { value, kind: ValueKind.bytes }, revision: facts?.revision ?? 0 };
    }
    case 'strlen': {
      const facts = store.factsOf(operation.key);
      return { type: 'length', length: facts?.valueBytes ?? 0, revision: facts?.revision ?? 0 };
    }
    case 'exists': {
      let count = 0;
      for (const key of operation.keys) if (store.factsOf(key) !== undefined) count++;
      return { type: 'count', count, revision: 0 };
    }
    case 'ttl': {
      const facts = store.factsOf(operation.key);
      return {
        type: 'expiry',
        exists: facts !== undefined,
        expiresAt: facts === undefined || facts.expiresAt === 0 ? null : facts.expiresAt,
        time: store.time,
        revision: facts?.revision ?? 0,
      };
    }
    case 'count': {
      const { count, records } = store;
      // Each key that has ended is passed on the way.
      store.addWork(records.size - count);
      return { type: 'count', count, revision: 0 };
    }
    case 'keys': {
      const passed = (key: string) => store.addWork(PASSED_BYTES + key.length);
      const bounds = { bytesMax: KEYS_BYTES_MAX, time: store.time, passed };
      return { type: 'keys', ...keysPage(store.records, operation.range, bounds), revision: 0 };
    }
    case 'randomKey': {
      const key = seededKey(store, operation.seed);
      return { type: 'keys', keys: key === null ? [] : [key], next: null, revision: 0 };
    }
  }
}

export function storedOf(record: KeyRecord | undefined): StoredValue | null {
  return record === undefined ? null : { value: record.value, kind: record.kind };
}

/** As in Redis, `start` and `end` are both included, and negative ones count from the end. Returns [from, to). */
function rangeOf(
  length: number,
  { start, end }: { start: number; end: number },
): { from: number; to: number } {
  // As in Redis, a start or an end before the value means its first byte.
  if (start < 0 && end < 0 && start > end) return { from: 0, to: 0 };
  const from = start < 0 ? Math.max(0, length + start) : start;
  const last = end < 0 ? Math.max(0, length + end) : end;
  return { from, to: Math.max(from, last + 1) };
}
