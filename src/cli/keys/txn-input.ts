// Parses the input of `txn`, in the text form or as JSON. An error names its line.
import { namesSession } from '../../../engine/client/options.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import type { TransactionRequest } from '../../../engine/protocol/json-lines/client-operation.ts';
import { refusalOfRepeatedField } from '../../shared/console/guards/repeated-fields.ts';
import { parseTypedLine } from '../../shared/console/guards/typed-line.ts';
import { splitWords } from '../../shared/console/line.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { lineAt, parseJsonDocument } from '../common/json-document.ts';

/** The start of the first line that is not a comment, with the console's command name if it is there. */
const LEADING_TXN = /^[ \t]*(?=[^#\s])(txn(?!\S))?/im;
const CLAUSE = /^[ \t]*(txn[ \t]+)?(if|then)\s/im;
const COMMENT = /^(#|\/\/|\/\*|--$)/;
/** Only this many words of a line are searched for a comment. */
const WORDS_MAX = 1000;
const MESSAGE_CHARACTERS_MAX = 1000;

/** Throws a UsageError. Of JSON, only the syntax and repeated fields are checked, because the node checks the rest. */
export function parseTransaction(text: string): JsonText | TransactionRequest {
  if (text.trimStart().startsWith('{')) return parseJson(text);
  // A file whose lines end with CR alone has no line feed.
  const lines = text.includes('\n') ? text : text.replaceAll('\r', '\n');
  const source = `txn\n${lines.replace(LEADING_TXN, '')}`;
  const parsed = parseTypedLine(source);
  if (parsed.ok) {
    if (parsed.command?.type === 'txn') return parsed.command.request;
    throw new UsageError('invalid transaction: expected "if … then … else …" or a JSON object');
  }
  // An object that follows no clause is the JSON form with text before it, which the JSON parser names.
  const brace = text.search(/\{\s*"(compare|then|else)"/);
  if (brace >= 0 && !CLAUSE.test(text.slice(0, brace))) return parseJson(text);
  const { message, position } = parsed;
  if (position === undefined) throw new UsageError(shortened(message));
  const comment = commentThatFails(source, position);
  const cause =
    comment === null
      ? message
      : `"${comment}" is not read as a comment. Put a comment on a line of its own that starts with #, or quote the text if it is data.`;
  const place = lines.trim().includes('\n') ? `line ${lineAt(source, position) - 1}: ` : '';
  throw new UsageError(place + shortened(cause));
}

function parseJson(text: string): JsonText {
  const fields = parseJsonDocument(text, 'the transaction') as object;
  if (namesSession(fields))
    throw new UsageError('the JSON must not contain a session: use --session and --seq');
  const repetition = refusalOfRepeatedField(text);
  if (repetition !== null) throw new UsageError(printable(repetition));
  return new JsonText(text);
}

/** Returns the comment in the line of an error, if the line is valid without it. A value such as #fff is no comment. */
function commentThatFails(source: string, position: number): string | null {
  const start = source.lastIndexOf('\n', position) + 1;
  const next = source.indexOf('\n', position);
  const end = next < 0 ? source.length : next;
  const words = splitWords(source.slice(start, end), WORDS_MAX);
  const candidates = words.filter(({ text, quoted }) => !quoted && COMMENT.test(text));
  for (const word of candidates.slice(0, 2)) {
    const cut = start + word.start;
    const without = parseTypedLine(source.slice(0, cut) + source.slice(end));
    if (without.ok || (without.position ?? 0) > cut) return source.slice(cut, end).trimEnd();
  }
  return null;
}

/** Removes the middle of a message that quotes a long word, and escapes the rest. */
function shortened(message: string): string {
  const half = MESSAGE_CHARACTERS_MAX / 2;
  return printable(
    message.length > MESSAGE_CHARACTERS_MAX ? `${message.slice(0, half)}…${message.slice(-half)}` : message,
  );
}
