// Rejects two spellings of one node name, which would count as two nodes and cause a false violation.
import { isNobody } from '../../recording/normalize.ts';
import type { Tape } from '../../recording/reader.ts';
import { quoted, TapeError } from '../../recording/recording-error.ts';

/** Throws a TapeError for the first name that cannot be a node of this recording. */
export function checkNodeNames({ header, lines }: Tape): void {
  const { nodes } = header;
  const accepted = new Set(nodes);
  const byLowerCase = new Map(nodes.map((name) => [name.trim().toLowerCase(), name]));
  const check = (name: string | null | undefined, number: number): void => {
    if (typeof name !== 'string' || accepted.has(name)) return;
    const other = byLowerCase.get(name.trim().toLowerCase());
    if (other !== undefined)
      throw new TapeError(
        number,
        `the node names ${quoted(other)} and ${quoted(name)} differ only in case or spaces; use one spelling, or list both in "nodes" in the header`,
      );
    byLowerCase.set(name.trim().toLowerCase(), name);
    accepted.add(name);
  };
  for (const { number, line } of lines) {
    if (line.process !== undefined) continue;
    const { n, vote, send, to, voters = [] } = line;
    if (typeof vote === 'string' && isNobody(vote, nodes))
      throw new TapeError(number, `invalid "vote" ${quoted(vote)}; use null if the node has not voted`);
    for (const name of [n, vote, send === undefined ? null : to, ...voters]) check(name, number);
  }
}
