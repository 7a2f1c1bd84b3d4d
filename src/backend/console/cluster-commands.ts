// The console's commands that break, heal and change a cluster of the panel, through the supervisor.

import type { ClusterView } from '../../../engine/analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../../engine/analysis/model/console-line.ts';
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ConsoleCommand, NodeTarget } from '../../shared/console/command.ts';
import { counted } from '../../shared/console/counted.ts';
import type { WorkloadRequest } from '../../shared/contract.ts';
import { campaign } from '../cluster/campaign.ts';
import { END_IT, type MemberChanges } from '../cluster/member-changes.ts';
import type { Supervisor } from '../cluster/supervisor.ts';
import { commandRefusal } from '../cluster/unsupported.ts';
import { type ClusterCommand, done, nodeOf } from './console.ts';
import { memberLines } from './console-status.ts';

export interface ClusterCommandsOptions {
  engine: ClusterEngine;
  supervisor: Supervisor;
  changes: MemberChanges;
  view: () => ClusterView;
  startWorkload: (request: WorkloadRequest) => void;
  stopWorkload: () => void;
  setPace: (pace: number) => Promise<void>;
  reset: () => Promise<void>;
  heal: () => Promise<void>;
}

type MemberCommand = Extract<ConsoleCommand, { type: 'memberAdd' | 'memberPromote' | 'memberRemove' }>;

/** Of all nodes at once. */
type WholeCommand = Extract<ConsoleCommand, { type: 'heal' | 'pace' | 'reset' }>;

export class ClusterCommands {
  readonly #options: ClusterCommandsOptions;

  constructor(options: ClusterCommandsOptions) {
    this.#options = options;
  }

  /** Rejects with what the cluster refused. */
  async perform(command: ClusterCommand): Promise<ConsoleLine[]> {
    const { supervisor, engine } = this.#options;
    const refusal = commandRefusal(engine, command);
    if (refusal !== null) throw new Error(refusal);
    switch (command.type) {
      case 'memberAdd':
      case 'memberPromote':
      case 'memberRemove':
        return this.#members(command);
      case 'memberReplace':
        throw new Error(
          '"member replace" works only in a sandbox. Here, run "member add" and then "member remove".',
        );
      case 'heal':
      case 'pace':
      case 'reset':
        return this.#everything(command);
      case 'partition':
        await supervisor.partition(
          command.groups.map((group) => group.map((target) => this.#nodeOf(target))),
        );
        return done('Partitioned. Run "heal" to restore the links');
      case 'link': {
        const { direction, effect } = command;
        const [from, to] = [this.#nodeOf(command.from), this.#nodeOf(command.to)];
        await supervisor.applyLink(from, { id: `${effect.kind}-n${to}`, peer: to, direction, effect });
        return done(`Applied a fault to the link n${from} – n${to}. Run "heal" to remove it`);
      }
      case 'fault': {
        const nodeId = this.#nodeOf(command.target);
        await supervisor.applyDisk(nodeId, command.fault);
        return done(`${command.fault.id} is active on n${nodeId}`);
      }
      case 'faultClear': {
        const nodeId = this.#nodeOf(command.target);
        if (command.faultId !== undefined) {
          await supervisor.removeFault(nodeId, command.faultId);
          return done(`Removed the fault ${command.faultId} from n${nodeId}`);
        }
        await supervisor.clearFaults(nodeId);
        return done(`Removed all faults from n${nodeId}`);
      }
      case 'powerCut': {
        if (command.target === null) {
          await supervisor.powerCutAll(command.seed ?? undefined);
          return done(`Cut the power of all ${this.#nodesWord()}. Run "heal" to restart them`);
        }
        const nodeId = this.#nodeOf(command.target);
        await supervisor.powerCut(nodeId, command.seed ?? undefined);
        return done(`Cut the power of n${nodeId}. Run "restart n${nodeId}" to start it`);
      }
      case 'corrupt': {
        const nodeId = this.#nodeOf(command.target);
        const index = command.index ?? undefined;
        const { file, offsetBytes, bit, ...record } = await supervisor.corruptRecord(nodeId, { index });
        const place = `bit ${bit} at offset ${offsetBytes} of ${file}`;
        return [
          ...done(`Entry ${record.index} on n${nodeId}'s disk is corrupt: ${place}`),
          { tone: 'note', text: `The node detects the damage at its next start. Run "restart n${nodeId}"` },
        ];
      }
      case 'load': {
        const { type: _, ...request } = command;
        this.#options.startWorkload(request);
        const rate = request.ratePerSecond === 0 ? 'no rate limit' : `${request.ratePerSecond} operations/s`;
        return done(`Load: ${counted(request.clients, 'client')}, ${rate}. Run "load stop" to stop it`);
      }
      case 'loadStop':
        this.#options.stopWorkload();
        return done('Load stopped');
      case 'stepDown': {
        const nodeId = this.#nodeOf(command.target);
        await supervisor.act(nodeId, { kind: 'stepDown', target: command.successor ?? undefined });
        return done(`n${nodeId} is transferring leadership`);
      }
      default:
        if (!('target' in command)) throw new Error(`Unknown command ${command.type}.`);
        return this.#node(command.type, this.#nodeOf(command.target));
    }
  }

  async #everything(command: WholeCommand): Promise<ConsoleLine[]> {
    const { supervisor, setPace, reset, heal } = this.#options;
    switch (command.type) {
      case 'heal':
        await heal();
        return done(`All faults removed, all ${this.#nodesWord()} up`);
      case 'pace':
        supervisor.mustNotReset();
        if (command.factor === supervisor.timing.pace)
          return done(`The slowdown factor is already ${command.factor}`);
        this.#options.changes.mustBeIdle('Changing the speed restarts all nodes');
        await setPace(command.factor);
        return done(
          command.factor === 1
            ? 'The cluster runs in real time'
            : `The cluster is ${command.factor} times slower. Run "pace 1" to return to real time`,
        );
      case 'reset':
        await reset();
        return done('A new, empty cluster is up');
    }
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
        await changes.remove(nodeId, command.folder);
        const folder =
          command.folder === 'delete' ? 'its data directory was deleted' : 'its data directory was kept';
        const rest = isOutsider ? END_IT : `its process has stopped and ${folder}`;
        return [...done(`n${nodeId} was removed; ${rest}`), ...memberLines(view())];
      }
    }
  }

  async #node(
    verb: 'kill' | 'pause' | 'resume' | 'restart' | 'stop' | 'campaign' | 'snapshot' | 'wipe',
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
        return done(`n${nodeId} resumed`);
      case 'restart':
        await supervisor.restart(nodeId);
        return done(`n${nodeId} is up`);
      case 'stop':
        await supervisor.stop(nodeId);
        return done(`n${nodeId} is stopped`);
      case 'campaign':
        await campaign(this.#options, nodeId);
        return done(`n${nodeId} campaigns`);
      case 'snapshot':
        await supervisor.act(nodeId, { kind: 'snapshot' });
        return done(`Requested a snapshot on n${nodeId}. The event log shows the result`);
      case 'wipe':
        await supervisor.wipe(nodeId);
        return [
          ...done(
            `n${nodeId} is stopped and its ${isSimulated ? 'simulated disk' : 'data directory'} is empty`,
          ),
          {
            tone: 'note',
            text: `Run "restart n${nodeId}". The node cannot vote until it has contacted all other members and caught up`,
          },
        ];
    }
  }

  #nodesWord(): string {
    return this.#options.supervisor.outsiders.length === 0 ? 'nodes' : 'managed nodes';
  }

  #nodeOf(target: NodeTarget): NodeId {
    return nodeOf(this.#options.view(), target);
  }
}
