// One run of the user's cluster. It compares the window with the witness after each step. truth.slow.test.ts numbers the properties.

import { sleep } from '../../../engine/client/timer.ts';
import { assess, lossIn } from '../../../src/analysis/model/assessment.ts';
import { type ClusterView, paceOf, timingOf } from '../../../src/analysis/model/cluster-view.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import {
  replayStripOf,
  type StripContent,
  stripOf,
} from '../../../src/renderer/features/results/strip-content.ts';
import type { Action } from '../../../src/renderer/model/actions/action.ts';
import { healthOf } from '../../../src/renderer/model/cluster/health.ts';
import type { ConsoleCommand } from '../../../src/shared/console/command.ts';
import { confirmationOf } from '../../../src/shared/console/confirmation.ts';
import type { CallArgument } from '../../../src/shared/contract.ts';
import { wayOutOf } from '../../../src/shared/way-out.ts';
import { persistentMemoryCluster } from '../backend/memory-launches.ts';
import { checkChosenEntry, falseClaims } from './damage-claims.ts';
import { type Delivery, deliver } from './delivery.ts';
import { commandOf, HeadlessWindow } from './headless-window.ts';
import { contradictions, contradictionsOfOneFault } from './line-claims.ts';
import { NetworkFaults } from './network-faults.ts';
import { observedDial } from './observed-dial.ts';
import { OutageBounds } from './outage-bounds.ts';
import { type OutsideFault, OutsideFaults } from './outside-faults.ts';
import { StoryClaims } from './story-claims.ts';
import { Witness } from './witness.ts';

/** Covers an election and its reports. */
const SETTLE_MS = 500;
/** Covers the reports of a write. */
const REPORT_MS = 300;
/** Covers the slowest fsync that the menus offer. */
const WRITE_MS_MAX = 4500;
/** How long the user waits if the window offers no way out. */
const WAIT_MS = 3000;
/** The pause between the writes of a steady client. */
const WRITE_PAUSE_MS = 250;
/** Slow delays each message by this time, multiplied by its factor. */
const MESSAGE_MS = 20;
/** Covers a fault, its late reports, the election and the read-back. */
const INCIDENT_MS = 2000;
const WAY_OUT_STEPS_MAX = 8;
/** These commands can end a brief loss of the quorum, so a quorum before and after does not imply one in between. */
const INTERRUPTING: readonly ConsoleCommand['type'][] = [
  'restart',
  'heal',
  'healLinks',
  'repair',
  'reset',
  'step',
  'timing',
  'pace',
];

/** The commands that destroy data, and their rows in Events. */
const OWN_ROWS = { repair: /^Merged the logs/, wipe: /^Wiped/ };

/** The app's thresholds, scaled down to the memory host's segments of 16 KiB. */
const SMALL_LOG = { snapshotLogBytes: 8192, snapshotLogBytesMax: 8192, snapshotTrailingBytes: 6144 };
const AGING_ROUNDS_MAX = 20;

export class TruthRun {
  readonly window = new HeadlessWindow();
  readonly outside = new OutsideFaults();
  readonly #cluster: ReturnType<typeof persistentMemoryCluster>;
  readonly #network = new NetworkFaults();
  readonly #story = new StoryClaims();
  #delivery: Delivery | null = null;
  #witness: Witness;
  #outages = new OutageBounds();
  /** The cluster worked with undamaged disks at `since`, and the witness has found no further loss. */
  #intact: { since: number; losses: number } | null = null;
  /** A warning covers lost writes until the cluster is Healthy again. */
  #healthyAt = 0;
  /** A warning covers a cluster that cannot start only until the next successful write. */
  #workedAt = 0;
  /** The keys that a dismissed loss may cover. The next successful scan decides. */
  #dismissed = new Set<string>();

  constructor(nodes: number, seed: number, hasSmallLog: boolean, allowsSessionDelay = false) {
    let stored: string | null = null;
    const write = (text: string | null): void => {
      stored = text;
    };
    const dial = observedDial(
      (address, listener) => this.#cluster.dial(address, listener),
      () => this.#outages,
      allowsSessionDelay,
    );
    this.#cluster = persistentMemoryCluster(nodes, { dial, lossMarker: { read: () => stored, write } }, seed);
    this.#witness = new Witness(this.#cluster, () => this.#messageDelayMs());
    this.window.onView((view) => this.#outages.observe(view));
    const { launcher } = this.#cluster;
    const { launch } = launcher;
    launcher.launch = ({ settings, listener, ...request }) => {
      this.#witness.recordStart(settings.nodeId);
      const process = launch({
        ...request,
        settings: { ...settings, ...(hasSmallLog && SMALL_LOG) },
        listener: this.#network.observe(
          settings.nodeId,
          this.#story.observe(
            settings.nodeId,
            deliver(listener, () => this.#delivery),
          ),
        ),
      });
      return this.outside.add(settings.nodeId, process);
    };
  }

  async launch(): Promise<void> {
    await this.window.open(await this.#cluster.launch());
  }

  /** Gives the cluster earlier terms, a changed membership, snapshots, deleted segments and a relaunch. */
  async age(seed: number): Promise<void> {
    const { window } = this;
    // Typed steps name the first nodes, so these stay in most plans.
    const removed = window.view.nodes.length + (seed % 3 === 0 ? 0 : 1);
    await this.setUp(['set old 1', 'restart leader', 'member add', `member remove n${removed}`]);
    for (let rounds = 0; (await this.#witness.readDisks()).some(({ written }) => written.has(1)); rounds++) {
      if (rounds === AGING_ROUNDS_MAX) throw new Error('A node has not deleted its first segment.');
      await this.growLog(10 + (seed % 7));
      await sleep(REPORT_MS);
    }
    await this.relaunch();
  }

  /** Stops at the first write that fails. */
  async growLog(entries: number): Promise<void> {
    for (let written = 0; written < entries; written++)
      if ((await this.#witness.write(WRITE_MS_MAX, 'x'.repeat(700))) === null) return;
  }

  async setUp(lines: readonly string[]): Promise<void> {
    for (const line of lines) {
      this.window.assert(1, await this.window.type(line), `"${line}" failed`);
      await this.check();
    }
  }

  async relaunch(): Promise<void> {
    await this.window.close();
    this.#outages = new OutageBounds();
    this.#network.clear();
    this.#story.restart();
    // Closing the app asks nothing, so the warning about the damage must suffice.
    this.#workedAt = this.#healthyAt;
    await this.window.open(await this.#cluster.launch());
  }

  click(action: Action): Promise<void> {
    return this.#perform(action.command, () => this.window.click(action).then(() => true));
  }

  type(line: string): Promise<void> {
    return this.#perform(commandOf(line), () => this.window.type(line));
  }

  /** Clicks a fault, and checks property 13 at every moment, live and in a replay. With Load off, it types one write. */
  async clickAndReplay(action: Action, delivery: Delivery): Promise<void> {
    const { window } = this;
    const before = { ...window.view, at: wallClockMs() };
    const found = new Set<string>();
    const check = (view: ClusterView, strip: StripContent, mode: string): void => {
      for (const claim of contradictionsOfOneFault(view, strip, before))
        found.add(`${mode}: ${claim}: ${strip.headline}`);
    };
    await sleep(1);
    this.#delivery = delivery;
    const stopChecking = window.onView((view) => check(view, stripOf(view), 'live'));
    await this.click(action);
    await sleep(INCIDENT_MS);
    if (!before.workload.running) {
      await this.writeInConsole();
      await sleep(INCIDENT_MS);
    }
    stopChecking();
    this.#delivery = null;
    const playback = await window.playback(before.at);
    const moments = new Set(playback.between(before.at, playback.to).map(({ at }) => at));
    for (const at of moments) {
      const view = playback.viewAt(at);
      check(view, replayStripOf(view, at), 'replay');
    }
    window.assert(13, moments.size > 10 && stripOf(window.view).kind === 'fault', 'no incident was replayed');
    window.assert(13, found.size === 0, [...found].join('\n'));
  }

  strikeFromOutside(fault: OutsideFault, nodeIds: readonly number[]): Promise<void> {
    this.#outages.interrupt();
    // The app cannot warn before an outside kill, so its warning about the damage still counts.
    if (fault === 'kill') this.#workedAt = this.#healthyAt;
    return this.outside.strike(this.window, fault, nodeIds);
  }

  /** Starts a lesson, closes it or the app after `stops` stops, and checks property 12. */
  async runLesson(
    request: CallArgument<'lesson:start'>,
    stops: number,
    end: 'close' | 'quit',
  ): Promise<void> {
    const { window } = this;
    const { clusterId } = this.#cluster.folder;
    const safe = await this.#witness.presentKeys();
    const isDamaged = (await this.#witness.readDisks()).some(({ damage }) => damage.length > 0);
    await window.startLesson(request, stops);
    const isOnOwn = window.view.clusterId === clusterId && !window.view.lesson?.ended?.why;
    if (isOnOwn) {
      this.#outages.interrupt();
      this.#network.clear();
    }
    if (end === 'close') {
      await window.closeLesson();
      window.assert(
        12,
        window.view.clusterId === clusterId,
        "the window did not return to the user's cluster",
      );
      const lost = (await this.check()).filter((key) => safe.includes(key));
      window.assert(12, lost.length === 0, `the lesson lost keys: ${lost}`);
    } else await this.relaunch();
    window.assert(12, !isOnOwn || ('text' in request && !isDamaged), "the lesson ran on the user's cluster");
  }

  async #perform(command: ConsoleCommand, send: () => Promise<boolean>): Promise<void> {
    const { type } = command;
    if (this.window.mode.cluster === 'sandbox') return void (await send());
    const disks = await this.#witness.readDisks();
    if (type === 'dismiss' && this.#reportsLoss())
      this.#dismissed = new Set(this.#witness.acknowledged.keys());
    const sentAt = wallClockMs();
    const { view } = this.window;
    const isDone = await send();
    this.#network.performed(command, isDone, view);
    if (type === 'corrupt' && command.index === null)
      checkChosenEntry(this.window, sentAt, disks, await this.#witness.readDisks());
    if (isDone && type in OWN_ROWS) this.#story.expectRow(OWN_ROWS[type], sentAt);
    if (type === 'reset') this.#story.restart();
    if (INTERRUPTING.includes(type)) this.#outages.interrupt();
    if (type !== 'reset' || !isDone) return;
    this.window.assert(10, this.window.warnedAt >= sentAt, 'all data was deleted without a warning');
    this.#witness = new Witness(this.#cluster, () => this.#messageDelayMs());
    this.#outages = new OutageBounds();
    this.#intact = null;
    this.#dismissed.clear();
  }

  /** Writes once, and then steadily until `durationMs` has passed. */
  async writeInConsole(durationMs = 0): Promise<void> {
    const { window } = this;
    const deadline = wallClockMs() + durationMs;
    if (window.mode.time !== 'running') return void (await window.type('set typed 1'));
    do {
      await this.#outages.follow(window, window.execute('set typed 1'), this.#messageDelayMs());
      await sleep(WRITE_PAUSE_MS);
    } while (wallClockMs() < deadline);
  }

  /** Lets the reports settle, and checks all properties but 1, 5 and 12. Returns the keys that were found missing. */
  async check(): Promise<string[]> {
    const { window } = this;
    if (window.mode.time === 'stepping') {
      window.checkTexts();
      this.#outages.interrupt();
      return [];
    }
    await sleep(SETTLE_MS);
    this.#network.check(window);
    this.outside.check(window);
    await this.#checkDamage();
    const wasHealthy = this.#isHealthy();
    const wasBlocked = this.#isBlocked();
    const missing = await this.#missingKeys();
    const sentAt = wallClockMs();
    const deadlineMs = this.#outages.isWorking ? WRITE_MS_MAX : SETTLE_MS;
    const term = missing === null ? null : await this.#witness.write(deadlineMs);
    if (term === null) this.#outages.interrupt();
    else this.#outages.succeeded(sentAt, term);
    if (wasHealthy) window.assert(2, term !== null, 'Healthy, but a read or write failed');
    if (term !== null) {
      // The app's own write can be one round trip behind.
      await sleep(REPORT_MS + 2 * this.#messageDelayMs());
      window.assert(
        7,
        !wasBlocked || !this.#isBlocked(this.#outages.mustHaveRecovered),
        'the cluster is shown as blocked, but a write succeeded',
      );
      this.#workedAt = sentAt;
    } else if (assess(window.view).needsRepair)
      window.assert(10, window.warnedAt >= this.#workedAt, 'the cluster needs Repair without a warning');
    const disks = await this.#witness.readDisks();
    const damage = disks.flatMap((disk) => disk.damage);
    const untrue = this.#story.check(window.view, disks, term);
    window.assert(16, untrue.length === 0, untrue.join('\n'));
    window.assert(2, !this.#isHealthy() || damage.length === 0, `Healthy, but a disk is damaged: ${damage}`);
    if (missing?.length) {
      const isGreen = () => this.#isHealthy() || stripOf(window.view)?.tone === 'good';
      window.assert(3, !isGreen(), `a verdict is green, but keys are missing: ${missing}`);
      window.assert(10, window.warnedAt >= this.#healthyAt, `keys are missing without a warning: ${missing}`);
    }
    if (term !== null && this.#isHealthy()) this.#healthyAt = sentAt;
    this.#checkLoss(term !== null && damage.length === 0);
    this.#outages.check(window);
    const claims = contradictions(window.view, stripOf(window.view));
    window.assert(13, claims.length === 0, claims.join());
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
      (await this.#witness.write(WRITE_MS_MAX + 2 * this.#electionMs())) !== null,
      'Healthy, but a write failed after a restart',
    );
    const missing = await this.#missingKeys();
    window.assert(2, missing?.length === 0, `Healthy, but a restart lost keys: ${missing}`);
  }

  /** A snapshot can cover damage at any moment, so a claim is false only if it outlasts the next report. */
  async #checkDamage(): Promise<void> {
    const suspects = await falseClaims(this.window, this.#witness);
    if (suspects.length === 0) return;
    await sleep(REPORT_MS);
    const claims = (await falseClaims(this.window, this.#witness)).filter((claim) =>
      suspects.includes(claim),
    );
    this.window.assert(11, claims.length === 0, `the disks contradict the result: ${claims}`);
  }

  #checkLoss(isIntact: boolean): void {
    const { window } = this;
    const losses = this.#witness.committed.losses.size;
    window.assert(
      3,
      !this.#reportsLoss() || losses > 0,
      'a loss is reported, but no committed entry is gone',
    );
    if (losses !== this.#intact?.losses) this.#intact = isIntact ? { since: wallClockMs(), losses } : null;
    const { faultResult } = window.view;
    if (this.#intact !== null && faultResult !== undefined && faultResult.startedAt >= this.#intact.since)
      window.assert(9, lossIn(faultResult) === null, 'a fault that lost nothing reports a loss');
  }

  /** Returns the longest election timeout of the current timing. */
  #electionMs(): number {
    const { view } = this.window;
    return timingOf(view).electionTimeoutMs[1] * (paceOf(view) ?? 1);
  }

  #messageDelayMs(): number {
    return MESSAGE_MS * (paceOf(this.window.view) ?? 0);
  }

  /** The verdict describes the app's own writes, so `countsVerdict` is false if those may still be waiting. */
  #isBlocked(countsVerdict = true): boolean {
    const { view } = this.window;
    return (
      assess(view).phase === 'blocked' ||
      healthOf(view).words.includes('No quorum') ||
      (countsVerdict && stripOf(view).verdict?.availability?.kind === 'unavailable')
    );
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
