// A field for the index of an entry, written with or without commas.
import { type FormEvent, useState } from 'react';
import { useEmptiedByEscape } from '../../hooks/use-escape.ts';

export function IndexField({ label, onIndex }: { label: string; onIndex: (index: number) => void }) {
  const [text, setText] = useState('');
  const escapeProps = useEmptiedByEscape(text, setText);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (text.trim() === '') return;
    setText('');
    onIndex(Number(text.replace(/\D/g, '')));
  };
  return (
    <form onSubmit={submit}>
      <input
        className="field"
        inputMode="numeric"
        pattern="\s*[1-9](\d*|\d{0,2}([,. ]\d{3})+)\s*"
        title="Enter a log index: a positive integer"
        placeholder={label}
        aria-label={label}
        maxLength={100}
        value={text}
        onChange={(event) => setText(event.target.value)}
        {...escapeProps}
      />
    </form>
  );
}
