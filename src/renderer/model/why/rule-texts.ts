// What the rules of engine/SPEC.md say, for somebody who reads about Raft for the first time. Every rule that an event
// can name is here.

export interface RuleText {
  /** Two or three plain sentences. */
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
} as const;

function of(work: Work, section: string, title: string): NonNullable<RuleText['source']> {
  return { work, section, title };
}

const ELECTIONS = {
  E1: {
    says: 'Terms number the elections, and a node’s term only rises. Whoever hears of a later term takes it over and follows; a message of an older term changes nothing, and its sender is told the later one. So a leader that was away learns from the first answer that its time is over.',
    source: of('paper', '§5.1', 'Raft basics'),
  },
  E2: {
    says: 'A node that hears from no leader for an election timeout asks for votes. Every node draws its timeout at random, and anew each time: so one is usually first, and has won before the others begin.',
    source: of('paper', '§5.2', 'Leader election'),
  },
  E3: {
    says: 'A node votes once a term, for whoever asks first and may have its vote. The vote is on disk before anybody hears of it, so that a restart cannot give it a second one. Two majorities always share a node, and that one voted once: no term has two leaders.',
    source: of('paper', '§5.2', 'Leader election'),
  },
  E4: {
    says: 'Whoever has the votes of a majority leads the term, and nobody else does. It tells all others at once, and they follow it.',
    source: of('paper', '§5.2', 'Leader election'),
  },
  E5: {
    says: 'A node votes only for a candidate whose log is at least as up-to-date as its own. The log whose last entry has the later term is ahead; with equal terms, the longer one. What was acknowledged is on a majority, and one of that majority is among any majority of voters: it refuses whoever lacks the entry.',
    source: of('paper', '§5.4.1', 'Election restriction'),
  },
  E6: {
    says: 'Before a node raises its term it asks whether the others would vote for it. That changes nothing anywhere. Only with a majority of yes does the real election begin, so a node that was cut off does not come back with a high term and unseat a leader that is well.',
    source: of('thesis', '§9.6', 'Preventing disruptions when a server rejoins the cluster'),
  },
  E7: {
    says: 'Whoever leads, or has just heard from a leader, helps nobody else into office. One node with a bad link cannot take a working leader away from all others.',
    source: of('thesis', '§4.2.3', 'Disruptive servers'),
  },
  E8: {
    says: 'A leader that hears from no majority for an election timeout steps down. It could not have anything acknowledged anyway, and its clients learn that they must look elsewhere.',
    source: of('thesis', '§6.2', 'Routing requests to the leader'),
  },
  E9: {
    says: 'When a process dies, the system closes its connections at once. A follower that loses the connection to its leader does not wait out its timeout; the others line up by their numbers and ask a little later each, so that they do not split the votes.',
    source: null,
  },
  E10: {
    says: 'A leader can hand over. It takes no more writes, brings its successor level, and tells it to ask for votes at once. If that fails within an election timeout, it leads on.',
    source: of('thesis', '§3.10', 'Leadership transfer extension'),
  },
  E11: {
    says: 'A node whose disk lost entries might help a leader into office that lacks them too. So it neither votes nor asks for votes until everything that it may have acknowledged is back, or it has caught up with the leader of a later term.',
    source: of('recovery', '', 'Protocol-aware recovery'),
  },
  E12: {
    says: 'Two nodes that ask at the same moment would take votes from each other, and perhaps neither would win. The one with the more up-to-date log goes first, or with equal logs the one with the smaller number; the other gives up and votes for it.',
    source: null,
  },
  E14: {
    says: 'A node whose folder was emptied may have voted, and may have held entries that are committed only because it had them. It takes its term from the others, and has no vote until it has everything back that was committed when its loss was noticed.',
    source: null,
  },
  R6: {
    says: 'With lease reads, whoever answers a leader’s heartbeat promises to help nobody else into office for the smallest election timeout. So meanwhile the leader may answer reads without asking anybody first.',
    source: null,
  },
} as const satisfies Record<string, RuleText>;

const LOGS = {
  C2: {
    says: 'A write is acknowledged when a majority of the voters have it on disk. Whatever minority fails then, somebody who is left has it.',
    source: of('paper', '§5.3', 'Log replication'),
  },
  L4: {
    says: 'Where a follower has another entry than its leader at the same place, that entry and all behind it are removed, and the leader’s take their place. As long as disks keep what they have synced, it never happens to a committed entry: no client had been told that what is removed was done.',
    source: of('paper', '§5.3', 'Log replication'),
  },
  L12: {
    says: 'Raft takes entries with the same index and term for the same, which holds as long as no disk forgets and nobody puts back old files. So a follower also compares a checksum of all that it has applied with its leader’s. If they differ, it follows that leader no further and answers no client. The majority that agrees goes on.',
    source: null,
  },
  S1: {
    says: 'A log cannot grow for ever. From time to time a node writes its whole state to a file, and then needs the entries before it no more. The file counts once it is complete and on disk.',
    source: of('paper', '§7', 'Log compaction'),
  },
  S2: {
    says: 'A snapshot that fails half-way changes nothing: the log is still there, and so is the snapshot before.',
    source: null,
  },
  S3: {
    says: 'A damaged snapshot is put aside and neither used nor sent. The one before it and the log behind it give the same state.',
    source: null,
  },
  S8: {
    says: 'A follower that needs entries which its leader has already compacted gets the leader’s snapshot instead. It replaces the follower’s log only when it holds more than the follower knows to be committed.',
    source: of('paper', 'figure 13', 'InstallSnapshot'),
  },
  W1: {
    says: 'What a node once said to be on disk is there after every crash: its entries, its term and its vote. An empty folder says nothing, so a node that finds one does not pretend to remember.',
    source: of('paper', 'figure 2', 'State'),
  },
  W7: {
    says: 'The last write before a crash may be on disk in part. Unless the disk lied about its sync, it was acknowledged to nobody, so it is cut off as a whole, and the log ends where it was whole.',
    source: null,
  },
  W8: {
    says: 'Damage with whole entries behind it is no torn last write: something that was on disk has changed. What is before it is kept, and everything that may have been acknowledged is fetched from the others before this node votes again.',
    source: of('recovery', '', 'Protocol-aware recovery'),
  },
  W9: {
    says: 'Files of a later version or of another cluster are never guessed at. They are refused or put aside.',
    source: null,
  },
  W10: {
    says: 'After a failed sync nobody can tell what is on disk: the system may have thrown the data away and report success the next time. So the process ends, and the next one reads what is really there.',
    source: of('fsync', '', 'fsync failures'),
  },
} as const satisfies Record<string, RuleText>;

const MEMBERS = {
  M1: {
    says: 'The members stand in the log like everything else. A node goes by the newest list in its log, whether that is committed yet or not; if the entry is replaced, the list before it counts again.',
    source: of('paper', '§6', 'Cluster membership changes'),
  },
  M2: {
    says: 'Nodes learn of a change one after the other, and must never form two majorities that know nothing of each other. So in between, everything needs a majority of the old voters and one of the new ones. Only when that is committed do the new ones decide alone.',
    source: of('paper', '§6', 'Cluster membership changes'),
  },
  M3: {
    says: 'One change of members at a time, and none before the leader has had an entry of its own term committed. Otherwise two leaders could each change the members from another beginning.',
    source: of('thesis', '§4.1', 'Safety'),
  },
  M5: {
    says: 'Whoever is new gets a vote only when it has the log on disk. Until then every write would wait for a member that cannot help.',
    source: of('thesis', '§4.2.1', 'Catching up new servers'),
  },
  M6: {
    says: 'A leader that is being removed leads until the change is committed, without counting itself. Then it asks the best of the others to take over, and steps down.',
    source: of('paper', '§6', 'Cluster membership changes'),
  },
  M7: {
    says: 'A node that has left asks for no more votes once it knows that the change is committed, and gets none from anybody who knows it.',
    source: of('paper', '§6', 'Cluster membership changes'),
  },
  M8: {
    says: 'A change that would leave nobody to vote, or no majority that is up, is refused: nobody could take it back.',
    source: null,
  },
  M9: {
    says: 'A new node follows whoever leads and votes for nobody until it has been taken in. A number that has left is never used again, for its earlier votes may still count.',
    source: null,
  },
} as const satisfies Record<string, RuleText>;

export const RULE_TEXTS: Readonly<Record<string, RuleText>> = { ...ELECTIONS, ...LOGS, ...MEMBERS };

/** `E5 · §5.4.1`; a rule of our own is its number alone. */
export function ruleLabel(rule: string): string {
  const section = RULE_TEXTS[rule]?.source?.section ?? '';
  return section === '' ? rule : `${rule} · ${section}`;
}

/** The whole reference. */
export function sourceWords({ source }: RuleText): string {
  if (source === null) return 'Quorumlab’s own rule: Raft leaves this open.';
  const section = source.section === '' ? '' : `, ${source.section} ${source.title}`;
  return `${WORKS[source.work]}${section}.`;
}
