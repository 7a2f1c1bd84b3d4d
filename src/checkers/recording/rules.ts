// The rules for tapes, and the interface of a judge, which checks one of them.
import type { StateReport } from './node-states.ts';

export const RULES = {
  oneLeaderATerm: 'at most one leader is elected per term (Election Safety)',
  oneVoteATerm: 'a node votes for at most one candidate per term',
  termGoesBack: 'the term of a node never decreases',
  commitGoesBack: 'the commit index of a node never decreases between restarts',
  logsMatch: 'logs that share an entry are identical up to that entry (Log Matching)',
  committedEntryLost: 'a committed entry is never lost or replaced (Leader Completeness)',
  statesDiffer: 'nodes at the same applied index have the same state (State Machine Safety)',
  linearizable: 'the client history is linearizable',
} as const;

/** The rules that apply only to a recording with `answer` lines. */
export const MESSAGE_RULES = {
  voteForOlderLog: 'a node votes only for a log that is at least as up to date as its own',
  leaderWithoutMajority: 'a node leads only after a majority has voted for it in that term',
  commitOfEarlierTerm: 'an entry of an earlier term is not committed by counting copies',
  commitWithoutMajority: 'an entry is committed only after a majority has acknowledged it',
  acknowledgedEntryLost: 'a node keeps acknowledged entries unless a later leader replaces them',
  voteNotSaved: 'a node saves its vote before it grants the vote',
  entriesNotSaved: 'a node saves entries before it acknowledges them',
  oldTermAccepted: 'a node rejects a request of an earlier term',
  noProgress: 'a leader does not keep repeating a rejected request',
  acceptedWithoutPreviousEntry: 'a node accepts entries only if it has the previous entry',
  leaderLogChanged: 'a leader never overwrites its own entries (Leader Append-Only)',
} as const;

/** The rules that apply only to a recording with `apply` lines or the sizes of saved snapshots. */
export const APPLY_RULES = {
  applyOutOfOrder: 'a node applies entries in order of index, without gaps',
  applyRepeated: 'a node applies an entry only once between restarts',
  appliesDiffer: 'all nodes apply the same command at an index (State Machine Safety)',
  snapshotGoesBack: 'a snapshot never moves the state machine backward',
  snapshotDiffers: 'a node delivers a snapshot as it received it',
  snapshotNotDelivered: 'a node delivers an installed snapshot before later entries',
  snapshotErased: 'a save keeps the saved snapshot or replaces it with another',
} as const;

/** `violationTold`: not by our judges, but by whoever wrote the tape. */
export type Rule =
  | keyof typeof RULES
  | keyof typeof MESSAGE_RULES
  | keyof typeof APPLY_RULES
  | 'violationTold';

const HINT_IDS = [
  'electionTimerDelayed',
  'leaderAfterHigherTerm',
  'snapshotRepeated',
  'inferredStateConflict',
] as const;
/** Behavior that suggests a bug but that a correct program can also show. */
export type HintId = (typeof HINT_IDS)[number];

export function isHintId(id: string): id is HintId {
  return (HINT_IDS as readonly string[]).includes(id);
}

/** The title of each violation and hint, and the part of the extended Raft paper that it concerns. */
export const RULE_TEXTS: Readonly<Record<Rule | HintId, { title: string; section: string | null }>> = {
  oneLeaderATerm: { title: 'Two nodes were leaders in the same term', section: '§5.2' },
  oneVoteATerm: { title: 'A node voted twice in one term, or lost its vote', section: '§5.2' },
  termGoesBack: { title: 'The term of a node decreased', section: '§5.1' },
  commitGoesBack: { title: 'The commit index of a node decreased', section: 'Figure 2' },
  logsMatch: { title: 'Two logs share an entry but differ at or before it', section: '§5.3' },
  committedEntryLost: { title: 'A committed entry was lost or replaced', section: '§5.4' },
  statesDiffer: { title: 'Two nodes applied different commands', section: '§5.4.3' },
  linearizable: { title: 'The client history is not linearizable', section: '§8' },
  violationTold: { title: 'The recorded program reported a violation', section: null },
  voteForOlderLog: { title: 'A node voted for a candidate with an older log', section: '§5.4.1' },
  leaderWithoutMajority: { title: 'A node acted as leader without a majority of votes', section: '§5.2' },
  commitOfEarlierTerm: {
    title: 'A leader committed an entry of an earlier term by counting copies',
    section: '§5.4.2',
  },
  commitWithoutMajority: {
    title: 'A leader committed an entry that no majority had acknowledged',
    section: '§5.3',
  },
  acknowledgedEntryLost: {
    title: 'A node lost or rejected an entry that it had acknowledged',
    section: '§5.3',
  },
  voteNotSaved: { title: 'A node granted a vote that it had not saved', section: 'Figure 2' },
  entriesNotSaved: { title: 'A node acknowledged entries that it had not saved', section: 'Figure 2' },
  oldTermAccepted: { title: 'A node accepted a request of an earlier term', section: '§5.1' },
  noProgress: { title: 'A leader kept repeating a request that a follower rejected', section: '§5.3' },
  acceptedWithoutPreviousEntry: {
    title: 'A node accepted a request without having the previous entry',
    section: '§5.3',
  },
  leaderLogChanged: {
    title: 'The requests of a leader disagree about an entry of its log',
    section: 'Figure 3',
  },
  applyOutOfOrder: { title: 'A node applied entries out of order', section: '§5.3' },
  applyRepeated: { title: 'A node applied an entry twice', section: 'Figure 2' },
  appliesDiffer: { title: 'Two different commands were applied at one index', section: '§5.4.3' },
  snapshotGoesBack: { title: 'A snapshot moved a state machine backward', section: '§7' },
  snapshotDiffers: { title: 'A delivered snapshot differs from the one received', section: 'Figure 13' },
  snapshotNotDelivered: {
    title: 'A node did not deliver a snapshot that it had received',
    section: 'Figure 13',
  },
  snapshotErased: { title: 'A save erased the saved snapshot', section: '§7' },
  snapshotRepeated: { title: 'A leader kept sending the same snapshot', section: '§7' },
  electionTimerDelayed: {
    title: 'A node waited unusually long for an election while it rejected votes',
    section: '§5.2',
  },
  leaderAfterHigherTerm: { title: 'A leader continued after a reply with a higher term', section: '§5.1' },
  inferredStateConflict: {
    title: 'The state inferred from messages contradicts a safety property',
    section: 'Figure 3',
  },
};

export interface Finding {
  rule: Rule;
  /** Numbers of lines of the tape, in order. */
  witnesses: readonly number[];
  /** A sentence without a full stop. */
  message: string;
  /** The name of the node at fault, as the recording spells it. */
  node?: string;
  /** The log index that the violation concerns. */
  index?: number;
  /** The `t` of the first violation. */
  at?: number;
  /** How often the rule was violated. The other fields describe the first time. */
  count?: number;
  /** Further complete sentences, each with its full stop. */
  details?: readonly string[];
}

export interface Hint extends Omit<Finding, 'rule'> {
  rule: HintId;
}

export interface Judge {
  readonly rule: Rule;
  /** False while the tape has said too little for this rule. */
  readonly hasSeen: boolean;
  /** Returns how this report breaks the rule, or null. */
  check(report: StateReport): Omit<Finding, 'rule'> | null;
}

/** `n2` for node 2, any other name as it is. */
export function nameOf(node: string): string {
  return /^\d+$/.test(node) ? `n${node}` : node;
}
