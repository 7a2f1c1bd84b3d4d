// Recognizes files that are passed in place of a recording, and names the command that reads them.

const CHECK = 'Check it with "quorumlab check"';

const OTHER_FILES: readonly (readonly [signs: readonly RegExp[], advice: string])[] = [
  [[/^<!doctype html/i], 'an HTML page; open it in a browser or drop it on the panel'],
  [[/"format"\s*:\s*"quorumlab-backup"/], 'a backup, not a recording. Load it with "quorumlab restore"'],
  [[/:type\s+:(?:invoke|ok|fail|info)\b/], `a Jepsen history, not a recording. ${CHECK}`],
  [[/\d\s+:invoke\s+:\w/], `a Jepsen log, not a recording. ${CHECK}`],
  [[/"process"\s*:/, /"type"\s*:\s*":?(?:invoke|ok|fail|info)"/], `a history, not a recording. ${CHECK}`],
  [[/^\{\s*"key"\s*:/, /"value"\s*:/], 'a list of keys, not a recording. Load it with "quorumlab bulk-set"'],
  [[/^steps:/], 'a lesson, not a recording. Run it with "quorumlab lesson"'],
];

/** The start of a line is enough to recognize a file. */
const SAMPLE_CHARACTERS = 2000;

/** `row`: a line before any header. Returns null if it does not identify the file. */
export function describeOtherFile(row: string): string | null {
  const sample = row.slice(0, SAMPLE_CHARACTERS);
  const found = OTHER_FILES.find(([signs]) => signs.every((sign) => sign.test(sample)));
  return found === undefined ? null : `the file is ${found[1]}`;
}
