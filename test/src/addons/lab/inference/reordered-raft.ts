// A correct Raft whose requests leave late, whose answers are recorded late, and whose network reorders and loses both.

import { Random } from '../../../../../engine/platform/random.ts';
import type { CompactList, Observation } from '../../../../../src/addons/lab/inference/observation.ts';

interface Entry {
  Term: number;
  Index: number;
  Command: number;
}

export interface Server {
  id: number;
  term: number;
  vote: number;
  /** Starts with a placeholder at index 0, and is never compacted here: saves omit what is before `snapshot`. */
  log: Entry[];
  snapshot: number;
  commit: number;
  role: 'follower' | 'candidate' | 'leader';
  incarnation: number;
  votes: Set<number>;
  next: number[];
  match: number[];
}

export function compact(entries: readonly object[]): CompactList {
  const terms = entries.map((entry) => (entry as Entry).Term);
  const runs = terms.flatMap((term, at) => (term === terms[at - 1] ? [] : [[at, term] as const]));
  return { $list: entries.length, runs: { Term: runs }, tail: entries.slice(-2) };
}

export interface Dialect {
  /** The program's index of an empty log in RequestVote and in AppendEntries. */
  emptyIndexes?: readonly [number, number];
  save?: (server: Server) => unknown[];
}

type Reply = { Term: number; Yes: boolean };

export function runRaft(seed: number, steps: number, { emptyIndexes = [0, 0], save }: Dialect) {
  const random = new Random(seed);
  const seen: Observation[] = [];
  const pending: (() => void)[] = [];
  const [inVotes, inAppends] = emptyIndexes;
  let t = 0;
  let calls = 0;
  const servers = [0, 1, 2].map(
    (id): Server => ({
      id,
      term: 0,
      vote: -1,
      log: [{ Term: 0, Index: 0, Command: 0 }],
      snapshot: 0,
      commit: 0,
      role: 'follower',
      incarnation: 0,
      votes: new Set(),
      next: [],
      match: [],
    }),
  );
  const name = ({ id }: Server) => `S${id}`;
  const lastOf = ({ log }: Server) => log.at(-1) as Entry;
  const peersOf = (server: Server) => servers.filter((peer) => peer !== server);
  const persist = (server: Server) => {
    if (save) seen.push({ kind: 'save', t, node: name(server), values: save(server) });
  };
  const later = (server: Server, action: () => void) => {
    const { incarnation } = server;
    pending.push(() => server.incarnation === incarnation && action());
  };
  const observeTerm = (server: Server, term: number) => {
    if (term <= server.term) return;
    // The new term is saved with the old vote first.
    server.term = term;
    server.role = 'follower';
    persist(server);
    server.vote = -1;
    persist(server);
  };

  function call(
    from: Server,
    to: Server,
    method: string,
    args: { Term: number } & Record<string, unknown>,
    handle: () => boolean,
    onYes: (isYes: boolean) => void,
  ) {
    const id = ++calls;
    const { incarnation } = from;
    const deliver = (reply: Reply) => {
      if (from.incarnation !== incarnation || random.chance(0.05))
        return void seen.push({ kind: 'lose', t, id });
      seen.push({ kind: 'deliver', t, id });
      observeTerm(from, reply.Term);
      if (from.term === args.Term && reply.Term <= args.Term) onYes(reply.Yes);
    };
    const execute = () => {
      const termBefore = to.term;
      observeTerm(to, args.Term);
      const reply = { Term: termBefore, Yes: args.Term === to.term && handle() };
      later(to, () => {
        const flag = method === 'Raft.RequestVote' ? 'VoteGranted' : 'Success';
        seen.push({ kind: 'answer', t, id, reply: { Term: reply.Term, [flag]: reply.Yes } });
        pending.push(() => deliver(reply));
      });
    };
    later(from, () => {
      seen.push({ kind: 'send', t, id, from: name(from), to: name(to), method, args });
      pending.push(() => {
        if (random.chance(0.05)) return void seen.push({ kind: 'lose', t, id });
        seen.push({ kind: 'arrive', t, id });
        later(to, execute);
      });
    });
  }

  function campaign(server: Server) {
    Object.assign(server, {
      term: server.term + 1,
      vote: server.id,
      role: 'candidate',
      votes: new Set([server.id]),
    });
    persist(server);
    const { Index, Term } = lastOf(server);
    const args = {
      Term: server.term,
      CandidateId: server.id,
      LastLogIndex: Index + inVotes,
      LastLogTerm: Term,
    };
    for (const peer of peersOf(server)) {
      const handle = () => {
        const own = lastOf(peer);
        if (peer.vote !== -1 || (Term - own.Term || Index - own.Index) < 0) return false;
        peer.vote = server.id;
        persist(peer);
        return true;
      };
      call(server, peer, 'Raft.RequestVote', args, handle, (isYes) => {
        if (!isYes || server.role !== 'candidate' || server.votes.add(peer.id).size < 2) return;
        Object.assign(server, {
          role: 'leader',
          next: servers.map(() => server.log.length),
          match: [0, 0, 0],
        });
      });
    }
  }

  function replicate(leader: Server, peer: Server) {
    const previous = leader.log[(leader.next[peer.id] ?? 1) - 1] as Entry;
    const entries = leader.log.slice(previous.Index + 1, previous.Index + 1 + random.below(6));
    const end = previous.Index + entries.length;
    const { commit } = leader;
    const args = {
      Term: leader.term,
      PrevLogIndex: previous.Index + inAppends,
      PrevLogTerm: previous.Term,
      Entries: compact(entries),
      LeaderCommit: commit + inAppends,
    };
    const handle = () => {
      peer.role = 'follower';
      if (peer.log[previous.Index]?.Term !== previous.Term) return false;
      for (const entry of entries)
        if (peer.log[entry.Index]?.Term !== entry.Term) peer.log = [...peer.log.slice(0, entry.Index), entry];
      peer.commit = Math.max(peer.commit, Math.min(commit, end));
      persist(peer);
      return true;
    };
    call(leader, peer, 'Raft.AppendEntries', args, handle, (isYes) => {
      if (leader.role !== 'leader') return;
      if (isYes) leader.match[peer.id] = Math.max(leader.match[peer.id] ?? 0, end);
      leader.next[peer.id] = Math.max(leader.match[peer.id] ?? 0, isYes ? end : previous.Index - 5) + 1;
      if (isYes && leader.log[end]?.Term === leader.term) leader.commit = Math.max(leader.commit, end);
    });
  }

  function act(server: Server) {
    if (random.chance(0.02)) {
      seen.push({ kind: 'stop', t, node: name(server) }, { kind: 'start', t, node: name(server) });
      Object.assign(server, {
        incarnation: server.incarnation + 1,
        role: 'follower',
        commit: server.snapshot,
      });
    } else if (random.chance(0.05)) {
      server.snapshot = server.commit;
      persist(server);
    } else if (server.role !== 'leader') {
      if (random.chance(0.04)) campaign(server);
    } else if (random.chance(0.3)) {
      server.log.push({ Term: server.term, Index: server.log.length, Command: 1000 + t });
      persist(server);
    } else replicate(server, random.pick(peersOf(server)));
  }

  for (const server of servers) seen.push({ kind: 'start', t, node: name(server) });
  for (t = 1; t <= steps; t++) {
    if (pending.length === 0 || random.chance(0.4)) act(random.pick(servers));
    else pending.splice(random.chance(0.7) ? pending.length - 1 : random.below(pending.length), 1)[0]?.();
  }
  return { seen, servers };
}
