import { describe, expect, it } from 'vitest';
import { ExitCode } from '../../../../engine/protocol/control/control.ts';
import { TIMING_RESTART } from '../../../../engine/protocol/control/process-view.ts';
import type { FeedItem } from '../../../../src/analysis/model/cluster-view.ts';
import { trimFeed } from '../../../../src/analysis/reducer/trim-feed.ts';
import { episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import { currentElection, electionContext } from '../../../../src/drawings/election/current-election.ts';
import { electionContent } from '../../../../src/drawings/election/election-content.ts';
import { firstCommitAt } from '../../../../src/drawings/election/election-steps.ts';
import { chartMarkers } from '../../../../src/renderer/features/charts/chart-markers.ts';
import {
  electionCaptions,
  electionTitle,
  messageLabel,
} from '../../../../src/renderer/features/sequences/election-text.ts';
import { headlineOf } from '../../../../src/renderer/model/text/episodes.ts';
import { recordedFeed } from '../../analysis/recorded-feed.ts';
import { splitVote } from '../../analysis/split-vote.ts';
import { processOf, START } from '../../renderer/sample-view.ts';

const item = (ms: number, nodeId: number, event: object) =>
  ({ id: ms, at: START + ms, source: 'node', nodeId, event: { reason: '', rule: '', ...event } }) as FeedItem;
const campaign = (ms: number, preVote: boolean, code: string) =>
  item(ms, 2, { type: 'electionStarted', term: 5, preVote, cause: { code } });
const vote = (ms: number, voter: number, preVote: boolean, granted = true) =>
  item(ms, voter, { type: 'voteCast', term: 5, candidate: 2, preVote, granted });
const won = (ms: number) =>
  item(ms, 2, { type: 'leaderElected', term: 5, leaderId: 2, votes: [2, 3], firstIndex: 40 });
const electionIn = (feed, context = {}) =>
  currentElection(episodesOf(feed), { ...electionContext({ nodes: [] }), majority: 2, ...context });
const contentOf = (election, recorded = {}) =>
  electionContent(election, { items: [], spans: [], nodeIds: [1, 2, 3], ...recorded });
const captionsOf = (election, row = 'rounds') =>
  electionCaptions(election, contentOf(election), START)
    [row].filter(({ label }) => label)
    .map(({ label, value }) => `${label} ${value}`.trim());
const report = (nodeId, event) => ({
  item: { type: 'event', event: { nodeId, event: { type: 'messages', messages: [], dropped: 0, ...event } } },
});
const preVotes = (length) =>
  Array.from({ length }, (_, round) => campaign(round * 100, true, 'electionTimeout'));

describe('the rounds of an election', () => {
  it('name a split vote', () => {
    expect(captionsOf(electionIn(splitVote()))).toEqual([
      'term 1: split vote',
      'PreVote',
      'RequestVote term 2',
    ]);
  });

  it('fold several split votes', () => {
    const splits = [2, 3, 4].flatMap((term) =>
      [1, 3].map((id) => item(term * 100 + id, id, { type: 'electionStarted', term, preVote: false })),
    );
    expect(captionsOf(electionIn([...splits, campaign(500, false, 'voteRoundTimeout'), won(510)]))).toEqual([
      '3 split votes',
      'RequestVote term 5',
    ]);
  });

  it('ignore the pre-vote of an isolated node', () => {
    const isolated = { ...campaign(5, true, 'electionTimeout'), nodeId: 1 };
    expect(captionsOf(electionIn([campaign(0, false, 'preVoteWon'), isolated, won(9)]))).toEqual([
      'RequestVote term 5',
    ]);
  });

  it.each([
    ['arrived late', [vote(50, 3, true)]],
    ['is not reported yet', []],
    ['was cast after the repetition', [vote(100.2, 3, true), vote(100.4, 3, true)]],
  ])('do not call a repeated pre-vote failed if its grant %s', (_, grants) => {
    const { rounds } = electionIn([...preVotes(2), ...grants, campaign(101, false, 'preVoteWon'), won(120)]);
    expect(rounds).toMatchObject([{ kind: 'PreVote', at: START }, { kind: 'RequestVote' }]);
  });
});

describe('an election that cannot be won', () => {
  const context = { obstacle: { kind: 'down', nodeIds: [1, 3] }, downIds: [1, 3] };

  it('gives the reason and folds its attempts', () => {
    const election = electionIn(preVotes(15), context);
    expect(electionTitle(election, null, START)).toBe(
      'n2 has 1 of the 2 votes that it needs: n1 and n3 are not running',
    );
    expect(captionsOf(election)).toEqual(['14 attempts', 'PreVote']);
  });

  it('does not rule out a leader among the unreachable nodes of an attached cluster', () => {
    const election = { ...electionIn(preVotes(3), { ...context, polledIds: [1, 2, 3] }), path: [] };
    expect(electionTitle(election, null, START)).toBe('No leader is known: n1 and n3 cannot be reached');
  });

  it('reads only the latest round, and gives no count after the event log was trimmed', () => {
    const election = electionIn(trimFeed(preVotes(1001), 1000), context);
    expect(election.range).toEqual({ from: START + 100_000, to: null });
    expect(captionsOf(election)).toEqual(['Many attempts', 'PreVote']);
  });
});

describe('an election without a campaign', () => {
  it.each([
    ['follower', 'n3 went down; the followers’ timers are running'],
    ['starting', 'n3 went down; there is no new leader yet'],
  ])('mentions timers only if a follower runs: %s', (role, title) => {
    const election = { ...electionIn(recordedFeed('leader-killed')), state: { kind: 'waiting' } };
    const spans = [1, 2].map((nodeId) => ({ nodeId, at: election.originAt, role }));
    expect(electionTitle(election, contentOf(election, { spans }), START)).toBe(title);
  });
});

describe('a won election', () => {
  it('is an earlier one once the nodes restart for a change of timing', () => {
    const process = { nodeId: 2, state: 'crashed', exit: { reason: `killed ${TIMING_RESTART}` } };
    const exit = { id: 5000, at: START + 5000, source: 'process', nodeId: 2, process };
    expect(electionIn([won(9)]).isEarlier).toBe(false);
    expect(electionIn([won(9), exit]).isEarlier).toBe(true);
  });
});

describe('the content of an election', () => {
  const message = (ms, type, from, to, body = {}) => [
    report(from, { messages: [{ at: START + ms, direction: 'sent', peer: to, type, term: 5, body }] }),
    report(to, {
      messages: [{ at: START + ms + 1, direction: 'received', peer: from, type, term: 5, body }],
    }),
  ];
  const started = campaign(0, false, 'preVoteWon');
  const election = electionIn([started, won(9)]);
  const request = message(0, 'RequestVote', 2, 3);
  const grant = (ms, from = 3) => message(ms, 'RequestVoteResponse', from, 2, { voteGranted: true });

  it('starts a pre-candidate’s bar with its cause, although the role was reported 30 ms earlier', () => {
    const steps = [{ kind: 'connectionClosed', nodeId: 2, at: START }];
    const spans = [
      { nodeId: 2, role: 'follower', at: START - 900 },
      { nodeId: 2, role: 'preCandidate', at: START - 30 },
    ];
    const { lanes } = contentOf({ ...election, steps, originAt: START - 50 }, { spans });
    expect(lanes[1].spans.map(({ at }) => at - START)).toEqual([-900, 0]);
  });

  it('includes rivals and surplus votes only among all messages', () => {
    const items = [
      request,
      grant(4),
      message(4, 'PreVote', 5, 2),
      message(4, 'RequestVote', 2, 4),
      grant(6, 4),
    ].flat();
    expect(contentOf(election, { items }).messages.map(messageLabel)).toEqual(['', 'vote', '']);
    expect(contentOf(election, { items, showsAll: true }).messages).toHaveLength(5);
  });

  const append = (ms, prevLogIndex) =>
    message(ms, 'AppendEntries', 2, 3, { prevLogIndex, entries: 40 - prevLogIndex });
  const rejected = message(12, 'AppendEntriesResponse', 3, 2, { success: false, prevLogIndex: 37 });
  const stored = message(24, 'AppendEntriesResponse', 3, 2, { success: true, matchIndex: 40 });

  it.each([
    [['2 requests'], [append(20, 37)]],
    [
      ['', 'stored (2 requests)'],
      [append(20, 37), stored],
    ],
    [
      ['', 'no: log mismatch'],
      [rejected, append(20, 30)],
    ],
    [
      ['', 'log mismatch, then stored'],
      [rejected, append(20, 30), stored],
    ],
  ])('folds the AppendEntries to a follower into %j', (labels, later) => {
    const items = [append(10, 37), ...later].flat();
    expect(contentOf(election, { items }).messages.map(messageLabel)).toEqual(labels);
  });

  it('reports missing messages only after all reports have been read', () => {
    const note = (isComplete) =>
      electionCaptions(election, contentOf(election), START, false, isComplete).rounds[0].value;
    expect([note(false), note(true)]).toEqual(['term 5', 'No messages available']);
  });

  it('places a reply after its request although the clocks disagree', () => {
    const [, reply] = contentOf(election, { items: [...request, ...grant(-20)] }).messages;
    expect(reply).toMatchObject({ sentAt: START + 1, recorded: { sentAt: START - 20 } });
  });

  it('shows a vote in flight during a replay', () => {
    const { messages } = contentOf(electionIn([started]), {
      items: [...request, ...grant(4)],
      now: START + 4.5,
    });
    expect(messages.map(messageLabel)).toEqual(['', 'vote, in flight']);
  });

  it('gives an unreachable leader of an attached cluster an unknown role', () => {
    const followed = item(-9000, 2, { type: 'leaderChanged', term: 4, leaderId: 1 });
    const spans = [
      { nodeId: 1, at: START - 9000, role: 'leader' },
      { nodeId: 1, at: START + 900, role: 'dead' },
    ];
    const [lane] = contentOf(electionIn([followed, won(9)], { polledIds: [1, 2, 3] }), { spans }).lanes;
    expect(lane.spans.findLast(({ at }) => at <= START + 9).role).toBe('unknown');
  });
});

describe('the steps of an election', () => {
  it('begin with the death of the leader, before any node has noticed it', () => {
    const exit = recordedFeed('leader-killed').find(({ process }) => process?.state === 'crashed');
    const elected = item(exit.at - START - 9000, 3, {
      type: 'leaderElected',
      term: 5,
      leaderId: 3,
      votes: [2, 3],
    });
    expect(electionTitle(electionIn([elected, exit], { downIds: [3] }), null, exit.at)).toBe(
      'n3 went down; the followers’ timers are running',
    );
  });

  it('count from the signal, although the exit is reported after the first campaign', () => {
    expect(captionsOf(electionIn(recordedFeed('leader-killed')), 'steps')).toEqual([
      'n3 killed 0 ms',
      'Connection closed 132 ms',
      'n1 elected with 2 votes 409 ms',
    ]);
  });

  it('give no duration if only the win was observed', () => {
    expect(captionsOf(electionIn([won(9)]), 'steps')).toEqual(['n2 elected with 2 votes']);
  });

  it('start with the winner’s first timeout', () => {
    const rival = { ...campaign(-50, true, 'electionTimeout'), nodeId: 1 };
    expect(electionIn([rival, ...preVotes(2), won(110)]).steps[0]).toEqual({
      kind: 'timedOut',
      nodeId: 2,
      at: START,
    });
  });

  it('show no timeout if the winner campaigned at the start of the cluster', () => {
    const election = electionIn([campaign(0, true, 'clusterStarted'), won(12)]);
    expect(captionsOf(election, 'steps')).toEqual([
      'n2 campaigned at startup 0 ms',
      'n2 elected with 2 votes 12.0 ms',
    ]);
  });

  it('take the first commit from the new leader and from the first entry of its term', () => {
    const { state } = electionIn([won(12)]);
    const commit = (nodeId, first, last, ms) =>
      report(nodeId, { entries: { committed: [[first, last, START + ms]] } });
    const others = [commit(3, 38, 40, 19), commit(2, 41, 45, 22)];
    expect(firstCommitAt(others, state, START + 99)).toBeNull();
    expect(firstCommitAt([...others, commit(2, 38, 40, 17)], state, START + 99)).toBe(START + 17);
  });
});

describe('the old leader', () => {
  const led = item(-5000, 1, { type: 'leaderElected', term: 4, leaderId: 1, votes: [1, 2] });

  it.each([
    [ExitCode.powerCut, 'n1 lost power'],
    [ExitCode.diskFailed, 'n1 had a disk error'],
    [ExitCode.programmerError, 'n1 crashed'],
  ])('is labelled after exit code %i with "%s"', (code, label) => {
    const process = processOf(1, {
      state: 'crashed',
      exit: { code, signal: null, reason: 'why', at: START },
    });
    const exit = { id: 0, at: START, source: 'process', nodeId: 1, process };
    const election = electionIn([led, exit, campaign(5, false, 'leaderConnectionClosed'), won(9)]);
    expect(captionsOf(election, 'steps')[0]).toContain(label);
    expect(headlineOf(election.episode).text).toContain(label);
    expect(chartMarkers([exit]).map((marker) => marker.label)).toEqual([label]);
  });

  it('is drawn as the leader if it reported its new role just before its loss of the quorum', () => {
    const lost = item(0, 1, { type: 'quorumLost', term: 4, active: [1] });
    const spans = [
      { nodeId: 1, at: led.at, role: 'leader', term: 4 },
      { nodeId: 1, at: START - 0.1, role: 'follower', term: 4 },
    ];
    const election = electionIn([led, lost, campaign(300, false, 'electionTimeout'), won(310)]);
    expect(contentOf(election, { spans }).lanes[0].spans).toMatchObject([
      { role: 'leader' },
      { role: 'follower', at: START },
    ]);
  });
});
