// Breaks the text of an operation's bar into lines. More lines make a narrower bar, so more operations fit.
import type { LaneOperation } from './lane-model.ts';

export interface BarSegment {
  text: string;
  kind: 'words' | 'note' | 'detail';
}

/** A shorter command stays on one line. */
const WRAPPED_CHARS_MIN = 19;
const CLAUSE_START = / (?=(?:then|else|if|from|TTL|→) )|(?<=;) /g;

export function barLines({ words, note, detail }: LaneOperation, lineCount: number): BarSegment[][] {
  const of = (kind: BarSegment['kind'], text: string | undefined): BarSegment[] =>
    text ? [{ kind, text }] : [];
  if (lineCount === 1) return [[...of('words', words), ...of('note', note), ...of('detail', detail)]];
  // A value stays beside its read, whereas a plain acknowledgement can move.
  const command = words.replace(/ → OK$/, '');
  const ending = [...of('detail', command === words ? undefined : 'OK'), ...of('detail', detail)];
  const notes = of('note', note);
  if (lineCount === 2) return [of('words', command), [...notes, ...ending]];
  const [first, second] = wrapped(command);
  if (second !== undefined) return [of('words', first), of('words', second), [...notes, ...ending]];
  return [of('words', command), notes, ending].filter((line) => line.length > 0);
}

/** Returns the label of a mark that is far from its bar. */
export function markLines({ words, isUnchanged }: LaneOperation, lineCount: number): BarSegment[][] {
  const command: BarSegment = { kind: 'words', text: words };
  const effect: BarSegment = { kind: 'note', text: isUnchanged ? 'changes nothing' : 'takes effect' };
  return lineCount === 1 ? [[command, effect]] : [[command], [effect]];
}

/** Splits a long command at the start of the clause that is nearest to its middle. */
function wrapped(command: string): string[] {
  const distance = (at: number): number => Math.abs(at - command.length / 2);
  const [at] = Array.from(command.matchAll(CLAUSE_START), ({ index }) => index).sort(
    (left, right) => distance(left) - distance(right),
  );
  return at === undefined || command.length < WRAPPED_CHARS_MIN
    ? [command]
    : [command.slice(0, at), command.slice(at + 1)];
}
