// Starts, pauses, stops and kills one node's process, and talks to it. Its state is never guessed: it is `running` when the
// process has said so, and `stopped` or `crashed` after the process's exit event.

import type { ClientFaultTrigger, Strike } from '../../../engine/protocol/control/client-fault.ts';
import { ExitCode, type NodeAction, type NodeMessage } from '../../../engine/protocol/control/control.ts';
import type { CorruptionRequest } from '../../../engine/protocol/control/corruption-request.ts';
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import { type EntriesRead, shiftedLife } from '../../../engine/protocol/control/entry-view.ts';
import { NO_FAULTS, type NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { KillTrigger } from '../../../engine/protocol/control/kill-point.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { type ProcessState, type ProcessView, WIPED } from '../../../engine/protocol/control/process-view.ts';
import type {
  CapturedMessage,
  Explanation,
  StepRequest,
} from '../../../engine/protocol/control/step-request.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { isInjectedError } from '../../analysis/model/exit-cause.ts';
import { movedTo } from '../../analysis/model/recording-line.ts';
import { describeClearedFaults } from './cleared-faults.ts';
import { type CorruptedRecord, corruptRecord } from './corrupt-record.ts';
import { exitReason } from './exit-reason.ts';
import type { NodeLauncher, NodeProcess, NodeSettings, ProcessEnd } from './node-launcher.ts';
import { NodeRequests, REPLY_MS_MAX } from './node-requests.ts';
import { powerCutLoss } from './power-cut-report.ts';
import { SilenceWatch } from './silence-watch.ts';
import { nodeLeadOf, wallClockMs } from './wall-clock.ts';

/** How long a node has to open its log and listen. */
const READY_MS_MAX = 60_000;
/** How long a graceful stop may take before it becomes a SIGKILL. */
const STOP_MS_MAX = 4_000;
/** How long the system may take to end a killed process. On a busy machine that can be seconds. */
const GONE_MS_MAX = 20_000;
/** A step waits for the node's disk. */
const STEP_MS_MAX = 60_000;
/** A snapshot of a large state on a slow disk. */
const SNAPSHOT_MS_MAX = 600_000;

export interface ManagedNodeListener {
  onProcess(process: ProcessView): void;
  onStatus(status: NodeStatus): void;
  onEvents(events: readonly NodeEvent[]): void;
  /** In step mode: the peer messages that it would have sent. */
  onHeld?(messages: readonly CapturedMessage[]): void;
  onStrike?(nodeId: NodeId, strike: Strike): void;
  /** What its process prints to standard error. */
  onLine?(line: string, nodeId: NodeId): void;
  /** Something that the user should know. `nodeId` is null when it is not about one node. */
  onRemark(text: string, nodeId: NodeId | null, options?: { isNotable: true }): void;
}

export interface ManagedNodeOptions {
  /** The settings that are the same at every start. */
  settings: Pick<NodeSettings, 'nodeId' | 'dataDir' | 'client' | 'peer'>;
  /** Our own when absent. */
  engine?: ClusterEngine | undefined;
  logPath: string;
  launcher: NodeLauncher;
  /** Returns the faults that outlast the node's process. By default, all faults end with it. */
  lastingFaults?: ((nodeId: NodeId) => NodeFaults) | undefined;
  /** Whether to set `silentSince`. The node must report at short intervals of real time. */
  detectsSilence?: boolean | undefined;
  listener: ManagedNodeListener;
}

/** Waits for the next change that satisfies `done`. */
interface Watcher {
  resolve: () => void;
  reject: (error: Error) => void;
  done: (process: ProcessView) => boolean;
}

export class ManagedNode {
  /** Whether a power cut is in progress. It may have discarded data even if a signal then ends the process. */
  isLosingPower = false;
  /** The disk failure because of which the latest process is exiting or has exited. */
  diskFailure: { isInjected: boolean } | null = null;
  readonly nodeId: NodeId;
  readonly name: string;
  readonly #options: ManagedNodeOptions;
  #view: ProcessView;
  #process: NodeProcess | null = null;
  #pauseStarted: Promise<unknown> | undefined;
  #status: NodeStatus | null = null;
  #faults: NodeFaults = NO_FAULTS;
  /** Set while a graceful stop is under way: then an end with code 0 was asked for. */
  #stopping = false;
  /** When SIGKILL was wanted, in milliseconds since 1970. */
  #killed: { at: number; purpose: string | undefined } | null = null;
  /** When its power was cut or its disk failed, in milliseconds since 1970. It closes its ports then, and ends later. */
  #struckAt: number | null = null;
  #ending = false;
  #starts = 0;
  readonly #requests: NodeRequests;
  readonly #watchers = new Set<Watcher>();
  #lead = nodeLeadOf(wallClockMs);
  readonly #silence = new SilenceWatch((silentSince) => {
    // A node that is about to exit sends no more reports, but a frozen node cannot execute its power cut.
    if (this.isLosingPower || (!this.#ending && this.#struckAt === null))
      this.#change('running', { silentSince });
  });

  constructor(options: ManagedNodeOptions) {
    const { settings } = options;
    this.#options = options;
    this.nodeId = settings.nodeId;
    this.name = `n${settings.nodeId}`;
    this.#requests = new NodeRequests(this.name, (message) => this.#process?.send(message));
    this.#view = {
      nodeId: settings.nodeId,
      state: 'stopped',
      pid: 0,
      clientAddress: `${settings.client.host}:${settings.client.port}`,
      peerAddress: `${settings.peer.host}:${settings.peer.port}`,
      dataDir: settings.dataDir,
      ...(options.launcher.isSimulated && { isSimulated: true, dataDir: '' }),
      restarts: 0,
      exit: null,
      at: wallClockMs(),
    };
  }

  get view(): ProcessView {
    return this.#view;
  }

  /** The active faults. A node that is down has those with which it will start. */
  get faults(): NodeFaults {
    return this.alive ? this.#faults : (this.#options.lastingFaults?.(this.nodeId) ?? NO_FAULTS);
  }

  /** The last status of the running process; null before the first. */
  get status(): NodeStatus | null {
    return this.#status;
  }

  get alive(): boolean {
    return this.#process !== null;
  }

  get pausesBySignal(): boolean {
    return this.#process?.pausesBySignal === true;
  }

  /** True from when it was killed or told to stop until its next start. */
  get ending(): boolean {
    return this.#ending;
  }

  /** Its next start is the first of a new node. */
  forgetStarts(): void {
    this.#starts = 0;
  }

  /** Starts the process. Resolves when it accepts requests. Rejects with the reason when it ends before. */
  async start(settings: NodeSettings): Promise<void> {
    if (this.alive) throw new Error(`${this.name} is already ${this.#view.state}.`);
    const { launcher, logPath, engine } = this.#options;
    const restarts = this.#starts++;
    this.#stopping = false;
    this.#killed = null;
    this.#struckAt = null;
    this.#ending = false;
    this.diskFailure = null;
    this.#lead = nodeLeadOf(wallClockMs);
    const { disk, links } = this.faults;
    this.#faults = { disk, links };
    // Late messages of an earlier process are ignored.
    let current: NodeProcess | null = null;
    const isCurrent = () => current === null || this.#process === current;
    const process = launcher.launch({
      engine,
      settings: {
        ...settings,
        ...(disk.length > 0 && { diskFaults: disk }),
        ...(links.length > 0 && { linkFaults: links }),
      },
      logPath,
      listener: {
        onSpawned: (pid) => isCurrent() && this.#change(this.#view.state, { pid }),
        onMessage: (message) => isCurrent() && this.#received(message),
        onLine: (line) => this.#options.listener.onLine?.(line, this.nodeId),
        onExit: (end) => isCurrent() && this.#ended(end),
      },
    });
    current = process;
    this.#process = process;
    this.#change('starting', { restarts, pid: 0 });
    await this.#until((view) => view.state !== 'starting', READY_MS_MAX, 'did not become ready');
    if (!this.alive) throw new Error(`${this.name} exited during startup: ${this.#view.exit?.reason}.`);
  }

  /** Sends SIGKILL. `purpose`: where that is no fault, such as `to change the pace`; it is told in place of the signal. */
  kill(purpose?: string): void {
    this.mustBeAlive();
    this.#killed = { at: wallClockMs(), purpose };
    this.#ending = true;
    this.#process?.kill();
  }

  /** Pauses the process: its connections stay open, but it does not respond. See `untilPaused`. */
  pause(): void {
    this.mustBeAlive();
    if (this.#view.state === 'paused') throw new Error(`${this.name} is already paused.`);
    if (this.#view.state === 'starting') throw new Error(`${this.name} is still starting.`);
    // Frozen while it exits, it may be taken for gone and never be woken.
    if (this.#struckAt !== null) throw new Error(`${this.name} is exiting.`);
    this.#pauseStarted = this.#process?.pause((request) => this.#requests.send(request));
    this.#change('paused');
  }

  /** Resolves when the pause has taken effect. A signal acts immediately, but the node has to read a request first. */
  async untilPaused(): Promise<void> {
    await this.#pauseStarted;
  }

  /** Ends a pause, or continues an unresponsive node, which counts as silent until it reports. */
  resume(): void {
    this.mustBeAlive();
    const { state, silentSince } = this.#view;
    if (state !== 'paused' && silentSince === undefined) throw new Error(`${this.name} is not paused.`);
    this.#process?.resume();
    if (state === 'paused') this.#change('running');
  }

  /** Continues the process in case it was stopped from outside, which may not have been detected yet. */
  wake(): void {
    if (this.#view.state !== 'paused') this.#process?.resume();
  }

  /** Stops the node gracefully, or kills it after four seconds. Resolves when the process has ended. */
  async stop(): Promise<void> {
    this.mustBeAlive();
    if (this.#view.state === 'paused') this.resume();
    this.#stopping = true;
    this.#ending = true;
    this.#requests.send({ type: 'stop' }).catch(() => undefined);
    await this.gone(STOP_MS_MAX).catch(() => {
      this.#options.listener.onRemark(
        `${this.name} did not stop within ${STOP_MS_MAX / 1000} s; ${this.#view.isSimulated ? 'killing it' : 'sending SIGKILL'}`,
        this.nodeId,
      );
      if (this.alive) this.kill();
      return this.gone();
    });
  }

  /** Resolves when the process has ended. Rejects after `timeoutMs`. */
  gone(timeoutMs = GONE_MS_MAX): Promise<void> {
    return this.#until(() => !this.alive, timeoutMs, 'did not exit');
  }

  async act(action: NodeAction): Promise<void> {
    this.mustAnswer();
    const timeoutMs = action.kind === 'snapshot' ? SNAPSHOT_MS_MAX : REPLY_MS_MAX;
    await this.#requests.send({ type: 'act', action }, timeoutMs);
  }

  /** For the Stepper. A paused node replies when it is resumed. */
  async step(request: StepRequest): Promise<Explanation | null> {
    this.mustBeAlive();
    const answer = await this.#requests.send({ type: 'step', request }, STEP_MS_MAX);
    return answer.type === 'stepped' ? answer.explanation : null;
  }

  /** Simulates a power cut. Resolves when the process has ended; it sends no answer before. */
  async cutPower(seed: number | null): Promise<void> {
    this.mustAnswer();
    this.#ending = true;
    this.#struckAt ??= wallClockMs();
    this.isLosingPower = true;
    await this.act({ kind: 'powerCut', seed }).catch((error: unknown) => {
      if (!this.alive) return;
      this.#ending = false;
      this.#struckAt = null;
      this.isLosingPower = false;
      throw error;
    });
    await this.gone();
    this.isLosingPower = false;
  }

  /** To be called when the folder of the stopped node was emptied, or partly emptied with another `reason`. */
  noteWiped(reason: string = WIPED, failure: Pick<ProcessView, 'failedCommand'> = {}): void {
    this.#change('stopped', { ...failure, exit: { code: null, signal: null, reason, at: wallClockMs() } });
  }

  /** Arms a kill point, or disarms it with null. A paused node does so when it is resumed. */
  async armKill(trigger: KillTrigger | null): Promise<void> {
    this.mustBeAlive();
    await this.#requests.send({ type: 'armKill', trigger });
  }

  /** Replaces the armed faults of clients' links. A paused node does so when it is resumed. */
  async armClientFaults(triggers: readonly ClientFaultTrigger[]): Promise<void> {
    this.mustBeAlive();
    await this.#requests.send({ type: 'armClientFaults', triggers });
  }

  /** Executes a held request, and resolves when it has its result. */
  async releaseRequest(triggerId: number): Promise<void> {
    this.mustBeAlive();
    await this.#requests.send({ type: 'releaseRequest', triggerId });
  }

  /** How often the node reports its status, in milliseconds. 0: never. */
  async setStatusInterval(intervalMs: number): Promise<void> {
    this.mustAnswer();
    await this.#requests.send({ type: 'setStatusInterval', intervalMs });
  }

  /** Reads up to `count` entries (at most 200) of its log, with times by `wallClockMs`. Rejects when the node is not running. */
  async readEntries(from: number, count: number): Promise<EntriesRead> {
    this.mustAnswer();
    const answer = await this.#requests.send({ type: 'readEntries', from, count });
    if (answer.type !== 'entries')
      throw new Error(`${this.name} sent an unexpected reply of type ${answer.type}.`);
    const { firstIndex, lastIndex, termSpans } = answer;
    const { leadMs } = this.#lead(answer.clock);
    const entries = answer.entries.map((entry) => ({ ...entry, life: shiftedLife(entry.life, leadMs) }));
    return { entries, firstIndex, lastIndex, termSpans };
  }

  /** Flips a bit of a record in its log. It may be running, and finds the damage at its next start. */
  corruptRecord(request: Omit<CorruptionRequest, 'folder'>): Promise<CorruptedRecord> {
    return corruptRecord(this.#options.launcher, { folder: this.#options.settings.dataDir, ...request });
  }

  /** Replaces all faults. When the node refuses, the old ones stay. */
  async setFaults(faults: NodeFaults): Promise<void> {
    this.mustAnswer();
    const before = this.#faults;
    this.#faults = faults;
    try {
      await this.#requests.send({ type: 'setFaults', faults });
    } catch (error) {
      // A later request has replaced them already.
      if (this.#faults === faults) this.#faults = before;
      throw error;
    }
  }

  mustBeAlive(): void {
    if (!this.alive) throw new Error(`${this.name} is not running. Start it with "restart ${this.name}".`);
  }

  /** Throws, saying why, unless the node is running. */
  mustAnswer(): void {
    this.mustBeAlive();
    if (this.#view.state === 'paused')
      throw new Error(`${this.name} is paused. Run "resume ${this.name}" first.`);
    if (this.#view.state === 'starting') throw new Error(`${this.name} is still starting.`);
  }

  #received(message: NodeMessage): void {
    switch (message.type) {
      case 'ready':
        if (this.#view.state === 'starting') this.#change('running', { pid: message.pid });
        break;
      case 'status': {
        const { leadMs, measuredSince = Infinity } = this.#lead(message.clock);
        this.#status = { ...message.status, at: message.status.at + leadMs };
        if (this.#status.at >= measuredSince) this.#status.isClockMeasured = true;
        if (this.#isWokenFromOutside(this.#status.at)) this.resume();
        this.#livedUntil(this.#status.at);
        this.#options.listener.onStatus(this.#status);
        if (this.#view.silentSince === undefined) this.#watchSilence();
        else this.#change('running');
        break;
      }
      case 'events': {
        const { leadMs, measuredSince = Infinity } = this.#lead(message.clock);
        const events = message.events.map((said) => movedTo(said, said.at + leadMs));
        for (const report of events) {
          if (report.at >= measuredSince) report.isClockMeasured = true;
          if (report.event.type === 'diskFailed') this.#diskFailed(report.event.message, report.at);
        }
        this.#livedUntil(events.at(-1)?.at ?? 0);
        this.#options.listener.onEvents(events);
        break;
      }
      case 'held':
        this.#options.listener.onHeld?.(message.messages);
        break;
      case 'struck':
        this.#options.listener.onStrike?.(this.nodeId, message.strike);
        break;
      case 'stepped':
      case 'done':
      case 'entries':
      case 'refused':
        this.#requests.receive(message);
        break;
    }
  }

  /** A busy node hears late that its power is cut. */
  #livedUntil(at: number): void {
    if (this.#struckAt !== null) this.#struckAt = Math.max(this.#struckAt, at);
  }

  #diskFailed(message: string, at: number): void {
    this.#struckAt ??= at;
    this.diskFailure ??= { isInjected: isInjectedError(message) };
  }

  #ended(end: ProcessEnd): void {
    // The last reports are missing if this process was too busy to read them in time.
    if (end.code === ExitCode.diskFailed) this.#diskFailed(end.errorTail, wallClockMs());
    this.#process = null;
    this.#status = null;
    const cleared = describeClearedFaults(this.name, this.#faults, this.faults);
    const asked = this.#stopping && end.code === 0;
    // Windows reports a kill as an exit code. That code is 1 when a stopping node kills itself because its disk hangs.
    const killedItself =
      end.killPoint !== undefined || (end.hidesSignal === true && this.#stopping && end.code === 1);
    const signal =
      end.signal ?? (killedItself || (this.#killed !== null && end.code !== 0) ? 'SIGKILL' : null);
    const purpose = this.#killed?.purpose;
    const { isSimulated } = this.#view;
    const reason = purpose === undefined ? exitReason({ ...end, signal }, isSimulated) : `killed ${purpose}`;
    // Its peers notice before the system tells its parent.
    const { code, killPoint } = end;
    const at = killPoint?.at ?? this.#struckAt ?? this.#killed?.at ?? wallClockMs();
    const powerCut = powerCutLoss(end.errorTail);
    const exit = { code, signal, reason, at, ...(killPoint && { killPoint }), ...(powerCut && { powerCut }) };
    this.#change(asked ? 'stopped' : 'crashed', { pid: 0, exit, at });
    this.#requests.processExited(reason);
    // With a purpose all nodes end, and perhaps their cluster.
    if (cleared !== null && purpose === undefined) this.#options.listener.onRemark(cleared, this.nodeId);
  }

  /** As by `fg`, which sends SIGCONT to a whole process group. What it said just before its pause may still be on its way. */
  #isWokenFromOutside(saidAt: number): boolean {
    if (!this.pausesBySignal) return false;
    return this.#view.state === 'paused' && Math.min(saidAt, wallClockMs()) > this.#view.at + 1000;
  }

  /** An etcd member sends its first status only when it has found its cluster. */
  #watchSilence(): void {
    const { state, silentSince } = this.#view;
    const isReporting = state === 'running' && this.#status !== null && silentSince === undefined;
    if (isReporting && this.#options.detectsSilence) this.#silence.restart();
    else this.#silence.stop();
  }

  #change(state: ProcessState, changes: Partial<ProcessView> = {}): void {
    const { silentSince: _, failedCommand, ...view } = this.#view;
    const at = state === view.state && failedCommand === changes.failedCommand ? view.at : wallClockMs();
    this.#view = { ...view, at, ...changes, state };
    this.#watchSilence();
    this.#options.listener.onProcess(this.#view);
    for (const watcher of [...this.#watchers]) {
      if (watcher.done(this.#view)) watcher.resolve();
    }
  }

  #until(done: (view: ProcessView) => boolean, timeoutMs: number, failure: string): Promise<void> {
    if (done(this.#view)) return Promise.resolve();
    return new Promise<void>((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#watchers.delete(watcher);
        reject(new Error(`${this.name} ${failure} within ${timeoutMs / 1000} s.`));
      }, timeoutMs);
      const watcher: Watcher = {
        done,
        resolve: () => {
          clearTimeout(timer);
          this.#watchers.delete(watcher);
          resolve();
        },
        reject,
      };
      this.#watchers.add(watcher);
    });
  }
}
