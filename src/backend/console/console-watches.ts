// Runs the console's `watch` commands, and turns their events into lines.

import type { Client } from '../../../engine/client/client-api.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { sleep, type Timer } from '../../../engine/client/timer.ts';
import type { Watch, WatchEvent } from '../../../engine/client/watch.ts';
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { counted } from '../../analysis/model/counted.ts';
import { APP_PREFIX } from '../../shared/app-prefix.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { shownKey, shownValue } from '../../shared/console/quoting.ts';
import type { ActiveWatch } from '../../shared/contract.ts';

export const WATCHES_MAX = 8;
/** The number of lines that one watch sends to the window in one step. Further lines wait. */
const STEP_LINES_MAX = 200;
/** A watch ends if a new revision arrives while this many lines are waiting. */
const WAITING_LINES_MAX = 10_000;
const STEP_MS = 100;
const VALUE_CHARS_MAX = 200;
/** The command replies after this time even if no node serves the watch yet. The watch begins later. */
const START_MS_MAX = 2000;

export interface ConsoleWatchesOptions {
  client: () => Client;
  onLines: (watchId: number, lines: readonly ConsoleLine[], ended: boolean) => void;
}

interface Running {
  watch: Watch;
  subject: string;
  sent: ActiveWatch['sent'];
  waiting: ConsoleLine[];
  /** Set when no more events arrive. The last waiting line then states why. */
  hasEnded: boolean;
  timer: Timer | null;
}

export class ConsoleWatches {
  readonly #options: ConsoleWatchesOptions;
  readonly #running = new Map<number, Running>();
  #nextId = 1;

  constructor(options: ConsoleWatchesOptions) {
    this.#options = options;
  }

  /** `from`: the first revision that is told; null while no node has taken the watch. */
  async begin(
    command: Extract<ConsoleCommand, { type: 'watch' }>,
  ): Promise<{ watchId: number; from: number | null }> {
    if (this.#running.size >= WATCHES_MAX) {
      throw new Error(
        `The limit of ${WATCHES_MAX} watches is reached. Run "unwatch ID" to stop one, or "unwatch" to stop all.`,
      );
    }
    const { prefix, key, fromRevision } = command;
    const watch = this.#options.client().watch({
      prefix: prefix ?? undefined,
      key: key ?? undefined,
      fromRevision: fromRevision ?? undefined,
    });
    const watchId = this.#nextId++;
    const running: Running = {
      watch,
      subject: subjectOf(command),
      sent: null,
      waiting: [],
      hasEnded: false,
      timer: null,
    };
    this.#running.set(watchId, running);
    try {
      const from = await Promise.race([watch.started, sleep(START_MS_MAX, { ref: false }).then(() => null)]);
      if (from === null) this.#tellStart(watchId, watch);
      void this.#read(watchId, running, prefix === null && key === null);
      return { watchId, from };
    } catch (error) {
      this.#running.delete(watchId);
      watch.close();
      const isClosed = error instanceof ClientError && error.code === 'CLOSED';
      throw isClosed ? new Error('The watch was canceled before it started.') : error;
    }
  }

  list(): ActiveWatch[] {
    return Array.from(this.#running, ([watchId, { subject, sent }]) => ({ watchId, subject, sent }));
  }

  /** Returns an ID under which a pending request reports its result. */
  reserveId(): number {
    return this.#nextId++;
  }

  /** Resolves to how many have ended. */
  end(watchId: number | null): number {
    if (watchId !== null && !this.#running.has(watchId)) {
      const there = [...this.#running.keys()];
      const known = there.length === 0 ? 'no watch is active' : `the active watches are ${there.join(', ')}`;
      throw new Error(`There is no watch ${watchId}: ${known}.`);
    }
    const ids = watchId === null ? [...this.#running.keys()] : [watchId];
    for (const id of ids) {
      const running = this.#running.get(id);
      running?.watch.close();
      // The user has asked to stop, so the waiting lines are not spread over further steps.
      if (running?.waiting.length) this.#flush(id, running, running.waiting.length);
    }
    return ids.length;
  }

  #tellStart(watchId: number, watch: Watch): void {
    const tell = (from: number) =>
      this.#options.onLines(watchId, [{ tone: 'note', text: `Watching from revision ${from}` }], false);
    // Why it ended before is told with its end.
    watch.started.then(tell, () => undefined);
  }

  async #read(watchId: number, running: Running, hidesAppKeys: boolean): Promise<void> {
    const { watch, waiting } = running;
    let last: ConsoleLine = { tone: 'note', text: 'The watch has ended' };
    try {
      for await (const event of watch) {
        if (hidesAppKeys && typeof event.key === 'string' && event.key.startsWith(APP_PREFIX)) continue;
        // A revision is never split, so a resumed watch neither repeats nor skips an event.
        if (waiting.length >= WAITING_LINES_MAX && event.revision !== waiting.at(-1)?.revision) {
          last = fellBehind(event.revision);
          break;
        }
        const { revision, more } = event;
        waiting.push({ tone: 'table', text: eventText(event), revision, ...(more && { more }) });
        this.#schedule(watchId, running);
      }
    } catch (error) {
      const text = error instanceof Error ? error.message : String(error);
      last = { tone: 'error', text: `The watch has ended: ${text}` };
    }
    watch.close();
    waiting.push(last);
    running.hasEnded = true;
    this.#flush(watchId, running, STEP_LINES_MAX);
  }

  #schedule(watchId: number, running: Running): void {
    running.timer ??= setTimeout(() => this.#flush(watchId, running, STEP_LINES_MAX), STEP_MS);
  }

  #flush(watchId: number, running: Running, linesMax: number): void {
    if (running.timer !== null) clearTimeout(running.timer);
    running.timer = null;
    const lines = running.waiting.splice(0, linesMax);
    for (const { revision } of lines)
      if (revision !== undefined) running.sent = { from: running.sent?.from ?? revision, to: revision };
    const isLast = running.hasEnded && running.waiting.length === 0;
    if (isLast) this.#running.delete(watchId);
    else if (running.waiting.length > 0) this.#schedule(watchId, running);
    this.#options.onLines(watchId, lines, isLast);
  }
}

/** Describes the keys of a watch. */
export function subjectOf({ key, prefix }: Extract<ConsoleCommand, { type: 'watch' }>): string {
  return key ?? (prefix === null ? `every key except ${APP_PREFIX}*` : `${prefix}*`);
}

function fellBehind(revision: number): ConsoleLine {
  const text = `The watch has ended because the console fell ${counted(WAITING_LINES_MAX, 'event')} behind. To resume, run it again with --from ${revision}.`;
  return { tone: 'error', text };
}

function eventText({ type, key, value, revision, expiresAt, expired }: WatchEvent): string {
  const at = `@${revision}`.padEnd(8);
  if (type === 'flush') return `${at}  flush   all keys deleted`;
  if (type === 'delete') return `${at}  delete  ${shownKey(key)}${expired ? '  (expired)' : ''}`;
  const text = shownValue(value);
  const shown = shortened(text, VALUE_CHARS_MAX);
  const end =
    expiresAt === null
      ? ''
      : `  expires ${new Date(expiresAt).toISOString().replace('T', ' ').slice(0, -5)} UTC`;
  return `${at}  put     ${shownKey(key)}  ${shown}${end}`;
}
