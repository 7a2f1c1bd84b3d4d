// The Disk tab's field that jumps to the record of a key.
import { type FormEvent, useState } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { showKeyOnDisk } from '../../actions/find-key.ts';
import { usePanel } from '../../hooks/panel-context.tsx';
import { useEmptiedByEscape } from '../../hooks/use-escape.ts';

export function KeyField({ selectedId }: { selectedId: NodeId | undefined }) {
  const panel = usePanel();
  const [key, setKey] = useState('');
  const escapeProps = useEmptiedByEscape(key, setKey);
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (key !== '') void showKeyOnDisk(panel, key, selectedId);
  };
  return (
    <form onSubmit={submit}>
      <input
        className="field h-6 w-24 font-mono"
        placeholder="Find key"
        aria-label="Find the record of a key"
        title="Enter a key to see the newest record that writes it"
        spellCheck={false}
        value={key}
        onChange={(event) => setKey(event.target.value)}
        {...escapeProps}
      />
    </form>
  );
}
