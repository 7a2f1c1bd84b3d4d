// Production Raft cores under the moves of a sandbox, without its disks, clients and views. The same moves hold the
// same messages, under the same IDs, as in a sandbox.

import { type SandboxRules, SETTLE_ROUNDS_MAX } from '../../../engine/protocol/control/stepping.ts';
import { configurationCodec } from '../../../engine/protocol/operations/configuration-codec.ts';
import { DEFAULT_RAFT_OPTIONS, type RaftOptions } from '../../../engine/raft/options.ts';
import { Raft } from '../../../engine/raft/raft.ts';
import type { Ready } from '../../../engine/raft/ready.ts';
import { EntryKind, type Message, type MessageType, type NodeId } from '../../../engine/raft/types.ts';
import { compileEdits } from '../rule-language/compile-rule.ts';
import { type SavedParts, sandboxRaftOptions, savedParts } from '../rules.ts';
import { type CheckedNode, isWrite, SafetyCheck, type Write } from './safety-check.ts';
import { type Harm, type SearchRequest, type SearchViolation, searchedRules } from './types.ts';

export type Action = 'timeout' | 'write' | 'read' | 'kill' | 'power-cut' | 'restart';

/**
 * `key` identifies a move across replays. Message IDs shift when a move is removed, so a message is identified by
 * `cause`, the key of the move that sent it. Its receiver is `nodeId`.
 */
export type Move = { key: number; nodeId: NodeId; kind: Action } | Delivery;
type Delivery = {
  key: number;
  nodeId: NodeId;
  kind: 'deliver';
  from: NodeId;
  type: MessageType;
  cause: number;
};

export interface Held {
  id: number;
  message: Message;
  cause: number;
}

export interface WorldNode extends CheckedNode {
  readonly options: RaftOptions;
  /** Null while the node is down. */
  raft: Raft | null;
  votedFor: NodeId;
  applied: Write | null;
  /** For each read token, the newest write that had completed when the read started. */
  reads: (Write | null)[];
  servedReads: number;
}

export interface Setup {
  ids: readonly NodeId[];
  rules: SandboxRules;
  saved: SavedParts;
  options: readonly RaftOptions[];
  /** Continues after a violation, until the first harm. */
  runsToHarm?: true;
}

const COMMAND = new Uint8Array(1);
const ignore = (): void => {};

export function createSetup(request: Pick<SearchRequest, 'rules' | 'edits'>, size: number): Setup {
  const rules = searchedRules(request);
  const ids = Array.from({ length: size }, (_, at) => at + 1);
  const compiled = compileEdits(request.edits);
  const options = ids.map((nodeId) => ({
    ...DEFAULT_RAFT_OPTIONS,
    ...sandboxRaftOptions(() => rules, ignore, ignore, { edits: () => compiled }),
    nodeId,
    configuration: { voters: ids, votersOutgoing: [], learners: [] },
    configurationCodec,
    random: () => 0.5,
  }));
  return { ids, rules, saved: savedParts(compiled), options };
}

/** A move that is impossible, or that follows the end of the run, returns false and changes nothing. */
export class World {
  readonly setup: Setup;
  readonly nodes: readonly WorldNode[];
  readonly trace: Move[] = [];
  /** Oldest first. */
  held: Held[] = [];
  writeCount = 0;
  /** Of the acknowledged writes, the one that started last. */
  newestCompleted: Write | null = null;
  protected readonly check = new SafetyCheck();
  #hasFailedAssertion = false;
  #lastMessageId = 0;
  #lastKey = 0;

  constructor(setup: Setup) {
    this.setup = setup;
    const onViolation = (): void => {
      this.#hasFailedAssertion = true;
    };
    this.nodes = setup.options.map((options) => ({
      id: options.nodeId,
      options: { ...options, onViolation },
      raft: null,
      term: 0,
      votedFor: 0,
      log: [],
      commitIndex: 0,
      applied: null,
      reads: [],
      servedReads: 0,
    }));
    for (const node of this.nodes) boot(node);
  }

  get violation(): SearchViolation | null {
    return this.check.violation;
  }

  get harm(): Harm | null {
    return this.check.harm;
  }

  get hasEnded(): boolean {
    return this.violation !== null && (!this.setup.runsToHarm || this.harm !== null);
  }

  node(id: NodeId): WorldNode {
    return this.nodes[id - 1] as WorldNode;
  }

  leads(id: NodeId): boolean {
    return this.node(id).raft?.role === 'leader';
  }

  /** Returns whether the receiver is running and would process the message now. */
  accepts({ to, term, type }: Message): boolean {
    const node = this.node(to);
    return node.raft !== null && node.options.safetyRules?.acceptsTerm(term, node.term, type) === true;
  }

  newest(from: NodeId, to: NodeId, type: MessageType): Held | undefined {
    return this.held.findLast(({ message }) => matches(message, from, to, type));
  }

  /** Returns the message that the move names or, if that was not sent in this run, the newest similar one. */
  messageOf({ from, nodeId, type, cause }: Delivery): Held | undefined {
    const exact = this.held.find((held) => held.cause === cause && matches(held.message, from, nodeId, type));
    return exact ?? this.newest(from, nodeId, type);
  }

  act(kind: Action, nodeId: NodeId): boolean {
    return this.apply({ key: this.#lastKey + 1, nodeId, kind });
  }

  deliver(held: Held | undefined): boolean {
    if (held === undefined) return false;
    const { from, to, type } = held.message;
    return this.apply({ key: this.#lastKey + 1, nodeId: to, kind: 'deliver', from, type, cause: held.cause });
  }

  /** Not part of the trace, because a message that is never delivered has no effect. */
  dropAll(): void {
    this.held = [];
  }

  /** Delivers in rounds, until no message is held or the limit is reached. */
  settle(): void {
    for (let round = 0; round < SETTLE_ROUNDS_MAX && this.held.length > 0; round++) {
      for (const held of [...this.held]) this.deliver(held);
    }
  }

  /** Keys must increase from move to move. */
  apply(move: Move): boolean {
    if (this.hasEnded) return false;
    const node = this.node(move.nodeId);
    if (move.kind === 'deliver') {
      const held = this.messageOf(move);
      if (held === undefined) return false;
      this.held.splice(this.held.lastIndexOf(held), 1);
      node.raft?.step(held.message);
    } else if (!isPossible(move.kind, node)) return false;
    this.trace.push(move);
    this.#lastKey = move.key;
    if (move.kind !== 'deliver') this.#execute(move.kind, node);
    this.#drain(node);
    if (this.#hasFailedAssertion) this.check.violation ??= 'impossibleState';
    return true;
  }

  #execute(action: Action, node: WorldNode): void {
    if (action === 'timeout') node.raft?.fireTimer();
    else if (action === 'write') node.raft?.propose([this.#nextWrite()]);
    else if (action === 'read') node.raft?.readIndex(node.reads.push(this.newestCompleted) - 1);
    else if (action === 'restart') this.#restart(node);
    else this.#crash(node, action === 'power-cut');
  }

  #nextWrite(): Write {
    return {
      index: 0,
      term: 0,
      kind: EntryKind.command,
      data: COMMAND,
      value: ++this.writeCount,
      startedAt: this.trace.length,
      acknowledgedAt: Number.POSITIVE_INFINITY,
    };
  }

  #restart(node: WorldNode): void {
    const { saved } = this.setup;
    if (!saved.currentTerm) node.term = 0;
    if (!saved.votedFor) node.votedFor = 0;
    if (!saved.log) node.log = [];
    boot(node);
    for (const peer of this.nodes) {
      if (peer === node || peer.raft === null) continue;
      peer.raft.peerConnected(node.id);
      this.#drain(peer);
      node.raft?.peerConnected(peer.id);
    }
  }

  #crash(node: WorldNode, isPowerCut: boolean): void {
    node.raft = null;
    if (isPowerCut && !this.setup.rules['fsync-before-reply']) node.log = [];
    for (const peer of this.nodes) {
      peer.raft?.peerLost(node.id);
      this.#drain(peer);
    }
  }

  #drain(node: WorldNode): void {
    const { raft, log, commitIndex } = node;
    if (raft === null) return;
    while (raft.hasReady()) {
      const ready = raft.ready();
      this.#hold(ready.messages);
      persist(node, ready);
      this.#serveClients(node, ready);
      this.#hold(ready.messagesAfterSync);
      if (ready.softState?.role === 'leader') this.check.checkLeader(node);
      raft.advance(ready);
    }
    node.commitIndex = raft.commitIndex;
    if (raft.log.lastIndex < node.log.length) node.log = node.log.slice(0, raft.log.lastIndex);
    if (node.log !== log) this.check.checkLog(node, log, this.nodes);
    if (node.log !== log || node.commitIndex !== commitIndex) this.check.checkCommitted(node);
  }

  #hold(messages: readonly Message[]): void {
    for (const message of messages)
      this.held.push({ id: ++this.#lastMessageId, message, cause: this.#lastKey });
  }

  #serveClients(node: WorldNode, { committed, reads }: Ready): void {
    for (const entry of committed) {
      this.check.checkApplied(node.id, entry);
      if (!isWrite(entry)) continue;
      node.applied = entry;
      if (entry.term !== node.term || !this.leads(node.id)) continue;
      entry.acknowledgedAt = this.trace.length;
      if (entry.value > (this.newestCompleted?.value ?? 0)) this.newestCompleted = entry;
    }
    for (const { token, index } of reads) {
      if (index === 0) continue;
      node.servedReads++;
      this.check.checkRead(node.applied, node.reads[token] ?? null);
    }
  }
}

/** Skips the moves that are impossible. */
export function replay(setup: Setup, moves: readonly Move[]): World {
  const world = new World(setup);
  for (const move of moves) world.apply(move);
  return world;
}

function matches(message: Message, from: NodeId, to: NodeId, type: MessageType): boolean {
  return message.from === from && message.to === to && message.type === type;
}

function isPossible(action: Action, { raft }: WorldNode): boolean {
  if (action === 'write' || action === 'read') return raft?.role === 'leader';
  return (action === 'restart') === (raft === null);
}

function boot(node: WorldNode): void {
  const hardState = { currentTerm: node.term, votedFor: node.votedFor, commitIndex: 0 };
  node.raft = new Raft(node.options, {
    hardState,
    lastIncludedIndex: 0,
    lastIncludedTerm: 0,
    entries: node.log,
  });
  node.commitIndex = 0;
  node.applied = null;
}

function persist(node: WorldNode, { hardState, entries }: Ready): void {
  if (hardState !== null) {
    node.term = hardState.currentTerm;
    node.votedFor = hardState.votedFor;
  }
  const first = entries[0];
  if (first !== undefined) node.log = node.log.slice(0, first.index - 1).concat(entries);
}
