// Writes a key only if it is still what it was when the editing began, and shows what it has become otherwise.
import { useState } from 'react';
import { type ByteString, byteStringFromText } from '../../../../engine/protocol/bytes/byte-string.ts';
import type { KeyRecord, StoredBytes } from '../../../shared/key-view.ts';
import { Button } from '../../components/button.tsx';
import { count } from '../../model/text/format.ts';
import { keyWords, storedFrom, usualForm, type ValueForm, valueText } from '../../model/text/keys.ts';
import type { KeyDraft } from '../../store/interface-store.ts';
import { useActions } from '../../store/panel-context.tsx';
import { FormChoice } from './form-choice.tsx';
import { useKeyDraft } from './key-draft.ts';

const LOSSY_CONVERSION = 'Converting to that format would change the value.';

export interface KeyEditorProps {
  /** Null: a new key, which is named here. */
  name: ByteString | null;
  /** The key as it is now; null: there is none. Undefined: that is not known. */
  current: KeyRecord | null | undefined;
  /** With the key when it was written. */
  onClose: (written: ByteString | null) => void;
}

/** There must be a draft for this name. */
export function KeyEditor({ name, current, onClose }: KeyEditorProps) {
  const actions = useActions();
  const { draft, change, end } = useKeyDraft(name);
  const [trouble, setTrouble] = useState<string | null>(null);
  if (draft === null) return null;
  const { newName, form, text, isJson, base, unconfirmed, isSaving } = draft;
  const hasChanged = name !== null && current !== undefined && (current?.revision ?? 0) !== base;
  const key = name ?? byteStringFromText(newName);
  const stored = storedFrom(text, form, isJson);
  const hint = hintOf({ trouble, stored, hasChanged, draft });
  const close = (written: ByteString | null) => {
    end();
    onClose(written);
  };
  const save = async (revision: number) => {
    if (typeof stored === 'string' || isSaving) return;
    change({ base: revision, isSaving: true });
    try {
      const { written } = await actions.writeKey({ key, value: stored, revision });
      if (written) close(key);
      else if (name !== null) setTrouble('The key has changed or no longer exists.');
      else if (unconfirmed.length === 0) setTrouble(`${keyWords(key)} already exists.`);
      else setTrouble(`${keyWords(key)} already exists. Your earlier save may have created it.`);
    } catch (error) {
      change({ unconfirmed: [...unconfirmed, stored.bytes] });
      setTrouble(error instanceof Error ? error.message : String(error));
    } finally {
      change({ isSaving: false });
    }
  };
  const convert = (next: ValueForm) => {
    // Text that is not valid JSON yet is taken as plain text.
    const typed = typeof stored === 'string' ? storedFrom(text, form === 'json' ? 'text' : form) : stored;
    const shown = typeof typed === 'string' ? null : valueText(typed, next);
    // The hex digits would become the value.
    const isUnfit = form === 'hex' && text !== '' && typeof typed !== 'string' && shown === null;
    if (isUnfit || (next === 'text' && shown?.includes('\r'))) {
      setTrouble(LOSSY_CONVERSION);
      return;
    }
    change({ form: next, text: shown ?? text });
  };
  return (
    <form
      className="flex min-w-0 flex-col"
      aria-label={name === null ? 'New key' : `Edit ${keyWords(name)}`}
      data-takes-escape={true}
      onSubmit={(event) => {
        event.preventDefault();
        void save(base);
      }}
      onKeyDown={(event) => {
        if (event.key !== 'Escape') return;
        event.stopPropagation();
        if (!isSaving) close(null);
      }}
    >
      <div className="flex h-9 shrink-0 items-center gap-2 border-b border-line px-3">
        {name === null ? (
          <input
            className="field min-w-0 flex-1 font-mono"
            placeholder="Key name"
            aria-label="Key name"
            // biome-ignore lint/a11y/noAutofocus: it has just been asked for.
            autoFocus
            spellCheck={false}
            readOnly={isSaving}
            value={newName}
            onChange={(event) => change({ newName: event.target.value })}
          />
        ) : (
          <h2 className="min-w-0 flex-1 truncate font-mono font-semibold" title={keyWords(name)}>
            <bdi>{keyWords(name)}</bdi>
          </h2>
        )}
        <FormChoice form={form} isPossible={() => !isSaving} onChoose={convert} />
        <Button size="small" disabled={isSaving} onClick={() => close(null)}>
          Cancel
        </Button>
        <Button
          type="submit"
          size="small"
          kind="primary"
          disabled={isSaving || hasChanged || typeof stored === 'string' || (name === null && newName === '')}
        >
          Save
        </Button>
      </div>
      {hasChanged && !isSaving ? (
        <Conflict
          key={current?.revision}
          current={current}
          draft={draft}
          onTake={() => close(null)}
          onOverwrite={() => void save(current?.revision ?? 0)}
        />
      ) : null}
      <textarea
        className="key-text"
        aria-label="Value"
        // biome-ignore lint/a11y/noAutofocus: what is typed or pasted next would go to the console.
        autoFocus={name !== null}
        spellCheck={false}
        readOnly={isSaving}
        value={text}
        onChange={(event) => {
          change({ text: event.target.value });
          setTrouble(null);
        }}
      />
      {hint === null ? null : (
        <p
          role="status"
          className={`shrink-0 px-3 py-1 text-small ${trouble === null ? 'text-faint' : 'text-bad'}`}
        >
          {hint}
        </p>
      )}
    </form>
  );
}

function hintOf(of: {
  trouble: string | null;
  stored: StoredBytes | string;
  hasChanged: boolean;
  draft: KeyDraft;
}): string | null {
  const { trouble, stored, hasChanged, draft } = of;
  // A conflict supersedes the error of a save.
  if (trouble !== null && (!hasChanged || trouble === LOSSY_CONVERSION)) return trouble;
  if (typeof stored === 'string') return stored;
  // The conflict is shown above, and there is little room.
  if (hasChanged) return null;
  if (draft.base === 0) return 'The key is created without a TTL, and only if it does not exist.';
  if (draft.form === 'hex' && usualForm(stored) === 'text' && stored.bytes.includes('\r'))
    return 'Shown as hex, because a text field would change its carriage returns (0d).';
  if (draft.form === 'json' && !draft.isJson)
    return 'The value is stored as text, without whitespace between tokens.';
  return 'Saved only if the key is unchanged (compare-and-swap). The TTL is kept.';
}

function Conflict(props: {
  current: KeyRecord | null;
  draft: KeyDraft;
  onTake: () => void;
  onOverwrite: () => void;
}) {
  const { current, draft, onTake, onOverwrite } = props;
  const [noticedAt] = useState(Date.now);
  const isOwnSave = current !== null && draft.unconfirmed.includes(current.bytes);
  const hasLostTtl = current === null || (current.expiresAt === null && draft.expiresAt !== null);
  return (
    <div role="alert" className="key-conflict">
      <span className="min-w-0 flex-1">
        {current === null ? (
          absenceText(draft.expiresAt, noticedAt)
        ) : isOwnSave ? (
          `Your save was not confirmed in time, but revision ${count(current.revision)} has its value.`
        ) : (
          <>
            Another client changed the key. Revision {count(current.revision)} is{' '}
            <code className="selectable font-mono break-words text-text">
              {valueText(current, usualForm(current))?.slice(0, 200)}
            </code>
          </>
        )}
      </span>
      <Button size="small" onClick={onTake}>
        {current === null ? 'Discard edit' : isOwnSave ? 'Close' : 'Keep theirs'}
      </Button>
      <Button size="small" kind="danger" onClick={onOverwrite}>
        {hasLostTtl ? 'Save without a TTL' : 'Overwrite'}
      </Button>
    </div>
  );
}

/** A read does not report why a key is missing, so each text names both possible causes. */
function absenceText(expiresAt: number | null, noticedAt: number): string {
  if (expiresAt === null) return 'Another client deleted the key, or set a TTL that has since expired.';
  return expiresAt <= noticedAt
    ? 'The TTL has run out: the key expired, unless it was deleted first.'
    : 'The key was deleted, or it expired earlier than expected.';
}
