// Makes commands of pasted text. Text that is no list of commands runs none: one of its lines might be one by chance.
import { parseConsoleLine } from '../../../engine/console/grammar.ts';
import { splitWords } from '../../../engine/console/line.ts';

const TRANSACTION = /^(?:at\s+\S+\s+)?txn\b/i;
const SHOWN_CHARS_MAX = 60;

/** Without comments and blank lines. A string says why nothing is to be run. */
export function pastedCommands(text: string): string[] | string {
  const commands: string[][] = [];
  let open: string[] | null = null;
  for (const row of text.split(/\r?\n/)) {
    const line = row.trim();
    if (line === '') open = null;
    if (line === '' || line.startsWith('#')) continue;
    if (open !== null && goesOn(open, row)) open.push(line);
    else {
      const command = [line];
      commands.push(command);
      open = TRANSACTION.test(line) ? command : null;
    }
  }
  const joined = commands.map(inOneLine);
  if (joined.some((command) => command.includes('\n'))) return 'A line end in quotes is written as \\n.';
  // The console says what is wrong with a single one.
  for (const command of joined.length > 1 ? joined : []) {
    const parsed = parseConsoleLine(command);
    if (!parsed.ok) return `${command.slice(0, SHOWN_CHARS_MAX)}: ${parsed.message}`;
  }
  return joined;
}

/** A transaction that takes more than one line goes on up to a blank one. */
function goesOn([first = '', ...more]: readonly string[], row: string): boolean {
  if (more.length > 0 || /^(\s|(then|else|and)\b)/i.test(row)) return true;
  return /(;|\b(then|else))$/i.test(first) || !parseConsoleLine(first).ok;
}

/** As it would be typed, so that the prompt can recall it. Line ends in quotes stay. */
function inOneLine(lines: readonly string[]): string {
  const text = lines.join('\n');
  if (lines.length === 1) return text;
  let line = '';
  let end = 0;
  let hasOperations = false;
  let endsPart = true;
  for (const word of splitWords(text)) {
    const raw = text.slice(word.start, word.end);
    const isClause = /^(then|else)$/i.test(raw);
    const apart = hasOperations && !endsPart && !isClause ? '; ' : ' ';
    line += (word.beginsLine ? apart : text.slice(end, word.start)) + raw;
    end = word.end;
    hasOperations ||= isClause;
    endsPart = isClause || raw.endsWith(';');
  }
  return line;
}
