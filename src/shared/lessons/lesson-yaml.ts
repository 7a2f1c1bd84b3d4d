// Parses the YAML syntax of a lesson file.
import { LineCounter, parseDocument, visit } from 'yaml';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { TEXT_FORMATS } from '../text/formats.ts';
import { DEPTH_MAX, tooDeepAt } from './yaml-pitfalls.ts';

export class LessonError extends Error {
  override readonly name = 'LessonError';
  /** Both counted from 1. */
  readonly line: number;
  readonly column: number;

  constructor(line: number, column: number, message: string) {
    super(`line ${line}, column ${column}: ${printable(message)}`);
    this.line = line;
    this.column = column;
  }
}

const CHARACTERS_MAX = TEXT_FORMATS.shortDocument.charactersMax;

/** Throws a LessonError. */
export function parseYaml(text: string): { root: unknown; lines: LineCounter } {
  if (text.length > CHARACTERS_MAX) {
    throw new LessonError(
      1,
      1,
      `a lesson can have at most ${CHARACTERS_MAX.toLocaleString('en-US')} characters`,
    );
  }
  const tooDeep = tooDeepAt(text);
  if (tooDeep !== null) {
    const before = text.slice(0, tooDeep).split('\n');
    throw new LessonError(
      before.length,
      before.at(-1)?.length || 1,
      `the nesting exceeds the limit of ${DEPTH_MAX} levels`,
    );
  }
  const lines = new LineCounter();
  // The reader looks for members that are there twice: the library takes minutes for a file with thousands of them.
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, uniqueKeys: false });
  const problem = document.errors[0];
  if (problem !== undefined) {
    const { line, col } = lines.linePos(problem.pos[0]);
    if (problem.code === 'MULTIPLE_DOCS')
      throw new LessonError(
        line,
        col,
        'a lesson is one YAML document; remove the "---" or "..." that starts another',
      );
    const source = text.split('\n')[line - 1] ?? '';
    if (source.startsWith('```'))
      throw new LessonError(
        line,
        1,
        'this line is a Markdown code fence. Remove the lines that start with ```',
      );
    if (/^[\s-]*\w+:\u00a0/.test(source))
      throw new LessonError(
        line,
        source.indexOf(':') + 2,
        'a no-break space follows the colon. Replace it with a space',
      );
    const advice =
      problem.code === 'TAB_AS_INDENT'
        ? ''
        : '. Put quotes around text that contains a colon, a # or a quote';
    throw new LessonError(line, col, `${problem.message}${advice}`);
  }
  visit(document, {
    Alias(_key, { range, source }) {
      const { line, col } = lines.linePos(range?.[0] ?? 0);
      throw new LessonError(
        line,
        col,
        `YAML aliases such as *${source} are not supported. Repeat the value, or put quotes around text that starts with *`,
      );
    },
  });
  return { root: document.contents, lines };
}
