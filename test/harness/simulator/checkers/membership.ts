// Members change only by majorities of the old and of the new voters, one change at a time. Any quorum has a node in common
// with the quorum before. Raft paper §6. [M2] [M3]
import type { Configuration, Entry, Message, NodeId } from '../../../../engine/raft/types.ts';
import { EntryKind } from '../../../../engine/raft/types.ts';
import { type Checker, type NodeView, Violation } from './checker.ts';
import { isQuorum, type KnownConfigurations } from './known-configurations.ts';

export class Membership implements Checker {
  readonly name = 'membership';
  readonly #configurations: KnownConfigurations;
  /** On whose disks the last committed entry was when it was found to be committed. */
  #lastDecision: { index: number; holders: ReadonlySet<NodeId> } = { index: 0, holders: new Set() };
  /** The lowest index at which any log has listed each node as a learner. */
  readonly #addedIndexes = new Map<NodeId, number>();
  /** The highest index that each node has acknowledged. */
  readonly #acknowledgedIndexes = new Map<NodeId, number>();

  constructor(configurations: KnownConfigurations) {
    this.#configurations = configurations;
  }

  entryHanded(node: NodeView, { entry }: { entry: Entry }): void {
    if (entry.kind !== EntryKind.configuration) return;
    const { configuration: after } = this.#configurations.activeConfiguration(node.log, entry.index + 1);
    const before = this.#configurations.activeConfiguration(node.log, entry.index);
    const objection = objectionTo(before.configuration, after);
    if (objection !== null) {
      throw new Violation(
        this.name,
        'M2',
        `n${node.id} has at ${entry.index} ${textOf(after)} after ${textOf(before.configuration)}: ${objection}`,
      );
    }
    this.#checkPromotions(node, entry.index, after);
    const isOwn = node.raft.role === 'leader' && entry.term === node.raft.currentTerm;
    if (!isOwn || before.index <= node.raft.commitIndex) return;
    const both = `the change at ${before.index} is not committed, and n${node.id} begins another at ${entry.index}`;
    throw new Violation(this.name, 'M3', both);
  }

  messageLeft({ id }: NodeView, message: Message): void {
    if (message.type !== 'AppendEntriesResponse' || !message.success) return;
    this.#acknowledgedIndexes.set(id, Math.max(message.matchIndex, this.#acknowledgedIndexes.get(id) ?? 0));
  }

  /** A learner becomes a voter only after it has acknowledged the entry that added it. [M5] */
  #checkPromotions(node: NodeView, index: number, { learners, voters }: Configuration): void {
    for (const id of learners)
      this.#addedIndexes.set(id, Math.min(index, this.#addedIndexes.get(id) ?? index));
    for (const id of voters) {
      const addedIndex = this.#addedIndexes.get(id) ?? 0;
      if ((this.#acknowledgedIndexes.get(id) ?? 0) >= addedIndex) continue;
      const what = `n${node.id} makes n${id} a voter at ${index}`;
      throw new Violation(
        this.name,
        'M5',
        `${what}, before n${id} has acknowledged its addition at ${addedIndex}`,
      );
    }
  }

  elected(node: NodeView, votes: readonly NodeId[]): void {
    const voters = new Set([node.id, ...votes]);
    const { configuration } = this.#configurations.activeConfiguration(node.log);
    const names = [...voters].map((id) => `n${id}`).join(', ');
    const what = `n${node.id} leads term ${node.raft.currentTerm} by the votes of ${names}`;
    if (!isQuorum(configuration, voters)) {
      throw new Violation(this.name, 'M2', `${what}, and needs majorities of ${textOf(configuration)}`);
    }
    const { index, holders } = this.#lastDecision;
    if (index === 0 || [...voters].some((id) => holders.has(id))) return;
    const others = [...holders].map((id) => `n${id}`).join(', ');
    throw new Violation(
      this.name,
      'M2',
      `${what}; entry ${index} was committed by ${others}, and nobody is in both`,
    );
  }

  decided(_node: NodeView, decision: { index: number; holders: ReadonlySet<NodeId> }): void {
    this.#lastDecision = decision;
  }
}

function objectionTo(before: Configuration, after: Configuration): string | null {
  const isJointBefore = before.votersOutgoing.length > 0;
  const isJointAfter = after.votersOutgoing.length > 0;
  if (isJointBefore && isJointAfter) return 'one joint configuration after another';
  if (isJointAfter) {
    return isSame(after.votersOutgoing, before.voters) ? null : 'the outgoing voters are not those of before';
  }
  return isSame(after.voters, before.voters) ? null : 'voters change in a single step';
}

function isSame(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}

function textOf({ voters, votersOutgoing }: Configuration): string {
  return votersOutgoing.length === 0 ? `[${voters}]` : `[${votersOutgoing}] and [${voters}]`;
}
