import { describe, expect, it } from 'vitest';
import type { FeedItem } from '../../../../../engine/analysis/model/cluster-view.ts';
import {
  firstCommitAt,
  recordedElection,
} from '../../../../../src/renderer/features/results/election-steps.ts';
import { failoverOf, START } from '../../sample-view.ts';

const item = (ms: number, nodeId: number, event: object) =>
  ({ id: ms, at: START + ms, source: 'node', nodeId, event: { reason: '', rule: '', ...event } }) as FeedItem;
const campaign = (ms: number, preVote: boolean, code: string) =>
  item(ms, 2, { type: 'electionStarted', term: 5, preVote, cause: { code } });
const vote = (ms: number, voter: number, preVote: boolean, granted = true) =>
  item(ms, voter, { type: 'voteCast', term: 5, candidate: 2, preVote, granted });
const won = (ms: number) =>
  item(ms, 2, { type: 'leaderElected', term: 5, leaderId: 2, votes: [2, 3], firstIndex: 40 });
const stepsOf = (...feed: FeedItem[]) =>
  recordedElection(feed, failoverOf())?.steps.map(({ label, at }) => `${label} ${at - START}`);

describe('the recorded steps of an election', () => {
  it('start with the closed connection and include only the votes that counted', () => {
    const closed = item(2, 2, { type: 'peerDisconnected', peer: 1 });
    const preVotes = [
      campaign(3, true, 'leaderConnectionClosed'),
      vote(4, 4, true, false),
      vote(5, 3, true),
      vote(7, 5, true),
    ];
    const votes = [campaign(6, false, 'preVoteWon'), vote(9, 3, false), vote(10, 4, false)];
    expect(stepsOf(won(12), closed, ...preVotes, ...votes)).toEqual([
      'Connection closed 3',
      'Pre-votes 5',
      'Votes 9',
      'n2 elected 12',
    ]);
  });

  it('start with the winner’s first timeout and take the pre-votes from the winning round', () => {
    const rounds = [
      { ...campaign(200, true, 'electionTimeout'), nodeId: 1 },
      campaign(300, true, 'electionTimeout'),
      vote(301, 4, true),
      campaign(600, true, 'electionTimeout'),
      vote(601, 3, true),
    ];
    expect(stepsOf(...rounds, won(610))).toEqual(['n2 timed out 300', 'Pre-votes 601', 'n2 elected 610']);
  });

  it('omit steps that were not recorded', () => {
    expect(stepsOf(campaign(3, true, 'campaignRequested'), won(12))).toEqual(['n2 elected 12']);
    expect(stepsOf(campaign(3, true, 'leaderConnectionClosed'))).toBeUndefined();
  });

  it('take the first commit from the new leader and from the first entry of its term', () => {
    const election = recordedElection([won(12)], failoverOf());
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
