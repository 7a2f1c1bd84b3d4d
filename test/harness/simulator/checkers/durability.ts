// Before a message leaves a node, the term, vote or entries that it promises are on the node's disk. What is on disk never
// goes back. Raft paper figure 2; thesis §10.2.1 [E1] [E3] [L8] [W1]
import type { AppendEntriesResponse, Message } from '../../../../engine/raft/types.ts';
import { type Checker, type NodeView, Violation } from './checker.ts';

export class Durability implements Checker {
  readonly name = 'durability';
  /** `forgotten`: a commit index from before the log lost entries. The core ignores it, and may still write it. [C7] */
  readonly #saved = new Map<
    number,
    { life: number; term: number; votedFor: number; commitIndex: number; forgotten: number }
  >();

  nodeStarted(node: NodeView): void {
    // Other checkers find what an emptied folder must not lead to: two votes in a term, a lost entry. [E14]
    if (node.hasLostMemory) this.#saved.delete(node.id);
    this.#look(node, 'starts with');
    // After a log was emptied, or has lost entries, its commit index begins at 0 again. [C7]
    const saved = this.#saved.get(node.id);
    const beginsAnew = node.refetchIndex !== 0 || node.hasLostMemory;
    if (saved === undefined || !beginsAnew) return;
    saved.forgotten = Math.max(saved.forgotten, saved.commitIndex);
    saved.commitIndex = 0;
  }

  nodeRetired(node: NodeView): void {
    this.#saved.delete(node.id);
  }

  batchDurable(node: NodeView): void {
    this.#look(node, 'saves');
  }

  #look(node: NodeView, does: string): void {
    const { currentTerm: term, votedFor, commitIndex: hint } = node.durableHardState;
    const before = this.#saved.get(node.id);
    const forgotten = before?.forgotten ?? 0;
    const commitIndex = hint !== 0 && hint === forgotten ? (before?.commitIndex ?? 0) : hint;
    this.#saved.set(node.id, { life: node.life, term, votedFor, commitIndex, forgotten });
    if (before === undefined) return;
    const what = `n${node.id} ${does}`;
    if (term < before.term) {
      throw new Violation(this.name, 'E1', `${what} term ${term}, and had saved ${before.term}`);
    }
    if (term === before.term && before.votedFor !== 0 && votedFor !== before.votedFor) {
      const votes = `a vote for n${votedFor} in term ${term}, and had saved one for n${before.votedFor}`;
      throw new Violation(this.name, 'E3', `${what} ${votes}`);
    }
    if (commitIndex < before.commitIndex) {
      throw new Violation(
        this.name,
        'C1',
        `${what} commit index ${commitIndex}, and had saved ${before.commitIndex}`,
      );
    }
  }

  messageLeft(node: NodeView, message: Message): void {
    const { durableHardState, durableLog } = node;
    // Pre-votes are about a term that the node has not entered. [E6]
    if (message.type === 'PreVote' || (message.type === 'PreVoteResponse' && message.voteGranted)) return;
    // It only says how many chunks have arrived. Nothing is committed because of it.
    if (message.type === 'InstallSnapshotResponse') return;
    if (message.term > durableHardState.currentTerm) {
      const what = `n${node.id} sends ${message.type} of term ${message.term}`;
      throw new Violation(this.name, 'E1', `${what}, and its disk is at ${durableHardState.currentTerm}`);
    }
    if (message.type === 'RequestVoteResponse' && message.voteGranted) {
      this.#checkVote(node, message.term, message.to);
    } else if (message.type === 'RequestVote') {
      this.#checkVote(node, message.term, message.from);
    } else if (message.type === 'AppendEntriesResponse' && message.term === durableHardState.currentTerm) {
      // Once the disk is in a later term, entries that were acknowledged in this one may have been replaced.
      const lastIndex = Math.max(durableLog.lastIndex, node.newestSnapshotIndex);
      this.#checkAcknowledgement(node, message, lastIndex);
    }
  }

  #checkVote(node: NodeView, term: number, candidate: number): void {
    const { currentTerm, votedFor } = node.durableHardState;
    if (currentTerm !== term || votedFor === candidate) return;
    throw new Violation(
      this.name,
      'E3',
      `n${node.id} votes for n${candidate}, and its disk says n${votedFor}`,
    );
  }

  #checkAcknowledgement(node: NodeView, message: AppendEntriesResponse, lastDurable: number): void {
    if (!message.success || message.matchIndex <= lastDurable) return;
    const what = `n${node.id} acknowledges up to ${message.matchIndex}`;
    throw new Violation(this.name, 'L8', `${what}, and its disk ends at ${lastDurable}`);
  }
}
