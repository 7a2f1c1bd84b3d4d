// What the window does with keys.

import type { ByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import { PROFILES } from '../../../engine/protocol/control/engine-profile.ts';
import { counted } from '../../analysis/model/counted.ts';
import { describeDuration } from '../../shared/console/durations.ts';
import type { AttachedTo, CallArgument } from '../../shared/contract.ts';
import { count } from '../model/text/format.ts';
import { keyWords } from '../model/text/keys.ts';
import { INTERFACE_STATE, lookForKeysAgain } from '../store/interface-store.ts';
import { KEYS_STATE } from '../store/keys-state.ts';
import { backupActions } from './backup-actions.ts';
import { type KeyActionsOptions, keyWork } from './key-work.ts';

export function keyActions(options: KeyActionsOptions) {
  const { bridge, stores, permit, attached } = options;
  const ui = stores.of(INTERFACE_STATE);
  const store = stores.of(KEYS_STATE);
  const perform = keyWork(options);
  return {
    listKeys: (asked: CallArgument<'keys:list'>) => bridge.call('keys:list', asked),
    listWatches: () => bridge.call('console:watches', undefined),
    readKey: (asked: CallArgument<'keys:read'>) => bridge.call('keys:read', asked),
    readCopies: (asked: CallArgument<'keys:copies'>) => bridge.call('keys:copies', asked),
    writeKey: async (asked: CallArgument<'keys:write'>) => {
      const permission = await permit(writeCommand(asked, attached()));
      return await bridge.call('keys:write', { ...asked, ...permission }).finally(() => lookForKeysAgain(ui));
    },
    countKeys: (asked: CallArgument<'keys:count'>) => bridge.call('keys:count', asked),
    /** Keys matching the filter and have not changed since `revision`; `total` of them were counted. */
    deleteKeys: ({ filter, revision, total }: { filter: string; revision: number; total: number }) =>
      perform(async (show) => {
        const permission = await permit(
          `delete ${counted(total, 'key')}${filter === '' ? '' : ` matching ${filter}`}`,
        );
        // What it had restored may be among them.
        store.setState({ begunRestore: null });
        let [deleted, kept] = [0, 0];
        let after: ByteString | null = null;
        do {
          show(`${count(deleted)} of ${counted(total, 'key')} deleted.`, deleted / total);
          const batch: { deleted: number; kept: number; next: ByteString | null } = await bridge.call(
            'keys:delete',
            { filter, after, revision, ...permission },
          );
          [deleted, kept, after] = [deleted + batch.deleted, kept + batch.kept, batch.next];
        } while (after !== null);
        const stayed = kept === 0 ? '' : ` ${count(kept)} skipped because of concurrent changes.`;
        return `${counted(deleted, 'key')} deleted.${stayed}`;
      }).finally(() => lookForKeysAgain(ui)),
    ...backupActions(options, perform),
    /** A restore that could go on begins anew after that. */
    closeKeyWork: () =>
      store.setState(({ keyWork, begunRestore }) => ({
        ...{ keyWork: null, begunRestore: keyWork === null || keyWork.goOn ? null : begunRestore },
      })),
  };
}

const WRITE_VERBS = { quorumlab: { set: 'set', delete: 'delete' }, etcdctl: { set: 'put', delete: 'del' } };

/** The same write as a command in a terminal, with the cluster's own tool. */
function writeCommand(
  { key, value, ttlMs }: CallArgument<'keys:write'>,
  attached: AttachedTo | null,
): string {
  const { tool } = PROFILES[attached?.engine ?? 'quorumlab'];
  const verbs = WRITE_VERBS[tool];
  const name = keyWords(key);
  if (value === null) return `${tool} ${verbs.delete} ${name}`;
  if (value === undefined)
    return ttlMs == null
      ? `remove the TTL of ${name}`
      : `set the TTL of ${name} to ${describeDuration(ttlMs)}`;
  const size = `(${counted(value.bytes.length, 'byte')})`;
  return `${tool} ${verbs.set} ${name} ${size}`;
}
