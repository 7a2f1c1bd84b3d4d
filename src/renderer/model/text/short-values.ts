// Shortens the long values in a text, so that the words after them stay visible.

const VALUE_CHARS_MAX = 12;
/** The closing quote is absent if the text itself was shortened. */
const QUOTED = /"((?:[^"\\]|\\.)*)("|$)/g;

export function withShortValues(text: string): string {
  return text.replace(QUOTED, (quoted, value: string) => {
    const characters = value.match(/\\u[\da-f]{4}|\\.|./gisu) ?? [];
    return characters.length > VALUE_CHARS_MAX
      ? `"${characters.slice(0, VALUE_CHARS_MAX - 1).join('')}…"`
      : quoted;
  });
}
