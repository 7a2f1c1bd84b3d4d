// Starts the first election of a cluster whose nodes have all just started. None of them can be a leader, so waiting for
// an election timeout would detect nothing. If the request fails, the nodes' timers still elect a leader. [E2]
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { isVoter, voteResult } from '../../../engine/raft/quorum.ts';
import type { ManagedNode } from './managed-node.ts';

export class FirstElection {
  readonly #nodes: () => readonly ManagedNode[];
  readonly #isAllowed: () => boolean;
  /** True from the start of all nodes until any of them campaigns or knows a leader. */
  #isPending = false;

  constructor(nodes: () => readonly ManagedNode[], isAllowed: () => boolean) {
    this.#nodes = nodes;
    this.#isAllowed = isAllowed;
  }

  /** Call it when the state of a process has changed. */
  observeProcesses(): void {
    if (this.#nodes().every(({ view }) => view.state === 'starting')) this.#isPending = this.#isAllowed();
  }

  /** Call it with each status. */
  observeStatus({ raft }: NodeStatus): void {
    this.#isPending &&= raft.role === 'follower' && raft.leaderId === 0;
    if (!this.#isPending) return;
    const running = this.#nodes().filter(({ view, ending }) => view.state === 'running' && !ending);
    const statuses = running.flatMap(({ status }) => status ?? []);
    const candidates = running.filter(({ status }) => status !== null && canWin(status, statuses));
    // The choice is random, so that tests do not come to depend on one leader.
    const candidate = candidates[Math.floor(Math.random() * candidates.length)];
    if (candidate === undefined) return;
    this.#isPending = false;
    candidate.act({ kind: 'campaign', isAtStart: true }).catch(() => undefined);
  }
}

/** Returns whether, by these statuses, the node may campaign and a majority would receive and grant its request. */
function canWin(candidate: NodeStatus, statuses: readonly NodeStatus[]): boolean {
  const { configuration, lastApplied, commitIndex } = candidate.raft;
  if (!isVoter(configuration, candidate.nodeId) || !isIntact(candidate) || lastApplied < commitIndex)
    return false;
  const supporters = statuses.filter((voter) => voter === candidate || supports(voter, candidate));
  return voteResult(configuration, (id) => supporters.some(({ nodeId }) => nodeId === id)) === 'won';
}

function supports(voter: NodeStatus, candidate: NodeStatus): boolean {
  const own = voter.raft;
  const other = candidate.raft;
  const isAhead = (own.lastLogTerm - other.lastLogTerm || own.lastIndex - other.lastIndex) > 0;
  const isReachable = canSend(voter, candidate) && canSend(candidate, voter);
  return isReachable && isIntact(voter) && !isAhead && own.currentTerm <= other.currentTerm;
}

function isIntact({ raft, alarms }: NodeStatus): boolean {
  return raft.refetching === null && !alarms.includes('diverged');
}

function canSend({ links, faults }: NodeStatus, { nodeId }: NodeStatus): boolean {
  return (
    links.some(({ peer, connected }) => peer === nodeId && connected) &&
    !faults.links.some(({ peer, effect }) => peer === nodeId && effect.kind === 'cut')
  );
}
