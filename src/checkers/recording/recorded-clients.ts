// Judges the clients of a recording while it is opened. The checker needs all their lines at once and nobody likes to wait, so it
// takes only so many; `quorumlab recording check` takes any number.

import type { TapeHeader, TapeLine } from '../../analysis/model/recording-line.ts';
import { TapeError } from '../../analysis/recording/parse-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { type ClientsJudgement, judgeClients } from './clients.ts';

const LINES_MAX = 60_000;
/** Steps of the search: some tenths of a second. */
const BUDGET = 1_000_000;

export interface ClientsVerdict extends Omit<ClientsJudgement, 'finding'> {
  /** Of a violation: all lines of clients, in which its calls say `witness`, and between which times they are. */
  shown: { lines: readonly TapeLine[]; from: number; to: number } | null;
}

export class RecordedClients {
  #lines: NumberedLine[] = [];
  #count = 0;

  add(numbered: NumberedLine): void {
    const { process, dropped, n } = numbered.line;
    if (process === undefined && (dropped === undefined || n !== undefined)) return;
    if (++this.#count <= LINES_MAX) this.#lines.push(numbered);
    else this.#lines = [];
  }

  verdict(header: TapeHeader): ClientsVerdict {
    if (this.#count > LINES_MAX)
      return undecided(`it has more than ${LINES_MAX.toLocaleString('en-US')} lines`);
    const lines = this.#lines.toSorted((left, right) => left.line.t - right.line.t);
    try {
      const { finding, ...judgement } = judgeClients({ header, lines }, { budget: BUDGET });
      return { ...judgement, shown: finding && shownIn(lines, new Set(finding.witnesses)) };
    } catch (error) {
      if (!(error instanceof TapeError)) throw error;
      return undecided(error.message);
    }
  }
}

function undecided(reason: string): ClientsVerdict {
  return { result: 'undecided', operations: 0, reason, shown: null };
}

function shownIn(all: readonly NumberedLine[], witnesses: ReadonlySet<number>): ClientsVerdict['shown'] {
  const times = all.flatMap(({ number, line }) => (witnesses.has(number) ? line.t : []));
  const lines = all
    .filter(({ line }) => line.process !== undefined)
    .map(({ number, line }) => (witnesses.has(number) ? { ...line, witness: true } : line));
  return { lines, from: times[0] ?? 0, to: times.at(-1) ?? 0 };
}
