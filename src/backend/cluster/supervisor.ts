// Starts and stops the panel's nodes, makes and ends faults, and records each of these actions.

import { ExitCode, type NodeAction } from '../../../engine/protocol/control/control.ts';
import { DEFAULT_TIMING, timingError } from '../../../engine/protocol/control/election-timing.ts';
import type { EntriesRead } from '../../../engine/protocol/control/entry-view.ts';
import type { NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import {
  type FolderFate,
  type ProcessView,
  RESET_RESTART,
  TIMING_RESTART,
} from '../../../engine/protocol/control/process-view.ts';
import type { RuleEdits, SandboxRules } from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ActionRequest } from '../../analysis/model/action.ts';
import type { ClusterHost, NodePorts } from '../../cluster/local/cluster-host.ts';
import type { CorruptedRecord } from '../../cluster/local/corrupt-record.ts';
import { LocalCluster, type LocalClusterOptions } from '../../cluster/local/local-cluster.ts';
import type { ManagedNode, ManagedNodeListener } from '../../cluster/local/managed-node.ts';
import { Stepper } from '../../cluster/local/stepper.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { ActionLog } from './action-log.ts';
import { ClientFaults } from './client-faults.ts';
import { DamageInjection } from './damage-injection.ts';
import { DamageRepair } from './damage-repair.ts';
import { DamageTracker } from './damage-tracker.ts';
import { type FaultFilter, FaultInjection, type FaultListener } from './fault-injection.ts';
import { healCluster } from './heal-cluster.ts';
import { healNode } from './heal-node.ts';
import { KillPoints } from './kill-points.ts';
import { LastingFaults } from './lasting-faults.ts';
import { NodeChanges } from './node-changes.ts';
import { panelSettings } from './panel-settings.ts';
import { isUsualTiming, type Timing, USUAL_TIMING, withoutPace, withTiming } from './timing.ts';

export interface SupervisorOptions
  extends Omit<LocalClusterOptions, 'settings'>,
    Pick<ClusterHost, 'setRules' | 'createKillToken'> {
  /** Settings of every node, which replace the app's. */
  nodeSettings?: object | undefined;
  /** Like Math.random: for the bits and bytes that faults hit. */
  random?: () => number;
  listener: ManagedNodeListener &
    FaultListener & {
      /** After a reset: a new cluster with this id begins, without data. */
      onCluster(clusterId: string): void;
      /** The node was removed. */
      onGone(nodeId: NodeId): void;
    };
}

export class Supervisor {
  readonly stepper: Stepper;
  readonly #damage = new DamageTracker(
    (nodeId) => this.#report(this.#cluster.node(nodeId).view),
    () => this.isSandbox,
  );
  readonly #injection: DamageInjection;
  readonly #repair: DamageRepair;
  readonly #options: SupervisorOptions;
  readonly #cluster: LocalCluster;
  readonly #changes = new NodeChanges((nodeId) => this.#cluster.reportFailedCommand(nodeId));
  readonly lasting: LastingFaults = new LastingFaults(
    (nodeId) => this.#reportHealed(this.#node(nodeId)),
    (nodeId, faultId) => this.faults.remove(nodeId, faultId),
  );
  readonly actions = new ActionLog(
    () => this.#cluster.leaderId || undefined,
    (action) => this.#options.listener.onAction?.(action),
  );
  readonly faults: FaultInjection;
  readonly killPoints: KillPoints;
  readonly clientFaults: ClientFaults;
  /** Whether all nodes are being restarted for a reset, a repair or a change of timing. */
  isResetting = false;
  /** Whether the first election after a start of all nodes is left to their timers, even with the usual timing. */
  keepsFirstTimeout = (): boolean => true;
  #timing = USUAL_TIMING;

  constructor(options: SupervisorOptions) {
    this.#options = options;
    this.faults = new FaultInjection(this, (nodeId) => this.#node(nodeId));
    this.stepper = new Stepper({
      cluster: () => this.#cluster,
      isOn: options.setRules !== undefined,
      refusal: () => this.#unmanagedReason('its messages cannot be held'),
      onRemark: (text) => options.listener.onRemark(text, null),
    });
    const triggerParts = {
      nodes: () => this.#nodes,
      createToken: options.createKillToken,
      onRemark: (text: string) => options.listener.onRemark(text, null),
    };
    this.killPoints = new KillPoints(triggerParts);
    this.clientFaults = new ClientFaults({ ...triggerParts, actions: this.actions });
    const settings = (nodeId: NodeId): object => ({
      ...panelSettings(nodeId, this.#timing, this.stepper),
      ...options.nodeSettings,
    });
    const onProcess = (process: ProcessView): void => {
      if (process.state === 'starting') this.#damage.starting(process.nodeId);
      const node = this.#nodes.find(({ nodeId }) => nodeId === process.nodeId);
      this.actions.observe(process, node);
      this.stepper.processChanged(process);
      this.#report(process);
      this.killPoints.processChanged(process);
      this.clientFaults.processChanged(process);
      void this.lasting.endObsolete(process.nodeId);
      if (process.state !== 'crashed') return;
      if (process.exit?.code === ExitCode.powerCut || node?.isLosingPower)
        this.#damage.powerCut(process.nodeId, process.exit?.powerCut ?? null);
    };
    const onStatus = (status: NodeStatus): void => {
      this.#damage.observe(status);
      options.listener.onStatus(status);
    };
    this.#cluster = new LocalCluster({
      ...options,
      settings,
      electsEarly: () => isUsualTiming(this.#timing) && !this.stepper.isOn && !this.keepsFirstTimeout(),
      lastingFaults: (nodeId) => this.lasting.of(nodeId),
      listener: {
        ...options.listener,
        onProcess,
        onStatus,
        onHeld: (messages) => this.stepper.hold(messages),
        onStrike: (nodeId, strike) => this.clientFaults.takeStrike(nodeId, strike),
      },
    });
    const parts = { cluster: this.#cluster, damage: this.#damage, listener: options.listener };
    this.#injection = new DamageInjection({
      ...parts,
      changes: this.#changes,
      actions: this.actions,
    });
    this.#repair = new DamageRepair({ ...parts, launcher: options.launcher, supervisor: this });
  }

  get cluster(): LocalCluster {
    return this.#cluster;
  }

  get #nodes(): readonly ManagedNode[] {
    return this.#cluster.nodes;
  }

  get nodeIds(): readonly NodeId[] {
    return this.#nodes.map((node) => node.nodeId);
  }

  /** Members that somebody has started by hand. Links to them can be broken, at the panel's end. */
  get outsiders(): readonly NodeId[] {
    return (this.#options.outsiders?.() ?? []).map(({ id }) => id);
  }

  get isSandbox(): boolean {
    return this.#options.setRules !== undefined;
  }

  get timing(): Timing {
    return this.#timing;
  }

  /** Applies to running nodes and to every later start, including those after a reset. Rejects outside a sandbox. */
  async setRules(rules: SandboxRules, edits?: RuleEdits): Promise<void> {
    const { setRules } = this.#options;
    if (setRules === undefined)
      throw new Error('Rules can be changed only in a sandbox. Open one with "sandbox".');
    setRules(rules, edits);
  }

  processes(): ProcessView[] {
    return this.#nodes.map((node) => this.#withFaults(node.view));
  }

  /** Starts all; resolves once each serves or has failed. What failed is shown as a crashed node, not thrown. */
  async startAll(): Promise<void> {
    await this.#cluster.startAll().catch(() => undefined);
    await this.faults.applyPace();
    await this.#quiesce();
  }

  /** Starts a new node with an empty folder, which is not a member yet. Resolves once it serves. */
  async addNode(ports: NodePorts): Promise<void> {
    if (this.nodeIds.includes(ports.nodeId)) throw new Error(`n${ports.nodeId} already exists.`);
    this.mustNotReset();
    this.lasting.join(ports.nodeId, [...this.nodeIds, ...this.outsiders]);
    const node = this.#cluster.join(ports);
    this.#options.listener.onProcess(this.#withFaults(node.view));
    await this.#start(node);
  }

  /** Ends the process and forgets the node; resolves to where its folder is now. It must not be a member any more. */
  async removeNode(nodeId: NodeId, fate: FolderFate): Promise<string | null> {
    const mustBeSame = this.#changes.guard(nodeId);
    // It has left the members already, so this cannot be refused because it is just being started.
    await this.#changes.settled(nodeId);
    mustBeSame();
    const node = this.#node(nodeId);
    this.mustNotReset();
    return this.#changes.run(nodeId, async (mustGoOn) => {
      if (node.alive) await node.stop();
      mustGoOn();
      const place = this.#options.folder.retire(nodeId, fate);
      this.#forget(node);
      await this.lasting.leave(nodeId);
      return place;
    });
  }

  /** Resolves once the processes are known to be dead. The signals are sent before this returns. */
  async kill(...nodeIds: NodeId[]): Promise<void> {
    await this.faults.kill(nodeIds);
    await this.#quiesce();
  }

  pause(...nodeIds: NodeId[]): Promise<void> {
    return this.faults.pause(nodeIds);
  }

  resume(nodeId: NodeId): void {
    const node = this.#node(nodeId);
    node.resume();
    this.actions.record({ kind: 'resume', nodeIds: [nodeId], bySignal: node.pausesBySignal });
  }

  async stop(nodeId: NodeId): Promise<void> {
    await this.faults.stop(nodeId);
    await this.#quiesce();
  }

  /** A running node is stopped gracefully first. Resolves once the new process serves. */
  async restart(nodeId: NodeId, whileStopped?: () => Promise<void>): Promise<void> {
    const node = this.#node(nodeId);
    this.mustNotReset();
    await this.#changes.run(nodeId, (mustGoOn) =>
      this.actions.run({ kind: 'restart', nodeIds: [nodeId], wasRunning: node.alive }, async () => {
        if (node.alive) await node.stop();
        mustGoOn();
        if (whileStopped !== undefined) await whileStopped().then(mustGoOn);
        await this.#start(node);
      }),
    );
  }

  /** `seed` selects the unsynced writes that survive; with `discard`, none does. Resolves when the process has exited. */
  async powerCut(nodeId: NodeId, seed = this.#drawSeed(), { discard = false } = {}): Promise<void> {
    await this.faults.cutPower(this.#node(nodeId), discard ? null : seed);
    await this.#quiesce();
  }

  powerCutAll(seed = this.#drawSeed(), { discard = false } = {}): Promise<void> {
    const nodes = this.#nodes.filter((node) => node.alive);
    return this.faults.cutPowerOfAll(nodes, discard ? null : seed);
  }

  /** Flips a bit of a record on disk. The node may be running, and finds the damage at its next start. */
  async corruptRecord(
    nodeId: NodeId,
    { index, seed = this.#drawSeed() }: { index?: number | undefined; seed?: number | undefined },
  ): Promise<CorruptedRecord> {
    return this.#injection.corruptRecord(this.#node(nodeId), index, seed);
  }

  /** Kills the node, empties its folder and leaves it stopped. Refused while another node has lost its data, too. */
  async wipe(nodeId: NodeId): Promise<void> {
    this.mustNotReset();
    await this.#injection.wipe(this.#node(nodeId));
    await this.#quiesce();
  }

  /** Rejects, saying why, when the node does not run. */
  async readEntries(nodeId: NodeId, from: number, count: number): Promise<EntriesRead> {
    return this.#node(nodeId).readEntries(from, count);
  }

  async act(nodeId: NodeId, action: Exclude<NodeAction, { kind: 'powerCut' }>): Promise<void> {
    const successor = action.kind === 'stepDown' ? action.target : undefined;
    if (successor !== undefined) this.faults.mustBeKnown(successor);
    const node = this.#node(nodeId);
    node.mustAnswer();
    const request = { kind: action.kind, nodeIds: [nodeId], ...(successor !== undefined && { successor }) };
    await this.actions.run(request, () => node.act(action));
    await this.#quiesce();
  }

  faultsOf(nodeId: NodeId): NodeFaults {
    return withoutPace(this.#node(nodeId).faults);
  }

  /**
   * Ends the faults of all earlier actions: it removes them, resumes paused nodes and starts dead ones. The error lists
   * what could not be healed. Leaves step mode, except in a sandbox. With `repair`, it then repairs damaged nodes one at a time.
   */
  async heal({ repair = false } = {}): Promise<void> {
    this.mustNotReset();
    const ends = [...this.faults.actionsOf(() => true), ...this.clientFaults.armedActions];
    await this.actions.run({ kind: 'heal', nodeIds: [], repair, ends }, async (actionId) => {
      await healCluster(this, (node) => this.#healNode(node, actionId));
      if (repair) await this.#repair.fromLeader();
    });
  }

  /** See DamageRepair.discardedLogs. */
  get discardedLogs(): readonly string[] {
    return this.#repair.discardedLogs;
  }

  /** Restarts all nodes with the merge of their logs, which can lose acknowledged writes. Resolves to a report. */
  async repair(): Promise<string> {
    this.mustNotReset();
    const advice = 'Stop all nodes and use "quorumlab wal repair" or "quorumlab recover".';
    const refusal = this.#unmanagedReason('its log cannot be replaced', advice);
    if (refusal !== null) throw new Error(refusal);
    if (this.stepper.isOn && !this.isSandbox) await this.stepper.leave();
    const alive = this.#nodes.filter((node) => node.alive);
    // If a node cannot save its state, the repair uses the files that it has.
    await Promise.allSettled(
      alive.map((node) => this.#healNode(node, Infinity).then(() => this.#repair.saveState(node))),
    );
    return this.#startAnew({ kind: 'repair', nodeIds: this.nodeIds }, 'to repair the logs', () =>
      this.#repair.fromMostCompleteLog(),
    );
  }

  /** Starts a new, empty cluster on the same ports. With `keep`, resolves to the path of a copy of the old files, if any. */
  reset({ keep = false } = {}): Promise<string | null> {
    const { folder, listener } = this.#options;
    return this.#startAnew({ kind: 'reset', nodeIds: this.nodeIds }, RESET_RESTART, async () => {
      const copy = keep ? await folder.keepCopy() : null;
      this.#timing = USUAL_TIMING;
      this.killPoints.disarm('the cluster was reset');
      await this.clientFaults.disarm('the cluster was reset');
      this.stepper.clear();
      this.#backToFounders();
      for (const nodeId of this.nodeIds) this.#damage.clear(nodeId);
      listener.onCluster(folder.clusterId);
      if (copy !== null) listener.onRemark(`The files of the previous cluster are in ${copy}`, null);
      return copy;
    });
  }

  /** Throws if the nodes cannot restart with this timing now. */
  checkTiming({ pace, election }: Timing): void {
    this.mustNotReset();
    const unmanaged = this.#unmanagedReason(`its ${election ? 'timing' : 'speed'} cannot be changed`);
    const error =
      timingError(election ?? DEFAULT_TIMING, pace) ?? (election || pace !== 1 ? unmanaged : null);
    if (error !== null) throw new Error(error);
  }

  /** Restarts all nodes: they read their timing only at the start, and one that is faster would depose every leader. */
  async setTiming(timing: Timing): Promise<void> {
    this.checkTiming(timing);
    const { pace, timeouts, election } = timing;
    const request = { kind: 'timing', nodeIds: this.nodeIds, pace, timeouts, election } as const;
    return this.#startAnew(request, TIMING_RESTART, async () => {
      for (const nodeId of this.nodeIds) this.lasting.changePace(nodeId, pace / this.#timing.pace);
      this.#timing = timing;
    });
  }

  async #startAnew<Result>(
    request: ActionRequest,
    purpose: string,
    prepare: () => Promise<Result>,
  ): Promise<Result> {
    this.mustNotReset();
    if (purpose !== RESET_RESTART) for (const node of this.#nodes) this.#cluster.requireStartable(node);
    const isEnded: FaultFilter = (nodeId, fault) =>
      purpose !== TIMING_RESTART || !this.lasting.outlastsTiming(nodeId, fault);
    this.isResetting = true;
    try {
      return await this.actions.run({ ...request, ends: this.faults.actionsOf(isEnded) }, async () => {
        this.#changes.end();
        await this.#cluster.kill(purpose);
        for (const nodeId of this.nodeIds) this.lasting.remove(nodeId, (fault) => isEnded(nodeId, fault));
        // Nodes whose data is untouched also start if `prepare` fails, unless `stopAll` has canceled the restart.
        return prepare().finally(() => this.isResetting && this.startAll());
      });
    } finally {
      this.isResetting = false;
    }
  }

  /** Graceful end of all nodes, with SIGKILL for what does not follow. */
  async stopAll(): Promise<void> {
    this.isResetting = false;
    this.killPoints.disarm('the cluster was stopped');
    void this.clientFaults.disarm('the cluster was stopped');
    this.#changes.end();
    await this.#cluster.stopAll();
  }

  /** SIGKILL to all, at once and without waiting: also for a process that is about to exit. */
  killAll(): void {
    this.#cluster.killAll();
  }

  async #start(node: ManagedNode): Promise<void> {
    const mustGoOn = this.#changes.guard(node.nodeId);
    await this.#cluster.start(node);
    mustGoOn();
    await this.faults.applyPace();
    await this.#quiesce();
  }

  /** In step mode, an action returns when its consequences are held. */
  async #quiesce(): Promise<void> {
    if (this.stepper.isOn) await this.stepper.quiesce();
  }

  /** Kept small: a person may type it again. */
  #drawSeed(): number {
    return Math.floor((this.#options.random ?? Math.random)() * 1_000_000);
  }

  mustNotReset(): void {
    if (this.isResetting)
      throw new Error('The cluster is being reset or restarted. Wait until it is running.');
  }

  #forget(node: ManagedNode): void {
    this.lasting.remove(node.nodeId);
    this.#cluster.forget(node);
    this.#damage.clear(node.nodeId);
    this.#options.listener.onGone(node.nodeId);
  }

  /** Nodes that were added go, founders that had left are back. */
  #backToFounders(): void {
    const { folder, listener } = this.#options;
    folder.reset();
    const founders = folder.nodes;
    for (const node of this.#nodes) {
      if (founders.some(({ nodeId }) => nodeId === node.nodeId)) node.forgetStarts();
      else this.#forget(node);
    }
    for (const founder of founders) {
      if (this.nodeIds.includes(founder.nodeId)) continue;
      listener.onProcess(this.#cluster.add(founder).view);
    }
  }

  #healNode(node: ManagedNode, actionId: number): Promise<void> {
    const { actions, faults, killPoints } = this;
    const start = async (): Promise<void> => {
      this.mustNotReset();
      await this.#changes.run(node.nodeId, () => this.#start(node));
    };
    return healNode({ actions, faults, killPoints, changes: this.#changes, start }, node, actionId);
  }

  /** Returns null if this app manages every member. */
  #unmanagedReason(limit: string, advice = 'Remove it from the cluster first.'): string | null {
    const [nodeId] = this.outsiders;
    return nodeId === undefined ? null : `n${nodeId} is not managed by this app, so ${limit}. ${advice}`;
  }

  #node(nodeId: NodeId): ManagedNode {
    if (this.outsiders.includes(nodeId)) throw new Error(`n${nodeId} is not managed by this app.`);
    return this.#cluster.node(nodeId);
  }

  #withFaults(process: ProcessView): ProcessView {
    const damage = this.#damage.of(process.nodeId);
    return { ...process, ...(damage && { damage }), ...this.lasting.reportOf(process.nodeId) };
  }

  /** Reports a change of the faults for a node that is down, and so cannot report it. */
  #reportHealed({ alive, nodeId, faults, view }: ManagedNode): void {
    if (alive) return;
    const event = { type: 'faultsChanged', faults } as const;
    this.#options.listener.onEvents([{ nodeId, sequence: 0, at: wallClockMs(), event }]);
    this.#report(view);
  }

  #report(process: ProcessView): void {
    const report = this.actions.withCause(withTiming(process, this.#timing));
    this.#options.listener.onProcess(this.#withFaults(report));
  }
}
