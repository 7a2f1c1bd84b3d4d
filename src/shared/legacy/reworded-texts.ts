// The texts of built-in lessons that were reworded without changing the question after them. Stored work identifies a
// question by the text before it, so each earlier wording must still match.
import { textChecksum } from '../lessons/describe-lesson.ts';

const REWORDINGS: readonly (readonly [earlier: string, current: string])[] = [
  [
    'Both clients read 100. The reads added no record to the log.',
    "Both clients read 100. Neither knows of the other's deposit.",
  ],
  [
    'The balance is 110. The condition and the write are in one record.',
    'The balance is 110. The condition and the write are one operation, with one mark.',
  ],
  [
    "Only the links between nodes are delayed, so a client's operations will show the time spent in the cluster.",
    "Only the links between nodes are delayed, so a client's bar will show the round trips plus the nodes' own work. A busy machine adds to that.",
  ],
  [
    'n1 leads. n2 is beside it, Oregon is 60 ms away, and Singapore 200 ms.',
    'n1 leads. A round trip takes 2 × 30 ms to Oregon, and 2 × 100 ms to Singapore.',
  ],
];

const CHECKSUMS = new Map(
  REWORDINGS.map(([earlier, current]) => [textChecksum(earlier), textChecksum(current)]),
);

/** Returns the checksum of the current wording of the text that has this checksum. */
export function currentWording(checksum: string): string {
  return CHECKSUMS.get(checksum) ?? checksum;
}
