// What clients saw in a chaos run, on its tape: one generation of keys after another, each written in one piece when
// nobody uses its keys any more, so that memory holds only the generations in use.
import type { HistoryEntry } from '../../../src/checkers/linearizability/history.ts';
import type { TapeFile, TapePiece } from '../../../src/cluster/local/recording-file.ts';

export class HistoryFile {
  readonly #tape: TapeFile;
  readonly #generations: { generation: number; piece: TapePiece }[] = [];

  constructor(tape: TapeFile) {
    this.#tape = tape;
  }

  /** `time`: milliseconds since the start of the tape. */
  append(generation: number, entries: readonly HistoryEntry[]): void {
    const piece = this.#tape.append(entries.map(({ time: t, ...entry }) => ({ t, ...entry })));
    if (generation > 0) this.#generations.push({ generation, piece });
  }

  /** Every generation as it was written, one at a time. Rejects when the disk of the run itself has no room. */
  async *blocks(): AsyncGenerator<{ generation: number; entries: HistoryEntry[] }> {
    for (const { generation, piece } of this.#generations) {
      const lines = (await this.#tape.read(piece)).trimEnd().split('\n');
      const entries = lines.map((line) => {
        const { t: time, ...entry } = JSON.parse(line) as HistoryEntry & { t: number };
        return { ...entry, time };
      });
      yield { generation, entries };
    }
  }
}
