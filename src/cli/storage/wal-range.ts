// Parses and prints the range of entries that a repair would lose: `41..97`, with both ends.
import { InvalidArgumentError } from 'commander';
import { shellWord } from '../../../engine/protocol/bytes/shell-word.ts';

/** `to` is the first index after the range. */
export interface HalfOpenRange {
  from: number;
  to: number;
}

export function indexRange({ from, to }: HalfOpenRange): string {
  return `${from}..${to - 1}`;
}

/** Throws InvalidArgumentError for anything but `first..last`. */
export function parseIndexRange(text: string): HalfOpenRange {
  const [, first, last] = /^(\d{1,15})\.\.(\d{1,15})$/.exec(text) ?? [];
  if (first === undefined || last === undefined || Number(first) < 1 || Number(first) > Number(last))
    throw new InvalidArgumentError('Expected first..last, such as 41..97.');
  return { from: Number(first), to: Number(last) + 1 };
}

/** The command that the user can copy, with the folder in quotes if the shell needs them. */
export function repairCommand(folder: string, lost?: HalfOpenRange): string {
  return `quorumlab wal repair ${shellWord(folder, process.platform === 'win32')}${lost === undefined ? '' : ` --accept-loss-of ${indexRange(lost)}`}`;
}
