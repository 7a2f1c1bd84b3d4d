// What is being written into a key. It stays while another key, another tab or the past is looked at.
import { type ByteString, byteStringFromText } from '../../../../engine/protocol/bytes/byte-string.ts';
import { parseDuration } from '../../../shared/console/durations.ts';
import type { KeyRecord, StoredBytes } from '../../../shared/key-view.ts';
import { useStateOf, useStoreOf, useView } from '../../hooks/panel-context.tsx';
import { storedFrom, usualForm, type ValueForm, valueText } from '../../model/text/keys.ts';
import type { StateDefinition } from '../../store/stores.ts';

export interface KeyDraft {
  /** Of the cluster whose key it is. */
  clusterId: string;
  /** Of a key that is yet to be named. */
  newName: string;
  form: ValueForm;
  text: string;
  /** The exact value that `text` displays, which JSON indentation would otherwise change. Null once the user has typed. */
  bytes: ByteString | null;
  /** The text of the TTL field. Empty stands for the TTL of `shownExpiry`. */
  ttl: string;
  /** Whether the user has entered anything that closing the editor would discard. */
  isEdited: boolean;
  /** Whether the key holds JSON; null: it is new. */
  isJson: boolean | null;
  /** The revision that it may replace; 0: there must be none. */
  base: number;
  /** The value when the editing began, or null for a new key. */
  baseBytes: ByteString | null;
  /** Whether `baseBytes` is only the start of a large value, so that only the TTL can be edited. */
  isTruncated: boolean;
  /** The key's expiry when the editing began. */
  expiresAt: number | null;
  /** The values of saves that ended with an error. They may still commit. */
  unconfirmed: readonly ByteString[];
  /** The cluster has not answered yet. */
  isSaving: boolean;
  /** Why the last save failed, until the next edit or save. */
  saveError: string | null;
}

/** Holds the draft of each key by its name. Null is a new key. */
const DRAFTS_STATE: StateDefinition<{ keyDrafts: ReadonlyMap<ByteString | null, KeyDraft> }> = {
  initial: { keyDrafts: new Map() },
};

/** `name`: null for a new key. */
export function useKeyDraft(name: ByteString | null) {
  const store = useStoreOf(DRAFTS_STATE);
  const clusterId = useView((view) => view.clusterId);
  const kept = useStateOf(DRAFTS_STATE, ({ keyDrafts }) => keyDrafts.get(name) ?? null);
  const put = (next: KeyDraft | null) => {
    const drafts = new Map(store.getState().keyDrafts);
    if (next === null) drafts.delete(name);
    else drafts.set(name, next);
    store.setState({ keyDrafts: drafts });
  };
  return {
    /** Null when there is none for the present cluster: another one has other revisions. */
    draft: kept?.clusterId === clusterId ? kept : null,
    /** From the key as it is seen now; null: there is none. */
    begin: (record: KeyRecord | null) =>
      put({
        ...draftOf(record),
        clusterId,
        newName: '',
        ttl: '',
        isEdited: false,
        unconfirmed: [],
        isSaving: false,
        saveError: null,
      }),
    change: (part: Partial<KeyDraft>) => {
      const now = store.getState().keyDrafts.get(name);
      if (now !== undefined) put({ ...now, ...part });
    },
    end: () => put(null),
  };
}

type RecordFields = 'form' | 'text' | 'bytes' | 'isJson' | 'base' | 'baseBytes' | 'isTruncated' | 'expiresAt';

const NEW_KEY: Pick<KeyDraft, RecordFields> = {
  form: 'text',
  text: '',
  bytes: null,
  isJson: null,
  base: 0,
  baseBytes: null,
  isTruncated: false,
  expiresAt: null,
};

function draftOf(record: KeyRecord | null): Pick<KeyDraft, RecordFields> {
  if (record === null) return NEW_KEY;
  const usual = usualForm(record);
  // A text field makes \n of every \r\n.
  const form = usual === 'text' && record.bytes.includes('\r') ? 'hex' : usual;
  const { bytes, isJson, revision: base, expiresAt } = record;
  const text = valueText(record, form) ?? '';
  const isTruncated = bytes.length < record.valueBytes;
  return { form, text, bytes, isJson, base, baseBytes: bytes, isTruncated, expiresAt };
}

/** Returns the value that Save would store, or the reason why the draft is invalid. */
export function valueOfDraft({ text, form, bytes, isJson }: KeyDraft): StoredBytes | string {
  const typed = storedFrom(text, form, isJson);
  return typeof typed === 'string' || typed.isJson || bytes === null ? typed : { bytes, isJson: false };
}

/** Returns whether Save changes only the TTL. It then leaves the key's current value in place, whatever that is. */
export function changesOnlyTtl(draft: KeyDraft, value: StoredBytes | string): boolean {
  if (draft.isTruncated) return true;
  return draft.ttl.trim() !== '' && typeof value !== 'string' && value.bytes === draft.baseBytes;
}

/** Returns the changes that display the same value in another form, or the reason why that is impossible. */
export function inForm(draft: KeyDraft, form: ValueForm): Partial<KeyDraft> | string {
  const value = valueOfDraft(draft);
  // Invalid JSON is still text, but invalid hex has no value.
  const plain =
    draft.form === 'hex' ? storedFrom(draft.text, 'hex') : { bytes: byteStringFromText(draft.text) };
  if (typeof plain === 'string') return plain;
  const bytes = draft.bytes ?? (typeof value === 'string' ? plain : value).bytes;
  const shownAs = (each: ValueForm): string | null => valueText({ bytes, isJson: false }, each);
  const text = shownAs(form) ?? shownAs('text');
  if (text === null || text.includes('\r')) return 'Converting to that format would change the value.';
  return { form, text, bytes };
}

/**
 * Returns the expiry that an empty TTL field shows and saves. A key that had no TTL when the editing began gets none,
 * and any other keeps the TTL that it has now. `current` is undefined if that is unknown.
 */
export function shownExpiry({ expiresAt }: KeyDraft, current: KeyRecord | null | undefined): number | null {
  return expiresAt === null || current === undefined ? expiresAt : (current?.expiresAt ?? null);
}

/** The text of the TTL field that removes the TTL. */
export const NO_TTL = 'none';

/** Returns the TTL to write (null removes it, and none keeps it), or the reason why the text is invalid. */
export function ttlOfDraft({ ttl }: KeyDraft): { ttlMs?: number | null } | string {
  const text = ttl.trim().replaceAll(/\s+/g, ' ').toLowerCase();
  if (text === '') return {};
  if (text === NO_TTL) return { ttlMs: null };
  // A number without a unit means seconds, as in the console's `expire`.
  const ttlMs = parseDuration(/^[\d.]+$/.test(text) ? `${text}s` : text);
  return ttlMs === null
    ? `Invalid TTL. Enter a duration such as 30s, 5m or 1h30m, or "${NO_TTL}".`
    : { ttlMs };
}
