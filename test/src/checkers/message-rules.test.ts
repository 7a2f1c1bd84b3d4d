// For each rule per message: a recording that violates it, and correct behavior that resembles the violation.
import { describe, expect, it } from 'vitest';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { NodeJudges } from '../../../src/checkers/recording/node-judges.ts';
import { Script } from './message-script.ts';

type Steps = (s: Script) => unknown;

function scriptOf(...steps: Steps[]) {
  const script = new Script();
  for (const step of steps) step(script);
  return script;
}

/** Each case continues `start`. `guilty` cases must yield only this rule against `node`, and `innocent` cases nothing. */
function rule(
  id: string,
  node: string,
  start: Steps,
  cases: Record<'guilty' | 'innocent', Record<string, Steps>>,
) {
  describe(id, () => {
    it.each(Object.entries(cases.guilty))('is violated: %s', (_, steps) => {
      expect(scriptOf(start, steps).judge().findings).toMatchObject([{ rule: id, node, count: 1 }]);
    });
    it.each(Object.entries(cases.innocent))('is not violated: %s', (_, steps) => {
      expect(scriptOf(start, steps).judge()).toMatchObject({ verdict: 'ok', findings: [] });
    });
  });
}

const elected: Steps = (s) => s.elect('A', 'B', 1);
/** B has acknowledged entries 1 to 3 of term 1. */
const replicated: Steps = (s) => s.elect('A', 'B', 1).finish(s.append('A', 'B', 1, [0, 0], [1, 1, 1]));

rule('oneVoteATerm', 'B', elected, {
  guilty: {
    'two candidates, although the second answer is lost': (s) => {
      const call = s.ask('C', 'B', 1);
      s.arrive(call).answer(call).add({ lost: call.id });
    },
    'a candidate votes for another': (s) => s.ask('B', 'A', 2) && s.finish(s.ask('C', 'B', 2)),
    'a second vote after a restart': (s) => s.restart('B').finish(s.ask('C', 'B', 1)),
    'a save clears the vote': (s) => s.save('B', 1, 'A').save('B', 1, null),
  },
  innocent: {
    'the same candidate asks twice': (s) => s.finish(s.ask('A', 'B', 1)),
    'the disk was wiped': (s) => s.restart('B', 'wiped').finish(s.ask('C', 'B', 1)),
    'the reply from before a wipe arrives after it': (s) => {
      const call = s.ask('A', 'B', 2);
      s.arrive(call)
        .answer(call)
        .restart('B', 'wiped')
        .reply(call)
        .finish(s.ask('C', 'B', 2));
    },
    'the new term is saved before the old vote is cleared': (s) => s.save('B', 2, 'A').save('B', 2, null),
    'a candidate crashes before it saves': (s) =>
      s.ask('B', 'A', 2) && s.restart('B').finish(s.ask('C', 'B', 2)),
    'a pre-vote': (s) => s.finish(s.send('C', 'B', 'RequestVote', { term: 1, preVote: true })),
    "a pre-vote under the program's own name": (s) =>
      s.finish(s.send('C', 'B', 'RequestVote', { term: 1 }, { fields: { IsPreVote: true } })),
  },
});

rule('oneLeaderATerm', 'C', (s) => s.elect('A', 'B', 1).append('A', 'B', 1), {
  guilty: {
    'the votes are missing': (s) => s.add({ n: 'B', send: 'x', to: 'C', type: 'Gossip' }).append('C', 'B', 1),
  },
  innocent: {
    'the old leader continues': (s) => s.elect('C', 'B', 2).append('C', 'B', 2) && s.append('A', 'B', 1),
    'a wiped node elects both': (s) => s.restart('B', 'wiped').elect('C', 'B', 1).append('C', 'B', 1),
  },
});

rule('leaderWithoutMajority', 'C', elected, {
  guilty: {
    'a vote of an earlier term is counted': (s) => {
      const old = s.ask('C', 'B', 2);
      s.arrive(old).answer(old).ask('C', 'B', 3);
      s.reply(old).append('C', 'B', 3);
    },
    'the vote has not arrived': (s) => {
      const call = s.ask('C', 'B', 2);
      s.arrive(call).answer(call).append('C', 'B', 2);
    },
    'the node never asked': (s) => s.append('C', 'B', 2),
  },
  innocent: {
    'the request leaves during a later campaign': (s) => s.ask('A', 'B', 2) && s.append('A', 'B', 1),
    'the reply has term 0': (s) => s.finish(s.ask('C', 'B', 2), true, 0).append('C', 'B', 2),
    'the reply is not understood': (s) => {
      const { id } = s.ask('C', 'B', 2);
      s.add({ n: 'B', recv: id }, { n: 'B', answer: id, body: {} }, { n: 'C', reply: id, body: {} });
      s.append('C', 'B', 2);
    },
    'lines were dropped': (s) => s.add({ n: 'B', dropped: 2 }).append('C', 'B', 2),
    'the membership has changed': (s) => s.add({ voters: ['C'] }).append('C', 'B', 2),
  },
});

rule('voteForOlderLog', 'B', replicated, {
  guilty: {
    'the caller stops waiting before the request arrives': (s) => {
      const call = s.ask('C', 'B', 2);
      s.add({ lost: call.id }).arrive(call).answer(call);
    },
    'a shorter log': (s) => s.finish(s.ask('C', 'B', 2, [2, 1])),
    'an empty log, after a restart': (s) => s.restart('B').finish(s.ask('C', 'B', 2)),
  },
  innocent: {
    'an equal log': (s) => s.finish(s.ask('C', 'B', 2, [3, 1])),
    'a shorter log with a later term': (s) => s.finish(s.ask('C', 'B', 3, [1, 2])),
    'the entry was acknowledged while the vote was handled': (s) => {
      const [vote, append] = [s.ask('C', 'B', 2, [3, 1]), s.append('A', 'B', 1, [3, 1], [1])];
      s.arrive(vote).finish(append).answer(vote);
    },
    'a later leader may have replaced the entries': (s) => {
      s.elect('A', 'C', 2, [3, 1]).arrive(s.append('A', 'B', 2));
      s.finish(s.ask('C', 'B', 3, [2, 1]));
    },
    'the disk was wiped': (s) => s.restart('B', 'wiped').finish(s.ask('C', 'B', 2)),
    'the last entry is not recorded': (s) => s.finish(s.send('C', 'B', 'RequestVote', { term: 2 })),
  },
});

/** A leads term 2 with an entry of term 1 that B has just acknowledged. */
const reelected: Steps = (s) => {
  s.elect('A', 'B', 1).append('A', 'B', 1, [0, 0], [1]);
  s.elect('A', 'B', 2, [1, 1]).finish(s.append('A', 'B', 2, [0, 0], [1]));
};

rule('commitOfEarlierTerm', 'A', reelected, {
  guilty: {
    'two requests announce it': (s) =>
      s.append('A', 'B', 2, [1, 1], [], 1) && s.append('A', 'C', 2, [1, 1], [], 1),
  },
  innocent: {
    'an entry of its own term follows': (s) =>
      s.finish(s.append('A', 'B', 2, [1, 1], [2])).append('A', 'B', 2, [2, 2], [], 1),
    'all nodes have the entry': (s) =>
      s.finish(s.append('A', 'C', 2, [0, 0], [1])).append('A', 'B', 2, [1, 1], [], 1),
    'it was committed in an earlier term without an announcement': (s) => {
      s.finish(s.append('A', 'B', 2, [1, 1], [2])).elect('A', 'B', 3, [2, 2]);
      s.append('A', 'B', 3, [2, 2], [], 2);
    },
  },
});

rule('commitWithoutMajority', 'A', replicated, {
  guilty: {
    'no follower has the entry': (s) => s.append('A', 'B', 1, [3, 1], [1], 4),
    'a heartbeat is taken for an acknowledgment': (s) => {
      s.finish(s.append('A', 'B', 1, [-1, -1])).finish(
        s.send('A', 'B', 'AppendEntries', { term: 1, entries: 0 }),
      );
      s.append('A', 'B', 1, [3, 1], [1], 4);
    },
  },
  innocent: {
    'a majority has it': (s) => s.append('A', 'C', 1, [0, 0], [], 3),
    'replies arrive out of order': (s) =>
      s.finish(s.append('A', 'B', 1, [0, 0], [1])).append('A', 'B', 1, [3, 1], [], 3),
    'the number of entries is not recorded': (s) =>
      s
        .finish(s.send('A', 'B', 'AppendEntries', { term: 1, prevLogIndex: 3 }))
        .append('A', 'B', 1, [9, 1], [], 9),
    'the membership has changed': (s) => s.add({ voters: ['A'] }).append('A', 'B', 1, [3, 1], [1], 4),
  },
});

rule('acknowledgedEntryLost', 'B', replicated, {
  guilty: {
    'it rejects the entry as the previous one': (s) => s.finish(s.append('A', 'B', 1, [3, 1], [], 3), false),
    'it rejects committed entries and then accepts an earlier one': (s) => {
      s.finish(s.append('A', 'B', 1, [3, 1], [], 3)).finish(s.append('A', 'B', 1, [3, 1], [], 3), false);
      s.finish(s.append('A', 'B', 1, [2, 1], [1], 3), false).finish(s.append('A', 'B', 1, [1, 1], [1, 1], 3));
    },
    'it asks for votes with a shorter log': (s) => s.ask('B', 'A', 2, [1, 1]) && s.ask('B', 'C', 2, [1, 1]),
    'it saves a shorter log for a late request': (s) => {
      const late = s.append('A', 'B', 1, [0, 0], [1]);
      s.save('B', 1, 'A', 3).arrive(late).save('B', 1, 'A', 1).answer(late);
      s.finish(s.ask('C', 'B', 2, [1, 1]), false);
    },
  },
  innocent: {
    'it accepts only requests that end beyond its snapshot': (s) => {
      s.finish(s.append('A', 'B', 1, [3, 1], [], 3)).finish(s.append('A', 'B', 1, [3, 1], [], 3), false);
      s.finish(s.append('A', 'B', 1, [2, 1], [1], 3), false).finish(
        s.append('A', 'B', 1, [1, 1], [1, 1, 1], 3),
      );
    },
    'it rejects the term': (s) => s.finish(s.append('A', 'B', 1, [3, 1]), false, 2),
    'it rejects with term 0': (s) => s.finish(s.append('A', 'B', 1, [3, 1]), false, 0),
    'it answers with its old term after a higher one arrived': (s) =>
      s.arrive(s.ask('C', 'B', 2)).finish(s.append('A', 'B', 1, [3, 1]), false),
    'the previous entry may be in its snapshot': (s) =>
      s.finish(s.append('A', 'B', 1, [3, 1], [], 3)).finish(s.append('A', 'B', 1, [2, 1], [1], 3), false),
    'a concurrent request may have led to a snapshot': (s) => {
      const call = s.append('A', 'B', 1, [2, 1], [1]);
      s.arrive(call)
        .arrive(s.append('A', 'B', 1, [3, 1], [], 3))
        .answer(call, false);
    },
    'the previous index is -1': (s) => s.finish(s.append('A', 'B', 1, [-1, -1]), false),
    'the handlers overlap': (s) => {
      const [entry, next] = [s.append('A', 'B', 1, [3, 1], [1]), s.append('A', 'B', 1, [4, 1])];
      s.arrive(next).finish(entry).answer(next, false);
    },
    'the disk was wiped': (s) => s.restart('B', 'wiped').finish(s.append('A', 'B', 1, [3, 1]), false),
    'the saved length omits a snapshot': (s) => s.save('B', 1, 'A', 3).save('B', 1, 'A', 0),
    'a later leader shortened the log': (s) =>
      s
        .elect('C', 'A', 2)
        .arrive(s.append('C', 'B', 2, [0, 0], [2]))
        .ask('B', 'A', 3, [1, 2]),
    'lines were dropped': (s) => s.add({ dropped: 5 }).ask('B', 'A', 3, [1, 2]),
  },
});

/** Handles a call of B, which saves the given states meanwhile. */
const saving =
  (send: (s: Script) => ReturnType<Script['send']>, ...saves: [number, string | null, number?][]): Steps =>
  (s) => {
    const call = send(s);
    s.arrive(call);
    for (const save of saves) s.save('B', ...save);
    s.answer(call).reply(call);
  };
const voteRequest = (s: Script) => s.ask('A', 'B', 1);
const candidateSaved: Steps = (s) => s.save('A', 1, 'A').ask('A', 'C', 1);

rule('voteNotSaved', 'B', candidateSaved, {
  guilty: {
    'only the term is saved': saving(voteRequest, [1, null]),
    'nothing is saved': saving(voteRequest),
  },
  innocent: {
    'a repeated vote needs no save': (s) => {
      saving(voteRequest, [1, 'A'])(s);
      s.finish(voteRequest(s)).restart('B').finish(voteRequest(s));
    },
    'a concurrent handler saves a later term': saving(voteRequest, [1, 'A'], [2, null]),
    'the saved vote is not identified': (s) => s.add({ n: 'B', saved: { term: 1 } }).finish(voteRequest(s)),
  },
});

const twoEntries = (s: Script) => s.append('A', 'B', 1, [0, 0], [1, 1]);

rule('entriesNotSaved', 'B', (s) => [candidateSaved, saving(voteRequest, [1, 'A'])].map((step) => step(s)), {
  guilty: { 'the save comes first': saving(twoEntries, [1, 'A', 0]) },
  innocent: {
    'a duplicate needs no save': (s) => {
      saving(twoEntries, [1, 'A', 2])(s);
      s.finish(twoEntries(s)).restart('B').finish(twoEntries(s));
    },
    'the saved length omits a snapshot': (s) =>
      saving(twoEntries, [1, 'A', 1])(s.save('A', 1, 'A', 2).save('A', 1, 'A', 1)),
    'the saved log is not identified': (s) =>
      s.add({ n: 'B', saved: { term: 1, vote: 'A' } }).finish(twoEntries(s)),
  },
});

rule('oldTermAccepted', 'B', elected, {
  guilty: {
    'entries after a vote in a later term': (s) => s.finish(s.ask('C', 'B', 2)).finish(s.append('A', 'B', 1)),
    'the same after a restart': (s) =>
      s
        .finish(s.ask('C', 'B', 2))
        .restart('B')
        .finish(s.append('A', 'B', 1)),
  },
  innocent: {
    'the answer is overtaken': (s) => {
      const call = s.append('A', 'B', 1);
      s.arrive(call)
        .finish(s.ask('C', 'B', 2))
        .answer(call);
    },
    'the later term has arrived but is not handled': (s) =>
      s.arrive(s.ask('C', 'B', 2)).finish(s.append('A', 'B', 1)),
    'a candidate crashes before it saves': (s) =>
      s.ask('B', 'A', 2) && s.restart('B').finish(s.append('A', 'B', 1)),
    'the disk was wiped, and an old request is duplicated': (s) => {
      s.ask('B', 'A', 2);
      s.restart('B', 'wiped').ask('B', 'A', 2);
      s.finish(s.append('A', 'B', 1));
    },
  },
});

const repeat =
  (count: number, steps: (s: Script, round: number) => unknown): Steps =>
  (s) => {
    for (let round = 0; round < count; round++) steps(s, round);
  };

rule('noProgress', 'A', replicated, {
  guilty: {
    'the same request, 40 times': repeat(40, (s) => s.wait(50).finish(s.append('A', 'C', 1, [3, 1]), false)),
  },
  innocent: {
    'the leader steps back': repeat(40, (s, round) =>
      s.wait(50).finish(s.append('A', 'C', 1, [50 - round, 1]), false),
    ),
    'the rejections are lost': repeat(40, (s) => {
      const call = s.wait(50).append('A', 'C', 1, [3, 1]);
      s.arrive(call).answer(call, false).add({ lost: call.id });
    }),
    'all requests leave before the first rejection': (s) => {
      const calls = Array.from({ length: 40 }, () => s.append('A', 'C', 1, [3, 1]));
      for (const call of calls) s.wait(50).finish(call, false);
    },
    'a short burst': repeat(40, (s) => s.finish(s.append('A', 'C', 1, [3, 1]), false)),
    'the term is rejected': repeat(40, (s) => s.wait(50).finish(s.append('A', 'C', 1, [3, 1]), false, 2)),
  },
});

rule('acceptedWithoutPreviousEntry', 'C', replicated, {
  guilty: {
    'entries before and after the previous one arrived': (s) =>
      s.finish(s.append('A', 'C', 1, [0, 0], [1])).finish(s.append('A', 'C', 1, [3, 1], [1])),
    'the node has no entry': (s) => s.finish(s.append('A', 'C', 1, [3, 1], [1])),
  },
  innocent: {
    'the earlier request is still being handled': (s) =>
      s.arrive(s.append('A', 'C', 1, [0, 0], [1, 1, 1])).finish(s.append('A', 'C', 1, [3, 1], [1])),
    'a snapshot has the entry': (s) =>
      s
        .arrive(s.send('A', 'C', 'InstallSnapshot', { term: 1, lastIncludedIndex: 3 }))
        .finish(s.append('A', 'C', 1, [3, 1])),
    'the node created the entry': (s) => s.elect('B', 'C', 2, [3, 1]).finish(s.append('B', 'A', 2, [3, 1])),
    'the previous index is -1': (s) => s.finish(s.append('A', 'C', 1, [-1, 1])),
    'the terms of entries are not recorded': (s) =>
      s
        .finish(s.send('A', 'C', 'AppendEntries', { term: 1, prevLogIndex: 0, entries: 3 }))
        .finish(s.append('A', 'C', 1, [3, 1])),
  },
});

const withHash = (s: Script, hash: string) =>
  s.append('A', 'B', 2, [1, 1], [2], 0, { entryHashes: [[2, hash]] });

rule('leaderLogChanged', 'A', reelected, {
  guilty: {
    'two terms for one index': (s) => s.append('A', 'C', 2, [0, 0], [2]),
    'two contents for one entry': (s) => withHash(s, 'x') && withHash(s, 'y'),
  },
  innocent: {
    'the same contents twice': (s) => withHash(s, 'x') && withHash(s, 'x'),
    'a heartbeat with a placeholder': (s) => s.append('A', 'C', 2, [1, 2]),
    'the node leads again with another log': (s) =>
      s.elect('A', 'C', 4, [1, 3]).append('A', 'C', 4, [0, 0], [3]),
  },
});

describe('hints', () => {
  const hintsOf = (script: Script) => {
    const { verdict, hints } = script.judge();
    expect(verdict).toBe('ok');
    return hints.map(({ rule, node }) => `${rule} ${node}`);
  };

  it('names a leader that continues long after a higher term', () => {
    const continuing = (ms: number) =>
      scriptOf(
        elected,
        (s) => s.finish(s.append('A', 'B', 1), false, 2).wait(ms),
        repeat(4, (s) => s.append('A', 'C', 1)),
      );
    expect(hintsOf(continuing(300))).toEqual(['leaderAfterHigherTerm A']);
    expect(hintsOf(continuing(5))).toEqual([]);
  });

  it('names a node whose timer seems to restart when it rejects a candidate', () => {
    const waiting = (term: number) =>
      scriptOf(
        repeat(12, (s, round) => s.wait(200).ask('B', 'A', round + 1)),
        (s) => {
          s.wait(150).finish(s.ask('C', 'B', term), false, Math.max(term, 12));
          s.wait(200).ask('B', 'A', 14);
        },
      );
    expect(hintsOf(waiting(12))).toEqual(['electionTimerDelayed B']);
    // Stepping down may restart the timer, and a later wait may show that timeouts are that long.
    expect(hintsOf(waiting(13))).toEqual([]);
    const slow = waiting(12).wait(400);
    slow.ask('B', 'A', 15);
    expect(hintsOf(slow)).toEqual([]);
    // A message that was not understood may have come from a leader.
    expect(waiting(12).add({ n: 'A', send: 'x', to: 'B', type: 'Sync' }).judge().hints).toEqual([]);
  });

  it('does not take inferred state for proof', () => {
    const shrinking = (inferred: boolean) =>
      scriptOf(elected).add({ n: 'B', last: 3, commit: 3, inferred }, { n: 'B', last: 1 });
    expect(hintsOf(shrinking(true))).toEqual(['inferredStateConflict B']);
    expect(shrinking(false).judge().findings).toMatchObject([{ rule: 'committedEntryLost', node: 'B' }]);
  });
});

describe('recordings', () => {
  it('a finding has its node, time, count and witnesses, also line by line', () => {
    const script = scriptOf(replicated, (s) =>
      s.finish(s.ask('C', 'B', 2, [2, 1])).finish(s.ask('C', 'B', 3)),
    );
    const { findings } = script.judge();
    expect(findings).toEqual([
      {
        rule: 'voteForOlderLog',
        node: 'B',
        at: 13,
        count: 2,
        index: 3,
        witnesses: [8, 10, 12, 14],
        message:
          'B voted in term 2 for C, whose log ends with entry 2 of term 1, after it had acknowledged entry 3 of term 1',
        details: [
          'At 0.009 s, B acknowledged entry 3 of term 1 to A, the leader of term 1. No later leader has reached it since.',
        ],
      },
    ]);
    const judges = new NodeJudges();
    const first = readTape(script.text()).lines.filter((line) => judges.check(line) !== null);
    expect(first.map(({ number }) => number)).toEqual([14]);
    expect(judges.findings).toEqual(findings);
  });

  it('a violation before the first answer is reported, but not without any answer', () => {
    const script = scriptOf((s) => s.ask('A', 'B', 1) && s.append('A', 'B', 1));
    expect(script.judge()).toMatchObject({ verdict: 'undecided', findings: [] });
    expect(script.judge().notSeen).not.toContain('leaderWithoutMajority');
    expect(script.finish(script.ask('A', 'C', 1)).judge().findings).toMatchObject([
      { rule: 'leaderWithoutMajority', at: 2 },
    ]);
  });

  it('a recording that begins in the middle proves no absence', () => {
    const { findings, notSeen } = scriptOf((s) => s.finish(s.append('A', 'B', 7, [9, 7], [], 9))).judge();
    expect(findings).toEqual([]);
    expect(notSeen).toContain('commitWithoutMajority');
  });

  it('entries that travel in an unknown message do not make a commit a violation', () => {
    const script = scriptOf(replicated, (s) =>
      s.finish(s.send('A', 'B', 'Replicate', { term: 1 })).append('A', 'B', 1, [9, 1], [], 9),
    );
    expect(script.judge().findings).toEqual([]);
  });

  it('an unknown message leaves the rules that it could affect not checked', () => {
    const notSeenWith = (type: string) =>
      scriptOf(replicated, (s) => s.send('A', 'B', type, { term: 1 })).judge().notSeen;
    expect(notSeenWith('Replicate')).toContain('commitWithoutMajority');
    expect(notSeenWith('cas')).not.toContain('commitWithoutMajority');
  });

  it('ignores fields with these names and other shapes', () => {
    const own = {
      answer: {},
      saved: true,
      inferred: 'no',
      cut: 3,
      outcome: 'fine',
      fields: [],
      commands: 2,
      entryHashes: [1],
    };
    const script = new Script().add(
      { n: 'A', term: 1, role: 'leader', ...own },
      { n: 'B', answer: 42, inferred: true, term: 1, role: 'leader' },
    );
    expect(readTape(script.text()).lines[0]?.line).toEqual({ t: 1, n: 'A', term: 1, role: 'leader' });
    expect(script.judge()).toMatchObject({ hasAnswers: false, findings: [{ rule: 'oneLeaderATerm' }] });
  });
});
