// Shows what became of a key while it was being edited, and lets the user keep that or overwrite it.
import { useState } from 'react';
import type { KeyRecord } from '../../../shared/key-view.ts';
import { Button } from '../../components/button.tsx';
import { count } from '../../model/text/format.ts';
import { usualForm, valueText } from '../../model/text/keys.ts';
import { type KeyDraft, shownExpiry } from './key-draft.ts';

export function KeyConflict(props: {
  current: KeyRecord | null;
  draft: KeyDraft;
  onTake: () => void;
  onOverwrite: () => void;
}) {
  const { current, draft, onTake, onOverwrite } = props;
  const [noticedAt] = useState(Date.now);
  const isOwnSave = current !== null && draft.unconfirmed.includes(current.bytes);
  const hadTtl = current === null || current.expiresAt !== null || draft.expiresAt !== null;
  const hasLostTtl = draft.ttl.trim() === '' && hadTtl && shownExpiry(draft, current) === null;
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
      {draft.isTruncated ? null : (
        <Button size="small" kind="danger" onClick={onOverwrite}>
          {hasLostTtl ? 'Save without a TTL' : 'Overwrite'}
        </Button>
      )}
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
