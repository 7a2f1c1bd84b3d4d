// Adds and removes members of the panel's cluster, one at a time. Adding a node has several steps: it is started, becomes a
// learner, catches up, and gets a vote. A leader that is removed hands leadership over first. Each step is shown in the panel.

import { ClientError, withoutWayOut } from '../../../engine/client/client-error.ts';
import type { Members } from '../../../engine/client/members.ts';
import { sleep } from '../../../engine/client/timer.ts';
import type { FolderFate, ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { ListedMember } from '../../../engine/protocol/json-lines/members.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, MemberChangeView, MemberStage } from '../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import {
  forecastRemoval,
  membershipOf,
  membersOf,
  NODES_MAX,
  nextNodeId,
} from '../../analysis/model/membership.ts';
import type { ClusterFolder, NodePorts } from '../../cluster/local/cluster-host.ts';
import { errorWords } from './error-text.ts';
import type { Supervisor } from './supervisor.ts';

const POLL_MS = 50;
/** A learner that gets nothing new for so long is not catching up. */
const STUCK_MS_MAX = 30_000;
const HANDOVER_MS_MAX = 8_000;
/** After a change is committed, the statuses of all nodes should show it within this time. */
const SETTLE_MS_MAX = 2_000;
/** A learner has caught up when it has kept up with the leader for so long. */
const LEVEL_MS_MIN = 1_000;
const CHANGE_DEADLINE_MS = 10_000;
/** A change is tried again when its leader is lost, but only so many times. */
const CHANGE_ATTEMPTS_MAX = 4;
/** Fewer entries than a leader sends in a moment: the engine says what is few enough. */
const NEARLY_LEVEL_ENTRIES = 5_000;

export const END_IT = 'stop its process on the machine where it runs';

export interface MemberChangesOptions {
  supervisor: Supervisor;
  folder: ClusterFolder;
  /** Returns the client's calls about members. After a reset there is a new client. */
  members: () => Members;
  view: () => ClusterView;
  choosePorts: (nodeId: NodeId) => Promise<NodePorts>;
  onChange: (change: MemberChangeView) => void;
  onRemark: (text: string, nodeId: NodeId | null) => void;
  /** Milliseconds since the epoch. */
  now: () => number;
}

type MemberRole = ListedMember['role'] | null;

interface Work {
  nodeId: NodeId;
  kind: MemberChangeView['kind'];
  since: number;
  stage: MemberStage;
  /** Why it must not go on; null while it may. */
  cancelled: string | null;
  ended: Promise<unknown>;
}

export class MemberChanges {
  readonly #options: MemberChangesOptions;
  #work: Work | null = null;
  #closed = false;

  constructor(options: MemberChangesOptions) {
    this.#options = options;
  }

  /** Resolves to the id once the node votes. A node that runs and does not vote yet goes on from where it is. */
  async add(wanted?: NodeId): Promise<NodeId> {
    const { supervisor } = this.#options;
    const nodeId = wanted ?? nextNodeId(this.#usedIds());
    const isThere = supervisor.nodeIds.includes(nodeId);
    this.#mustBePossible(nodeId, isThere);
    await this.#run(nodeId, 'add', async (work) => {
      if (!isThere) await this.#startNew(work);
      const role = await this.#listed(nodeId).catch(async (error: unknown) => {
        // Nobody was asked to take it in.
        if (!isThere) await supervisor.removeNode(nodeId, 'delete').catch(() => undefined);
        throw error;
      });
      if (role === null) await this.#join(work, isThere);
      await this.#giveVote(work);
    });
    return nodeId;
  }

  async promote(nodeId: NodeId): Promise<void> {
    this.#mustExist(nodeId);
    if (this.#membership(nodeId) === 'voter') throw new Error(`n${nodeId} is already a voter.`);
    await this.#run(nodeId, 'promote', (work) => this.#giveVote(work));
  }

  /** Whatever is being done to add it stops first. */
  async remove(nodeId: NodeId, fate: FolderFate): Promise<void> {
    this.#mustExist(nodeId);
    const { refusal } = forecastRemoval(this.#options.view(), nodeId);
    if (refusal !== null) throw new Error(`n${nodeId} cannot be removed now. ${refusal}`);
    if (this.#work?.nodeId === nodeId && this.#work.kind !== 'remove') {
      this.#work.cancelled = `n${nodeId} is being removed instead.`;
      await this.#work.ended.catch(() => undefined);
    }
    await this.#run(nodeId, 'remove', async (work) => {
      const isOwn = this.#options.supervisor.nodeIds.includes(nodeId);
      if (isOwn) await this.#handOver(work);
      this.#enter(work, 'removing', `n${nodeId} is being removed from the cluster`);
      if ((await this.#listed(nodeId)) !== null) {
        const call = () => this.#options.members().remove(nodeId, { deadlineMs: CHANGE_DEADLINE_MS });
        await this.#change(work, call, (role) => role === null);
      }
      if (!isOwn) {
        await this.#options.supervisor.lasting.leave(nodeId);
        return this.#options.onRemark(`n${nodeId} has left the cluster; ${END_IT}`, null);
      }
      this.#enter(work, 'stopping', `n${nodeId} is no longer a member`);
      const deleted = this.#options.folder.describeUnlink?.(nodeId) ? 'directory link' : 'data directory';
      const place = await this.#options.supervisor.removeNode(nodeId, fate);
      // Without the way to the data folder, since recordings are given to others.
      const kept =
        place === null ? null : place.slice(this.#options.folder.path.length).replace(/^[\\/]/, '');
      const folder =
        kept === null
          ? `its ${deleted} was deleted`
          : `its data is kept in ${kept} in the cluster’s data directory`;
      this.#options.onRemark(`n${nodeId} has left the cluster; ${folder}`, null);
    });
  }

  /** Tells the cluster where nodes are that had to take other ports than before. Failures are told in the feed. */
  async announceMoved(moved: readonly NodePorts[]): Promise<void> {
    for (const { nodeId, client, peer } of moved) {
      const member = {
        id: nodeId,
        client: `${this.#options.folder.hostname}:${client}`,
        peer: `${this.#options.folder.hostname}:${peer}`,
      };
      try {
        await this.#options.members().update(member, { deadlineMs: STUCK_MS_MAX });
        this.#options.onRemark(`Updated the ports of n${nodeId} in the cluster configuration`, nodeId);
      } catch (error) {
        if (this.#closed) return;
        this.#options.onRemark(
          `n${nodeId} moved to other ports, but the cluster configuration was not updated: ${errorWords(error, this.#options.view())}`,
          nodeId,
        );
      }
    }
  }

  /** Throws while a change is under way. `why`: it is in the way, in a sentence without a full stop. */
  mustBeIdle(why: string): void {
    if (this.#work !== null)
      throw new Error(`${doing(this.#work)}. ${why}, so wait until this change completes.`);
  }

  /** The cluster was reset: what is under way is not for the next one. */
  forget(): void {
    if (this.#work !== null) this.#work.cancelled = 'The cluster was reset.';
  }

  close(): void {
    this.#closed = true;
  }

  async #startNew(work: Work): Promise<void> {
    const { supervisor, choosePorts } = this.#options;
    this.#enter(work, 'starting', `Adding n${work.nodeId}: starting its process`);
    const ports = await choosePorts(work.nodeId);
    try {
      await supervisor.addNode(ports);
    } catch (error) {
      // It never was a member, and has nothing to lose.
      await supervisor.removeNode(work.nodeId, 'delete').catch(() => undefined);
      throw error;
    }
  }

  async #join(work: Work, isOlder: boolean): Promise<void> {
    const { supervisor, members, folder } = this.#options;
    const { nodeId } = work;
    this.#enter(work, 'joining', `n${nodeId} is joining as a learner`);
    const ports = folder.nodes.find((node) => node.nodeId === nodeId);
    if (ports === undefined) throw new Error(`n${nodeId} has no assigned ports.`);
    const member = {
      id: nodeId,
      client: `${folder.hostname}:${ports.client}`,
      peer: `${folder.hostname}:${ports.peer}`,
    };
    try {
      const call = () => members().add(member, { deadlineMs: CHANGE_DEADLINE_MS });
      await this.#change(work, call, (role) => role !== null);
    } catch (error) {
      const isCertain = error instanceof ClientError && error.outcome === 'definite';
      if (isCertain && !isOlder) await supervisor.removeNode(nodeId, 'delete').catch(() => undefined);
      throw error;
    }
  }

  /** Waits until the learner has caught up, and makes it a voter. */
  async #giveVote(work: Work): Promise<void> {
    const { nodeId } = work;
    if (this.#membership(nodeId) === 'voter') return;
    this.#enter(work, 'catchingUp', `n${nodeId} is catching up as a learner and cannot vote yet`);
    let matchIndex = -1;
    let levelSince: number | null = null;
    let movedAt = performance.now();
    for (;;) {
      this.#mustGoOn(work);
      this.#mustRun(nodeId);
      const progress = leaderOf(this.#options.view())?.status?.raft.progress.find(({ id }) => id === nodeId);
      const reached = (progress?.matchIndex ?? 0) + (progress?.snapshot?.sentBytes ?? 0);
      if (reached !== matchIndex) movedAt = performance.now();
      matchIndex = reached;
      const isLevel = progress?.state === 'replicate' && progress.lagEntries <= NEARLY_LEVEL_ENTRIES;
      levelSince = isLevel ? (levelSince ?? performance.now()) : null;
      if (levelSince !== null && performance.now() - levelSince >= LEVEL_MS_MIN) {
        this.#stage(work, 'promoting');
        if (await this.#promoteOnce(nodeId)) break;
        this.#stage(work, 'catchingUp');
      }
      if (performance.now() - movedAt > STUCK_MS_MAX) {
        throw new Error(
          `n${nodeId} has made no progress for ${STUCK_MS_MAX / 1000} s. It remains a learner and does not affect the quorum. ` +
            `Check that it is running and reachable, then promote n${nodeId}.`,
        );
      }
      await sleep(POLL_MS);
    }
    this.#options.onRemark(`n${nodeId} has caught up and is now a voter`, nodeId);
  }

  /** False: it is not level yet. */
  async #promoteOnce(nodeId: NodeId): Promise<boolean> {
    const { members } = this.#options;
    try {
      await members().promote(nodeId, { deadlineMs: CHANGE_DEADLINE_MS });
      return true;
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      const listed = await this.#listed(nodeId);
      if (listed === 'voter') return true;
      // Behind or unclear: asked again while it still moves.
      if (listed === 'learner' && (error.code === 'REFUSED' || error.outcome === 'unknown')) return false;
      throw error;
    }
  }

  async #handOver(work: Work): Promise<void> {
    const { supervisor, view } = this.#options;
    const { nodeId } = work;
    const leads = () => leaderOf(view())?.process.nodeId ?? null;
    if (leads() !== nodeId) return;
    this.#enter(work, 'handingOver', `n${nodeId} is transferring leadership before its removal`);
    await supervisor.act(nodeId, { kind: 'stepDown' });
    await until(() => leads() !== null && leads() !== nodeId, HANDOVER_MS_MAX).catch(() => {
      throw new Error(
        `n${nodeId} is the leader, and no node took over within ${HANDOVER_MS_MAX / 1000} s. Check the other voters and try again.`,
      );
    });
  }

  /** A change whose reply was lost is judged by what the members are afterwards, and asked for again if need be. */
  async #change(
    work: Work,
    call: () => Promise<unknown>,
    isDone: (role: MemberRole) => boolean,
  ): Promise<void> {
    for (let attempts = 1; ; attempts += 1) {
      try {
        await call();
        return;
      } catch (error) {
        if (!(error instanceof ClientError) || (attempts === 1 && error.outcome !== 'unknown')) throw error;
        // Whatever else fails from now on, the first attempt may have happened.
        const unknown = new Error(`${withoutWayOut(error)}.`);
        if (isDone(await this.#listed(work.nodeId).catch(() => Promise.reject(unknown)))) return;
        if (attempts === CHANGE_ATTEMPTS_MAX || error.outcome !== 'unknown') throw unknown;
        this.#mustGoOn(work);
      }
    }
  }

  /** Its role as the leader knows it once no change is under way any more; null: no member. */
  async #listed(nodeId: NodeId): Promise<MemberRole> {
    const deadline = performance.now() + CHANGE_DEADLINE_MS;
    for (;;) {
      const { members, joint, committed } = await this.#options.members().list({
        deadlineMs: CHANGE_DEADLINE_MS,
      });
      if (committed && !joint) return members.find(({ id }) => id === nodeId)?.role ?? null;
      if (performance.now() > deadline)
        throw new Error(
          'A previous membership change is not committed yet. Try again when the cluster has a quorum.',
        );
      await sleep(POLL_MS);
    }
  }

  #membership(nodeId: NodeId) {
    return membershipOf(membersOf(this.#options.view()), nodeId);
  }

  async #run(
    nodeId: NodeId,
    kind: MemberChangeView['kind'],
    steps: (work: Work) => Promise<void>,
  ): Promise<void> {
    this.mustBeIdle('Only one membership change can run at a time');
    const request = { kind: `${kind}Member`, nodeIds: [nodeId] } as const;
    await this.#options.supervisor.actions.run(request, () => this.#perform(nodeId, kind, steps));
  }

  async #perform(
    nodeId: NodeId,
    kind: MemberChangeView['kind'],
    steps: (work: Work) => Promise<void>,
  ): Promise<void> {
    const since = this.#options.now();
    const work: Work = { nodeId, kind, since, stage: 'starting', cancelled: null, ended: Promise.resolve() };
    this.#work = work;
    const ended = steps(work);
    work.ended = ended;
    try {
      await ended;
      await until(() => this.#isShown(work), SETTLE_MS_MAX).catch(() => undefined);
      this.#stage(work, 'done');
    } catch (error) {
      const failure = work.cancelled ?? errorWords(error, this.#options.view());
      const isGone = this.#process(nodeId) === undefined;
      if (isGone || work.cancelled !== null) this.#stage(work, 'done');
      else this.#tell(work, failure);
      throw new Error(failure);
    } finally {
      this.#work = null;
    }
  }

  /** The pictures of the cluster have caught up with what was done. */
  #isShown({ nodeId, kind }: Work): boolean {
    return this.#membership(nodeId) === (kind === 'remove' ? 'outside' : 'voter');
  }

  #enter(work: Work, stage: MemberStage, remark: string): void {
    this.#mustGoOn(work);
    this.#stage(work, stage);
    this.#options.onRemark(remark, work.nodeId);
  }

  #stage(work: Work, stage: MemberStage): void {
    if (work.stage === stage && stage !== 'starting') return;
    work.stage = stage;
    this.#tell(work, null);
  }

  #tell({ nodeId, kind, stage, since }: Work, failure: string | null): void {
    this.#options.onChange({ nodeId, kind, stage, since, failure });
  }

  #mustGoOn(work: Work): void {
    if (this.#closed) throw new Error('Quorumlab is closing.');
    if (work.cancelled !== null) throw new Error(work.cancelled);
  }

  #mustRun(nodeId: NodeId): void {
    const state = this.#process(nodeId)?.state;
    if (state === 'running' || state === 'starting') return;
    throw new Error(
      `n${nodeId} stopped before it caught up. It remains a non-voter and does not affect the quorum. To continue, ` +
        `${state === 'paused' ? 'resume' : state === 'unreachable' ? 'start' : 'restart'} n${nodeId}, then promote n${nodeId}.`,
    );
  }

  #process(nodeId: NodeId): ProcessView | undefined {
    return this.#options.view().nodes.find(({ process }) => process.nodeId === nodeId)?.process;
  }

  #mustExist(nodeId: NodeId): void {
    const nodeIds = this.#options.view().nodes.map(({ process }) => process.nodeId);
    if (nodeIds.includes(nodeId)) return;
    throw new Error(`There is no n${nodeId}: this cluster has ${nodeIds.map((id) => `n${id}`).join(', ')}.`);
  }

  /** Members may have been added and removed from the command line too. */
  #usedIds(): NodeId[] {
    const { folder, view } = this.#options;
    const told = view().nodes.flatMap(({ status, lastWords }) => {
      const { voters = [], learners = [], former = [] } = (status ?? lastWords)?.raft.configuration ?? {};
      return [...voters, ...learners, ...former];
    });
    return [...folder.nodes.map(({ nodeId }) => nodeId), ...told];
  }

  #mustBePossible(nodeId: NodeId, isThere: boolean): void {
    const { supervisor } = this.#options;
    if (isThere) {
      if (this.#membership(nodeId) !== 'voter') return;
      throw new Error(`n${nodeId} is already a voting member.`);
    }
    if (supervisor.nodeIds.length >= NODES_MAX) {
      throw new Error(`Quorumlab runs at most ${NODES_MAX} nodes. Remove a node first.`);
    }
    if (nodeId > 99) throw new Error(`Invalid node ID ${nodeId}. Use an ID from 1 to 99.`);
    const used = this.#usedIds();
    const next = nextNodeId(used);
    if (this.#membership(nodeId) !== 'outside') {
      throw new Error(`n${nodeId} is already a member that this app does not manage. Add n${next} instead.`);
    }
    if (used.includes(nodeId)) {
      throw new Error(
        `n${nodeId} is a former member. A node ID cannot be reused, because its earlier votes may ` +
          `still count. Add n${next} instead.`,
      );
    }
  }
}

function doing({ nodeId, kind }: Work): string {
  const words = { add: 'added', promote: 'promoted', remove: 'removed' } as const;
  return `n${nodeId} is being ${words[kind]}`;
}

async function until(done: () => boolean, timeoutMs: number): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!done()) {
    if (performance.now() > deadline) throw new Error('the operation timed out');
    await sleep(POLL_MS);
  }
}
