// Detects that a running node has stopped reporting, as after SIGSTOP from a terminal.
import { wallClockMs } from './wall-clock.ts';

const TICK_MS = 250;
/** Three seconds. A node reports at least twice per second, also when it is idle, slowed or in step mode. */
const SILENT_TICKS = 12;

/**
 * Counts timer ticks instead of elapsed time. A suspend or stall of this process is therefore a single tick, and the
 * reports that arrived meanwhile are read before the next one.
 */
export class SilenceWatch {
  readonly #onSilent: (since: number) => void;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(onSilent: (since: number) => void) {
    this.#onSilent = onSilent;
  }

  /** Counts the silence from now. */
  restart(): void {
    this.stop();
    this.#wait(SILENT_TICKS, wallClockMs());
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  #wait(ticks: number, since: number): void {
    if (ticks === 0) this.#onSilent(since);
    else this.#timer = setTimeout(() => this.#wait(ticks - 1, since), TICK_MS);
  }
}
