// Describes how a console command depends on keys and changes them.
import type { TransactionOperation } from '../../../engine/protocol/json-lines/client-operation.ts';
import type { ClientKey } from '../../../engine/protocol/json-lines/client-value.ts';
import { redisKeys } from '../../../engine/protocol/redis/command-table.ts';
import type { ConsoleCommand } from '../console/command.ts';

const COPYING = ['rename', 'renamenx', 'copy'];

export interface KeyUse {
  key: string;
  /** Whether the command's result depends on the key's existence or value. */
  isNeeded: boolean;
  /** If the command succeeds, the earlier value is gone. */
  replaces?: boolean;
  /** The key whose value the command copies to this one. */
  source?: string;
  /** The text that the command appends to the value. */
  suffix?: string | undefined;
  /** The TTL that the command gives the key, or null if it removes any. */
  ttlMs?: number | null | undefined;
}

export interface KeyUses {
  uses: KeyUse[];
  /** The keys that a scan reads. */
  range?: Omit<Extract<ConsoleCommand, { type: 'scan' }>, 'type'>;
}

/** Omits binary keys. */
export function keyUsesOf(command: ConsoleCommand): KeyUses {
  switch (command.type) {
    case 'at':
      return keyUsesOf(command.command);
    case 'operations':
      return { uses: command.operations.flatMap(operationUses) };
    case 'txn': {
      const { compare = [], success = [], failure = [] } = command.request;
      const conditions = compare.flatMap(({ key }) => use(key, { isNeeded: true }));
      const operations = [...success, ...failure].flatMap(operationUses);
      if (compare.length === 0) return { uses: operations };
      // Either branch may have run, so the earlier value of each key may remain.
      const kept = operations.map(
        ({ key, ttlMs }): KeyUse => ({ key, isNeeded: true, ttlMs: ttlMs ?? undefined }),
      );
      return { uses: [...conditions, ...kept] };
    }
    case 'scan':
      return { uses: [], range: command };
    case 'redis':
      return { uses: redisUses(command.argv) };
    default:
      return { uses: [] };
  }
}

function operationUses(operation: TransactionOperation): KeyUse[] {
  switch (operation.command) {
    case 'set': {
      const { key, onlyIf, keepTtl, returnPrevious, ttlMs = null } = operation;
      const isNeeded = Boolean(returnPrevious || onlyIf || keepTtl);
      return use(key, { isNeeded, replaces: true, ttlMs: keepTtl ? undefined : ttlMs });
    }
    case 'bulk_set':
      return operation.items.flatMap(({ key, ttlMs = null }) =>
        use(key, { isNeeded: operation.onlyIf !== undefined, replaces: true, ttlMs }),
      );
    case 'delete':
      return use(operation.key, { isNeeded: true, replaces: true, ttlMs: null });
    case 'expire':
      return use(operation.key, { isNeeded: true, ttlMs: operation.ttlMs });
    case 'persist':
      return use(operation.key, { isNeeded: true, ttlMs: null });
    case 'append': {
      const { key, value } = operation;
      return use(key, { isNeeded: true, suffix: typeof value === 'string' ? value : undefined });
    }
    default:
      operation.command satisfies 'get' | 'getrange' | 'strlen' | 'ttl' | 'incr' | 'cas';
      return use(operation.key, { isNeeded: true });
  }
}

function use(key: ClientKey, how: Omit<KeyUse, 'key'>): KeyUse[] {
  return typeof key === 'string' ? [{ key, ...how }] : [];
}

function redisUses(argv: readonly [string, ...string[]]): KeyUse[] {
  const keys = redisKeys(argv);
  const uses = keys.map((key): KeyUse => ({ key, isNeeded: true }));
  const [source, destination] = uses;
  return source && destination && COPYING.includes(argv[0])
    ? [source, { ...destination, source: source.key }]
    : uses;
}
