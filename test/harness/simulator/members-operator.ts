// Changes the members of the cluster, as its operator would: starts nodes, and has them added, promoted, removed and replaced,
// at any moment and without waiting. Takes away nodes that are not members any more.

import type { Random } from '../../../engine/platform/random.ts';
import type { ConfigurationChange } from '../../../engine/raft/membership.ts';
import { members } from '../../../engine/raft/quorum.ts';
import type { Configuration, NodeId } from '../../../engine/raft/types.ts';
import type { KnownConfigurations } from './checkers/known-configurations.ts';
import type { SimulatedNode } from './node.ts';
import { clientAddressOf } from './node-settings.ts';

export interface MembersWorld {
  readonly nodes: readonly SimulatedNode[];
  readonly configurations: KnownConfigurations;
  readonly start: (node: SimulatedNode) => void;
  /** It goes away with its disk, and its connections break. */
  readonly retire: (node: SimulatedNode) => void;
  readonly happened: (node: NodeId, detail: string) => void;
  /** A leader has begun to give a vote to the newcomer. */
  readonly begun: (leader: NodeId, newcomer: NodeId) => void;
  readonly count: (what: string) => void;
}

export class MembersOperator {
  readonly #world: MembersWorld;
  readonly #random: Random;
  /**
   * The ids of nodes that were taken away with their disks. They must not be used again: a new node that catches up would find
   * old configurations in which its id had a vote, and use it. [M9]
   */
  readonly #usedIds = new Set<NodeId>();
  /** Nodes that a leader has begun to add, and that are not known as members yet. */
  readonly #awaited = new Set<NodeId>();

  constructor(world: MembersWorld, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  /** Members by the newest configuration that is committed. */
  get members(): readonly SimulatedNode[] {
    const ids = new Set(members(this.#world.configurations.committed.configuration));
    return this.#world.nodes.filter((node) => ids.has(node.id));
  }

  /**
   * True when the node's folder may be damaged, because a majority stays undamaged. Not while the members may be changing: the
   * newest entries may then be on a learner, which does not vote for a node with fewer, and does not campaign itself.
   */
  mayDamage(node: SimulatedNode): boolean {
    if (this.#world.configurations.possible.length > 1) return false;
    const damaged = new Set([...this.#damaged, node.id]);
    return this.#world.configurations.possible.every((configuration) => isBearable(configuration, damaged));
  }

  /** True when one of the nodes in its settings is still a member, and can tell it who the others are. [E14] */
  mayWipe(node: SimulatedNode): boolean {
    return this.#knowsAMember(node, members(this.#world.configurations.committed.configuration));
  }

  #knowsAMember({ id, options }: SimulatedNode, present: readonly NodeId[]): boolean {
    const founders = Array.from({ length: options.plan.nodes }, (_, at) => at + 1);
    return founders.some((peer) => peer !== id && present.includes(peer));
  }

  /** A wrong clock counts too: after a start of all nodes, those of a majority say what time it is. [K7] */
  get #damaged(): NodeId[] {
    const bad = this.#world.nodes.filter(
      ({ refetchIndex, hasLostMemory, isSuspect, clock }) =>
        refetchIndex !== 0 || hasLostMemory || isSuspect || clock.errorMs !== 0,
    );
    return bad.map(({ id }) => id);
  }

  /** Asks a node that leads, or thinks so, for one change. */
  change(): void {
    this.#takeAway();
    const { nodes, count } = this.#world;
    const leaders = nodes.filter((node) => node.isUp && node.raft.role === 'leader');
    if (leaders.length === 0) return;
    const leader = this.#random.pick(leaders);
    const change = this.#drawChange(leader);
    if (change === null) return;
    const id = 'member' in change ? change.member.id : change.id;
    const by = change.type === 'replace' ? ` by n${change.by}` : '';
    this.#world.happened(leader.id, `is to ${change.type} n${id}${by}`);
    leader.callCore((raft) => {
      // A careful operator does not let damaged nodes become a majority.
      const { voters: votersOutgoing } = raft.configuration;
      const after = { voters: votersAfter(votersOutgoing, change), votersOutgoing };
      if (!isBearable(after, new Set(this.#damaged))) return;
      if (change.type === 'remove' || change.type === 'replace') {
        const staying = members(raft.configuration).filter((each) => each !== change.id);
        const lost = nodes.filter((node) => node.hasLostMemory && staying.includes(node.id));
        if (!lost.every((node) => this.#knowsAMember(node, staying))) return;
      }
      const result = raft.proposeConfiguration(change);
      count(result.accepted ? `change begun: ${change.type}` : `change refused: ${result.why}`);
      if (!result.accepted) return;
      if (change.type === 'addLearner') this.#expect(id);
      if (change.type === 'promote') this.#world.begun(leader.id, id);
      if (change.type === 'replace') this.#world.begun(leader.id, change.by);
    });
  }

  /** A leader that was paused may add a node that has been taken away since. Then the node is started again. */
  #expect(id: NodeId): void {
    this.#awaited.add(id);
    const node = this.#world.nodes.find((each) => each.id === id);
    if (node !== undefined) this.#deploy(node);
  }

  #deploy(node: SimulatedNode): void {
    if (node.isDeployed) return;
    node.isDeployed = true;
    this.#world.start(node);
  }

  #drawChange(leader: SimulatedNode): ConfigurationChange | null {
    const random = this.#random;
    const { voters, learners } = leader.raft.configuration;
    const known = members(leader.raft.configuration);
    const others = this.#world.nodes.filter(({ id }) => !known.includes(id) && !this.#usedIds.has(id));
    const choices: (() => ConfigurationChange)[] = [];
    if (others.length > 0)
      choices.push(
        () => this.#add(random.pick(others)),
        () => this.#add(random.pick(others)),
      );
    if (learners.length > 0) {
      for (let more = 0; more < 3; more++)
        choices.push(() => ({ type: 'promote', id: random.pick(learners) }));
      for (let more = 0; more < 3; more++) {
        choices.push(() => ({ type: 'replace', id: random.pick(voters), by: random.pick(learners) }));
      }
      if (random.chance(0.2)) choices.push(() => ({ type: 'remove', id: random.pick(learners) }));
    }
    if (voters.length > 1) choices.push(() => ({ type: 'remove', id: random.pick(voters) }));
    return choices.length === 0 ? null : random.pick(choices)();
  }

  #add(node: SimulatedNode): ConfigurationChange {
    this.#deploy(node);
    return {
      type: 'addLearner',
      member: { id: node.id, client: clientAddressOf(node.id), peer: `n${node.id}:7100` },
    };
  }

  /**
   * Takes away nodes that no present or future configuration can have: the newest committed one is without them, and the one
   * that added them is committed too, so that no older one can come back.
   */
  #takeAway(): void {
    const { nodes, configurations, retire, happened } = this.#world;
    const { configuration } = configurations.committed;
    const present = new Set(members(configuration));
    for (const id of present) this.#awaited.delete(id);
    if (configuration.votersOutgoing.length > 0) return;
    for (const node of nodes) {
      if (!node.isDeployed || present.has(node.id) || this.#awaited.has(node.id)) continue;
      // Some stay for a while, and must not disturb anybody. [M7]
      if (!this.#random.chance(0.2)) continue;
      happened(node.id, 'is taken away');
      this.#usedIds.add(node.id);
      retire(node);
    }
  }
}

function votersAfter(voters: readonly NodeId[], change: ConfigurationChange): readonly NodeId[] {
  if ('member' in change) return voters;
  const others = voters.filter((id) => id !== change.id);
  if (change.type === 'remove') return others;
  return [...others, change.type === 'replace' ? change.by : change.id];
}

/** True when a majority of each set of voters is undamaged. */
function isBearable(
  { voters, votersOutgoing }: Pick<Configuration, 'voters' | 'votersOutgoing'>,
  damaged: ReadonlySet<NodeId>,
): boolean {
  return [voters, votersOutgoing].every(
    (set) => set.filter((id) => damaged.has(id)).length <= Math.max(0, Math.floor((set.length - 1) / 2)),
  );
}
