// A field for the index of an entry, written with or without commas.
import { type FormEvent, useState } from 'react';

export function IndexField({ label, onIndex }: { label: string; onIndex: (index: number) => void }) {
  const [text, setText] = useState('');
  const submit = (event: FormEvent) => {
    event.preventDefault();
    const index = Number(text.replace(/\D/g, ''));
    if (index === 0) return;
    setText('');
    onIndex(index);
  };
  return (
    <form onSubmit={submit}>
      <input
        className="field"
        inputMode="numeric"
        placeholder={label}
        aria-label={label}
        value={text}
        onChange={(event) => setText(event.target.value)}
      />
    </form>
  );
}
