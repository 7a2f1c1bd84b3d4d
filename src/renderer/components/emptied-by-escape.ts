// Escape empties a field before it leaves the past.
import type { KeyboardEvent } from 'react';

/** To be spread on its `input`. */
export function emptiedByEscape(text: string, setText: (text: string) => void) {
  return {
    'data-takes-escape': text !== '',
    onKeyDown: ({ key }: KeyboardEvent) => key === 'Escape' && setText(''),
  };
}
