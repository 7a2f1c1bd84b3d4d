// Registers what Esc closes while the focus is inside an element. workspace/escape.ts handles the key.
import { useId, useLayoutEffect } from 'react';

export interface EscapeProps {
  'data-escape-id': string;
}

const closers = new Map<string, () => void>();

/** Returns the props of the element. `close` is null while the element has nothing to close. */
export function useEscape(close: (() => void) | null): EscapeProps {
  const id = useId();
  useLayoutEffect(() => {
    if (close === null) return;
    closers.set(id, close);
    return () => void closers.delete(id);
  }, [id, close]);
  return { 'data-escape-id': id };
}

/** Returns the props of a field that Esc empties. */
export function useEmptiedByEscape(text: string, setText: (text: string) => void): EscapeProps {
  return useEscape(text === '' ? null : () => setText(''));
}

/** Returns the `close` of the innermost element around `target` that has one. */
export function closerAround(target: EventTarget | null): (() => void) | null {
  if (!(target instanceof Element)) return null;
  return closers.get(target.getAttribute('data-escape-id') ?? '') ?? closerAround(target.parentElement);
}
