// Interprets key events for all keyboard layouts and input methods.

export const MODIFIER_KEYS: readonly string[] = ['Shift', 'Control', 'Alt', 'Meta'];

const NON_LATIN_LETTER = /^(?!\p{Script=Latin})[\p{L}\p{M}]+$/u;
const PUNCTUATION: Record<string, string> = { Comma: ',', Period: '.' };
/** The `keyCode` of a key that an input method has processed. */
const IME_KEY_CODE = 229;

/**
 * Returns the key to compare with a shortcut, with letters in lower case. Only a non-Latin letter is identified by
 * its position, because Latin layouts such as German and French move letters.
 */
export function shortcutKey({ key, code }: Pick<KeyboardEvent, 'key' | 'code'>): string {
  if (!NON_LATIN_LETTER.test(key)) return key.length === 1 ? key.toLowerCase() : key;
  return /^Key([A-Z])$/.exec(code)?.[1]?.toLowerCase() ?? PUNCTUATION[code] ?? key;
}

/** Whether the event is Ctrl or ⌘ with `letter`. Windows reports AltGr as Ctrl+Alt, which does not match. */
export function isShortcut(event: KeyboardEvent, letter: string): boolean {
  return (event.ctrlKey || event.metaKey) && !event.altKey && shortcutKey(event) === letter;
}

/** Hides the keys of an input method's composition from all later listeners, including those of libraries. */
export function stopCompositionKey(event: KeyboardEvent): void {
  // Safari ends the composition before it dispatches the key that ended it.
  const isLastKey = event.keyCode === IME_KEY_CODE && (event.key === 'Enter' || event.key === 'Escape');
  if (event.isComposing || isLastKey) event.stopImmediatePropagation();
}
