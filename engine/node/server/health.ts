// What the HTTP pages of a node say: metrics, status, and the checks of /livez and /readyz.

import type { NodeConfig } from '../../protocol/control/node-config.ts';
import type { NodeStatus } from '../../protocol/control/node-status.ts';
import type { ClientCounters } from '../../server/requests/client-counters.ts';
import { acceptsPassword } from '../../server/requests/password.ts';
import type { HealthCheck, HttpPages } from './http-endpoints.ts';
import type { Metrics, TlsSources } from './metrics.ts';

interface Health {
  /** For /livez. When one fails, the process should be restarted. */
  live: readonly HealthCheck[];
  /** For /readyz. When one fails, the node cannot serve requests now. */
  ready: readonly HealthCheck[];
}

interface NodeFacts {
  status(): NodeStatus;
  counters(): ClientCounters;
  raft: RaftFacts;
}

interface RaftFacts {
  readonly hasBacklog: boolean;
  readonly isRemoved: boolean;
  readonly lacksWritableQuorum: boolean;
}

function healthChecks(status: NodeStatus, facts: RaftFacts): Health {
  const { alarms, raft } = status;
  const disk: HealthCheck = {
    name: 'disk',
    passed: !alarms.includes('diskHung') && !alarms.includes('noSpace'),
    message: alarms.includes('noSpace') ? 'the disk is full' : 'an fsync is stalled',
  };
  const leader: HealthCheck = { name: 'leader', passed: raft.leaderId !== 0, message: 'no leader is known' };
  const applied: HealthCheck = {
    name: 'applied',
    passed: !facts.hasBacklog,
    message: `applied up to ${raft.lastApplied}, committed up to ${raft.commitIndex}`,
  };
  const vote = checkOf('vote', facts.isRemoved ? 'the node was removed' : reasonForNoVote(status));
  const quorum = checkOf('quorum', reasonForNoCommit(status, facts));
  const snapshot = checkOf('snapshot', describeTransfer(status));
  const link = checkOf('link', reasonForNoLeaderLink(status));
  return {
    live: [{ name: 'loop', passed: true }],
    ready: [leader, disk, applied, vote, snapshot, quorum, link],
  };
}

function checkOf(name: string, failure: string | null): HealthCheck {
  return failure === null ? { name, passed: true } : { name, passed: false, message: failure };
}

/** Describes the snapshot transfer that the node is waiting for, or returns null if there is none. */
function describeTransfer({ snapshots }: NodeStatus): string | null {
  if (snapshots?.isReceiving !== true) return null;
  const failure = snapshots.receiveError ? `; the last error was: ${snapshots.receiveError}` : '';
  return `the node is receiving a snapshot${failure}`;
}

/** Returns why the node cannot reply to a known leader, or null. Heartbeats arrive on a separate connection. */
function reasonForNoLeaderLink({ nodeId, raft: { leaderId }, links }: NodeStatus): string | null {
  if (leaderId === 0 || leaderId === nodeId) return null;
  if (links.some(({ peer, connected }) => peer === leaderId && connected)) return null;
  return `the node has no outgoing connection to the leader, n${leaderId}`;
}

/** Returns the evidence that the cluster cannot commit entries, or null if this node has none. */
function reasonForNoCommit({ raft }: NodeStatus, facts: RaftFacts): string | null {
  if (facts.lacksWritableQuorum) return 'fewer than a majority of the voters are reachable and able to write';
  const [firstIndexOfLastTerm = 0] = raft.logTerms.at(-1) ?? [];
  const hasCommitted = raft.lastLogTerm === raft.currentTerm && raft.commitIndex >= firstIndexOfLastTerm;
  return hasCommitted ? null : `the node knows no committed entry of term ${raft.currentTerm}`;
}

/** Returns why the node does not count toward a quorum, or null if it does. */
function reasonForNoVote({ nodeId, members, raft, alarms }: NodeStatus): string | null {
  if (raft.refetching !== null) return 'the node lost log entries and has not recovered them yet';
  if (alarms.includes('diverged')) return "the node's data has diverged from the leader's";
  const role = members.find(({ id }) => id === nodeId)?.role;
  if (role === undefined) return 'the node is not a member of the cluster';
  return role === 'learner' ? 'the node is a learner' : null;
}

export function createPages(
  { nodeId, password, alternatePassword }: NodeConfig,
  { status, counters, raft }: NodeFacts,
  tls: TlsSources | null = null,
): HttpPages {
  let metrics: Promise<Metrics> | null = null;
  return {
    metrics: async () => {
      // Loaded only when somebody asks for the page, because it would make the start of a node a third slower.
      metrics ??= import('./metrics.ts').then(({ createMetrics }) =>
        createMetrics(nodeId, status, counters(), tls),
      );
      return (await metrics).read();
    },
    live: () => healthChecks(status(), raft).live,
    ready: () => healthChecks(status(), raft).ready,
    status,
    isPassword:
      password === undefined
        ? null
        : (given) => acceptsPassword(given, password, alternatePassword ?? null, counters()),
  };
}
