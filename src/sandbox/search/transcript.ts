// Turns a failing run into console lines for a sandbox, and the events that summarize them.

import type { Entry, Message, NodeId } from '../../../engine/raft/types.ts';
import { attemptWrite, firstAttempts, isolateMajority } from './progress-check.ts';
import { isWrite } from './safety-check.ts';
import type { Failure } from './shrink.ts';
import type { ScheduleEntry, ScheduleEvent, ScheduleFact, StuckFinding, UnsafeFinding } from './types.ts';
import { type Held, type Move, replay, World, type WorldNode } from './world.ts';

export function transcribe(failure: Failure): UnsafeFinding | StuckFinding {
  const world = new RecordedWorld(failure.setup);
  playWithDrops(world, failure.moves);
  const schedule = { nodes: world.nodes.length, lines: world.lines, events: world.events };
  if (failure.verdict === 'unsafe') {
    const { violationMove, harm } = world;
    return { verdict: 'unsafe', violation: failure.violation, violationMove, harm, ...schedule };
  }
  const { majority } = failure;
  isolateMajority(world, majority);
  const fromMove = world.lines.length + 1;
  const { writeCount } = world;
  for (const id of firstAttempts(majority)) attemptWrite(world, id);
  return {
    verdict: 'stuck',
    majority,
    fromMove,
    symptom: symptomOf(world, majority, writeCount),
    ...schedule,
  };
}

function symptomOf(
  world: World,
  majority: readonly NodeId[],
  earlierWrites: number,
): StuckFinding['symptom'] {
  if (world.writeCount === earlierWrites) return 'noLeader';
  const logs = majority.map((id) => world.node(id).log);
  const writes = logs.flat().filter((entry) => isWrite(entry) && entry.value > earlierWrites);
  return writes.some((entry) => logs.every((log) => log.includes(entry))) ? 'noCommit' : 'noReplication';
}

/** Drops unused messages, so that few are left in flight and a delivery can name its link instead of an ID. */
function playWithDrops(world: RecordedWorld, moves: readonly Move[]): void {
  const unusedIds = new Set(replay(world.setup, moves).held.map(({ id }) => id));
  const isUnused = ({ id }: Held): boolean => unusedIds.has(id);
  for (const [at, move] of moves.entries()) {
    if (move.kind === 'deliver') {
      for (const held of world.onLink(move.from, move.nodeId)) {
        if (!isUnused(held)) break;
        world.dropOldest(held);
      }
    } else if (moves[at + 1]?.kind === 'deliver' && world.held.every(isUnused)) world.dropAll();
    world.apply(move);
  }
}

class RecordedWorld extends World {
  readonly lines: string[] = [];
  readonly events: ScheduleEvent[] = [];
  violationMove = 0;
  readonly #votes: { from: NodeId; to: NodeId; term: number }[] = [];
  #isSettling = false;

  onLink(from: NodeId, to: NodeId): Held[] {
    return this.held.filter(({ message }) => message.from === from && message.to === to);
  }

  /** `held` must be the oldest message on its link. */
  dropOldest(held: Held): void {
    this.lines.push(`drop n${held.message.from} n${held.message.to}`);
    this.held = this.held.filter((other) => other !== held);
  }

  override dropAll(): void {
    if (this.held.length > 0) this.lines.push('drop all');
    super.dropAll();
  }

  override settle(): void {
    if (this.held.length > 0) this.lines.push('settle');
    this.#isSettling = true;
    super.settle();
    this.#isSettling = false;
  }

  override apply(move: Move): boolean {
    const line = this.#lineOf(move);
    const message = move.kind === 'deliver' ? this.messageOf(move)?.message : undefined;
    const before = { ...this.node(move.nodeId) };
    const wasLeader = this.leads(move.nodeId);
    if (!super.apply(move)) return false;
    if (!this.#isSettling) this.lines.push(line);
    if (this.violation !== null) this.violationMove ||= this.lines.length;
    if (message?.type === 'RequestVoteResponse' && message.voteGranted)
      this.#votes.push({ ...message, term: before.term });
    const causes = message === undefined ? [] : this.#causesOf(message, before);
    for (const fact of [...causes, ...this.#factsOf(move, before, wasLeader), ...this.#harmOf(before)])
      this.events.push({ ...fact, move: this.lines.length });
    return true;
  }

  #lineOf(move: Move): string {
    if (move.kind === 'write') return `at n${move.nodeId} set x ${this.writeCount + 1}`;
    if (move.kind === 'read') return `at n${move.nodeId} get x`;
    if (move.kind !== 'deliver') return `${move.kind} n${move.nodeId}`;
    const held = this.messageOf(move);
    const isOldest = held === this.onLink(move.from, move.nodeId)[0];
    return isOldest ? `deliver n${move.from} n${move.nodeId}` : `deliver ${held?.id}`;
  }

  /** What only an edited rule lets a message do. */
  *#causesOf({ from, to: nodeId, type, term }: Message, before: WorldNode): Generator<ScheduleFact> {
    const after = this.node(nodeId);
    const isStale =
      before.raft !== null &&
      term < before.term &&
      after.options.safetyRules?.acceptsTerm(term, before.term, type);
    if (isStale) yield { kind: 'acceptedStale', nodeId, from, type, term };
    if (after.term === before.term && before.votedFor !== 0 && after.votedFor === 0)
      yield { kind: 'clearedVote', nodeId, term: after.term };
  }

  *#harmOf({ id: nodeId, commitIndex }: WorldNode): Generator<ScheduleFact> {
    if (this.harm !== 'appliedDifferently') return;
    for (const entry of this.node(nodeId).log.slice(commitIndex, this.node(nodeId).commitIndex)) {
      const first = this.check.applied[entry.index];
      if (first === undefined || first.entry === entry) continue;
      yield {
        kind: 'applied',
        nodeId,
        entry: describeEntry(entry),
        other: describeEntry(first.entry),
        otherId: first.nodeId,
      };
      return;
    }
  }

  *#factsOf(move: Move, before: WorldNode, wasLeader: boolean): Generator<ScheduleFact> {
    const { nodeId } = move;
    const { log, raft, servedReads, applied, term, votedFor } = this.node(nodeId);
    const added = log.filter((entry) => !before.log.includes(entry)).map(describeEntry);
    const removed = before.log.filter((entry) => !log.includes(entry)).map(describeEntry);
    if (this.leads(nodeId)) yield* this.#leaderFacts(move, before, wasLeader, added);
    else if (move.kind === 'deliver' && added.length > 0)
      yield { kind: 'copied', nodeId, leaderId: move.from, entries: added, replaced: removed };
    else if (move.kind === 'deliver' && removed.length > 0)
      yield { kind: 'deleted', nodeId, leaderId: move.from, entries: removed };
    else if (raft === null && before.raft !== null)
      yield { kind: 'crashed', nodeId, isPowerCut: move.kind === 'power-cut', lost: removed };
    else if (raft !== null && before.raft === null)
      yield {
        kind: 'restarted',
        nodeId,
        lostTerm: term < before.term,
        lostVote: votedFor !== before.votedFor,
        lost: removed,
      };
    if (servedReads > before.servedReads) yield { kind: 'read', nodeId, value: applied?.value ?? null };
  }

  *#leaderFacts(
    move: Move,
    before: WorldNode,
    wasLeader: boolean,
    added: readonly ScheduleEntry[],
  ): Generator<ScheduleFact> {
    const { id: nodeId, term, log, commitIndex } = this.node(before.id);
    const others = this.setup.ids.filter((id) => id !== nodeId);
    if (!wasLeader) {
      const votes = this.#votes.filter((vote) => vote.to === nodeId && vote.term === term);
      yield {
        kind: 'elected',
        nodeId,
        term,
        voters: others.filter((id) => votes.some(({ from }) => from === id)),
      };
    }
    for (const entry of added) yield { kind: 'wrote', nodeId, entry };
    if (commitIndex <= before.commitIndex) return;
    const holders = others.filter((id) => this.node(id).log[commitIndex - 1] === log[commitIndex - 1]);
    yield {
      kind: 'committed',
      nodeId,
      entries: log.slice(before.commitIndex, commitIndex).map(describeEntry),
      holders,
      ...(move.kind === 'deliver' && !holders.includes(move.from) && { falseHolder: move.from }),
    };
  }
}

function describeEntry(entry: Entry): ScheduleEntry {
  return { index: entry.index, term: entry.term, value: isWrite(entry) ? entry.value : null };
}
