// Detects YAML that does not mean what the author of a lesson probably intended, or that is too costly to parse.
import { isCollection, isMap, isScalar, isSeq, Lexer, Parser, type Scalar } from 'yaml';
import { clientNamedBy } from '../console/client-name.ts';
import { STEP_FIELDS } from './lesson-fields.ts';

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

/** Returns a warning if the positions in `answer` are also the texts of other options, unless a comment confirms them. */
export function ambiguousAnswer(
  node: Scalar | undefined,
  positions: readonly number[],
  options: readonly string[],
  source: string,
): string | null {
  const [start, end] = node?.range ?? [0, 0];
  const hasComment = source.slice(start, end).includes('#') || /^[ \t]*#/.test(source.slice(end));
  const values = options.map(Number);
  const byText = positions.map((each) => (values[each - 1] === each ? each : values.indexOf(each) + 1));
  if (hasComment || byText.includes(0) || byText.every((each) => positions.includes(each))) return null;
  const field = (list: readonly number[]): string =>
    `answer: ${isSeq(node) ? `[${list.join(', ')}]` : list[0]}`;
  const texts = (list: readonly number[]): string =>
    list.map((each) => `"${options[each - 1]}"`).join(' and ');
  const [noun, verb] = positions.length > 1 ? ['options', 'are'] : ['option', 'is'];
  return `"${field(positions)}" selects ${noun} ${positions.join(' and ')}, which ${verb} ${texts(positions)}. To select ${texts(byText)}, write "${field(byText)}". To confirm either choice, add a comment such as "${field(byText)} # by position"`;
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

/** The lines of a text, after its first, that start like one of `keys`. `offset` is the position in the source. */
export function swallowedKeys(
  { range }: Scalar,
  source: string,
  keys: readonly string[],
): { key: string; offset: number }[] {
  if (!range) return [];
  return [...source.slice(range[0], range[1]).matchAll(/\n[ \t{-]*(\w+):/g)]
    .map(({ 1: key = '', index }) => ({ key, offset: range[0] + index + 1 }))
    .filter(({ key }) => keys.includes(key));
}

/** The first two adjacent items of a bracketed list that look like one text with a comma, as written, or null. */
export function splitAtComma(items: readonly Scalar[], source: string): string | null {
  const isYesOrNo = (item: Scalar): boolean => /^(yes|no|true|false)$/i.test(item.source ?? '');
  const firstYesOrNo = items.find(isYesOrNo);
  const hasSpaces = /,\s/.test(source.slice(items[0]?.range?.[0], items.at(-1)?.range?.[1]));
  for (const [position, item] of items.entries()) {
    const next = items[position + 1];
    if (item.type !== 'PLAIN' || next?.type !== 'PLAIN' || isYesOrNo(next)) continue;
    const [left, right] = [item.source ?? '', next.source ?? ''];
    const both = source.slice(item.range?.[0], next.range?.[1]);
    // Names such as n1, commitIndex and "x = 1" start in lower case even at the start of an item.
    const continuesSentence = /^\p{Lu}/u.test(left) && /^\p{Ll}+(?![\p{L}\d]| =)/u.test(right);
    const givesReason = item === firstYesOrNo && /^\P{Lu}.*\s/u.test(right);
    if (continuesSentence || givesReason || (hasSpaces && /\d,\d/.test(both)))
      return both.replace(/\s+/g, ' ');
  }
  return null;
}

/** Advice for a value that YAML did not read as text, or null. */
export function nonTextAdvice(node: unknown, source: string): string | null {
  if (isScalar(node))
    return commentAfter(node, source) === null ? null : 'Put quotes around text that starts with #';
  if (!isCollection(node)) return null;
  const first = source[node.range?.[0] ?? 0];
  if (first === '[' || first === '{') return `Put quotes around text that starts with ${first}`;
  return isMap(node)
    ? 'YAML reads the words before a colon as a key. Put quotes around text that contains a colon'
    : null;
}

/** YAML reads `- alice: get x` as a mapping. Returns its parts, unless the name is a key of a step with the wrong indentation. */
export function clientCommandIn(node: unknown): { name: string; command: unknown } | null {
  const [pair, ...others] = isMap(node) && !node.flow ? node.items : [];
  if (!isScalar(pair?.key) || others.length > 0) return null;
  const name = clientNamedBy({ text: `${pair.key.source}:`, quoted: false });
  return name === undefined || STEP_FIELDS.includes(name) ? null : { name, command: pair.value };
}
