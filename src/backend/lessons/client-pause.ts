// Pauses a lesson's client while its reader is away, and lets it resume before the lesson's next command.

import { leaderOf } from '../../analysis/model/leader.ts';
import type { LessonCluster, LessonReader } from '../../shared/lessons/run-types.ts';
import type { WriteChecker } from '../clients/write-checker.ts';

/** At pace 1. A fault of an earlier step can prevent all writes. */
const RESUME_MS_MAX = 2000;
/** A chart draws the outage of a fault over the last sample before it. */
const SAMPLES_MIN = 2;
const POLL_MS = 20;

export class ClientPause {
  readonly #writeChecker: WriteChecker;
  /** The Unix time in milliseconds at which the last pause ended, or 0. */
  #resumedAt = 0;

  constructor(writeChecker: WriteChecker) {
    this.#writeChecker = writeChecker;
  }

  /** Returns a reader during whose long stops and stalls the client pauses, unless the lesson is waiting for a write. */
  wrap(reader: LessonReader): LessonReader {
    const pauseDuring = (read: () => void | Promise<void>): Promise<void> =>
      this.#writeChecker.restDuring(read, (isPaused) => {
        if (!isPaused) this.#resumedAt = this.#writeChecker.writesSince;
        reader.noteClientPause?.(isPaused);
      });
    return {
      ...reader,
      stop: (stop) => pauseDuring(() => reader.stop?.(stop)),
      async choose(stall) {
        const choice = reader.choose(stall);
        const needsWrites =
          stall.kind === 'expectations' && stall.unmet.some(({ text }) => /^writes/i.test(text));
        if (!needsWrites) await pauseDuring(async () => void (await choice));
        return choice;
      },
    };
  }

  /** Waits until the charts show the client's writes again, so that a fault is measured from them and not from before the pause. */
  async resumed(cluster: Pick<LessonCluster, 'view' | 'now' | 'wait' | 'pace'>): Promise<void> {
    const resumedAt = this.#resumedAt;
    while (this.#writeChecker.isWriting && cluster.now() < resumedAt + RESUME_MS_MAX * cluster.pace()) {
      const view = cluster.view();
      const isAcknowledged = (this.#writeChecker.lastAcknowledged?.startedAt ?? 0) >= resumedAt;
      const samples = view.samples.filter(({ at, intervalMs }) => at - intervalMs >= resumedAt);
      if (leaderOf(view) === null || (isAcknowledged && samples.length >= SAMPLES_MIN)) return;
      await cluster.wait(POLL_MS);
    }
  }
}
