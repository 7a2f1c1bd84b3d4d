// Draws the text of one line of a reply.

import { Fragment, type ReactNode } from 'react';
import type { ConsoleLine } from '../../../analysis/model/console-line.ts';
import { MarkedText } from '../../components/marked-text.tsx';

const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufefc]/;
/** A word, or a quoted string, which may be truncated. Table rows quote every key or value that has a space. */
const TOKEN = /("(?:[^"\\]|\\.)*"?|[^\s"]+)/;

export function fullText({ text, suffix = '' }: ConsoleLine): string {
  return text + suffix;
}

export function ReplyText(props: { line: ConsoleLine; charsMax: number; marksMax?: number }): ReactNode {
  const { line, charsMax, marksMax } = props;
  const text = fullText(line).slice(0, charsMax);
  // An error quotes input that was not read, so its backslashes are not escapes.
  if (line.tone === 'error') return text;
  const marked = (part: string): ReactNode => (
    <MarkedText text={part} notation="quoted" marksMax={marksMax} />
  );
  const isList = line.tone === 'table' || line.suffix !== undefined;
  if (!isList || !RIGHT_TO_LEFT.test(text)) return marked(text);
  // Without isolation, the browser draws a right-to-left key to the right of its value.
  return text.split(TOKEN).map((token, position) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: the tokens have no state.
    <Fragment key={position}>
      {RIGHT_TO_LEFT.test(token) ? <span dir="ltr">{marked(token)}</span> : marked(token)}
    </Fragment>
  ));
}
