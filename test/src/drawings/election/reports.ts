// Reads the nodes' reports without the code in src/analysis, so that a drawing can be compared with them.
import type { RecordedMessage } from '../../../../engine/protocol/control/recorded-message.ts';
import type { ClusterItem } from '../../../../src/analysis/model/cluster-view.ts';

interface Report {
  nodeId: number;
  term: number;
  at: number;
}

type MessageName = Pick<RecordedMessage, 'type' | 'term' | 'body'> & { from: number; to: number };

export function nameOf({ from, to, type, term, body }: MessageName): string {
  return `${type} n${from}>n${to} term ${term} ${JSON.stringify(body)}`;
}

export class Reports {
  /** The records of both ends, by the name of the message. */
  readonly messages = new Map<string, RecordedMessage[]>();
  readonly wins: Report[] = [];
  readonly campaigns: (Report & { preVote: boolean })[] = [];
  readonly roles: (Report & { role: string })[] = [];
  readonly states: { nodeId: number; state: string; at: number }[] = [];

  add(item: ClusterItem): void {
    if (item.type === 'process') this.states.push(item.process);
    if (item.type === 'process' && ['crashed', 'stopped'].includes(item.process.state)) {
      // What a process has reported precedes its exit, even if its clock is ahead.
      const { nodeId, at } = item.process;
      for (const each of this.roles) if (each.nodeId === nodeId) each.at = Math.min(each.at, at - 0.001);
    }
    if (item.type === 'status') {
      const { nodeId, at, raft } = item.status;
      const last = this.roles.findLast((each) => each.nodeId === nodeId);
      const isKnown =
        last?.role === raft.role && last.term === raft.currentTerm && last.at > this.#startedAt(nodeId, at);
      if (!isKnown) this.roles.push({ nodeId, at, role: raft.role, term: raft.currentTerm });
    }
    if (item.type !== 'event') return;
    const { nodeId, at, event } = item.event;
    if (event.type === 'started' && this.roleAt(nodeId, at) === 'starting')
      this.roles.push({ nodeId, at, role: 'follower', term: 0 });
    if (event.type === 'roleChanged') this.roles.push({ nodeId, at, role: event.to, term: event.term });
    if (event.type === 'roleChanged' && event.to === 'leader')
      this.wins.push({ nodeId, at, term: event.term });
    if (event.type === 'electionStarted') this.campaigns.push({ ...event, nodeId, at });
    for (const end of event.type === 'messages' ? event.messages : []) {
      const [from, to] = end.direction === 'sent' ? [nodeId, end.peer] : [end.peer, nodeId];
      const name = nameOf({ ...end, from, to });
      this.messages.set(name, [...(this.messages.get(name) ?? []), end]);
    }
  }

  /** Returns the state of the process, or the role of a running node. A leader's role includes its term. */
  roleAt(nodeId: number, at: number): string {
    const isBefore = (each: { nodeId: number; at: number }): boolean =>
      each.nodeId === nodeId && each.at <= at;
    const state = this.states.findLast(isBefore)?.state;
    if (state === 'crashed' || state === 'stopped') return 'dead';
    if (state === 'paused') return state;
    const last = this.roles.findLast(isBefore);
    return last === undefined || last.at < this.#startedAt(nodeId, at) ? 'starting' : roleText(last);
  }

  #startedAt(nodeId: number, at: number): number {
    return (
      this.states.findLast((each) => each.nodeId === nodeId && each.at <= at && each.state === 'starting')
        ?.at ?? 0
    );
  }
}

export function roleText({ role, term }: { role: string; term: number }): string {
  return role === 'leader' ? `leader of term ${term}` : role;
}
