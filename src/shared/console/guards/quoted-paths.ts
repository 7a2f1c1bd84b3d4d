// Rejects a Windows path in double quotes if its backslashes would be read as escapes.
import { locatedAt, refuse } from '../arguments.ts';
import { excerpt, spansOf, type Word } from '../line.ts';
import { isGarbledPath } from '../windows-paths.ts';

const FOR_CONTROLS = String.raw`For a tab, a line feed or a carriage return, write \u0009, \u000a or \u000d.`;

export function rejectQuotedPaths(line: string, words: readonly Word[]): void {
  for (const word of words) {
    for (const { start, end } of spansOf(word)) {
      const written = line[start] === '"' ? line.slice(start + 1, end - 1) : '';
      if (!isGarbledPath(written, 'nrtx')) continue;
      const advice = `For the path, write '${excerpt(written)}' in single quotes, or double each backslash.`;
      locatedAt(word, () => refuse(`${cause(written)} ${advice} ${FOR_CONTROLS}`));
    }
  }
}

/** Checks the strings of a valid JSON request or batch. */
export function rejectJsonPaths(json: string): void {
  let start = -1;
  for (const { 0: token, index } of json.matchAll(/\\.|"/g)) {
    if (token !== '"') continue;
    const written = start < 0 ? '' : json.slice(start, index);
    if (isGarbledPath(written, 'bfnrt'))
      refuse(`${cause(written)} For the path, double each backslash. ${FOR_CONTROLS}`);
    start = start < 0 ? index + 1 : -1;
  }
}

function cause(written: string): string {
  return `"${excerpt(written)}" looks like a Windows path, but in double quotes its backslashes start escapes.`;
}
