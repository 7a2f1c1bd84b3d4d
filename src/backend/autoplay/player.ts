// Plays lessons in an endless loop. It acts as the reader of the lesson runner, and gives each lesson a new cluster, so
// that no state that a visitor leaves behind can affect the next lesson.
import { sleep } from '../../../engine/client/timer.ts';
import type { LessonStall, LessonView } from '../../analysis/model/lesson-view.ts';
import { type AutoplayState, IDLE_MS } from '../../shared/autoplay.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import type { PanelHost } from '../cluster-backend.ts';
import type { HostSwitch } from '../host-switch.ts';
import type { Playlist, PlaylistEntry } from './playlist.ts';
import { readingTimeMs } from './reading-time.ts';
import { Tally } from './tally.ts';

const TICK_MS = 200;
/** A step that runs longer counts as failed. */
const STEP_MS_MAX = 5 * 60_000;
/** How long a cluster may take to recover, so that its writes can be read back. */
const RECOVERY_MS_MAX = 15_000;
/** The delay after a failure, which limits the rate at which processes are started. */
const RETRY_MS = 3000;

export interface PlayerOptions {
  playlist: Playlist;
  /** Its current backend is a new cluster for the first lesson. */
  shown: HostSwitch<PanelHost>;
  openCluster: (lesson: Lesson) => Promise<PanelHost>;
  onFailure: (text: string) => void;
}

export class Player {
  readonly #options: PlayerOptions;
  readonly #tally = new Tally();
  readonly #stopping = new AbortController();
  /** By `performance.now()`. Null while autoplay is not paused. */
  #resumesAt: number | null = null;
  /** Whether a visitor has used the cluster, so that the lesson's texts and expectations may no longer hold. */
  #isChanged = false;
  #loops = 0;
  #failedSteps = 0;

  constructor(options: PlayerOptions) {
    this.#options = options;
  }

  get state(): AutoplayState {
    return {
      resumesInMs: this.#resumesAt === null ? null : Math.max(0, this.#resumesAt - performance.now()),
      isChanged: this.#isChanged,
      loops: this.#loops,
      failedSteps: this.#failedSteps,
      tally: this.#tally.totals,
    };
  }

  /** Resolves when the first lesson has started. */
  async start(): Promise<void> {
    const { playlist, shown } = this.#options;
    await this.#begin(playlist[0], shown.current);
    void this.#loop();
  }

  pause({ isChange = false } = {}): void {
    this.#resumesAt = performance.now() + IDLE_MS;
    this.#isChanged ||= isChange;
  }

  stop(): void {
    this.#stopping.abort();
  }

  async #loop(): Promise<void> {
    const { playlist, onFailure } = this.#options;
    for (let count = 0; !this.#stopping.signal.aborted; count += 1) {
      const position = count % playlist.length;
      const entry = playlist[position] ?? playlist[0];
      try {
        if (count > 0) await this.#replaceCluster(entry);
        await this.#play();
      } catch (error) {
        if (this.#stopping.signal.aborted) return;
        this.#failedSteps += 1;
        onFailure(`Autoplay skipped the rest of "${entry.lesson.title}": ${(error as Error).message}`);
        await sleep(RETRY_MS, { ref: false });
      }
      if (position === playlist.length - 1) this.#loops += 1;
    }
  }

  /** Resolves at the end of the lesson, or when a visitor who has changed the cluster is idle. Rejects if a step fails. */
  async #play(): Promise<void> {
    const host = this.#options.shown.current;
    let shownStop = '';
    let shownSince = 0;
    for (;;) {
      await this.#tick();
      const wasPaused = await this.#waitUntilIdle();
      const { lesson } = host.observers.recorder.view();
      if (this.#isChanged || lesson?.stop === undefined) return;
      if (wasPaused) {
        // The windows discard what the visitor has opened or typed.
        this.#options.shown.show(host);
        shownStop = '';
      }
      const { number, prompt } = lesson.stop;
      // At its last stop, a lesson reads its writes back before it has a result.
      const isRunning = prompt.kind === 'running' || (prompt.kind === 'end' && lesson.ended === null);
      const stop = `${number} ${prompt.kind} ${lesson.waitsFor} ${isRunning}`;
      if (stop !== shownStop) shownSince = performance.now();
      shownStop = stop;
      const shownMs = performance.now() - shownSince;
      const failure = failureOf(lesson, shownMs);
      if (failure !== null) throw new Error(`step ${lesson.step} failed: ${failure}`);
      if (isRunning || shownMs < readingTimeMs(lesson.stop, lesson.ended?.tally, !!host.info.isSandbox))
        continue;
      if (prompt.kind === 'end') return;
      if (prompt.kind === 'challenge' && prompt.solvedBy === null) await host.call('lesson:solve', undefined);
      else await host.call('lesson:next', { choice: 'skip' });
    }
  }

  async #replaceCluster(entry: PlaylistEntry): Promise<void> {
    const { shown, openCluster } = this.#options;
    const previous = shown.current;
    const next = await openCluster(entry.lesson);
    try {
      do await this.#verifyWrites(previous);
      while (await this.#waitUntilIdle());
      await this.#begin(entry, next);
      shown.show(next);
    } finally {
      await (shown.current === next ? previous : next).close();
    }
  }

  async #begin({ text }: PlaylistEntry, host: PanelHost): Promise<void> {
    await host.call('lesson:start', { text });
    // Passes the notice that lists the commands of a lesson file.
    await host.call('lesson:next', {});
    this.#tally.follow(host.observers);
    this.#isChanged = false;
  }

  /** Heals the cluster and waits for the result, because lost writes can be found only when the nodes run again. */
  async #verifyWrites(host: PanelHost): Promise<void> {
    const isConcluded = (): boolean => {
      const result = host.observers.recorder.view().faultResult;
      return result === undefined || result.verification !== undefined;
    };
    if (this.#resumesAt !== null || isConcluded()) return;
    // A failure leaves the incident unverified, which the tally reports.
    host.call('command', { command: { type: 'heal', repair: true }, confirmed: true }).catch(() => {});
    const endsAt = performance.now() + RECOVERY_MS_MAX;
    while (!isConcluded() && performance.now() < endsAt) await this.#tick();
  }

  /** Resolves to whether autoplay was paused. */
  async #waitUntilIdle(): Promise<boolean> {
    if (this.#resumesAt === null) return false;
    while (performance.now() < this.#resumesAt) await this.#tick();
    this.#resumesAt = null;
    return true;
  }

  async #tick(): Promise<void> {
    await sleep(TICK_MS, { ref: false });
    this.#stopping.signal.throwIfAborted();
  }
}

/** Returns why the lesson cannot continue, or null. `shownMs` is the time since it reached its current state. */
function failureOf({ stall, ended }: LessonView, shownMs: number): string | null {
  if (stall !== undefined) return stallText(stall);
  if (ended?.held === false) return ended.why ?? 'a check did not hold';
  return shownMs > STEP_MS_MAX ? `it did not finish within ${STEP_MS_MAX / 1000} s` : null;
}

function stallText(stall: LessonStall): string {
  if (stall.kind === 'start') return 'the cluster did not become ready';
  if (stall.kind === 'command') return `${stall.line}: ${stall.error}`;
  if (stall.kind === 'hidden') return 'a hidden step did not finish';
  return stall.unmet.map(({ text, instead }) => `expected "${text}", but ${instead}`).join('; ');
}
