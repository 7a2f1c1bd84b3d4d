// Divides a script, such as pasted text, into commands of one line each. A line that can be read both as part of a
// transaction and as a command is rejected, because a write would lose its condition or gain one.
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import { refuse } from './arguments.ts';
import { parseConsoleLine, TOO_MANY_WORDS } from './grammar.ts';
import { LINE_BREAK, type ScriptLine, scriptSplitter, WORDS_MAX, type Word } from './line.ts';
import { spellsKeyword, TransactionClauses, type WordRole } from './transaction-clauses.ts';

/** The semicolons of a transaction do not count against WORDS_MAX. */
const LINE_WORDS_MAX = 2 * WORDS_MAX;
const SHOWN_CHARS_MAX = 60;

/** The start of a line that is neither blank nor a comment. */
interface LineStart {
  /** The position of its first word. */
  position: number;
  indent: string;
  isAfterBlank: boolean;
}

/** Returns the commands as they would be typed, without comments and blank lines. Throws a Refusal. */
export function splitScript(script: string): string[] {
  return new ScriptReader(script.trimEnd()).commands();
}

/** Returns an error message that names the start of the line to which it applies. */
export function aboutLine(line: string, message: string): string {
  return `${shortened(line, SHOWN_CHARS_MAX)}: ${message}`;
}

class ScriptReader {
  readonly #script: string;
  readonly #split: ReturnType<typeof scriptSplitter>;
  /** The first line that has not been read. */
  #next: LineStart | null;

  constructor(script: string) {
    this.#script = script;
    this.#split = scriptSplitter(script);
    this.#next = lineAfter(script, 0);
  }

  commands(): string[] {
    const commands: string[] = [];
    let transactionIndent: string | null = null;
    for (let line = this.#next; line !== null; line = this.#next) {
      if (transactionIndent !== null && line.indent !== '' && line.indent !== transactionIndent)
        this.#reject(
          line,
          'this line is indented, but does not continue a transaction. Correct its indentation.',
        );
      const { words, bodyStart, text } = this.#read(line, false);
      const command = bodyStart === null ? text : text + this.#readBody(line, words.slice(bodyStart));
      if (bodyStart !== null || isJsonTransaction(text, words)) transactionIndent = line.indent;
      commands.push(command);
    }
    return commands;
  }

  /** Reads the lines that continue the transaction of `first`, and returns the text to append to that line. */
  #readBody(first: LineStart, firstWords: readonly Word[]): string {
    const clauses = new TransactionClauses();
    let lastRole: WordRole = firstWords.map((word) => clauses.add(word)).at(-1) ?? 'keyword';
    // Whether an unindented line after the last one begins a new command.
    let end: 'clear' | 'afterBlank' | 'unclear' = 'clear';
    let body = '';
    for (let line = this.#next; line !== null; line = this.#next) {
      const isIndented = line.indent.length > first.indent.length && line.indent.startsWith(first.indent);
      const [head] = this.#split(line.position, { isInTransaction: true, wordsMax: 1 }).words;
      const hasKeyword = head !== undefined && spellsKeyword(head);
      if (!isIndented && !hasKeyword && lastRole !== 'keyword') {
        const hasEnded = end === 'clear' || (end === 'afterBlank' && line.isAfterBlank);
        if (hasEnded && lastRole !== 'separator') break;
        this.#reject(
          line,
          'indent this line if it belongs to the transaction. Otherwise, indent the body of the transaction.',
        );
      }
      const { words, text } = this.#read(line, true);
      const roles = words.map((word) => clauses.add(word));
      body += (lastRole === 'operation' && roles[0] === 'operation' ? '; ' : ' ') + text;
      lastRole = roles.at(-1) ?? lastRole;
      end = isIndented ? 'clear' : hasKeyword ? 'afterBlank' : 'unclear';
    }
    return body;
  }

  /** Reads a line and advances past it. In `text`, each line break of JSON and its indentation are one space. */
  #read(line: LineStart, isInTransaction: boolean): ScriptLine & { text: string } {
    const { words, bodyStart } = this.#split(line.position, {
      isInTransaction,
      wordsMax: LINE_WORDS_MAX + 1,
    });
    if (words.length > LINE_WORDS_MAX) this.#reject(line, TOO_MANY_WORDS);
    for (const { start, end, valueStart = start, isJson } of words) {
      if (LINE_BREAK.test(this.#script.slice(start, isJson ? valueStart : end)))
        this.#reject(line, 'a quote is not closed on its line. Write a line break inside quotes as \\n.');
    }
    const end = words.at(-1)?.end ?? this.#script.length;
    this.#next = lineAfter(this.#script, end);
    return { words, bodyStart, text: this.#script.slice(line.position, end).replace(/[\r\n]\s*/g, ' ') };
  }

  #reject({ position }: LineStart, message: string): never {
    return refuse(aboutLine(this.#script.slice(position).split(LINE_BREAK, 1)[0] ?? '', message));
  }
}

/** Returns the first line with a word at or after `from`, which is the start of the script or the end of a line. */
function lineAfter(script: string, from: number): LineStart | null {
  const row = /([^\S\r\n]*)(#[^\r\n]*)?(\r\n|[\r\n])?/y;
  row.lastIndex = from;
  let isAfterBlank = false;
  while (row.lastIndex < script.length) {
    const isWholeRow = row.lastIndex > from;
    const [, indent = '', comment, lineEnd] = row.exec(script) ?? [];
    if (lineEnd === undefined && comment === undefined)
      return { position: row.lastIndex, indent, isAfterBlank };
    isAfterBlank = isWholeRow && comment === undefined;
  }
  return null;
}

function isJsonTransaction(line: string, words: readonly Word[]): boolean {
  const parsed = words.at(-1)?.isJson ? parseConsoleLine(line) : null;
  const command = parsed?.ok ? parsed.command : null;
  return (command?.type === 'at' ? command.command : command)?.type === 'txn';
}
