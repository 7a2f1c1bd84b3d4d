// Repairs damaged nodes: from the leader while a majority can vote, and otherwise by merging the logs on disk.

import type { HistoryConflict, RepairedLogs } from '../../../engine/protocol/control/control.ts';
import type { Configuration, NodeId } from '../../../engine/raft/types.ts';
import type { LocalCluster } from '../../cluster/local/local-cluster.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';
import type { NodeLauncher } from '../../cluster/local/node-launcher.ts';
import { describeChoices, describeDiscarded, recoverCommand } from '../../shared/history-conflict.ts';
import type { ActionLog } from './action-log.ts';
import type { DamageTracker } from './damage-tracker.ts';
import type { FaultListener } from './fault-injection.ts';
import { pacedDeadlineMs, type Timing, withoutPace } from './timing.ts';

const CATCH_UP_MS_MAX = 60_000;
/** Long enough for a diverged leader to step down and for the others to elect another. */
const AGREEMENT_MS_MAX = 10_000;
const NO_AGREEMENT =
  'The histories of the nodes differ, and no majority has agreed on one, so no node was emptied. Run "repair" to compare their logs, or "reset --keep" to start over.';
const NO_MAJORITY =
  'The damaged nodes cannot recover from a leader, because no majority can vote. Run "repair" to merge their logs, or "reset --keep" to start over.';

interface RepairParts {
  cluster: LocalCluster;
  damage: DamageTracker;
  launcher: NodeLauncher;
  supervisor: {
    readonly nodeIds: readonly NodeId[];
    readonly timing: Timing;
    readonly actions: ActionLog;
    readonly stepper: { readonly isOn: boolean };
    restart(nodeId: NodeId, whileStopped?: () => Promise<void>): Promise<void>;
  };
  listener: Pick<FaultListener, 'onRemark' | 'onTruncated'>;
}

export class DamageRepair {
  /** One report for each diverged node that the last `fromLeader` has emptied. It names the copy of the old files. */
  discardedLogs: readonly string[] = [];
  readonly #parts: RepairParts;
  #rollingRestart: Promise<void> | null = null;

  constructor(parts: RepairParts) {
    this.#parts = parts;
  }

  /**
   * Restarts the damaged nodes of a cluster without faults, each after the others have caught up. A running node has its
   * entries in memory, so this loses nothing even if every disk is damaged. A new fault ends the repair early.
   */
  fromLeader(): Promise<void> {
    this.#rollingRestart ??= this.#restartDamaged().finally(() => {
      this.#rollingRestart = null;
    });
    return this.#rollingRestart;
  }

  /** Writes a snapshot over damage that the node has not detected, so that its applied entries survive a restart. */
  async saveState(node: ManagedNode): Promise<void> {
    if (this.#parts.damage.isUndetected(node.nodeId)) await node.act({ kind: 'snapshot' });
  }

  /** Gives all nodes, which must be stopped, the merge of their logs. Resolves to a report for the user. [W19] */
  async fromMostCompleteLog(): Promise<string> {
    const { cluster, damage, launcher, supervisor, listener } = this.#parts;
    const { nodeIds } = supervisor;
    const copy = await cluster.folder.keepCopy();
    const kept = copy === null ? '' : ` The old files are in ${copy}`;
    const folders = nodeIds.map((nodeId) => cluster.folder.nodeDir(nodeId));
    const task = ['--repair-logs', JSON.stringify(this.#changedMembers()), ...folders];
    const output = await launcher.runTask(task).catch((error: Error) => {
      throw new Error(`The repair failed: ${error.message}. Run "reset --keep" to start over.${kept}`);
    });
    const result = JSON.parse(output) as RepairedLogs | HistoryConflict;
    const nameOf = (folder: string): string => `n${nodeIds[folders.indexOf(folder)]}`;
    if ('choices' in result) throw new Error(conflictMessage(result, nameOf, copy));
    const { lastIndex, lost, discarded } = result;
    for (const nodeId of nodeIds) damage.clear(nodeId);
    if (lost !== null) listener.onTruncated?.(lastIndex);
    const outcome =
      lost === null
        ? `No entry that the disks record was lost; the log ends at entry ${lastIndex}.`
        : `${lost.from === lost.to ? `Entry ${lost.to} is` : `Entries ${lost.from} to ${lost.to} are`} lost to damage or to a conflict between the logs. Older watch positions fail with COMPACTED.`;
    const diverged = discarded.map(
      (each) => ` Discarded a diverged history: ${describeDiscarded(each, nameOf)}.`,
    );
    const report = `Merged the logs of all nodes.${diverged.join('')} ${outcome}${kept}`;
    listener.onRemark(report, null, { isNotable: true });
    return report;
  }

  #changedMembers(): Configuration | null {
    const { folder, nodes } = this.#parts.cluster;
    if (folder.nodes.every(({ joined, present }) => present && !joined)) return null;
    return {
      voters: nodes.map(({ nodeId }) => nodeId),
      votersOutgoing: [],
      learners: [],
      addresses: nodes.map(({ nodeId: id, view }) => ({
        id,
        client: view.clientAddress,
        peer: view.peerAddress,
      })),
      former: folder.nodes.flatMap(({ nodeId, present }) => (present ? [] : nodeId)),
    };
  }

  async #restartDamaged(): Promise<void> {
    const { damage, supervisor } = this.#parts;
    this.discardedLogs = [];
    if (supervisor.stepper.isOn) {
      // In a sandbox, a node catches up only by the user's moves, so each call restarts at most one node.
      const next = this.#nextDamaged();
      if (next !== undefined && !this.#members.some((node) => this.#isFetching(node)))
        await this.#restart(next);
      return;
    }
    const hasReported = ({ status }: ManagedNode): boolean => status?.faults.disk.length === 0;
    if (!(await this.#until('the status of every node', () => this.#members.every(hasReported)))) return;
    await this.#compareHistories();
    if (this.#members.every(({ nodeId }) => damage.of(nodeId) === undefined)) return;
    while (await this.#catchUp()) {
      const next = this.#nextDamaged();
      if (next === undefined) return;
      await this.#restart(next);
    }
  }

  /** Diverged nodes come first, because they add nothing to the quorum. The leader comes last. */
  #nextDamaged(): ManagedNode | undefined {
    const { cluster, damage } = this.#parts;
    const damaged = cluster.nodes.filter(
      (node) => damage.isUndetected(node.nodeId) || this.#hasDiverged(node),
    );
    const follower = damaged.find(({ nodeId }) => nodeId !== cluster.leaderId);
    return damaged.find((node) => this.#hasDiverged(node)) ?? follower ?? damaged[0];
  }

  async #restart(node: ManagedNode): Promise<void> {
    const { cluster, damage, supervisor, listener } = this.#parts;
    const { nodeId, name } = node;
    if (!this.#canElect()) throw new Error(NO_MAJORITY);
    if (!this.#canElect(nodeId)) await this.saveState(node);
    if (!this.#hasDiverged(node)) return supervisor.restart(nodeId);
    const discard = async (): Promise<void> => {
      const copy = await cluster.folder.keepCopy(nodeId);
      const link = cluster.folder.describeUnlink?.(nodeId);
      cluster.folder.wipe(nodeId);
      damage.wiped(nodeId);
      node.noteWiped();
      const report = `Discarded the diverged log of ${name}${link ? `; ${link}` : ''}${copy === null ? '' : `; a copy is in ${copy}`}`;
      this.discardedLogs = [...this.discardedLogs, report];
      listener.onRemark(report, nodeId, { isNotable: true });
    };
    await supervisor.restart(nodeId, () =>
      supervisor.actions.run({ kind: 'wipe', nodeIds: [nodeId], hadDiverged: true }, discard),
    );
  }

  /** Waits until a leader has compared its history with every member's, because only that reveals a divergence. [L12] */
  async #compareHistories(): Promise<void> {
    const { cluster, damage, supervisor } = this.#parts;
    // A majority of fenced nodes can elect one of them.
    const canVote = (id: NodeId): boolean =>
      !damage.of(id)?.isDetected || damage.of(id)?.cause === 'diverged';
    const isOver = (): boolean =>
      this.#isInterrupted || this.#isHistoryAgreed || !damage.hasMajority(supervisor.nodeIds, canVote);
    const deadlineMs = pacedDeadlineMs(AGREEMENT_MS_MAX, supervisor.timing);
    await cluster.until('the comparison of the logs', isOver, deadlineMs).catch(() => {
      if (this.#members.some((node) => this.#hasDiverged(node))) throw new Error(NO_AGREEMENT);
    });
  }

  /** Whether a majority shares the leader's history, and every other member is fenced against this leader. */
  get #isHistoryAgreed(): boolean {
    const { cluster, damage, supervisor } = this.#parts;
    const { leader, leaderId } = cluster;
    if (leader === null) return false;
    // A follower leaves the `probe` state only by acknowledging entries that it has compared, or for a snapshot.
    const stateOf = (nodeId: NodeId): string =>
      leader.raft.progress.find(({ id }) => id === nodeId)?.state ?? 'replicate';
    const fenced = this.#members.filter((node) => this.#hasDiverged(node));
    const isFenced = (id: NodeId): boolean => fenced.some(({ nodeId }) => nodeId === id);
    return (
      fenced.every(({ status }) => status?.divergedFrom === leaderId) &&
      this.#members.every(({ nodeId }) => isFenced(nodeId) || stateOf(nodeId) !== 'probe') &&
      damage.hasMajority(supervisor.nodeIds, (id) => !isFenced(id) && stateOf(id) === 'replicate')
    );
  }

  /** Waits until every member has diverged or has applied the leader's commit index. See `#until` for the result. */
  #catchUp(): Promise<boolean> {
    const { cluster } = this.#parts;
    let goalIndex: number | undefined;
    const hasCaughtUp = (node: ManagedNode): boolean => {
      const { leaderId = 0, lastApplied = 0 } = node.status?.raft ?? {};
      return leaderId !== 0 && lastApplied >= (goalIndex ?? 0) && !this.#isFetching(node);
    };
    return this.#until('the damaged nodes to catch up', () => {
      if (this.#members.some(({ status }) => status === null)) return false;
      if (cluster.leaderId === 0 && !this.#canElect()) throw new Error(NO_MAJORITY);
      goalIndex ??= cluster.leader?.raft.commitIndex;
      return (
        this.#isHistoryAgreed && this.#members.every((node) => this.#hasDiverged(node) || hasCaughtUp(node))
      );
    });
  }

  /** Resolves to false if a new fault or step mode interrupts the wait. */
  async #until(what: string, holds: () => boolean): Promise<boolean> {
    const { cluster, supervisor, listener } = this.#parts;
    const deadlineMs = pacedDeadlineMs(CATCH_UP_MS_MAX, supervisor.timing);
    await cluster.until(what, () => this.#isInterrupted || holds(), deadlineMs);
    if (!this.#isInterrupted) return true;
    listener.onRemark('Heal all was interrupted before it had checked every node for damage', null);
    return false;
  }

  get #isInterrupted(): boolean {
    const hasFault = ({ view, ending, faults }: ManagedNode): boolean =>
      view.state !== 'running' || ending || faults.disk.length + withoutPace(faults).links.length > 0;
    return this.#parts.supervisor.stepper.isOn || this.#members.some(hasFault);
  }

  get #members(): ManagedNode[] {
    return this.#parts.cluster.nodes.filter(({ nodeId }) => !this.#parts.damage.isOutside(nodeId));
  }

  #canElect(without?: NodeId): boolean {
    const { damage, supervisor } = this.#parts;
    const canVote = (id: NodeId): boolean => id !== without && !damage.of(id)?.isDetected;
    return supervisor.nodeIds.some(canVote) && damage.hasMajority(supervisor.nodeIds, canVote);
  }

  #hasDiverged({ nodeId }: ManagedNode): boolean {
    return this.#parts.damage.of(nodeId)?.cause === 'diverged';
  }

  #isFetching(node: ManagedNode): boolean {
    return this.#parts.damage.of(node.nodeId)?.isDetected === true && !this.#hasDiverged(node);
  }
}

/** The commands read `copy`, because the nodes start again on their own directories. */
function conflictMessage(
  conflict: HistoryConflict,
  nameOf: (folder: string) => string,
  copy: string | null,
): string {
  const cause =
    'The histories of the nodes conflict, and none has a majority of the voters, so Repair changed no log.';
  if (copy === null) {
    const histories = conflict.choices.map(({ folders }) => folders.map(nameOf).join(', '));
    return `${cause} The histories are those of ${histories.join(' and of ')}. A cluster in memory has no files for "quorumlab recover". Run "reset --keep" to start over.`;
  }
  const options = { isCluster: true, isWindows: !copy.startsWith('/') };
  const commandOf = (folders: readonly string[]): string =>
    recoverCommand(
      folders.map((folder) => `${copy}/${nameOf(folder)}`),
      options,
    );
  return [
    cause,
    ...describeChoices(conflict, nameOf, commandOf),
    'Then run "quorumlab panel --data-dir NEW_DIR". To start over instead, run "reset --keep".',
  ].join('\n');
}
