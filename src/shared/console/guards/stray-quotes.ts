// Rejects quotes and brackets that the grammar reads as ordinary characters, but that were probably meant to group text.
import { locatedAt, refuse } from '../arguments.ts';
import { Brackets, beginsLiteral, isOpeningBracket } from '../brackets.ts';
import { excerpt, malformedJson, type Span, spansOf, type Word } from '../line.ts';

const REST_IS_BLANK = /\s*$/y;

/** Checks the words up to the first malformed one, whose error the grammar reports. */
export function rejectStrayQuotes(line: string, words: readonly Word[]): void {
  const brackets = new Brackets(line);
  /** The latest plain text with an unpaired single quote, which is either an apostrophe or the start of a quotation. */
  let apostropheText: string | null = null;
  const check = ({ start, end }: Span): void => {
    const text = line.slice(start, end);
    if (text.startsWith("'")) rejectEscapedQuote(line, line.indexOf("'", start + 1));
    if (/^["']/.test(text)) return;
    const bracketEnd = isOpeningBracket(text[0]) ? brackets.endOf(start) : null;
    if (bracketEnd === end && brackets.isJson(text)) return;
    rejectCutText(line, bracketEnd ?? start, end);
    if (!hasOddCount(text, "'")) return;
    if (apostropheText !== null && text.endsWith("'")) refuse(quoteInsideWord(apostropheText));
    apostropheText = text;
  };
  for (const word of words) {
    if (word.error !== undefined && !line.startsWith("'", word.valueStart ?? word.start)) return;
    locatedAt(word, () => spansOf(word).forEach(check));
    if (word.error !== undefined) return;
  }
}

/** Rejects plain text that ends inside JSON or a quotation that it has begun, as `name="Ann` does before ` Lee"`. */
function rejectCutText(line: string, start: number, end: number): void {
  const text = line.slice(start, end);
  REST_IS_BLANK.lastIndex = end;
  if (REST_IS_BLANK.test(line)) return;
  if (text !== '' && beginsLiteral(line, start, end)) refuse(malformedJson(line.slice(start)));
  const quotes = /[=(]'/.test(text) ? ['"', "'"] : ['"'];
  if (quotes.some((quote) => hasOddCount(text, quote) && line.includes(quote, end)))
    refuse(quoteInsideWord(text));
}

/** In 'dogs\' bowl', the quote after `closing` closes a quotation that the user believes to be still open. */
function rejectEscapedQuote(line: string, closing: number): void {
  const next = line[closing - 1] === '\\' ? line.indexOf("'", closing + 1) : -1;
  if (next < 0 || hasOddCount(line.slice(closing, next), '"') || /[\s=;]/.test(line.charAt(next - 1))) return;
  refuse(String.raw`Single quotes have no escapes, so \' ends the text. Use double quotes, as in "it's".`);
}

function hasOddCount(text: string, character: string): boolean {
  let isOdd = false;
  for (let at = text.indexOf(character); at >= 0; at = text.indexOf(character, at + 1)) isOdd = !isOdd;
  return isOdd;
}

function quoteInsideWord(text: string): string {
  return `The quote in ${excerpt(text)} does not start its word, so it does not group text. Put a space before it, or the whole key or value in quotes.`;
}
