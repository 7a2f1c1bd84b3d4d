// One run of the user's cluster. It compares the window with the witness after each step. truth.test.ts numbers the properties.

import { sleep } from '../../../engine/client/timer.ts';
import { outagesOf } from '../../../src/analysis/model/cluster-view.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import type { Action } from '../../../src/renderer/model/actions/action.ts';
import { healthOf } from '../../../src/renderer/model/cluster/health.ts';
import type { ConsoleCommand } from '../../../src/shared/console/command.ts';
import { confirmationOf } from '../../../src/shared/console/confirmation.ts';
import { wayOutOf } from '../../../src/shared/way-out.ts';
import { persistentMemoryCluster } from '../backend/memory-launches.ts';
import { HeadlessWindow } from './headless-window.ts';
import { Witness } from './witness.ts';

/** Covers an election and its reports. */
const SETTLE_MS = 500;
/** Covers the reports of a write. */
const REPORT_MS = 300;
/** Covers the slowest fsync that the menus offer. */
const WRITE_MS_MAX = 4500;
/** How long the user waits if the window offers no way out. */
const WAIT_MS = 3000;
const WAY_OUT_STEPS_MAX = 8;
/** These commands take a node away and bring it back, so a quorum before and after does not imply one in between. */
const INTERRUPTING: readonly ConsoleCommand['type'][] = ['restart', 'heal', 'repair', 'reset', 'step'];

export class TruthRun {
  readonly window = new HeadlessWindow();
  readonly #cluster: ReturnType<typeof persistentMemoryCluster>;
  #witness: Witness;
  /** Every write of the witness has succeeded in `term` since this time. */
  #working: { since: number; term: number } | null = null;
  /** The periods in which writes of both the console and the witness failed. */
  #failures: { from: number; to: number }[] = [];
  /** The keys that a dismissed loss may cover. The next successful scan decides. */
  #dismissed = new Set<string>();

  constructor(nodes: number, seed: number) {
    let stored: string | null = null;
    const write = (text: string | null): void => {
      stored = text;
    };
    this.#cluster = persistentMemoryCluster(nodes, { lossMarker: { read: () => stored, write } }, seed);
    this.#witness = new Witness(this.#cluster);
  }

  async launch(lines: readonly string[]): Promise<void> {
    await this.window.open(await this.#cluster.launch());
    for (const line of lines) {
      this.window.assert(1, await this.window.type(line), `"${line}" failed`);
      await this.check();
    }
  }

  async relaunch(): Promise<void> {
    await this.window.close();
    this.#working = null;
    this.#failures = [];
    await this.window.open(await this.#cluster.launch());
  }

  async click(action: Action): Promise<void> {
    const { type } = action.command;
    if (this.window.mode.cluster === 'sandbox') return this.window.click(action);
    await this.#witness.readDisks();
    if (type === 'dismiss' && this.#reportsLoss())
      this.#dismissed = new Set(this.#witness.acknowledged.keys());
    await this.window.click(action);
    if (INTERRUPTING.includes(type)) this.#working = null;
    if (type !== 'reset') return;
    this.#witness = new Witness(this.#cluster);
    this.#failures = [];
    this.#dismissed.clear();
  }

  async writeInConsole(): Promise<void> {
    const from = wallClockMs();
    const [isWritten, term] = await Promise.all([
      this.window.type('set typed 1'),
      this.#witness.write(WRITE_MS_MAX),
    ]);
    if (term === null) this.#working = null;
    if (!isWritten && term === null && this.window.mode.time === 'running')
      this.#failures.push({ from, to: wallClockMs() });
  }

  /** Lets the reports settle, and checks properties 2, 3, 4 and 6. Returns the keys that were found missing. */
  async check(): Promise<string[]> {
    const { window } = this;
    if (window.mode.time === 'stepping') {
      window.checkTexts();
      this.#working = null;
      return [];
    }
    await sleep(SETTLE_MS);
    const wasHealthy = this.#isHealthy();
    const missing = await this.#missingKeys();
    const sentAt = wallClockMs();
    const deadlineMs = this.#working === null ? SETTLE_MS : WRITE_MS_MAX;
    const term = missing === null ? null : await this.#witness.write(deadlineMs);
    if (term !== this.#working?.term) this.#working = term === null ? null : { since: wallClockMs(), term };
    if (wasHealthy) window.assert(2, term !== null, 'Healthy, but a read or write failed');
    if (term !== null) await sleep(REPORT_MS);
    const damage = (await this.#witness.readDisks()).flatMap((disk) => disk.damage);
    window.assert(2, !this.#isHealthy() || damage.length === 0, `Healthy, but a disk is damaged: ${damage}`);
    if (missing?.length) {
      const isGreen = () => this.#isHealthy() || stripOf(window.view)?.tone === 'good';
      window.assert(3, !isGreen(), `a verdict is green, but keys are missing: ${missing}`);
    }
    const isLossTrue = !this.#reportsLoss() || this.#witness.committed.hasLostOne;
    window.assert(3, isLossTrue, 'a loss is reported, but no committed entry is gone');
    this.#checkOutages(sentAt);
    window.checkTexts();
    return missing ?? [];
  }

  /** Property 5. */
  async followWayOut(): Promise<void> {
    const { window } = this;
    while (window.mode.time === 'stepping') {
      const isSandbox = window.mode.cluster === 'sandbox';
      await this.click({
        label: 'Leave',
        command: isSandbox ? { type: 'sandboxClose' } : { type: 'step', isOn: false },
      });
      await this.check();
    }
    let safe = await this.#witness.presentKeys();
    for (let steps = 0; !this.#isHealthy(); steps++) {
      window.assert(5, steps < WAY_OUT_STEPS_MAX, 'the way out does not reach Healthy');
      const [next] = wayOutOf(window.view);
      if (next === undefined) await sleep(WAIT_MS);
      else {
        if (confirmationOf(next.command, window.view) !== null) safe = [];
        await this.click(next);
      }
      const missing = await this.check();
      const lost = missing.filter((key) => safe.includes(key));
      window.assert(5, lost.length === 0, `the way out lost keys without a warning: ${lost}`);
    }
  }

  /** The second half of property 2. The window must show Healthy. */
  async restartAll(how: 'launch' | 'powerCut'): Promise<void> {
    const { window } = this;
    if (how === 'powerCut') await window.type('power-cut all --discard');
    await this.relaunch();
    window.assert(
      2,
      (await this.#witness.write(WRITE_MS_MAX)) !== null,
      'Healthy, but a write failed after a restart',
    );
    const missing = await this.#missingKeys();
    window.assert(2, missing?.length === 0, `Healthy, but a restart lost keys: ${missing}`);
  }

  /** A write shows that the leader accepted writes when it was sent, but not while it waited. */
  #checkOutages(sentAt: number): void {
    const { window } = this;
    const isReported = (from: number, to: number): boolean =>
      outagesOf(window.view).some((outage) => outage.from < to && (outage.to ?? to) > from);
    const result = window.view.faultResult;
    for (const { from, to } of this.#failures) {
      window.assert(4, isReported(from, to), 'writes failed, but no outage is reported');
      if (result === undefined || result.startedAt > from || (result.endedAt ?? to) < to) continue;
      const { kind } = result.verdict.availability;
      window.assert(4, kind === 'gap' || kind === 'unavailable', `writes failed, but the verdict is ${kind}`);
    }
    const from = (this.#working?.since ?? sentAt) + SETTLE_MS;
    if (from < sentAt)
      window.assert(4, !isReported(from, sentAt), 'an outage is reported, but a quorum worked throughout');
  }

  async #missingKeys(): Promise<string[] | null> {
    const missing = await this.#witness.missingKeys();
    if (missing === null) return null;
    for (const key of missing) if (this.#dismissed.has(key)) this.#witness.acknowledged.delete(key);
    this.#dismissed.clear();
    return missing.filter((key) => this.#witness.acknowledged.has(key));
  }

  #isHealthy(): boolean {
    return healthOf(this.window.view).level === 'good';
  }

  #reportsLoss(): boolean {
    const { view } = this.window;
    return view.dataLoss !== undefined || stripOf(view)?.tone === 'loss';
  }
}
