// The terms of Raft that the window explains, each in one sentence.

interface Definition {
  /** The forms of the term, as a regular expression that ignores case. */
  forms: string;
  text: string;
}

export const GLOSSARY = {
  raft: {
    forms: 'Raft',
    text: 'Raft is an algorithm with which several nodes agree on the order of all writes, even if a minority of them fails.',
  },
  leader: {
    forms: 'leader',
    text: 'The leader is the elected node that accepts writes and sends them to the other nodes.',
  },
  follower: {
    forms: 'followers?',
    text: 'A follower stores the writes that the leader sends, and starts an election if the leader falls silent.',
  },
  preCandidate: {
    forms: 'pre-candidate',
    text: 'A pre-candidate checks whether a majority would vote for it before it starts an election.',
  },
  candidate: {
    forms: 'candidate',
    text: 'A candidate asks the other nodes for their votes in order to become the leader.',
  },
  learner: { forms: 'learner', text: 'A learner stores the writes that the leader sends, but has no vote.' },
  term: {
    forms: 'terms?',
    text: 'A term is a numbered period that begins with an election and has at most one leader.',
  },
  election: {
    forms: 'election|elected',
    text: 'In an election, the candidate that receives the votes of a majority becomes the leader.',
  },
  timeout: {
    forms: 'timed out',
    text: 'A node times out and seeks election if it hears from no leader for a randomly chosen time.',
  },
  vote: { forms: 'votes?', text: 'Each node can give its vote to only one candidate in each term.' },
  quorum: {
    forms: 'quorum',
    text: 'A quorum is a majority of the voting nodes, which is needed to elect a leader and to commit a write.',
  },
  log: { forms: 'logs?', text: 'The log is the ordered list of writes that each node keeps on its disk.' },
  entry: { forms: 'entry|entries', text: 'An entry is one record in the log, usually a write.' },
  index: { forms: 'index', text: 'The index of an entry is its position in the log, counted from 1.' },
  commit: {
    forms: 'commit|committed',
    text: 'The leader commits an entry once a majority has stored it, and the commit index is the last entry that a node knows to be committed.',
  },
  lag: {
    forms: '(?:replication )?lag',
    text: 'Lag is the number of entries by which a follower is behind the leader.',
  },
  preVote: {
    forms: 'PreVote|pre-votes?',
    text: 'PreVote is the message with which a node asks whether it could win an election, without starting one.',
  },
  requestVote: {
    forms: 'RequestVote',
    text: 'RequestVote is the message with which a candidate asks a node for its vote.',
  },
  appendEntries: {
    forms: 'AppendEntries',
    text: 'AppendEntries is the message with which the leader sends new entries to a follower.',
  },
} satisfies Record<string, Definition>;

export type TermId = keyof typeof GLOSSARY;

const TERM_IDS = Object.keys(GLOSSARY) as TermId[];
const ANY_TERM = new RegExp(`\\b(${TERM_IDS.map((id) => GLOSSARY[id].forms).join('|')})\\b`, 'i');
const PATTERNS = TERM_IDS.map((id) => ({ id, pattern: new RegExp(`^(?:${GLOSSARY[id].forms})$`, 'i') }));

/** Returns the term of which `text` is a form. */
export function termOf(text: string): TermId | undefined {
  return PATTERNS.find(({ pattern }) => pattern.test(text))?.id;
}

/** Splits a text into its terms and the parts between them. */
export function splitAtTerms(text: string): string[] {
  return text.split(ANY_TERM).filter((part) => part !== '');
}
