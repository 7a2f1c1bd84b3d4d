// Reads a .env file with the syntax of dotenv. Shell syntax is not interpreted.
import { failAt, type ItemList, quoted } from './item-list.ts';

export const ASSIGNMENT = /^\s*(?:export\s+)?([^\s=#"',;]+)\s*=/;
export const BLANK_OR_COMMENT = /^\s*(#|$)/;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\', $: '$' };
/** Bounds the memory that replacing the escape sequences of one value takes. */
const ESCAPES_MAX = 4_000_000;

/** dotenv also accepts a colon and a space instead of the equals sign. */
const COLON_ASSIGNMENT = /^\s*(?:export\s+)?([\w.-]+):\s/;

export function readEnv(lines: readonly string[], list: ItemList): void {
  for (let at = 0; at < lines.length; at++) {
    const [line, number] = [lines[at] ?? '', at + 1];
    if (BLANK_OR_COMMENT.test(line)) continue;
    const [head, key] = ASSIGNMENT.exec(line) ?? COLON_ASSIGNMENT.exec(line) ?? [];
    if (head === undefined || key === undefined)
      failAt(number, `expected NAME=value, but found ${quoted(line)}`);
    const rest = line.slice(head.length);
    const quote = rest.trimStart()[0];
    let value: string;
    if (quote === '"' || quote === "'" || quote === '`') ({ value, at } = readQuoted(lines, at, quote, list));
    else value = readUnquoted(rest, number, list);
    list.addText(number, key, value);
  }
}

function readUnquoted(text: string, number: number, list: ItemList): string {
  const comment = text.search(/\s#/);
  const value = (comment < 0 ? text : text.slice(0, comment)).trim();
  if (/^[“”„‘’]/.test(value))
    failAt(number, `the value ${quoted(value)} starts with a curly quote. Use straight quotes (" or ')`);
  if (comment >= 0)
    list.notice(number, 'the text from " #" on was read as a comment. Quote the value to store that text');
  return value;
}

/** Reads the value that starts in `lines[first]`. `at` is the index of its last line. */
function readQuoted(
  lines: readonly string[],
  first: number,
  quote: string,
  list: ItemList,
): { value: string; at: number } {
  const special = quote === '"' ? /\\[nrt"\\$]|"/g : new RegExp(quote, 'g');
  let [value, escapes, hasControls] = ['', 0, false];
  for (let at = first; at < lines.length; at++) {
    const line = lines[at] ?? '';
    let from = at === first ? line.indexOf(quote) + 1 : 0;
    special.lastIndex = from;
    for (let match = special.exec(line); match !== null; match = special.exec(line)) {
      value += line.slice(from, match.index);
      from = special.lastIndex;
      const escaped = match[0][1];
      if (escaped !== undefined) {
        if (++escapes > ESCAPES_MAX) failAt(first + 1, 'the value exceeds the limit of 4,000,000 escapes');
        hasControls ||= 'nrt'.includes(escaped);
        value += ESCAPES[escaped];
        continue;
      }
      const after = line.slice(from);
      if (!/^(\s*$|\s+#)/.test(after)) {
        const where = at === first ? '' : ` on line ${at + 1}`;
        failAt(
          first + 1,
          `${quoted(after)} follows the closing quote${where}. Remove it, or check the quotes`,
        );
      }
      if (hasControls)
        list.notice(
          first + 1,
          '\\n, \\r or \\t was read as an escape. Use single quotes to keep backslashes',
        );
      return { value, at };
    }
    value += `${line.slice(from)}\n`;
  }
  return failAt(first + 1, `the value has no closing quote (${quote})`);
}
