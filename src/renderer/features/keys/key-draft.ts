// What is being written into a key. It stays while another key, another tab or the past is looked at.
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import type { KeyRecord } from '../../../shared/key-view.ts';
import { usualForm, valueText } from '../../model/text/keys.ts';
import type { KeyDraft } from '../../store/interface-store.ts';
import { useInterface, usePanel, useView } from '../../store/panel-context.tsx';

/** `name`: null for a new key. */
export function useKeyDraft(name: ByteString | null) {
  const { ui } = usePanel();
  const clusterId = useView((view) => view.clusterId);
  const kept = useInterface(({ keyDrafts }) => keyDrafts.get(name) ?? null);
  const put = (next: KeyDraft | null) => {
    const drafts = new Map(ui.getState().keyDrafts);
    if (next === null) drafts.delete(name);
    else drafts.set(name, next);
    ui.setState({ keyDrafts: drafts });
  };
  return {
    /** Null when there is none for the present cluster: another one has other revisions. */
    draft: kept?.clusterId === clusterId ? kept : null,
    /** From the key as it is seen now; null: there is none. */
    begin: (record: KeyRecord | null) =>
      put({ ...draftOf(record), clusterId, unconfirmed: [], isSaving: false }),
    change: (part: Partial<KeyDraft>) => {
      const now = ui.getState().keyDrafts.get(name);
      if (now !== undefined) put({ ...now, ...part });
    },
    end: () => put(null),
  };
}

function draftOf(record: KeyRecord | null): Omit<KeyDraft, 'clusterId' | 'unconfirmed' | 'isSaving'> {
  if (record === null) return { newName: '', form: 'text', text: '', isJson: null, base: 0, expiresAt: null };
  const usual = usualForm(record);
  // A text field makes \n of every \r\n.
  const form = usual === 'text' && record.bytes.includes('\r') ? 'hex' : usual;
  const { isJson, revision: base, expiresAt } = record;
  return { newName: '', form, text: valueText(record, form) ?? '', isJson, base, expiresAt };
}
