// What a member's log tells about elections and connections, as events of one of our own nodes. The sentences are those of etcd's
// Raft, the same from etcd 3.4 to 3.6; what is not understood is left out.
import type { HostEvent, MessagesEvent } from '../../../../engine/protocol/control/node-status.ts';
import { reasonText } from '../../../../engine/protocol/control/reason-text.ts';
import type { RecordedMessage } from '../../../../engine/protocol/control/recorded-message.ts';
import type { LogEnd, NodeId, RaftEvent, Reason, Role } from '../../../../engine/raft/types.ts';

/** A line of the log that is understood: when it was written, and what it tells. */
export interface LoggedEvents {
  /** Milliseconds since 1970. */
  at: number;
  events: readonly (RaftEvent | HostEvent | MessagesEvent)[];
}

interface LogLine {
  ts?: string;
  msg?: string;
  error?: string;
  signal?: string;
  'peer-id'?: string;
}

type Told = LoggedEvents['events'];
type Groups = Readonly<Record<string, string>>;

const ROLES: Readonly<Record<string, Role>> = {
  ...{ follower: 'follower', candidate: 'candidate', leader: 'leader', 'pre-candidate': 'preCandidate' },
};

const TIMEOUT: Reason = { code: 'electionTimeout' };

export class EtcdLog {
  readonly #own: NodeId;
  readonly #nodeIdOf: (memberId: string) => NodeId;
  role: Role = 'follower';
  term = 0;
  /** 0: none is known. */
  leaderId: NodeId = 0;
  /** The members that it is connected with. */
  readonly connected = new Set<NodeId>();
  /** Why the next change of role happens. */
  #cause: Reason | null = null;
  /** The election that was told last, such as `3 true`. */
  #election = '';
  #votes: NodeId[] = [];
  #isStopping = false;

  /** `nodeIdOf`: for an id in hexadecimal; 0 for an unknown one. */
  constructor(own: NodeId, nodeIdOf: (memberId: string) => NodeId) {
    this.#own = own;
    this.#nodeIdOf = nodeIdOf;
  }

  /** Null when the line tells no event. */
  read(text: string): LoggedEvents | null {
    let line: LogLine | null;
    try {
      line = JSON.parse(text) as LogLine | null;
    } catch {
      return null;
    }
    if (typeof line?.msg !== 'string') return null;
    const { msg, ts = '' } = line;
    const at = Date.parse(ts) || Date.now();
    // A signal that is sent to etcd reaches this process only after etcd has transferred its leadership and exited.
    if (msg === 'received signal; shutting down')
      return { at, events: this.beginShutdown(line.signal === 'interrupt' ? 'SIGINT' : 'SIGTERM') };
    const peer = this.#nodeIdOf(line['peer-id'] ?? '');
    if (peer !== 0) {
      if (msg === 'peer became active') {
        this.connected.add(peer);
        return { at, events: [{ type: 'peerConnected', peer }] };
      }
      if (msg.startsWith('peer became inactive')) {
        this.connected.delete(peer);
        return { at, events: [{ type: 'peerDisconnected', peer, reason: line.error ?? '' }] };
      }
    }
    for (const [pattern, tell] of this.#sentences) {
      const groups = pattern.exec(msg)?.groups;
      if (groups === undefined) continue;
      const events = tell(groups, at);
      return events.length === 0 ? null : { at, events };
    }
    return null;
  }

  /** Returns the event for the start of the member's shutdown, or none if it has already been reported. */
  beginShutdown(reason: string): Told {
    if (this.#isStopping) return [];
    this.#isStopping = true;
    return [{ type: 'stopping', reason }];
  }

  readonly #sentences: readonly (readonly [RegExp, (groups: Groups, at: number) => Told])[] = [
    [
      / became (?<role>[a-z-]+) at term (?<term>\d+)$/,
      ({ role = '', term }) => this.#becomes(ROLES[role], Number(term)),
    ],
    [
      /\[logterm: (?<lastTerm>\d+), index: (?<lastIndex>\d+)\] sent Msg(?<pre>Pre)?Vote request to (?<peer>\w+) at term (?<term>\d+)/,
      (groups, at) => this.#asks(groups, at),
    ],
    [
      /\[logterm: (?<ownTerm>\d+), index: (?<ownIndex>\d+), vote: (?<vote>\w+)\] (?<verb>cast|rejected|ignored) Msg(?<pre>Pre)?Vote (?:for|from) (?<peer>\w+) \[logterm: (?<lastTerm>\d+), index: (?<lastIndex>\d+)\] at term (?<term>\d+)(?<why>.*)$/,
      (groups, at) => this.#votesOn(groups, at),
    ],
    [
      / received Msg(?<pre>Pre)?VoteResp (?<no>rejection )?from (?<peer>\w+) at term (?<term>\d+)/,
      (groups, at) => this.#hears(groups, at),
    ],
    [
      /^raft\.node: \w+ (?:elected leader|changed leader from \w+ to) (?<leader>\w+) at term (?<term>\d+)/,
      ({ leader = '', term }) => this.#follows(this.#nodeIdOf(leader), Number(term)),
    ],
    [/^raft\.node: \w+ lost leader \w+ at term (?<term>\d+)/, ({ term }) => this.#follows(0, Number(term))],
    [
      /(?<why>stepped down to follower since quorum is not active)/,
      () => {
        this.#cause = { code: 'quorumLost' };
        return [{ type: 'quorumLost', term: this.term, active: [], rule: 'E8' }];
      },
    ],
    [
      /received MsgTimeoutNow from (?<peer>\w+) and starts an election/,
      ({ peer = '' }) => {
        this.#cause = { code: 'leadershipTransferred', from: this.#nodeIdOf(peer) };
        return [];
      },
    ],
  ];

  #becomes(to: Role | undefined, term: number): Told {
    if (to === undefined) return [];
    const from = this.role;
    this.role = to;
    this.term = Math.max(this.term, term);
    // Pre-votes are asked for again and again for one term.
    this.#election = '';
    if (from === to) return [];
    if (to === 'leader') this.leaderId = this.#own;
    else if (this.leaderId === this.#own) this.leaderId = 0;
    const cause = this.#cause ?? (to === 'candidate' || to === 'preCandidate' ? TIMEOUT : null);
    if (to === 'follower') this.#cause = null;
    const change = {
      type: 'roleChanged',
      term,
      from,
      to,
      leaderId: this.leaderId,
      ...reasonFields(cause),
      rule: '',
    } as const;
    if (to !== 'leader') return [change];
    const votes = [...new Set([this.#own, ...this.#votes])];
    return [change, { type: 'leaderElected', term, leaderId: this.#own, votes, rule: '' }];
  }

  /** A candidate asks each of the others; the first question begins the election. */
  #asks({ pre, peer = '', ...groups }: Groups, at: number): Told {
    const preVote = pre !== undefined;
    const term = termOf(groups.term, preVote);
    const logEnd = { index: Number(groups.lastIndex), term: Number(groups.lastTerm) };
    const type = preVote ? 'PreVote' : 'RequestVote';
    const question = this.#message(
      { at, direction: 'sent', peer: this.#nodeIdOf(peer), type, term },
      lastOf(logEnd),
    );
    const election = `${term} ${preVote}`;
    if (this.#election === election) return [question];
    this.#election = election;
    this.#votes = [];
    const cause = this.#cause ?? TIMEOUT;
    const rule = cause.code === 'leadershipTransferred' ? 'E10' : '';
    this.#cause = null;
    return [{ type: 'electionStarted', term, preVote, logEnd, ...reasonFields(cause), rule }, question];
  }

  #votesOn(groups: Groups, at: number): Told {
    const { verb, pre, peer: asker = '', why = '' } = groups;
    const [preVote, granted] = [pre !== undefined, verb === 'cast'];
    const peer = this.#nodeIdOf(asker);
    const candidateLogEnd = { index: Number(groups.lastIndex), term: Number(groups.lastTerm) };
    const logEnd = { index: Number(groups.ownIndex), term: Number(groups.ownTerm) };
    const isBehind = (candidateLogEnd.term - logEnd.term || candidateLogEnd.index - logEnd.index) < 0;
    // Of a pre-vote the line has the voter's term. One for a later term is refused only for its log.
    const term = termOf(groups.term, preVote && (verb !== 'rejected' || isBehind));
    const told = why.includes('lease is not expired')
      ? reasonFields({ code: 'leaderActive' })
      : { reason: why.replace(/^: /, '') };
    const grounds =
      verb === 'rejected'
        ? refusalOf({ isBehind, preVote, votedFor: this.#nodeIdOf(groups.vote ?? '') })
        : { ...told, rule: '' };
    const type = preVote ? 'PreVote' : 'RequestVote';
    const heard = this.#message({ at, direction: 'received', peer, type, term }, lastOf(candidateLogEnd));
    const about = { term, candidate: peer, preVote, granted, logEnd, candidateLogEnd, ...grounds };
    const vote = { type: 'voteCast', ...about } as const;
    // Who hears a leader does not answer.
    if (verb === 'ignored') return [vote, heard];
    const answer = { at, direction: 'sent', peer, type: `${type}Response`, term } as const;
    return [vote, heard, this.#message(answer, { voteGranted: granted })];
  }

  #hears({ pre, no, peer: voter = '', term }: Groups, at: number): Told {
    const peer = this.#nodeIdOf(voter);
    // A candidate notes its own vote as an answer too.
    if (peer === 0 || peer === this.#own) return [];
    if (pre === undefined && no === undefined) this.#votes.push(peer);
    const type = pre === undefined ? 'RequestVoteResponse' : 'PreVoteResponse';
    const answer = { at, direction: 'received', peer, type, term: termOf(term, pre !== undefined) } as const;
    return [this.#message(answer, { voteGranted: no === undefined })];
  }

  #follows(leaderId: NodeId, term: number): Told {
    this.term = Math.max(this.term, term);
    if (leaderId === this.leaderId) return [];
    this.leaderId = leaderId;
    return leaderId === this.#own ? [] : [{ type: 'leaderChanged', term, leaderId, rule: '' }];
  }

  #message(message: Omit<RecordedMessage, 'body' | 'lost'>, body: RecordedMessage['body']): MessagesEvent {
    return { type: 'messages', messages: [{ ...message, body, lost: false }], dropped: 0 };
  }
}

function reasonFields(cause: Reason | null): { reason: string; cause?: Reason } {
  return cause === null ? { reason: '' } : { reason: reasonText(cause), cause };
}

/** etcd does not say why it refuses, but it tells all that it goes by. */
function refusalOf({
  isBehind,
  preVote,
  votedFor,
}: {
  isBehind: boolean;
  preVote: boolean;
  votedFor: NodeId;
}) {
  if (isBehind) return { ...reasonFields({ code: 'logBehind' }), rule: 'E5' };
  if (preVote) return { ...reasonFields({ code: 'staleTerm' }), rule: 'E6' };
  if (votedFor === 0) return { ...reasonFields({ code: 'termClosed' }), rule: '' };
  return { ...reasonFields({ code: 'alreadyVoted', votedFor }), rule: 'E3' };
}

/** Who asks for a pre-vote asks about the next term, and etcd's log names the present one. */
function termOf(term: string | undefined, preVote: boolean): number {
  return Number(term) + (preVote ? 1 : 0);
}

function lastOf({ index, term }: LogEnd): RecordedMessage['body'] {
  return { lastLogIndex: index, lastLogTerm: term };
}
