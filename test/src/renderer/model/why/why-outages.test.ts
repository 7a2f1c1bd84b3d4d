// @vitest-environment node
// What the cards say of nodes that go, come back and join.
import { expect, test } from 'vitest';
import type { FeedItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { trimFeed } from '../../../../../src/analysis/reducer/trim-feed.ts';
import { type Episode, episodesOf } from '../../../../../src/analysis/timeline/episodes.ts';
import { headlineOf } from '../../../../../src/renderer/model/text/episodes.ts';
import { explain } from '../../../../../src/renderer/model/why/explain.ts';
import { recordedFeed } from '../../../analysis/recorded-feed.ts';
import { killed, processOf } from '../../sample-view.ts';
import { asks, CALM, cardOf, died, elected, happened, runs } from './why-cards.ts';

test('after the death of all, who runs again is not called down, and the election has its cause', () => {
  const feed = [
    died(5000, 1),
    died(5001, 2),
    died(5002, 3),
    runs(20_000, 2),
    asks(21_000, 2, { term: 3, index: 9 }),
  ];
  expect(cardOf('outage', feed).headline).toBe(
    'n1 and n3 are down: killed by SIGKILL. n2 was unavailable and is running again',
  );
  expect(cardOf('election', feed).headline).toBe('No leader. n1 was killed by SIGKILL');
});

test('a dead node that is removed has not come back', () => {
  const configuration = { voters: [1, 2], votersOutgoing: [], learners: [] };
  const change = { type: 'configurationChanged', term: 2, index: 9, committed: true } as const;
  const card = cardOf('outage', [
    died(5000, 3),
    happened(9000, 1, { ...change, configuration, reason: '', rule: 'M1' }),
  ]);
  expect(card.headline).toBe('n3 was down: killed by SIGKILL. n3 left the cluster');
  expect(card.question).toBe('What happened to n3?');
  // A paused one is woken to be stopped, which is no start.
  const paused = { ...runs(5000, 3), process: processOf(3, { state: 'paused' }) };
  const left = happened(9000, 1, { ...change, configuration, reason: '', rule: 'M1' });
  expect(cardOf('outage', [paused, left, runs(9100, 3)]).headline).toBe('n3 was paused. n3 left the cluster');
});

test('a node that comes back and is elected gets nothing from a leader', () => {
  const started = recordedFeed('first-start').find(
    (item) => item.source === 'node' && item.event.type === 'started',
  );
  const back = [runs(9000, 1), { ...started, id: 9001, at: 19_001, nodeId: 1 } as FeedItem];
  const feed = [died(5000, 1), ...back, happened(9500, 1, { ...elected, term: 3 })];
  expect(cardOf('outage', feed).answer).toMatch(/and was elected with that log\.$/);
});

test('a node was down until it ran again, however long it then waited for a leader', () => {
  const isBack = (item: FeedItem) => item.source === 'node' && item.nodeId === 3 && 'leaderId' in item.event;
  const feed = recordedFeed('leader-killed');
  const headline = (items: readonly FeedItem[]) => headlineOf(episodesOf(items)[0] as Episode).text;
  expect(headline(feed)).toMatch(/^n3 was down for /);
  expect(headline(feed.map((item) => (isBack(item) ? { ...item, at: item.at + 20_000 } : item)))).toBe(
    headline(feed),
  );
});

test('a leader that hands over and then stops is not told as a follower that is gone', () => {
  const feed = recordedFeed('handed-over');
  const process = killed(2, (feed.at(-1)?.at ?? 0) + 10);
  const episodes = episodesOf([...feed, { id: 9999, at: process.at, source: 'process', nodeId: 2, process }]);
  const episode = episodes.find(({ kind }) => kind === 'outage') as Episode;
  expect(explain({ episode, item: null }, { ...CALM, episodes })?.question).toBe(
    'Which node took over from n2?',
  );
});

test('a node that came back by a snapshot is not said to have got entries', () => {
  const started = {
    type: 'started',
    clientAddress: '',
    peerAddress: '',
    lastIndex: 12,
    recoveryMs: 1,
  } as const;
  const follows = { type: 'leaderChanged', term: 2, leaderId: 1, rule: 'E4' } as const;
  const back = [died(5000, 3), happened(9000, 3, started), runs(9001, 3), happened(9100, 3, follows)];
  const installed = { type: 'snapshotInstalled', index: 9000, sizeBytes: 1, from: 1, rule: 'S5' } as const;
  expect(cardOf('outage', [...back, happened(9500, 3, installed)]).answer).toContain(
    'received a snapshot from n1 up to entry 9,000',
  );
  expect(cardOf('outage', [...back, happened(60_000, 3, installed)]).answer).not.toContain('snapshot');
});

test('a learner that is removed before it has a vote has not joined', () => {
  const change = (at: number, learners: number[]) => {
    const configuration = { voters: [1, 2, 3], votersOutgoing: [], learners };
    return happened(at, 1, {
      type: 'configurationChanged',
      term: 2,
      index: at,
      committed: true,
      configuration,
      reason: '',
      rule: 'M1',
    });
  };
  expect(cardOf('members', [change(5000, [7]), change(5100, [])]).headline).toBe(
    'n7 left. Voters: n1, n2 and n3',
  );
});

test('a node that is still down stays in the feed with its successor, however much happens meanwhile', () => {
  const begin = recordedFeed('leader-killed');
  const wonAt = episodesOf(begin).find(({ kind }) => kind === 'election')?.to ?? 0;
  const elections = Array.from({ length: 400 }, (_, at): FeedItem => {
    const item = happened(0, 1 + (at % 2), { ...elected, term: 10 + at, leaderId: 1 + (at % 2) });
    return { ...item, id: 10_000 + at, at: wonAt + 5000 * (at + 1) };
  });
  const feed = trimFeed([...begin.filter(({ at }) => at <= wonAt), ...elections], 200);
  expect(feed.length).toBeLessThanOrEqual(200);
  const episodes = episodesOf(feed);
  const episode = episodes.findLast(({ kind }) => kind === 'outage') as Episode;
  expect(explain({ episode, item: null }, { ...CALM, episodes })?.question).toBe(
    'Which node took over from n3?',
  );
});

/** Of a member that somebody else has started. */
function asked(at: number, nodeId: number, state: 'running' | 'unreachable'): FeedItem {
  const process = { ...processOf(nodeId), state, isElsewhere: true, at: 10_000 + at } as const;
  return { id: at, at: process.at, source: 'process', nodeId, process };
}

test('a leader that only the window cannot reach leads on, and is back when it answers', () => {
  const silent = [asked(5000, 1, 'unreachable')];
  expect(cardOf('outage', silent).question).toBe('What happened to n1?');
  expect(cardOf('election', silent).headline).toBe('n1 elected leader (term 2)');
  const back = [...silent, asked(13_000, 1, 'running')];
  expect(cardOf('outage', back).headline).toMatch(/^n1 was unreachable for 8/);
  const again = episodesOf([...back, asked(60_000, 1, 'unreachable')]);
  expect(again.map(({ from }) => from)).toEqual([15_000, 70_000]);
});

test.each([4000, 5100, 7000])('a leader replaced at 5000 ms and missed at %i ms has a successor', (at) => {
  const feed = [asked(at, 1, 'unreachable'), happened(5000, 2, { ...elected, term: 3, leaderId: 2 })];
  expect(cardOf('outage', feed).question).toBe('Which node took over from n1?');
  expect(cardOf('election', feed).headline).toBe(
    'n2 elected leader (term 3). n1 was unreachable from this app',
  );
  expect(cardOf('election', feed).told).toContain('n1, the leader of term 2, was unreachable from this app.');
});

test('a leader whose links are cut one after the other was cut off by the last of them', () => {
  const cuts = (at: number, nodeId: number) => {
    const links = [{ id: 'cut', peer: 1, direction: 'both', effect: { kind: 'cut' } }] as const;
    return happened(at, nodeId, { type: 'faultsChanged', faults: { disk: [], links } });
  };
  const feed = [cuts(5000, 2), cuts(9000, 3), happened(9400, 2, { ...elected, term: 3, leaderId: 2 })];
  expect(cardOf('fault', feed).answer).toMatch(/^n2 elected leader \(term 3\)/);
});

test('the removal of one node is not said to need two steps', () => {
  const change = (at: number, votersOutgoing: number[]) => {
    const configuration = { voters: [1, 2], votersOutgoing, learners: [] };
    const told = { term: 2, index: at, committed: true, reason: '', rule: 'M2' };
    return happened(at, 1, { type: 'configurationChanged', configuration, ...told });
  };
  const { otherwise } = cardOf('members', [change(5000, [1, 2, 3]), change(5010, [])]);
  expect(otherwise?.text).toMatch(/^In this case, that would also have been safe/);
  // As etcd does it.
  expect(cardOf('members', [change(5000, [])]).question).toBe(
    'How can membership change while the cluster is running?',
  );
});

test('a leader that was stopped, and is killed as it starts again, was stopped for that election', () => {
  const changed = (at: number, state: 'stopped' | 'starting') =>
    ({ ...runs(at, 1), process: { ...killed(1, 10_000 + at), state } }) as const;
  const won = happened(5300, 2, { ...elected, term: 3, leaderId: 2, votes: [2, 3] });
  const election = [changed(5000, 'stopped'), asks(5200, 2, { term: 3, index: 3 }), won];
  const { headline } = cardOf('election', [...election, changed(11_000, 'starting'), died(11_100, 1)]);
  expect(headline).toBe('n2 elected leader (term 3). n1 was stopped');
});

test('snapshots in a row share a headline, which names their node', () => {
  const taken = (index: number) =>
    happened(index * 1000, 2, { type: 'snapshotTaken', index, sizeBytes: 1, elapsedMs: 1, rule: 'S1' });
  expect(cardOf('other', [taken(5), taken(9)]).headline).toMatch(
    /^n2: Took a snapshot up to index 9.*Latest of 2 similar events/,
  );
});

test('a death just after another node is back is an outage of its own', () => {
  const follows = happened(5200, 2, { type: 'leaderChanged', term: 2, leaderId: 1, rule: 'E4' });
  const { headline } = cardOf('outage', [died(5000, 2), runs(5100, 2), follows, died(5300, 3)]);
  expect(headline).toBe('n3 is down: killed by SIGKILL');
});

test('a leader that stops without a successor does not lead on', () => {
  const transfer = { term: 2, target: 2, rule: 'E10' };
  const feed = [
    died(4000, 2),
    died(4001, 3),
    happened(5000, 1, { type: 'stopping', reason: 'asked by its parent' }),
    happened(5001, 1, { type: 'transferStarted', ...transfer }),
    happened(5300, 1, { type: 'transferEnded', ...transfer, completed: false }),
    died(5340, 1),
  ];
  expect(cardOf('election', feed).headline).toMatch(/^No leader\. n1 was/);
});

test.each([500, 12_000])(
  'a stop %d ms after a leader has lost its majority is not why it ended',
  (laterMs) => {
    const stoppedAt = 5000 + laterMs;
    const exit = { code: 0, signal: null, reason: 'stopped', at: 10_000 + stoppedAt };
    const stopped = { ...runs(stoppedAt, 1), process: processOf(1, { state: 'stopped', exit }) };
    const role = { type: 'roleChanged', term: 2, leaderId: 0, reason: '', rule: 'E8' } as const;
    const feed = [
      died(4000, 2),
      died(4001, 3),
      happened(5000, 1, { type: 'quorumLost', term: 2, active: [1], rule: 'E8' }),
      happened(5001, 1, { ...role, from: 'leader', to: 'follower' }),
      happened(stoppedAt - 200, 1, { ...role, from: 'follower', to: 'preCandidate' }),
    ];
    const before = cardOf('election', feed);
    const after = cardOf('election', [...feed, stopped]);
    expect(after.headline).toBe(before.headline);
    expect(
      episodesOf([happened(1, 1, elected), ...feed, stopped]).findLast(({ kind }) => kind === 'election')
        ?.from,
    ).toBe(15_000);
  },
);
