// The state of the Keys tab: its filter and selection, and the work on many keys that continues in the background.
import type { StoreApi } from 'zustand/vanilla';
import type { ByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import type { CallResult } from '../../shared/contract.ts';
import { INTERFACE_STATE, openTab } from './interface-store.ts';
import type { StateDefinition, Stores } from './stores.ts';

/** Work on many keys, or how it ended. */
export interface KeyWork {
  words: string;
  /** From 0 to 1; null when that is not known. */
  share: number | null;
  /** Null when it has ended. */
  stop: (() => void) | null;
  /** Of work that ended early, and can go on from there. */
  goOn?: () => void;
}

/** A backup that was checked, and may be restored now. */
export interface CheckedBackup {
  /** The ID under which the backend keeps the result of the check. */
  checkId: string;
  file: File;
  keys: number;
  takenAt: string;
  /** Behind what an earlier restore of it has done, instead of from its beginning. */
  goesOn: boolean;
}

/** A restore that has not come to its end. It can go on from there, in another page too. */
export interface BegunRestore extends Omit<CheckedBackup, 'file' | 'checkId' | 'goesOn'> {
  clusterId: string | null;
  fileName: string;
  fileBytes: number;
  restored: CallResult<'restore:write'>;
}

interface KeysState {
  /** How keys of the list begin, or a pattern. */
  keyFilter: string;
  selectedKey: ByteString | null;
  /** A new key is being written, in place of the selected one. */
  isWritingNewKey: boolean;
  keyWork: KeyWork | null;
  checkedBackup: CheckedBackup | null;
  begunRestore: BegunRestore | null;
}

export type KeysStore = StoreApi<KeysState>;

export const KEYS_STATE: StateDefinition<KeysState> = {
  initial: {
    keyFilter: '',
    selectedKey: null,
    isWritingNewKey: false,
    keyWork: null,
    checkedBackup: null,
    begunRestore: null,
  },
  remembered: { begunRestore: { name: 'restore', parse: begunRestoreIn } },
};

/** Opens the Keys tab on a key. */
export function showKey(stores: Stores, selectedKey: ByteString): void {
  stores.of(KEYS_STATE).setState({ selectedKey, isWritingNewKey: false });
  openTab(stores.of(INTERFACE_STATE), 'keys');
}

/** Throws for what has no such members, perhaps of another version. */
function begunRestoreIn(value: unknown): BegunRestore | null {
  const begun = value as BegunRestore;
  const { keys, replaced, replacedFirst, leftOut = { keys: 0, why: '' }, reached } = begun.restored;
  const texts = [begun.clusterId, begun.fileName, begun.takenAt, leftOut.why, ...replacedFirst];
  const figures = [begun.fileBytes, begun.keys, keys, replaced, leftOut.keys, reached?.done, reached?.began];
  const isWhole = texts.every((text) => typeof text === 'string') && figures.every(Number.isSafeInteger);
  return isWhole ? begun : null;
}
