import { describe, expect, it } from 'vitest';
import { drawElection } from '../../../../../src/analysis/diagram/election-diagram.ts';
import type { FeedItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { electionContent } from '../../../../../src/renderer/features/results/election-messages.ts';
import {
  firstCommitAt,
  recordedElection,
} from '../../../../../src/renderer/features/results/election-steps.ts';
import { incidentTerm } from '../../../../../src/renderer/features/results/latest-result.ts';
import { recordedFeed } from '../../../analysis/recorded-feed.ts';
import { splitVote } from '../../../analysis/split-vote.ts';
import { START } from '../../sample-view.ts';

const item = (ms: number, nodeId: number, event: object) =>
  ({ id: ms, at: START + ms, source: 'node', nodeId, event: { reason: '', rule: '', ...event } }) as FeedItem;
const campaign = (ms: number, preVote: boolean, code: string) =>
  item(ms, 2, { type: 'electionStarted', term: 5, preVote, cause: { code } });
const vote = (ms: number, voter: number, preVote: boolean, granted = true) =>
  item(ms, voter, { type: 'voteCast', term: 5, candidate: 2, preVote, granted });
const won = (ms: number) =>
  item(ms, 2, { type: 'leaderElected', term: 5, leaderId: 2, votes: [2, 3], firstIndex: 40 });
const stepsOf = (...feed: FeedItem[]) =>
  recordedElection(feed)?.steps.map(({ label, at }) => `${label} ${at - START}`);
const textOf = ({ label, value }: { label: string; value: string }) => `${label} ${value}`.trim();

describe('the drawing of an election', () => {
  const message = (ms: number, type: string, from: number, to: number, body = {}) => ({
    type,
    from,
    to,
    body,
    term: 5,
    sentAt: START + ms,
    receivedAt: START + ms + 1,
    lost: false,
    untold: 0,
    delayMs: 0,
  });
  const election = recordedElection([
    campaign(0, true, 'electionTimeout'),
    campaign(3000, false, 'preVoteWon'),
    won(3006),
  ]);
  const recorded = [
    message(3000, 'RequestVote', 2, 3),
    message(3002, 'RequestVoteResponse', 1, 2, { voteGranted: false }),
    message(3004, 'RequestVoteResponse', 3, 2, { voteGranted: true }),
    message(3006, 'Heartbeat', 2, 3),
    message(3006, 'AppendEntries', 2, 3, { prevLogIndex: 39 }),
    message(3007, 'AppendEntries', 2, 3, { prevLogIndex: 40 }),
    message(3008, 'AppendEntriesResponse', 3, 2, { success: true, matchIndex: 40 }),
    message(3009, 'AppendEntriesResponse', 3, 2, { success: true, matchIndex: 41 }),
  ];
  const draw = (width: number) =>
    drawElection({
      ...electionContent(election, recorded, START + 3010),
      nodes: [1, 2, 3],
      spans: [],
      nameOf: String,
      width,
      height: 150,
      measure: (text) => text.length * 7,
    });

  it('shows the votes and the first entry by their outcome, and omits other traffic', () => {
    expect(draw(900).arrows.map(({ shapes }) => shapes[0].colour)).toEqual([
      'dim',
      'bad',
      'text',
      'dim',
      'text',
    ]);
  });

  it('keeps messages legible after a long wait', () => {
    const { arrows } = draw(900);
    expect(Math.min(...arrows.map(({ x1, x2 }) => x2 - x1))).toBeGreaterThan(30);
  });

  it('omits a pre-vote caption before it lets captions overlap', () => {
    const [first, second] = draw(200).captions.filter(({ until }) => until !== undefined);
    expect(first.label).toBe('RequestVote');
    expect(first.box.left + first.box.width).toBeLessThanOrEqual(second.box.left);
    expect(second.box.left + second.box.width).toBeLessThanOrEqual(200);
  });

  it('names a split vote', () => {
    const split = recordedElection(splitVote(), 2);
    expect(split.rounds.map(textOf)).toEqual(['term 1: split vote', 'PreVote', 'RequestVote term 2']);
  });

  it('keeps the winning votes in their round when an isolated node asks for pre-votes', () => {
    const isolated = { ...campaign(5, true, 'electionTimeout'), nodeId: 1 };
    const contested = recordedElection([campaign(0, false, 'preVoteWon'), isolated, won(9)]);
    expect(contested.rounds.map(textOf)).toEqual(['RequestVote term 5']);
  });

  it('draws rivals and surplus votes only among all messages', () => {
    const path = [
      message(3000, 'RequestVote', 2, 3),
      message(3004, 'RequestVoteResponse', 3, 2, { voteGranted: true }),
    ];
    const all = [
      ...path,
      message(3004, 'PreVote', 5, 2),
      message(3004, 'RequestVote', 2, 4),
      message(3006, 'RequestVoteResponse', 4, 2, { voteGranted: true }),
    ];
    expect(electionContent(election, all, null).messages).toEqual(path);
    expect(electionContent(election, all, null, true).messages).toEqual(all);
  });

  it('folds repeated pre-votes into one span', () => {
    const rounds = Array.from({ length: 9 }, (_, round) => campaign(round * 100, true, 'electionTimeout'));
    expect(recordedElection([...rounds, won(810)]).rounds).toMatchObject([
      { label: 'term 5: pre-vote failed', at: START, until: START + 800 },
      { label: 'PreVote' },
    ]);
  });

  it('does not call a pre-vote failed if its grant arrived after it was repeated', () => {
    const { rounds } = recordedElection([
      campaign(0, true, 'electionTimeout'),
      vote(150, 3, true),
      campaign(200, true, 'preVoteRoundTimeout'),
      campaign(201, false, 'preVoteWon'),
      vote(205, 3, true),
      won(220),
    ]);
    expect(rounds).toMatchObject([{ label: 'PreVote', at: START }, { label: 'RequestVote' }]);
  });

  it('folds several split votes into one span', () => {
    const splits = [2, 3, 4].flatMap((term) =>
      [1, 3].map((id) => item(term * 100 + id, id, { type: 'electionStarted', term, preVote: false })),
    );
    const { rounds } = recordedElection([...splits, campaign(500, false, 'voteRoundTimeout'), won(510)]);
    expect(rounds.map(textOf)).toEqual(['terms 2–4: split votes', 'RequestVote term 5']);
  });

  it('stays with the election that followed the last fault', () => {
    const observations = [2, 3, 4].map((term) => ({ kind: 'leaderElected', term, at: term * 10 }));
    expect(incidentTerm({ faultResult: { faults: [{ at: 15 }, { at: 25 }], observations } })).toBe(3);
  });
});

describe('the recorded steps of an election', () => {
  it('count from the signal, although the exit is reported after the first campaign', () => {
    const election = recordedElection(recordedFeed('leader-killed'), 2);
    expect(electionContent(election, [], null).steps.map(textOf)).toEqual([
      'n3 killed 0 ms',
      'Connection closed 132 ms',
      'n1 elected with 2 votes 409 ms',
    ]);
  });

  it('start with the winner’s first timeout', () => {
    const rounds = [
      { ...campaign(200, true, 'electionTimeout'), nodeId: 1 },
      campaign(300, true, 'electionTimeout'),
      vote(301, 4, true),
      campaign(600, true, 'electionTimeout'),
      vote(601, 3, true),
    ];
    expect(stepsOf(...rounds, won(610))).toEqual(['n2 timed out 300', 'n2 elected with 2 votes 610']);
  });

  it('omit steps that were not recorded', () => {
    expect(stepsOf(campaign(3, true, 'campaignRequested'), won(12))).toEqual(['n2 elected with 2 votes 12']);
    expect(stepsOf(campaign(3, true, 'leaderConnectionClosed'))).toBeUndefined();
  });

  it('take the first commit from the new leader and from the first entry of its term', () => {
    const election = recordedElection([won(12)]);
    const report = (nodeId: number, first: number, last: number, ms: number) => ({
      item: {
        type: 'event',
        event: { nodeId, event: { type: 'messages', entries: { committed: [[first, last, START + ms]] } } },
      },
    });
    const others = [report(3, 38, 40, 19), report(2, 41, 45, 22)];
    expect(firstCommitAt(others, election)).toBeNull();
    expect(firstCommitAt([...others, report(2, 38, 40, 17)], election)).toBe(START + 17);
  });
});
