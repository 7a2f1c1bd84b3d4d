// Makes text from a file safe to print in a terminal.

/** Control characters, and the characters that reorder bidirectional text. */
const UNPRINTABLE = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/** Replaces every control character, including line endings, with an escape sequence such as `\n` or `\u001b`. */
export function printable(text: string): string {
  return text.replaceAll(UNPRINTABLE, (character) =>
    character < ' '
      ? JSON.stringify(character).slice(1, -1)
      : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
