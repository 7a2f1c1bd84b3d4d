// Rejects two spellings of one node name, which would count as two nodes and cause a false violation.
import { isNobody } from '../../analysis/recording/normalize.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { quoted, TapeError } from '../../analysis/recording/recording-error.ts';

export class NodeNames {
  readonly #listed: readonly string[];
  readonly #accepted: Set<string>;
  readonly #byLowerCase: Map<string, string>;

  /** `listed`: the nodes of the header. */
  constructor(listed: readonly string[]) {
    this.#listed = listed;
    this.#accepted = new Set(listed);
    this.#byLowerCase = new Map(listed.map((name) => [name.trim().toLowerCase(), name]));
  }

  /** Throws a TapeError if the line has a name that cannot be a node of this recording. */
  check({ number, line }: NumberedLine): void {
    if (line.process !== undefined) return;
    const { n, vote, send, to, voters = [] } = line;
    if (typeof vote === 'string' && isNobody(vote, this.#listed))
      throw new TapeError(number, `invalid "vote" ${quoted(vote)}; use null if the node has not voted`);
    for (const name of [n, vote, send === undefined ? null : to, ...voters])
      if (typeof name === 'string' && !this.#accepted.has(name)) this.#accept(name, number);
  }

  #accept(name: string, number: number): void {
    const other = this.#byLowerCase.get(name.trim().toLowerCase());
    if (other !== undefined)
      throw new TapeError(
        number,
        `the node names ${quoted(other)} and ${quoted(name)} differ only in case or spaces; use one spelling, or list both in "nodes" in the header`,
      );
    this.#byLowerCase.set(name.trim().toLowerCase(), name);
    this.#accepted.add(name);
  }
}
