// The editor's field for a key's TTL. While it is empty, it shows the TTL that a save leaves on the key.
import { Button } from '../../components/button.tsx';
import { useWallTime } from '../../hooks/use-now.ts';
import { endWords } from '../../model/text/keys.ts';
import { type KeyDraft, NO_TTL } from './key-draft.ts';

interface TtlFieldProps {
  draft: KeyDraft;
  /** The expiry that an empty field stands for. */
  expiresAt: number | null;
  onChange: (ttl: string) => void;
}

export function TtlField({ draft, expiresAt, onChange }: TtlFieldProps) {
  const { ttl, isSaving } = draft;
  const now = useWallTime(1000, expiresAt !== null);
  return (
    <>
      <label className="flex shrink-0 items-center gap-1.5 text-dim">
        TTL
        <input
          className="field w-28 font-mono"
          title="A duration such as 30s, 5m or 1h30m, counted from the save"
          placeholder={endWords(expiresAt, now) ?? NO_TTL}
          // biome-ignore lint/a11y/noAutofocus: it is the only field that can be edited.
          autoFocus={draft.isTruncated}
          spellCheck={false}
          readOnly={isSaving}
          value={ttl}
          onChange={(event) => onChange(event.target.value)}
        />
      </label>
      {expiresAt === null ? null : (
        <Button size="small" disabled={isSaving || ttl === NO_TTL} onClick={() => onChange(NO_TTL)}>
          Remove TTL
        </Button>
      )}
    </>
  );
}
