// The console's commands that break, heal and change a cluster of the panel, through the supervisor.

import { describeEffectiveTimeout } from '../../../engine/protocol/control/durations.ts';
import {
  DEFAULT_TIMING,
  describeTiming,
  type ElectionTiming,
  isSameTiming,
  presetOf,
  timingWarning,
} from '../../../engine/protocol/control/election-timing.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, FailoverSeries } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { counted } from '../../analysis/model/counted.ts';
import { describeOutlook } from '../../analysis/model/covered-damage.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import { listed } from '../../checkers/messages/sentences.ts';
import type { ClusterFolder } from '../../cluster/local/cluster-host.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { COMMAND_TABLE } from '../../shared/console/command-table.ts';
import type { NodeTarget } from '../../shared/console/node-target.ts';
import { eligibleNodes } from '../../shared/console/state-obstacle.ts';
import type { WorkloadRequest } from '../../shared/contract.ts';
import { campaign } from '../cluster/campaign.ts';
import { END_IT, type MemberChanges } from '../cluster/member-changes.ts';
import type { Supervisor } from '../cluster/supervisor.ts';
import { reportedTiming, type Timing } from '../cluster/timing.ts';
import { performClientFault } from './client-fault-commands.ts';
import { type ClusterCommand, done, nodeOf } from './console.ts';
import { memberLines } from './console-status.ts';
import { performFault } from './fault-commands.ts';
import { healReply, resumeReply } from './heal-reply.ts';

export interface ClusterCommandsOptions {
  supervisor: Supervisor;
  folder: ClusterFolder;
  changes: MemberChanges;
  view: () => ClusterView;
  loads: { start(request: WorkloadRequest): void; startDemo(): void; stop(): void };
  experiment: { start(series?: FailoverSeries): void; stop(): void };
  dismiss: () => void;
  /** Returns the names of the clients that have sent a request. */
  clientNames: () => Iterable<string>;
  setTiming: (timing: Timing) => Promise<void>;
  /** Resolves to the path of the old files, if they were kept. */
  reset: (keep?: boolean) => Promise<string | null>;
  heal: (repair?: boolean) => Promise<void>;
}

type MemberCommand = Extract<ConsoleCommand, { type: 'memberAdd' | 'memberPromote' | 'memberRemove' }>;
type FailoverCommand = Extract<ConsoleCommand, { type: `killLeader${string}` }>;
type DiskCommand = Extract<ConsoleCommand, { type: 'repair' | 'powerCut' | 'corrupt' }>;
type LoadCommand = Extract<ConsoleCommand, { type: 'load' | 'loadDemo' | 'loadStop' }>;

/** Of all nodes at once. */
type WholeCommand = Extract<ConsoleCommand, { type: 'heal' | 'pace' | 'timing' | 'timingShow' | 'reset' }>;

export class ClusterCommands {
  readonly #options: ClusterCommandsOptions;

  constructor(options: ClusterCommandsOptions) {
    this.#options = options;
  }

  /** Rejects with what the cluster refused. */
  async perform(command: ClusterCommand): Promise<ConsoleLine[]> {
    const { supervisor, view, dismiss } = this.#options;
    switch (command.type) {
      case 'memberAdd':
      case 'memberPromote':
      case 'memberRemove':
        return this.#members(command);
      case 'memberReplace':
        throw new Error(COMMAND_TABLE.memberReplace.needsSandbox);
      case 'heal':
      case 'pace':
      case 'timing':
      case 'timingShow':
      case 'reset':
        return this.#everything(command);
      case 'partition':
      case 'healLinks':
      case 'link':
      case 'fault':
      case 'faultClear':
        return done(await performFault(command, supervisor, view()));
      case 'clientFault':
      case 'releaseRequest':
      case 'disarm':
        return done(await performClientFault(command, supervisor.clientFaults, this.#clientNames()));
      case 'killLeader':
      case 'killLeaderRepeat':
      case 'killLeaderStop':
        return this.#controlFailoverTest(command);
      case 'repair':
      case 'powerCut':
      case 'corrupt':
        return this.#changeDisks(command);
      case 'load':
      case 'loadDemo':
      case 'loadStop':
        return this.#controlLoad(command);
      case 'kill':
        if (command.target === null) return this.#killAll(eligibleNodes(command, view()));
        return this.#noteEndedLinks(this.#nodeOf(command.target), (id) => this.#node('kill', id));
      case 'killAt': {
        const { text } = await supervisor.killPoints.arm(command);
        return done(`${text}. Run "heal" to cancel`);
      }
      case 'dismiss':
        dismiss();
        return done('Dismissed');
      case 'stepDown':
        return this.#stepDown(this.#nodeOf(command.target), command.successor);
      case 'snapshot':
        return this.#snapshot(this.#nodeOf(command.target), command.compact);
      default:
        return this.#noteEndedLinks(this.#nodeOf(command.target), (id) => this.#node(command.type, id));
    }
  }

  /** Returns the names of the clients that have sent a request, or are connected. */
  #clientNames(): Set<string> {
    const { view, clientNames } = this.#options;
    const connected = view().nodes.flatMap(({ status }) => status?.outsideClients ?? []);
    return new Set([...clientNames(), ...connected.flatMap(({ name }) => name || [])]);
  }

  /** A script cannot know which node has won an election, so a transfer to the leader succeeds. In step mode it is no move. */
  async #stepDown(nodeId: NodeId, successor: NodeId | null): Promise<ConsoleLine[]> {
    const view = this.#options.view();
    if (successor === nodeId && view.step == null && leaderOf(view)?.process.nodeId === nodeId)
      return done(`n${nodeId} is already the leader`);
    await this.#options.supervisor.act(nodeId, { kind: 'stepDown', target: successor ?? undefined });
    return done(`n${nodeId} is transferring leadership`);
  }

  async #snapshot(nodeId: NodeId, compact = false): Promise<ConsoleLine[]> {
    await this.#options.supervisor.act(nodeId, { kind: 'snapshot', compact });
    return done(
      compact
        ? `n${nodeId} replaced its applied entries with a snapshot`
        : `Requested a snapshot on n${nodeId}. The event log shows the result`,
    );
  }

  async #killAll(nodeIds: readonly NodeId[]): Promise<ConsoleLine[]> {
    if (nodeIds.length === 0) throw new Error('No node is running.');
    await this.#options.supervisor.kill(...nodeIds);
    return done(`Killed ${listed(nodeIds.map((nodeId) => `n${nodeId}`))}. Run "heal" to restart them`);
  }

  #controlFailoverTest(command: FailoverCommand): ConsoleLine[] {
    const { experiment } = this.#options;
    switch (command.type) {
      case 'killLeader':
        experiment.start();
        return done('Started the failover test');
      case 'killLeaderRepeat':
        experiment.start({ round: 1, rounds: command.rounds });
        return done(`Started ${counted(command.rounds, 'failover test')}. Run "kill-leader stop" to cancel`);
      case 'killLeaderStop':
        experiment.stop();
        return done('The failover test is stopped');
    }
  }

  async #changeDisks(command: DiskCommand): Promise<ConsoleLine[]> {
    const { supervisor } = this.#options;
    switch (command.type) {
      case 'repair':
        return [{ tone: 'note', text: await supervisor.repair() }];
      case 'powerCut': {
        const { discard = false } = command;
        if (command.target === null) {
          await supervisor.powerCutAll(command.seed ?? undefined, { discard });
          return done(`Cut the power of all ${this.#nodesWord()}. Run "heal" to restart them`);
        }
        const nodeId = this.#nodeOf(command.target);
        await supervisor.powerCut(nodeId, command.seed ?? undefined, { discard });
        return done(`Cut the power of n${nodeId}. Run "restart n${nodeId}" to start it`);
      }
      case 'corrupt': {
        const nodeId = this.#nodeOf(command.target);
        const index = command.index ?? undefined;
        const { file, offsetBytes, bit, ...record } = await supervisor.corruptRecord(nodeId, { index });
        const place = `bit ${bit} at offset ${offsetBytes} of ${file}`;
        const text = record.outlook
          ? describeOutlook(record.outlook, `n${nodeId}`)
          : `The node detects the damage at its next start. Run "restart n${nodeId}"`;
        return [
          ...done(`Entry ${record.index} on n${nodeId}'s disk is corrupt: ${place}`),
          { tone: 'note', text },
        ];
      }
    }
  }

  #controlLoad(command: LoadCommand): ConsoleLine[] {
    const { loads } = this.#options;
    switch (command.type) {
      case 'load': {
        const { type: _, ...request } = command;
        loads.start(request);
        const rate = request.ratePerSecond === 0 ? 'no rate limit' : `${request.ratePerSecond} operations/s`;
        return done(`Load: ${counted(request.clients, 'client')}, ${rate}. Run "load stop" to stop it`);
      }
      case 'loadDemo':
        loads.startDemo();
        return done('Started the demo load');
      case 'loadStop':
        loads.stop();
        return done('Load stopped');
    }
  }

  /** Adds a note to the reply if the command ends link faults together with the node's process. */
  async #noteEndedLinks(nodeId: NodeId, run: (id: NodeId) => Promise<ConsoleLine[]>): Promise<ConsoleLine[]> {
    const { supervisor } = this.#options;
    const hasTemporaryLinks = (): boolean =>
      supervisor.nodeIds.includes(nodeId) &&
      supervisor.faultsOf(nodeId).links.length > supervisor.lasting.of(nodeId).links.length;
    const hadTemporaryLinks = hasTemporaryLinks();
    const lines = await run(nodeId);
    const text = `This removed the link faults on n${nodeId}: in this lesson or sandbox, they end with its process`;
    return hadTemporaryLinks && !hasTemporaryLinks() ? [...lines, { tone: 'note', text }] : lines;
  }

  async #everything(command: WholeCommand): Promise<ConsoleLine[]> {
    const { supervisor, setTiming, reset, heal, folder } = this.#options;
    switch (command.type) {
      case 'heal': {
        await heal(command.repair);
        const isDamaged =
          !command.repair &&
          this.#options
            .view()
            .nodes.some(({ process }) => process.damage?.isDetected === false && !process.damage.isLost);
        const rest = isDamaged ? '. Damage on disk remains; run "heal --repair"' : '';
        const reports = command.repair ? supervisor.discardedLogs : [];
        return [
          ...reports.map((text): ConsoleLine => ({ tone: 'note', text })),
          ...(await healReply(this.#options.view, `All faults removed, all ${this.#nodesWord()} up`, rest)),
        ];
      }
      case 'pace':
        supervisor.mustNotReset();
        if (command.factor === supervisor.timing.pace)
          return done(`The slowdown factor is already ${command.factor}`);
        this.#options.changes.mustBeIdle('Changing the speed restarts all nodes');
        await setTiming({ ...supervisor.timing, pace: command.factor });
        return done(
          command.factor === 1
            ? 'The cluster runs in real time'
            : `The cluster is ${command.factor} times slower. Run "pace 1" to return to real time`,
        );
      case 'timing':
        return this.#changeTiming(command.settings, command.pace ?? supervisor.timing.pace);
      case 'timingShow':
        return timingLines(supervisor.timing);
      case 'reset': {
        const links = supervisor.nodeIds.flatMap((nodeId) => folder.describeUnlink?.(nodeId) ?? []);
        const path = await reset(command.keep);
        const kept = path === null ? '' : `. The old files are in ${path}`;
        return done(['A new, empty cluster is up', ...links].join('; ') + kept);
      }
    }
  }

  async #changeTiming(settings: Partial<ElectionTiming>, pace: number): Promise<ConsoleLine[]> {
    const { supervisor, changes, setTiming } = this.#options;
    supervisor.mustNotReset();
    const { election: active = DEFAULT_TIMING, pace: activePace, timeouts } = supervisor.timing;
    const wanted = { ...active, ...settings };
    if (pace !== activePace || !isSameTiming(wanted, active) || Object.keys(timeouts).length > 0) {
      changes.mustBeIdle('Changing the timing restarts all nodes');
      await setTiming({
        pace,
        timeouts: {},
        election: isSameTiming(wanted, DEFAULT_TIMING) ? undefined : wanted,
      });
    }
    return timingLines(supervisor.timing);
  }

  async #members(command: MemberCommand): Promise<ConsoleLine[]> {
    const { changes, view } = this.#options;
    switch (command.type) {
      case 'memberAdd': {
        const nodeId = await changes.add(command.nodeId ?? undefined);
        return [...done(`n${nodeId} has caught up and is now a voter`), ...memberLines(view())];
      }
      case 'memberPromote':
        await changes.promote(command.nodeId);
        return [...done(`n${command.nodeId} is now a voter`), ...memberLines(view())];
      case 'memberRemove': {
        const nodeId = this.#nodeOf(command.target);
        const isOutsider = this.#options.supervisor.outsiders.includes(nodeId);
        const link = this.#options.folder.describeUnlink?.(nodeId);
        await changes.remove(nodeId, command.folder);
        const folder = link ?? `its data directory was ${command.folder === 'delete' ? 'deleted' : 'kept'}`;
        const rest = isOutsider ? END_IT : `its process has stopped and ${folder}`;
        return [...done(`n${nodeId} was removed; ${rest}`), ...memberLines(view())];
      }
    }
  }

  async #node(
    verb: 'kill' | 'pause' | 'resume' | 'restart' | 'stop' | 'campaign' | 'wipe',
    nodeId: NodeId,
  ): Promise<ConsoleLine[]> {
    const { supervisor, view } = this.#options;
    const isSimulated = view().nodes.some(({ process }) => process.isSimulated);
    switch (verb) {
      case 'kill':
        await supervisor.kill(nodeId);
        return done(
          isSimulated
            ? `Killed the simulated process of n${nodeId}`
            : `SIGKILL sent to n${nodeId}; the process has exited`,
        );
      case 'pause':
        await supervisor.pause(nodeId);
        return done(`n${nodeId} is paused. Run "resume n${nodeId}" to continue`);
      case 'resume':
        supervisor.resume(nodeId);
        return resumeReply(view, nodeId);
      case 'restart':
        await supervisor.restart(nodeId);
        return done(`n${nodeId} is up`);
      case 'stop':
        await supervisor.stop(nodeId);
        return done(`n${nodeId} is stopped`);
      case 'campaign':
        await campaign(this.#options, nodeId);
        return done(`n${nodeId} campaigns`);
      case 'wipe': {
        const disk = isSimulated ? 'simulated disk' : 'data directory';
        const result = this.#options.folder.describeUnlink?.(nodeId) ?? `its ${disk} is empty`;
        await supervisor.wipe(nodeId);
        const text = `Run "restart n${nodeId}". The node cannot vote until it has contacted all other members and caught up`;
        return [...done(`n${nodeId} is stopped and ${result}`), { tone: 'note', text }];
      }
    }
  }

  #nodesWord(): string {
    return this.#options.supervisor.outsiders.length === 0 ? 'nodes' : 'managed nodes';
  }

  #nodeOf(target: NodeTarget): NodeId {
    return nodeOf(this.#options.view(), target);
  }
}

function timingLines(timing: Timing): ConsoleLine[] {
  const { pace, timeouts, election = DEFAULT_TIMING } = timing;
  const name = `${presetOf(election)?.label ?? 'Custom'} timing${pace === 1 ? '' : `, slowed ${pace} times`}`;
  const notes = Object.entries(timeouts).map(
    ([id, ms]) => `The lesson fixes the timeout of n${id} at ${ms} ms`,
  );
  const effective = describeEffectiveTimeout(reportedTiming(timing));
  if (effective !== null && notes.length === 0) notes.push(effective);
  const warning = timingWarning(election, pace);
  if (warning !== null) notes.push(`${warning} Run "timing default" to restore the default`);
  return [
    ...done(`${name}: ${describeTiming(election)}`),
    ...notes.map((text): ConsoleLine => ({ tone: 'note', text })),
  ];
}
