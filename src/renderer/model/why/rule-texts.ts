// What the rules of docs/internals/rules.md say, for somebody who reads about Raft for the first time. Every rule that an event
// can name is here.

export interface RuleText {
  /** The name under which the window shows the rule. */
  name: string;
  /** At most four sentences. */
  says: string;
  /** Where it comes from; null: it is Quorumlab's own. */
  source: { work: Work; section: string; title: string } | null;
}

type Work = keyof typeof WORKS;

const WORKS = {
  paper: 'D. Ongaro and J. Ousterhout, In Search of an Understandable Consensus Algorithm, extended version',
  thesis: 'D. Ongaro, Consensus: Bridging Theory and Practice',
  recovery: 'R. Alagappan and others, Protocol-Aware Recovery for Consensus-Based Storage, FAST 2018',
  fsync: 'A. Rebello and others, Can Applications Recover from fsync Failures?, ATC 2020',
  etcd: 'The etcd implementation of Raft',
} as const;

function of(work: Work, section: string, title: string): NonNullable<RuleText['source']> {
  return { work, section, title };
}

const ELECTIONS = {
  E1: {
    name: 'Terms',
    says: 'Terms number the elections, and a node’s term never decreases. A node that receives a higher term adopts it and becomes a follower. A message with a lower term has no effect, and the reply carries the current term. A stale leader therefore steps down at the first reply that it receives.',
    source: of('paper', '§5.1', 'Raft basics'),
  },
  E2: {
    name: 'Randomized election timeouts',
    says: 'A node that does not hear from a leader within its election timeout starts an election. Each node picks a new random timeout every time, so one node usually times out first and wins before the others start.',
    source: of('paper', '§5.2', 'Leader election'),
  },
  E3: {
    name: 'One vote per term',
    says: 'A node votes at most once per term, for the first eligible candidate that asks. It persists the vote before it replies, so it cannot vote again after a restart. Any two majorities share a node, so a term has at most one leader.',
    source: of('paper', '§5.2', 'Leader election'),
  },
  E4: {
    name: 'Majority vote',
    says: 'A candidate becomes the leader of a term only when a majority has voted for it. It immediately notifies the other nodes, which become its followers.',
    source: of('paper', '§5.2', 'Leader election'),
  },
  E5: {
    name: 'Election restriction',
    says: 'A node votes only for a candidate whose log is at least as up to date as its own. The log whose last entry has the higher term is more up to date; if the terms are equal, the longer log is. An acknowledged entry is stored on a majority, so every majority of voters includes a node that rejects a candidate without that entry.',
    source: of('paper', '§5.4.1', 'Election restriction'),
  },
  E6: {
    name: 'PreVote',
    says: 'Before a node increments its term, it asks whether the other nodes would vote for it. This request changes no state. The election starts only if a majority agrees, so a partitioned node cannot return with a higher term and depose a healthy leader.',
    source: of('thesis', '§9.6', 'Preventing disruptions when a server rejoins the cluster'),
  },
  E7: {
    name: 'Leader stickiness',
    says: 'The leader, and any node that has recently heard from it, rejects vote requests. A single node with a faulty link therefore cannot depose a working leader.',
    source: of('thesis', '§4.2.3', 'Disruptive servers'),
  },
  E8: {
    name: 'Check quorum',
    says: 'A leader steps down if it does not hear from a majority within an election timeout. It could not commit any writes in that state, and stepping down lets its clients look for another leader.',
    source: of('thesis', '§6.2', 'Routing requests to the leader'),
  },
  E9: {
    name: 'Fast failover',
    says: 'When a process exits, the operating system closes its connections immediately. A follower that loses its connection to the leader does not wait for its election timeout. The followers campaign in order of node ID, each slightly later than the previous one, to avoid a split vote. A voter that has not noticed the failure yet rejects the pre-vote, so the candidate repeats its request, except in a sandbox.',
    source: null,
  },
  E10: {
    name: 'Leadership transfer',
    says: 'To transfer leadership, the leader stops accepting writes, brings its successor’s log up to date and asks it to start an election immediately. If the transfer does not complete within an election timeout, the leader aborts it and resumes.',
    source: of('thesis', '§3.10', 'Leadership transfer extension'),
  },
  E11: {
    name: 'No vote after log loss',
    says: 'A node that has lost entries could help elect a leader that also lacks them. It therefore does not vote or campaign until it has recovered every entry that it may have acknowledged, or has caught up with the leader of a later term.',
    source: of('recovery', '', 'Protocol-aware recovery'),
  },
  E12: {
    name: 'Candidate tie-break',
    says: 'Two nodes that campaign at the same time could split the vote. The node with the more up-to-date log has priority; if the logs are equal, the node with the lower ID does. The other node stops campaigning and votes for it.',
    source: null,
  },
  E14: {
    name: 'No vote after a wipe',
    says: 'A node whose data directory was wiped may have voted before, and its copies may have been needed to commit entries. It learns the term from the other nodes. It does not vote until it has recovered every entry that was committed when the loss was detected.',
    source: null,
  },
  R6: {
    name: 'Leader lease',
    says: 'With lease reads, a node that acknowledges a heartbeat does not vote for another candidate during the minimum election timeout. The leader can serve reads during that time without contacting the other nodes.',
    source: null,
  },
} as const satisfies Record<string, RuleText>;

const LOGS = {
  C2: {
    name: 'Majority commit',
    says: 'A write is acknowledged when a majority of the voters have it on disk. If any minority then fails, at least one remaining node has the write.',
    source: of('paper', '§5.3', 'Log replication'),
  },
  L4: {
    name: 'Log conflict repair',
    says: 'If a follower’s entry conflicts with the leader’s entry at the same index, the follower deletes that entry and all later ones, and appends the leader’s entries. As long as disks retain fsynced data, this never affects a committed entry, so no client has received an acknowledgement for a deleted entry.',
    source: of('paper', '§5.3', 'Log replication'),
  },
  L12: {
    name: 'Divergence detection',
    says: 'Raft assumes that entries with the same index and term are identical, which holds unless a disk loses data or old files are restored. A follower therefore compares a checksum of its commands with the leader’s before it accepts entries. If they differ, it ignores that leader and serves no clients until a leader’s checksum matches. The majority that agrees continues.',
    source: null,
  },
  S1: {
    name: 'Log compaction',
    says: 'A log cannot grow without limit. A node periodically writes its entire state to a snapshot, after which it no longer needs the entries that the snapshot covers. A snapshot takes effect only when it is complete and on disk.',
    source: of('paper', '§7', 'Log compaction'),
  },
  S2: {
    name: 'Atomic snapshots',
    says: 'A snapshot that fails partway has no effect: the log and the previous snapshot remain intact.',
    source: null,
  },
  S3: {
    name: 'Corrupt snapshots',
    says: 'A node sets a corrupt snapshot aside and never loads or sends it. The previous snapshot and the log entries after it produce the same state.',
    source: null,
  },
  S7: {
    name: 'Snapshot transfer',
    says: 'A follower that needs compacted entries receives a snapshot instead. The leader sends each chunk after the follower has acknowledged the previous one.',
    source: of('paper', '§7', 'Log compaction'),
  },
  S8: {
    name: 'InstallSnapshot',
    says: 'If a follower needs entries that the leader has already compacted, the leader sends its snapshot instead. The snapshot replaces the follower’s log only if it extends beyond the follower’s commit index.',
    source: of('paper', 'figure 13', 'InstallSnapshot'),
  },
  W1: {
    name: 'Persistent state',
    says: 'The entries, term and vote that a node has reported as durable survive any crash. An empty data directory holds no record of them, so a node that starts with one makes no assumptions about its past state.',
    source: of('paper', 'figure 2', 'State'),
  },
  W7: {
    name: 'Torn writes',
    says: 'A crash can interrupt the last write, whose missing parts then read as zeros. That write was not acknowledged, so the node discards it entirely. If fsync reported a false success, the same zeros hide the loss of acknowledged writes. In a sandbox from an older link or lesson, any damage to the last write counts as torn.',
    source: null,
  },
  W8: {
    name: 'Log corruption',
    says: 'A flipped bit, overwritten bytes, or damage that is followed by a later write cannot be a torn write: data that was already on disk has changed. The node keeps the entries before the damage. It recovers every entry that it may have acknowledged from the other nodes before it votes again.',
    source: of('recovery', '', 'Protocol-aware recovery'),
  },
  W9: {
    name: 'Unrecognized files',
    says: 'A node never tries to interpret files from a later version or another cluster. It rejects them or sets them aside.',
    source: null,
  },
  W16: {
    name: 'Deleted log files',
    says: 'A node checks every second that its open log segments are still in its data directory. If one was deleted, moved or replaced, the node stops.',
    source: of('etcd', '', ''),
  },
  W10: {
    name: 'Exit on fsync failure',
    says: 'After a failed fsync, the contents of the disk are unknown: the operating system may have discarded the data and may report success on the next call. The process therefore exits, and reads the actual contents when it restarts.',
    source: of('fsync', '', 'fsync failures'),
  },
} as const satisfies Record<string, RuleText>;

const MEMBERS = {
  M1: {
    name: 'Configuration entries',
    says: 'The cluster configuration is stored in the log. A node uses the latest configuration in its log, whether or not it is committed. If that entry is overwritten, the previous configuration takes effect again.',
    source: of('paper', '§6', 'Cluster membership changes'),
  },
  M2: {
    name: 'Joint consensus',
    says: 'Nodes learn of a membership change at different times, and must never form two disjoint majorities. During the transition, every decision needs a majority of the old voters and a majority of the new voters. The new voters decide alone only after the joint configuration is committed.',
    source: of('paper', '§6', 'Cluster membership changes'),
  },
  M3: {
    name: 'One change at a time',
    says: 'Only one membership change can be in progress, and a leader cannot start one until it has committed an entry of its own term. Otherwise, two leaders could make changes based on different configurations.',
    source: of('thesis', '§4.1', 'Safety'),
  },
  M5: {
    name: 'Learners catch up first',
    says: 'A new node becomes a voter only after it has the log on disk. Otherwise, writes could wait for a voter that cannot acknowledge them yet.',
    source: of('thesis', '§4.2.1', 'Catching up new servers'),
  },
  M6: {
    name: 'Removing the leader',
    says: 'A leader that is being removed continues to lead, without counting itself in majorities, until the change is committed. It then asks the most up-to-date voter to take over, and steps down.',
    source: of('paper', '§6', 'Cluster membership changes'),
  },
  M7: {
    name: 'Removed nodes',
    says: 'A removed node stops campaigning once it knows that its removal is committed. Nodes that know of the removal do not vote for it.',
    source: of('paper', '§6', 'Cluster membership changes'),
  },
  M8: {
    name: 'Quorum-preserving changes',
    says: 'The leader rejects a change that would leave no voters or no running majority, because the cluster could not undo it.',
    source: null,
  },
  M9: {
    name: 'New node IDs',
    says: 'A new node follows any leader, and does not vote until it has been added to the cluster. The ID of a removed node is never reused, because its earlier votes may still count.',
    source: null,
  },
} as const satisfies Record<string, RuleText>;

export const RULE_TEXTS: Readonly<Record<string, RuleText>> = { ...ELECTIONS, ...LOGS, ...MEMBERS };

/** `Election restriction, §5.4.1`. A section without a prefix is one of the Raft paper. Returns an unknown ID unchanged. */
export function ruleLabel(rule: string): string {
  const text = RULE_TEXTS[rule];
  if (text === undefined) return rule;
  const { name, source } = text;
  if (source === null || source.section === '') return name;
  return `${name}, ${source.work === 'thesis' ? 'thesis ' : ''}${source.section}`;
}

/** The whole reference. */
export function sourceWords({ source }: RuleText): string {
  if (source === null) return 'This rule is specific to Quorumlab; Raft does not specify it.';
  const section = source.section === '' ? '' : `, ${source.section} ${source.title}`;
  return `${WORKS[source.work]}${section}.`;
}
