// Draws each control character of a key or value as a symbol. The style sheet draws the symbol and hides the escape, so
// that a copy of the text can be typed again.
import { Fragment, type ReactNode } from 'react';
import { controlMarks, type Notation } from '../model/text/control-marks.ts';

/** Bounds the elements of one text. Further escapes are shown as they are written. */
const MARKS_MAX = 500;

interface MarkedTextProps {
  text: string;
  notation: Notation;
  marksMax?: number | undefined;
  /** Whether a line feed also breaks the line. */
  isMultiline?: boolean;
  /** Converts the text before, between and after the symbols. */
  plain?: (text: string) => ReactNode;
}

export function MarkedText({
  text,
  notation,
  marksMax = MARKS_MAX,
  isMultiline = false,
  plain = (each) => each,
}: MarkedTextProps): ReactNode {
  const marks = controlMarks(text, notation).slice(0, marksMax);
  return (
    <>
      {marks.map(({ start, end, symbol }, position) => {
        const written = text.slice(start, end);
        const isBreak = isMultiline && written === '\n';
        return (
          <Fragment key={start}>
            {plain(text.slice(marks[position - 1]?.end ?? 0, start))}
            <span className="control-mark" data-symbol={symbol} title={`Control character ${symbol}`}>
              {isBreak ? null : written}
            </span>
            {isBreak ? written : null}
          </Fragment>
        );
      })}
      {plain(text.slice(marks.at(-1)?.end ?? 0))}
    </>
  );
}
