// Each test restates one line of Figure 2 of the Raft paper, as etcd's raft_paper_test.go does. The core runs without
// extensions. docs/internals/figure-2.md lists the lines in the same order.
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { ALL_EXTENSIONS } from '../../../engine/raft/extensions.ts';
import { DEFAULT_RAFT_OPTIONS } from '../../../engine/raft/options.ts';
import type { AppendEntries } from '../../../engine/raft/types.ts';
import { entry, ofType, SingleNode, type SingleStart } from './single-node.ts';

const NO_EXTENSIONS = Object.fromEntries(Object.keys(ALL_EXTENSIONS).map((name) => [name, false]));
const [TIMEOUT_MIN, TIMEOUT_MAX] = DEFAULT_RAFT_OPTIONS.electionTimeoutTicks;

/** Returns n1 of three nodes, in term 2. Its election timeout is always TIMEOUT_MIN. */
function follower(logTerms: number[] = [], start: SingleStart = {}): SingleNode {
  const raft = { extensions: { ...ALL_EXTENSIONS, ...NO_EXTENSIONS }, random: () => 0 };
  return new SingleNode({ hardState: { currentTerm: 2 }, logTerms, raft, ...start });
}

/** Returns a candidate of term 3. */
function candidate(logTerms: number[] = []): SingleNode {
  const node = follower(logTerms);
  node.tick(TIMEOUT_MIN);
  return node;
}

/** Returns the leader of term 3. */
function leader(logTerms: number[] = []): SingleNode {
  const node = candidate(logTerms);
  node.say({ type: 'RequestVoteResponse', from: 2, term: 3, voteGranted: true });
  return node;
}

function appendEntries(fields: Partial<AppendEntries> = {}): AppendEntries {
  const empty = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
  return { type: 'AppendEntries', from: 2, to: 1, term: 2, ...empty, ...fields };
}

function requestVote(from: number, term: number, lastLogIndex = 0, lastLogTerm = 0) {
  return {
    type: 'RequestVote',
    from,
    to: 1,
    term,
    lastLogIndex,
    lastLogTerm,
    leadershipTransfer: false,
  } as const;
}

function acknowledgement(matchIndex: number) {
  const rest = { prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0 };
  return { type: 'AppendEntriesResponse', from: 2, term: 3, success: true, matchIndex, ...rest } as const;
}

function termsOf({ raft: { log } }: SingleNode): (number | undefined)[] {
  return Array.from({ length: log.lastIndex }, (_, position) => log.entryAt(position + 1)?.term);
}

describe('state', () => {
  test('the term and the vote are durable before the reply', () => {
    const node = follower();
    node.raft.step(requestVote(2, 3));
    expect(node.take()).toEqual([]);
    expect(node.sync()).toMatchObject([{ voteGranted: true }]);
    const restarted = follower([], { hardState: node.hardState });
    expect(restarted.say(requestVote(3, 3))).toMatchObject([{ term: 3, voteGranted: false }]);
  });

  test('entries are durable before the reply', () => {
    const node = follower();
    node.raft.step(appendEntries({ entries: [entry(1, 2)] }));
    expect(node.take()).toEqual([]);
    expect(node.unsynced).toMatchObject([{ entries: [entry(1, 2)] }]);
    expect(node.sync()).toMatchObject([{ success: true, matchIndex: 1 }]);
  });

  test('commitIndex and lastApplied start at 0', () => {
    expect(follower([1, 2]).raft.status()).toMatchObject({ commitIndex: 0, lastApplied: 0 });
  });

  test('every election resets nextIndex and matchIndex', () => {
    const node = leader([1, 2]);
    node.say(acknowledgement(1));
    node.say(requestVote(3, 4));
    node.tick(TIMEOUT_MIN);
    node.say({ type: 'RequestVoteResponse', from: 2, term: 5, voteGranted: true });
    const initial = { nextIndex: 3, matchIndex: 0 };
    expect(node.raft.status().progress).toMatchObject([initial, initial]);
  });
});

describe('AppendEntries', () => {
  test('a leader of an earlier term is rejected', () => {
    const node = follower();
    const replies = node.say(appendEntries({ term: 1, entries: [entry(1, 1)] }));
    expect(replies).toMatchObject([{ term: 2, success: false }]);
    expect(termsOf(node)).toEqual([]);
  });

  test('entries are accepted only after a matching entry', () => {
    const appendAfter = (prevLogIndex: number, prevLogTerm: number) =>
      follower([1]).say(appendEntries({ prevLogIndex, prevLogTerm, entries: [entry(prevLogIndex + 1, 2)] }));
    expect(appendAfter(1, 1)).toMatchObject([{ success: true }]);
    expect(appendAfter(1, 2)).toMatchObject([{ success: false }]);
    expect(appendAfter(2, 1)).toMatchObject([{ success: false }]);
  });

  test('a conflicting entry and its successors are deleted', () => {
    const node = follower([1, 1, 1]);
    node.say(appendEntries({ entries: [entry(1, 1), entry(2, 2)] }));
    expect(termsOf(node)).toEqual([1, 2]);
  });

  test('only missing entries are appended', () => {
    const node = follower([1]);
    node.say(appendEntries({ entries: [entry(1, 1), entry(2, 2)] }));
    node.say(appendEntries({ entries: [entry(1, 1)] }));
    expect(termsOf(node)).toEqual([1, 2]);
    expect(node.history.flatMap(({ entries }) => entries)).toEqual([entry(2, 2)]);
  });

  test('commitIndex follows the leader up to the last new entry', () => {
    const node = follower([1, 1, 1]);
    node.say(appendEntries({ entries: [entry(1, 1), entry(2, 1)], leaderCommit: 1 }));
    expect(node.raft.commitIndex).toBe(1);
    node.say(appendEntries({ prevLogIndex: 2, prevLogTerm: 1, leaderCommit: 3 }));
    expect(node.raft.commitIndex).toBe(2);
  });
});

describe('RequestVote', () => {
  test('a candidate of an earlier term is rejected', () => {
    expect(follower().say(requestVote(2, 1))).toMatchObject([{ term: 2, voteGranted: false }]);
  });

  test('one candidate per term gets the vote', () => {
    const node = follower();
    const replies = [2, 3, 2].flatMap((from) => node.say(requestVote(from, 2)));
    expect(replies).toMatchObject([{ voteGranted: true }, { voteGranted: false }, { voteGranted: true }]);
  });

  test('only an up-to-date candidate gets the vote', () => {
    for (const [lastLogIndex, lastLogTerm, voteGranted] of [
      [9, 1, false],
      [1, 2, false],
      [2, 2, true],
      [3, 2, true],
      [1, 3, true],
    ] as const) {
      const replies = follower([1, 2]).say(requestVote(2, 4, lastLogIndex, lastLogTerm));
      expect(replies, `index ${lastLogIndex}, term ${lastLogTerm}`).toMatchObject([{ voteGranted }]);
    }
  });
});

describe('all servers', () => {
  test('committed entries are applied once and in order', () => {
    const node = follower([1, 2, 2]);
    for (const leaderCommit of [1, 2, 2])
      node.say(appendEntries({ prevLogIndex: 3, prevLogTerm: 2, leaderCommit }));
    expect(node.applied).toEqual([entry(1, 1), entry(2, 2)]);
  });

  test('a later term makes any node a follower', () => {
    for (const create of [follower, candidate, leader]) {
      for (const message of [requestVote(2, 7), { ...acknowledgement(0), term: 7 }]) {
        const node = create();
        node.say(message);
        expect(node.raft.status()).toMatchObject({ role: 'follower', currentTerm: 7 });
      }
    }
  });
});

describe('followers', () => {
  test('a follower only responds', () => {
    const node = follower();
    expect(node.tick(TIMEOUT_MIN - 1)).toEqual([]);
    expect(node.say(requestVote(2, 2))).toMatchObject([{ type: 'RequestVoteResponse', to: 2 }]);
    expect(node.say(appendEntries())).toMatchObject([{ type: 'AppendEntriesResponse', to: 2 }]);
  });

  test('a follower campaigns after a timeout without a leader or a vote', () => {
    for (const message of [appendEntries(), requestVote(2, 2)]) {
      const node = follower();
      node.tick(TIMEOUT_MIN - 1);
      node.say(message);
      node.tick(TIMEOUT_MIN - 1);
      expect(node.raft.role).toBe('follower');
      node.tick(1);
      expect(node.raft.role).toBe('candidate');
    }
  });
});

describe('candidates', () => {
  test('a candidate increments its term, votes for itself and requests votes', () => {
    const node = follower([1, 2]);
    const request = { type: 'RequestVote', term: 3, lastLogIndex: 2, lastLogTerm: 2 };
    expect(node.tick(TIMEOUT_MIN)).toMatchObject([2, 3].map((to) => ({ ...request, to })));
    expect(node.raft.status()).toMatchObject({ currentTerm: 3, votedFor: 1, electionElapsedTicks: 0 });
  });

  test('a majority of votes makes a leader', () => {
    const node = follower([], { voters: [1, 2, 3, 4, 5] });
    node.tick(TIMEOUT_MIN);
    const roles = [2, 2, 3].map((from) => {
      node.say({ type: 'RequestVoteResponse', from, term: 3, voteGranted: true });
      return node.raft.role;
    });
    expect(roles).toEqual(['candidate', 'candidate', 'leader']);
  });

  test('a candidate follows the leader of its term', () => {
    const node = candidate();
    node.say(appendEntries({ term: 3 }));
    expect(node.raft.status()).toMatchObject({ role: 'follower', currentTerm: 3, leaderId: 2 });
  });

  test('a candidate starts another election after its timeout', () => {
    expect(candidate().tick(TIMEOUT_MAX - 1)).toMatchObject(
      [2, 3].map((to) => ({ type: 'RequestVote', to, term: 4 })),
    );
  });
});

describe('leaders', () => {
  test('a leader sends heartbeats when elected and while idle', () => {
    const node = candidate();
    const heartbeats = [2, 3].map((to) => ({ type: 'AppendEntries', to, term: 3, entries: [] }));
    expect(node.say({ type: 'RequestVoteResponse', from: 2, term: 3, voteGranted: true })).toMatchObject(
      heartbeats,
    );
    expect(node.tick(DEFAULT_RAFT_OPTIONS.heartbeatTicks)).toMatchObject(heartbeats);
  });

  test('a command is appended, and applied only after it commits', () => {
    const node = leader();
    node.raft.propose([entry(0, 0, 'x')]);
    node.settle();
    expect(termsOf(node)).toEqual([3]);
    expect(node.applied).toEqual([]);
    node.say(acknowledgement(1));
    expect(node.applied).toEqual([entry(1, 3, 'x')]);
  });

  test('a leader sends entries from nextIndex', () => {
    const node = leader([1, 2]);
    node.raft.propose([entry(0, 0, 'x')]);
    const request = { prevLogIndex: 2, prevLogTerm: 2, entries: [entry(3, 3, 'x')] };
    expect(node.settle()).toMatchObject([2, 3].map((to) => ({ ...request, to })));
  });

  test('success advances nextIndex and matchIndex', () => {
    const node = leader([1]);
    node.raft.propose([entry(0, 0)]);
    node.say(acknowledgement(2));
    expect(node.raft.status().progress[0]).toMatchObject({ id: 2, nextIndex: 3, matchIndex: 2 });
  });

  test('a mismatch lowers nextIndex and causes a retry', () => {
    const node = leader([1, 2]);
    const rejection = {
      ...acknowledgement(0),
      success: false,
      prevLogIndex: 2,
      hasNoHint: true as const,
      rpc: { readRound: 0, matchIndex: 0 },
    };
    const retries = ofType(node.say(rejection), 'AppendEntries');
    expect(retries).toMatchObject([{ to: 2, prevLogIndex: 1, entries: [entry(2, 2)] }]);
  });

  test('a majority commits only an entry of the current term', () => {
    const node = leader([1, 2]);
    node.raft.propose([entry(0, 0)]);
    node.say(acknowledgement(2));
    expect(node.raft.commitIndex).toBe(0);
    node.say(acknowledgement(3));
    expect(node.raft.commitIndex).toBe(3);
  });
});

/** Returns whether `source` declares a top-level name or a `Class.method`. Imports, calls and comments do not count. */
function declares(source: string, name: string): boolean {
  const [outer, method] = name.split('.');
  const declaration = `^(export )?(async )?(function|class|interface) ${outer}\\b`;
  const body = source.match(new RegExp(`${declaration}.*?^}`, 'ms'))?.[0];
  if (body === undefined) return false;
  return method === undefined || new RegExp(`^ {2}(async |readonly )?${method}( = )?[(<]`, 'm').test(body);
}

test.each(['figure-2.md', 'tour.md'])('docs/internals/%s links each name to its declaration', (pageName) => {
  const page = readFileSync(`docs/internals/${pageName}`, 'utf8');
  const links = [...page.matchAll(/\[`([^`]+)`\]\(\.\.\/\.\.\/((?:engine|src)\/.+?)\)/g)];
  expect(links.length).toBeGreaterThan(0);
  const stale = links.filter(([, name = '', file = '']) => !declares(readFileSync(file, 'utf8'), name));
  expect(stale.map(([link]) => link)).toEqual([]);
});
