// Detects YAML that does not mean what the author of a lesson probably intended, or that is too costly to parse.
import { Lexer, Parser, type Scalar } from 'yaml';

/** A valid lesson has four levels. */
export const DEPTH_MAX = 32;

/** The offset at which the nesting exceeds DEPTH_MAX, or null. The YAML library recurses for each level. */
export function tooDeepAt(source: string): number | null {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(source)) {
    Array.from(parser.next(lexeme));
    // The stack also holds the document and the current scalar.
    if (parser.stack.length > DEPTH_MAX + 2) return parser.offset;
  }
  return null;
}

/** The comment that ends an unquoted text on the same line, or null. */
export function commentAfter({ type, range }: Scalar, source: string): string | null {
  if (type !== 'PLAIN' || !range) return null;
  return /^[ \t]*(#.*)/.exec(source.slice(range[1]))?.[1] ?? null;
}

/** Whether YAML joined several lines of the file into one. */
export function isFolded({ type, range, value }: Scalar, source: string): boolean {
  if (type === 'BLOCK_LITERAL' || !range) return false;
  const count = (text: string): number => text.split('\n').filter((line) => line.trim() !== '').length;
  const header = type === 'BLOCK_FOLDED' ? 1 : 0;
  return count(source.slice(range[0], range[1])) - header > Math.max(1, count(String(value)));
}

/** The first word of a text if YAML took it for an anchor or a tag, or null. */
export function lostFirstWord({ anchor, tag }: Scalar): string | null {
  if (anchor !== undefined) return `&${anchor}`;
  return tag?.startsWith('!') ? tag : null;
}

/** Whether an unquoted text opens a curly quote and does not close it. */
export function hasOpenCurlyQuote({ type, value }: Scalar): boolean {
  if (type !== 'PLAIN') return false;
  const text = String(value);
  if (text.startsWith('‘') && !/’(?!\p{L})/u.test(text)) return true;
  return /[“„]/.test(text) && (text.match(/[“”„]/g)?.length ?? 0) % 2 === 1;
}
