// Describes how a console command depends on keys and changes them.
import type { TransactionOperation } from '../../../engine/protocol/json-lines/client-operation.ts';
import type { ClientKey } from '../../../engine/protocol/json-lines/client-value.ts';
import { RESP_COMMANDS } from '../../../engine/protocol/redis/command-table.ts';
import type { ConsoleCommand } from '../console/command.ts';

export interface KeyUse {
  key: string;
  /** What the command's result depends on. */
  needs: 'nothing' | 'existence' | 'value';
  /** If the command succeeds, the earlier value is gone. */
  replaces?: boolean;
  /** The TTL that the command gives the key, or null if it removes any. */
  ttlMs?: number | null | undefined;
}

export interface KeyUses {
  uses: KeyUse[];
  /** The keys that a scan reads. */
  range?: Omit<Extract<ConsoleCommand, { type: 'scan' }>, 'type'> & Pick<KeyUse, 'needs'>;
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
      const conditions = compare.flatMap((each) =>
        use(each.key, { needs: 'value' in each ? 'value' : 'existence' }),
      );
      const operations = [...success, ...failure].flatMap(operationUses);
      if (compare.length === 0) return { uses: operations };
      // Either branch may have run, so the earlier value of each key may remain.
      const kept = operations.map(
        ({ key, needs, ttlMs }): KeyUse => ({
          key,
          needs: needs === 'nothing' ? 'existence' : needs,
          ttlMs: ttlMs ?? undefined,
        }),
      );
      return { uses: [...conditions, ...kept] };
    }
    case 'scan':
      // A scan with a format prints only the keys or their number.
      return { uses: [], range: { ...command, needs: 'format' in command ? 'existence' : 'value' } };
    case 'redis':
      return { uses: redisKeys(command.argv).map((key) => ({ key, needs: 'value' })) };
    default:
      return { uses: [] };
  }
}

function operationUses(operation: TransactionOperation): KeyUse[] {
  switch (operation.command) {
    case 'set': {
      const { key, onlyIf, keepTtl, returnPrevious, ttlMs = null } = operation;
      const needs = returnPrevious ? 'value' : onlyIf || keepTtl ? 'existence' : 'nothing';
      return use(key, { needs, replaces: true, ttlMs: keepTtl ? undefined : ttlMs });
    }
    case 'bulk_set':
      return operation.items.flatMap(({ key, ttlMs = null }) =>
        use(key, { needs: operation.onlyIf ? 'existence' : 'nothing', replaces: true, ttlMs }),
      );
    case 'delete':
      return use(operation.key, { needs: 'existence', replaces: true, ttlMs: null });
    case 'expire':
      return use(operation.key, { needs: 'existence', ttlMs: operation.ttlMs });
    case 'persist':
      return use(operation.key, { needs: 'existence', ttlMs: null });
    default:
      return use(operation.key, { needs: operation.command === 'ttl' ? 'existence' : 'value' });
  }
}

function use(key: ClientKey, how: Omit<KeyUse, 'key'>): KeyUse[] {
  return typeof key === 'string' ? [{ key, ...how }] : [];
}

function redisKeys(argv: readonly [string, ...string[]]): string[] {
  const { firstKey = 0, lastKey = 0, keyStep = 1 } = RESP_COMMANDS.get(argv[0]) ?? {};
  if (firstKey === 0) return [];
  const last = lastKey < 0 ? argv.length + lastKey : lastKey;
  return argv.slice(firstKey, last + 1).filter((_, index) => index % keyStep === 0);
}
