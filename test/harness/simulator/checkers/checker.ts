// The interface of checkers. A checker is told what the nodes do, step by step, and throws a Violation when a rule is
// broken. It observes what nodes hand out, send, store and apply.

import type { Keyspace } from '../../../../engine/kv/keyspace.ts';
import type { CommandResult, Proposal } from '../../../../engine/protocol/operations/command.ts';
import type { Raft } from '../../../../engine/raft/raft.ts';
import type { Configuration, Entry, HardState, Message, NodeId } from '../../../../engine/raft/types.ts';
import type { ShadowLog } from '../shadow-log.ts';

/** Something happened that the named rule forbids. The run ends here. */
export class Violation extends Error {
  override readonly name = 'Violation';
  readonly checker: string;
  /** Of docs/internals/rules.md. */
  readonly rule: string;

  constructor(checker: string, rule: string, message: string) {
    super(message);
    this.checker = checker;
    this.rule = rule;
  }
}

/** A node as checkers see it. */
export interface NodeView {
  readonly id: NodeId;
  /** Starts so far. */
  readonly life: number;
  readonly isUp: boolean;
  readonly raft: Pick<Raft, 'role' | 'currentTerm' | 'commitIndex' | 'lastApplied' | 'isRefetching'>;
  readonly keyspace: Pick<Keyspace, 'get' | 'time'>;
  /** Simulated time, as ticks are: the same for all. */
  readonly elapsedMs: number;
  /** Every entry that the core handed out in this life, or was started with. */
  readonly log: ShadowLog;
  /** What is on its disk, and was reported as synced. */
  readonly durableLog: ShadowLog;
  readonly durableHardState: HardState;
  /** 0: there is none. */
  readonly newestSnapshotIndex: number;
  /** Entries up to here were once acknowledged and are lost; 0 when none are. */
  readonly refetchIndex: number;
  /** The folder was emptied, and the node does not have its data back yet. */
  readonly hasLostMemory: boolean;
}

export interface ClusterView {
  readonly nodes: readonly NodeView[];
  /** The first voters. */
  readonly voters: readonly NodeId[];
}

/** Each method is called right after the fact, and throws a Violation or returns. */
export interface Checker {
  readonly name: string;
  /** The node has read its disk and made its core. */
  nodeStarted?(node: NodeView): void;
  /** The core handed out an entry to be written; `previousTerm` is that of the entry before it. */
  entryHanded?(node: NodeView, handed: HandedEntry): void;
  /** It has won an election. */
  elected?(node: NodeView, votes: readonly NodeId[]): void;
  /** The entry at `index` was found to be committed, while it was on the disks of `holders`. */
  decided?(node: NodeView, decision: { index: number; holders: ReadonlySet<NodeId> }): void;
  /** It is no member any more, and was taken away with its disk: under its id another may come. */
  nodeRetired?(node: NodeView): void;
  /**
   * The core was asked for a Ready, whose entries are in `log`; nothing of it has been carried out. `passing`: all
   * configurations that came into force since the last one, some for a moment only.
   */
  readyTaken?(node: NodeView, passing: readonly Configuration[]): void;
  /** `durableLog` and `durableHardState` have just changed. */
  batchDurable?(node: NodeView): void;
  messageLeft?(node: NodeView, message: Message): void;
  /** `proposal` and `result` are null for entries that carry no command. */
  applied?(node: NodeView, applied: AppliedEntry): void;
  /** A snapshot from the leader, which ends at `index`, took the place of log and state. */
  restored?(node: NodeView, index: number): void;
  /** The state at `index`, dumped or about to be loaded; `sum` is over its bytes. */
  stateDumped?(node: NodeView, index: number, sum: number): void;
  /** A read reached the node. */
  readAsked?(node: NodeView, token: number): void;
  /** The read may be served at `index`. */
  readConfirmed?(node: NodeView, token: number, index: number): void;
  /** A client was told that its write is done, as the entry at `index` of `term`. */
  writeAcknowledged?(written: { index: number; term: number }): void;
}

export interface HandedEntry {
  index: number;
  term: number;
  sum: number;
  previousTerm: number;
  entry: Entry;
}

export interface AppliedEntry {
  entry: Entry;
  sum: number;
  proposal: Proposal | null;
  result: CommandResult | null;
}
