// Writes a key only if it is still what it was when the editing began, and shows what it has become otherwise.
import { useRef, useState } from 'react';
import { type ByteString, byteStringFromText } from '../../../../engine/protocol/bytes/byte-string.ts';
import type { KeyRecord, StoredBytes } from '../../../shared/key-view.ts';
import { Button } from '../../components/button.tsx';
import { Confirm } from '../../components/confirm.tsx';
import { useActions } from '../../hooks/panel-context.tsx';
import { useEscape } from '../../hooks/use-escape.ts';
import { keyWords, usualForm, type ValueForm } from '../../model/text/keys.ts';
import { FormChoice } from './form-choice.tsx';
import { KeyConflict } from './key-conflict.tsx';
import {
  changesOnlyTtl,
  inForm,
  type KeyDraft,
  shownExpiry,
  ttlOfDraft,
  useKeyDraft,
  valueOfDraft,
} from './key-draft.ts';
import { TtlField } from './ttl-field.tsx';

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
  const formElement = useRef<HTMLFormElement>(null);
  const [formError, setFormError] = useState<string | null>(null);
  const [isDiscarding, setDiscarding] = useState(false);
  const close = (written: ByteString | null) => {
    end();
    onClose(written);
  };
  const escapeProps = useEscape(() => {
    if (draft?.isSaving) return;
    if (draft?.isEdited) setDiscarding(true);
    else close(null);
  });
  if (draft === null) return null;
  const { newName, text, base, unconfirmed, isSaving, saveError } = draft;
  const key = name ?? byteStringFromText(newName);
  const stored = valueOfDraft(draft);
  const ttl = ttlOfDraft(draft);
  const expiresAt = shownExpiry(draft, current);
  const isTtlOnly = changesOnlyTtl(draft, stored);
  const isOutdated = name !== null && current !== undefined && (current?.revision ?? 0) !== base;
  const hasChanged = isOutdated && (!isTtlOnly || current === null);
  const invalid = [stored, ttl].find((each) => typeof each === 'string');
  // A conflict supersedes the error of a save and the hint.
  const error = formError ?? (hasChanged ? null : saveError);
  const hint = hasChanged || typeof stored === 'string' ? null : hintOf(draft, stored, isOutdated);
  const edit = (part: Partial<KeyDraft>) => {
    change({ ...part, isEdited: true, saveError: null });
    setFormError(null);
  };
  const fail = (message: string) => {
    change({ saveError: message });
    // The user has left the editor while the save was pending.
    if (formElement.current === null)
      actions.notify(`The save of ${keyWords(key)} did not complete`, message);
  };
  /** A null `revision` writes only the TTL. */
  const save = async (revision: number | null) => {
    if (typeof stored === 'string' || typeof ttl === 'string' || isSaving) return;
    if (revision === null && ttl.ttlMs === undefined) return close(null);
    change({ base: revision ?? base, isSaving: true, saveError: null });
    setFormError(null);
    try {
      const value = revision === null ? undefined : stored;
      const shownTtl = expiresAt === null ? { ttlMs: null, ...ttl } : ttl;
      const { written } = await actions.writeKey({ key, value, revision, ...shownTtl });
      if (written) close(key);
      else fail(name === null ? existsText(key, draft) : 'The key has changed or no longer exists.');
    } catch (thrown) {
      if (revision !== null) change({ unconfirmed: [...unconfirmed, stored.bytes] });
      fail(thrown instanceof Error ? thrown.message : String(thrown));
    } finally {
      change({ isSaving: false });
    }
  };
  const convert = (form: ValueForm) => {
    const converted = inForm(draft, form);
    setFormError(typeof converted === 'string' ? converted : null);
    if (typeof converted !== 'string') change(converted);
  };
  return (
    <form
      ref={formElement}
      className="flex min-w-0 flex-col"
      aria-label={name === null ? 'New key' : `Edit ${keyWords(name)}`}
      {...escapeProps}
      onSubmit={(event) => {
        event.preventDefault();
        void save(isTtlOnly ? null : base);
      }}
    >
      <EditorHead
        name={name}
        draft={draft}
        canSave={!hasChanged && invalid === undefined && (name !== null || newName !== '')}
        onRename={(next) => edit({ newName: next })}
        onConvert={convert}
        onCancel={() => close(null)}
      />
      {hasChanged && !isSaving ? (
        <KeyConflict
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
        autoFocus={name !== null && !draft.isTruncated}
        spellCheck={false}
        readOnly={isSaving || draft.isTruncated}
        value={text}
        onChange={(event) => edit({ text: event.target.value, bytes: null })}
      />
      <div className="flex shrink-0 items-center gap-2 px-3 py-1 text-small">
        <p role="status" className={`min-w-0 flex-1 ${error === null ? 'text-faint' : 'text-bad'}`}>
          {error ?? invalid ?? hint}
        </p>
        <TtlField draft={draft} expiresAt={expiresAt} onChange={(next) => edit({ ttl: next })} />
      </div>
      {isDiscarding ? (
        <Confirm
          confirmation={{ ...DISCARD, onConfirm: () => close(null) }}
          onClose={() => setDiscarding(false)}
        />
      ) : null}
    </form>
  );
}

const DISCARD = {
  title: 'Discard your changes?',
  description: 'They have not been saved.',
  confirm: 'Discard',
};

interface EditorHeadProps {
  name: ByteString | null;
  draft: KeyDraft;
  canSave: boolean;
  onRename: (name: string) => void;
  onConvert: (form: ValueForm) => void;
  onCancel: () => void;
}

function EditorHead({ name, draft, canSave, onRename, onConvert, onCancel }: EditorHeadProps) {
  const { newName, form, isSaving } = draft;
  return (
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
          onChange={(event) => onRename(event.target.value)}
        />
      ) : (
        <h2 className="min-w-0 flex-1 truncate font-mono font-semibold" title={keyWords(name)}>
          <bdi>{keyWords(name)}</bdi>
        </h2>
      )}
      <FormChoice form={form} isPossible={() => !isSaving && !draft.isTruncated} onChoose={onConvert} />
      <Button size="small" disabled={isSaving} onClick={onCancel}>
        Cancel
      </Button>
      <Button type="submit" size="small" kind="primary" disabled={isSaving || !canSave}>
        Save
      </Button>
    </div>
  );
}

function existsText(key: ByteString, { unconfirmed }: KeyDraft): string {
  const cause = unconfirmed.length === 0 ? '' : ' Your earlier save may have created it.';
  return `${keyWords(key)} already exists.${cause}`;
}

function hintOf(draft: KeyDraft, stored: StoredBytes, isOutdated: boolean): string {
  if (draft.isSaving) return 'Saving… Waiting for the cluster to confirm the write.';
  if (draft.isTruncated) return 'The value is too large to edit here. Only the TTL is saved.';
  if (changesOnlyTtl(draft, stored))
    return isOutdated
      ? 'Only the TTL is saved. The key has changed, and keeps its new value.'
      : 'Only the TTL is saved.';
  if (draft.base === 0)
    return `The key is created as ${stored.isJson ? 'JSON' : 'text or bytes'}, and only if it does not exist.`;
  if (draft.form === 'hex' && usualForm(stored) === 'text' && stored.bytes.includes('\r'))
    return 'Shown as hex, because a text field would change its carriage returns (0d).';
  if (draft.form === 'json' && !draft.isJson)
    return 'If you edit it as JSON, the text is stored without whitespace between tokens.';
  return 'Saved only if the key is unchanged.';
}
