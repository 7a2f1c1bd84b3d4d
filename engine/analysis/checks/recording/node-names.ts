// Checks node names against the header. A misspelled name would count as another node and cause a false violation.
import { isNobody } from '../../recording/normalize.ts';
import { NUMBERED, ownNames, type Tape } from '../../recording/reader.ts';
import { quoted, TapeError } from '../../recording/recording-error.ts';

/** Throws a TapeError for the first name that cannot be a node of this recording. */
export function checkNodeNames({ header, lines }: Tape): void {
  const { nodes } = header;
  const isNumbered = ownNames(header).size === 0;
  const accepted = new Set(nodes);
  const byLowerCase = new Map<string, string>();
  const check = (name: string | null | undefined, number: number): void => {
    if (typeof name !== 'string' || accepted.has(name)) return;
    if (nodes.length > 0 && !(isNumbered && NUMBERED.test(name)))
      throw new TapeError(
        number,
        `unknown node ${quoted(name)}; "nodes" in the header lists ${quoted(nodes)}`,
      );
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
