// The names and sources of the rules that a sandbox can switch.
import type { SandboxRule } from '../../../../engine/protocol/control/stepping.ts';

interface RuleText {
  label: string;
  /** The section of the Raft paper or of Ongaro's thesis. */
  source: string;
  effect: string;
}

export const RULE_TEXTS: Record<SandboxRule, RuleText> = {
  'one-vote': {
    label: 'One vote per term',
    source: '§5.2',
    effect: 'Without this rule, two nodes can become leader in the same term.',
  },
  'consistency-check': {
    label: 'Consistency check',
    source: '§5.3',
    effect: 'Without this rule, logs can diverge.',
  },
  'election-restriction': {
    label: 'Election restriction',
    source: '§5.4.1',
    effect: 'Without this rule, a new leader can lack committed entries.',
  },
  'current-term-commit': {
    label: 'Commit only current-term entries',
    source: '§5.4.2',
    effect: 'Without this rule, a later leader can overwrite a committed entry, as in Figure 8.',
  },
  'fsync-before-reply': {
    label: 'fsync before replying',
    source: 'Figure 2',
    effect: 'Without this rule, a power cut can lose an acknowledged write.',
  },
  'read-confirmation': {
    label: 'Confirm leadership on reads',
    source: '§8',
    effect: 'Without this rule, a deposed leader can serve a stale read.',
  },
  quorum: {
    label: 'Majority quorum',
    source: '§5.2, §5.3',
    effect: 'Without this rule, two groups of nodes can decide without each other.',
  },
  'stale-term': {
    label: 'Reject earlier terms',
    source: '§5.1',
    effect: 'Without this rule, a delayed message can elect a leader or change a log.',
  },
  'vote-reset': {
    label: 'Clear the vote in a later term',
    source: '§5.2',
    effect: 'Without this rule, a node can vote twice in a term, or never again.',
  },
  persistence: {
    label: 'Persistent state',
    source: 'Figure 2',
    effect: 'Without this rule, a restart makes a node forget its promises.',
  },
  truncation: {
    label: 'Delete only conflicting entries',
    source: '§5.3',
    effect: 'Without this rule, a delayed request can delete acknowledged entries.',
  },
  'follower-commit': {
    label: 'Commit index of a follower',
    source: '§5.3',
    effect: 'Without this rule, a follower can apply an entry that was never committed.',
  },
  'pre-vote': {
    label: 'Pre-vote',
    source: 'thesis §9.6',
    effect: 'A node raises its term only if a majority would vote for it.',
  },
  'check-quorum': {
    label: 'Check quorum',
    source: 'thesis §6.2',
    effect: 'An isolated leader steps down, and followers ignore candidates while their leader is alive.',
  },
  'fast-failover': {
    label: 'Fast failover',
    source: 'Quorumlab',
    effect: 'A closed connection to the leader starts an election.',
  },
  'leader-noop': {
    label: 'No-op entry of a new leader',
    source: '§8',
    effect: 'A new leader appends an empty entry, so that it can commit the entries of earlier terms.',
  },
  sessions: {
    label: 'Client sessions',
    source: '§8',
    effect: 'A write carries a client ID and a serial number, so that a retry is not applied twice.',
  },
  'empty-heartbeats': {
    label: 'Empty heartbeats',
    source: '§5.2',
    effect: 'A heartbeat carries no entries. The entries that a follower lacks go in a second request.',
  },
  pipelining: {
    label: 'Pipelining',
    source: 'thesis §10.2.2',
    effect:
      'The leader advances nextIndex when it sends entries. Until it finds where a log matches, it sends that follower one request at a time.',
  },
  'heartbeat-messages': {
    label: 'Separate heartbeats',
    source: 'etcd',
    effect: 'A heartbeat is a message of its own type, without the consistency check of AppendEntries.',
  },
  forwarding: {
    label: 'Request forwarding',
    source: 'thesis §6.2',
    effect: 'A follower forwards a request to the leader instead of redirecting the client.',
  },
  'rejection-hints': {
    label: 'Rejection hints',
    source: '§5.3',
    effect: 'A rejection reports where the logs may match, so nextIndex can decrease by more than one.',
  },
};

export const SANDBOX_SIZES = [3, 4, 5, 6, 7] as const;

/** Names the two states of a rule that a challenge compares. `expression` is the challenge's edit, if any. */
export function comparedStates(expression: string | undefined): { changed: string; restored: string } {
  return expression === undefined
    ? { changed: 'off', restored: 'on' }
    : { changed: 'edited', restored: 'as in the paper' };
}
