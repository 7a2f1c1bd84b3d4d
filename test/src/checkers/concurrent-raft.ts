// A small Raft that writes a recording. Building, sending, receiving, handling, answering and reading a reply are separate
// steps with random delays. Messages are lost and duplicated, and nodes crash, are partitioned and take snapshots.

import { seededRandom } from '../../../engine/storage/files/seeded-random.ts';
import type { TapeLine } from '../../../src/analysis/model/recording-line.ts';
import type { Tape } from '../../../src/analysis/recording/reader.ts';

export type Bug =
  | 'ignoresLogInVote'
  | 'countsStaleVotes'
  | 'commitsEarlierTerms'
  | 'alwaysTruncates'
  | 'doesNotSaveVote';

interface Server {
  name: string;
  incarnation: number;
  isUp: boolean;
  role: 'follower' | 'candidate' | 'leader';
  term: number;
  vote: string | null;
  /** The terms of the entries, after a placeholder. Those up to `snapshot` count as compacted. */
  log: number[];
  snapshot: number;
  commit: number;
  deadline: number;
  votes: Set<string>;
  next: Map<string, number>;
  match: Map<string, number>;
}

interface Request {
  term: number;
  index: number;
  indexTerm: number;
  entries: number[];
  commit: number;
}
type Type = 'RequestVote' | 'AppendEntries' | 'InstallSnapshot';
type Reply = { term: number; isYes: boolean; hint?: number };

function bodyOf(type: Type, { term, index, indexTerm, entries, commit }: Request) {
  if (type === 'RequestVote') return { term, lastLogIndex: index, lastLogTerm: indexTerm };
  if (type === 'InstallSnapshot') return { term, lastIncludedIndex: index, lastIncludedTerm: indexTerm };
  const entryTerms = entries.flatMap((of, at) => (of === entries[at - 1] ? [] : [[index + 1 + at, of]]));
  return {
    term,
    prevLogIndex: index,
    prevLogTerm: indexTerm,
    entries: entries.length,
    entryTerms,
    leaderCommit: commit,
  };
}

export function runRaft(seed: number, durationMs: number, bug?: Bug): Tape {
  const random = seededRandom(seed);
  const below = (limit: number) => Math.floor(random() * limit);
  const names = Array.from({ length: 3 + (seed % 3) }, (_, at) => `S${at}`);
  const lines: TapeLine[] = [];
  const agenda: (() => void)[][] = [];
  let [now, ids] = [0, 0];
  let minority = new Set<string>();
  const write = (line: Omit<TapeLine, 't'>) => lines.push({ t: now, ...line });
  const after = (ms: number, step: () => void) => {
    const steps = agenda[now + ms] ?? [];
    agenda[now + ms] = steps;
    steps.push(step);
  };
  const networkDelay = () => (below(6) === 0 ? below(200) : below(8));
  /** Runs a step of a node a little later, unless the node has crashed by then. */
  const soon = (s: Server, step: () => void, otherwise?: () => void) => {
    const { incarnation } = s;
    after(below(12) === 0 ? below(40) : below(3), () =>
      s.incarnation === incarnation ? step() : otherwise?.(),
    );
  };
  const last = (s: Server) => s.log.length - 1;
  const termAt = (s: Server, index: number) => s.log[index] as number;
  const save = (s: Server) => write({ n: s.name, saved: { term: s.term, vote: s.vote, last: last(s) } });
  const resetTimer = (s: Server) => {
    s.deadline = now + 60 + below(60);
  };
  const servers = names.map((name): Server => {
    write({ n: name, life: 'up' });
    return {
      name,
      incarnation: 0,
      isUp: true,
      role: 'follower',
      term: 0,
      vote: null,
      log: [0],
      snapshot: 0,
      commit: 0,
      deadline: below(60),
      votes: new Set(),
      next: new Map(),
      match: new Map(),
    };
  });
  const peersOf = (s: Server) => servers.filter((peer) => peer !== s);
  const isMajority = (count: number) => 2 * count > names.length;

  function adopt(s: Server, term: number) {
    if (term <= s.term) return;
    Object.assign(s, { term, role: 'follower' });
    // The old vote is saved with the new term for a moment.
    save(s);
    s.vote = null;
    save(s);
  }

  function handle(s: Server, from: string, type: Type, request: Request): Reply {
    const { index, indexTerm, entries } = request;
    const before = s.term;
    adopt(s, request.term);
    const answer = (isYes: boolean, hint = 0) => ({
      term: isYes && seed % 2 === 0 ? before : s.term,
      isYes,
      hint,
    });
    if (request.term < s.term) return answer(false);
    if (type === 'RequestVote') {
      const own = termAt(s, last(s));
      const isCurrent =
        indexTerm > own || (indexTerm === own && index >= last(s)) || bug === 'ignoresLogInVote';
      if (!isCurrent || (s.vote ?? from) !== from) return answer(false);
      s.vote = from;
      if (bug !== 'doesNotSaveVote') save(s);
      resetTimer(s);
      return answer(true);
    }
    s.role = 'follower';
    resetTimer(s);
    if (type === 'InstallSnapshot') {
      if (index <= s.commit) return answer(true);
      if (s.log[index] !== indexTerm) s.log = Array(index + 1).fill(indexTerm);
      s.snapshot = s.commit = index;
      save(s);
      return answer(true);
    }
    if (index < s.snapshot) return answer(false, s.snapshot + 1);
    if (s.log[index] !== indexTerm) return answer(false, s.commit + 1);
    const differs = entries.some((term, at) => s.log[index + 1 + at] !== term);
    if (differs || bug === 'alwaysTruncates') {
      s.log = [...s.log.slice(0, index + 1), ...entries];
      save(s);
    }
    s.commit = Math.max(s.commit, Math.min(request.commit, index + entries.length));
    return answer(true);
  }

  function read(s: Server, peer: string, type: Type, request: Request, reply: Reply) {
    adopt(s, reply.term);
    if (request.term !== s.term && !(bug === 'countsStaleVotes' && type === 'RequestVote')) return;
    if (type === 'RequestVote') {
      if (s.role !== 'candidate' || !reply.isYes || !isMajority(s.votes.add(peer).size)) return;
      Object.assign(s, { role: 'leader', deadline: now, match: new Map() });
      s.next = new Map(names.map((name) => [name, s.log.length]));
    } else if (s.role === 'leader' && !reply.isYes) s.next.set(peer, Math.min(reply.hint ?? 1, s.log.length));
    else if (s.role === 'leader') {
      const match = Math.max(s.match.get(peer) ?? 0, request.index + request.entries.length);
      s.match.set(peer, match);
      s.next.set(peer, match + 1);
      const copies = 1 + [...s.match.values()].filter((index) => index >= match).length;
      if (isMajority(copies) && (termAt(s, match) === s.term || bug === 'commitsEarlierTerms'))
        s.commit = Math.max(s.commit, match);
    }
  }

  function transmit(s: Server, peer: Server, type: Type, request: Request) {
    const [id, { incarnation }] = [++ids, s];
    const lose = () => after(below(100), () => write({ lost: id }));
    const isLost = () => below(12) === 0 || minority.has(s.name) !== minority.has(peer.name);
    write({ n: s.name, send: id, to: peer.name, type, body: bodyOf(type, request) });
    const respond = (reply: Reply) => {
      const flag = type === 'RequestVote' ? 'voteGranted' : 'success';
      const body = { term: reply.term, ...(type !== 'InstallSnapshot' && { [flag]: reply.isYes }) };
      write({ n: peer.name, answer: id, body });
      after(networkDelay(), () => {
        if (isLost() || s.incarnation !== incarnation) return lose();
        write({ n: s.name, reply: id, body });
        soon(s, () => read(s, peer.name, type, request, reply));
      });
    };
    const runHandler = () => {
      const reply = handle(peer, s.name, type, request);
      soon(peer, () => respond(reply), lose);
    };
    after(networkDelay(), () => {
      if (isLost() || !peer.isUp) return lose();
      write({ n: peer.name, recv: id });
      soon(peer, runHandler, lose);
    });
  }

  function call(s: Server, peer: Server, type: Type, index: number, entries: number[] = []) {
    const request = { term: s.term, index, indexTerm: termAt(s, index), entries, commit: s.commit };
    do soon(s, () => transmit(s, peer, type, request));
    while (below(15) === 0);
  }

  function tick(s: Server) {
    if (s.role === 'leader' && below(25) === 0) {
      s.log.push(s.term);
      save(s);
    }
    if (below(300) === 0 && s.commit <= last(s)) {
      s.snapshot = s.commit;
      save(s);
    }
    if (now < s.deadline) return;
    if (s.role !== 'leader') {
      Object.assign(s, { role: 'candidate', term: s.term + 1, vote: s.name, votes: new Set([s.name]) });
      save(s);
      resetTimer(s);
      for (const peer of peersOf(s)) call(s, peer, 'RequestVote', last(s));
      return;
    }
    s.deadline = now + 20;
    for (const peer of peersOf(s)) {
      const next = s.next.get(peer.name) ?? 1;
      if (next <= s.snapshot) call(s, peer, 'InstallSnapshot', s.snapshot);
      else call(s, peer, 'AppendEntries', next - 1, s.log.slice(next, next + 1 + below(6)));
    }
  }

  function crash(s: Server) {
    write({ n: s.name, life: 'dead' });
    Object.assign(s, { isUp: false, incarnation: s.incarnation + 1, role: 'follower', commit: s.snapshot });
    after(1 + below(150), () => {
      write({ n: s.name, life: 'up' });
      s.isUp = true;
      resetTimer(s);
    });
  }

  for (; now < durationMs; now++) {
    if (below(200) === 0) minority = new Set(names.filter(() => below(3) === 0));
    for (const s of servers) {
      if (s.isUp && below(s.role === 'leader' ? 300 : 1200) === 0) crash(s);
      if (s.isUp) tick(s);
    }
    const steps = agenda[now] ?? [];
    agenda[now] = steps;
    for (const step of steps) step();
  }
  return {
    header: { tape: 1, nodes: names, startedAt: 0 },
    lines: lines.map((line, at) => ({ number: at + 2, line })),
  };
}
