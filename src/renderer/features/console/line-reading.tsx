// Shows the line in the prompt with its control characters as symbols, which an input field cannot draw.
import { MarkedText } from '../../components/marked-text.tsx';
import { controlMarks } from '../../model/text/control-marks.ts';

const MARKS_MAX = 20;
/** The characters that are kept on each side of a symbol, so that a long value does not hide it. */
const CONTEXT_CHARS = 30;

export function LineReading({ line }: { line: string }) {
  if (controlMarks(line, 'typed').length === 0) return null;
  return (
    <p className="px-4 py-1 break-all whitespace-pre-wrap" data-testid="console-reading">
      <span className="mr-2 font-sans text-small text-faint">Read as</span>
      <MarkedText text={line} notation="typed" marksMax={MARKS_MAX} plain={withoutMiddle} />
      <span className="ml-3 font-sans text-small break-normal text-faint">
        To keep a backslash, double it.
      </span>
    </p>
  );
}

function withoutMiddle(text: string): string {
  if (text.length <= 2 * CONTEXT_CHARS) return text;
  return `${text.slice(0, CONTEXT_CHARS)}…${text.slice(-CONTEXT_CHARS)}`;
}
