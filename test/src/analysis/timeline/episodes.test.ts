// What belongs together, in feeds that real clusters have told.
import { describe, expect, it } from 'vitest';
import { FEED_MAX, type FeedItem } from '../../../../src/analysis/model/cluster-view.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { trimFeed } from '../../../../src/analysis/reducer/trim-feed.ts';
import { electionFacts } from '../../../../src/analysis/timeline/election-facts.ts';
import { type Episode, episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { sampleProcess } from '../../../src/backend/sample-values.ts';
import { recordedFeed } from '../recorded-feed.ts';
import { splitVote } from '../split-vote.ts';

/** `election 3>1`: who led before and after; `*` goes on. */
function outline({ kind, nodes, before, after, to }: Episode): string {
  const who = kind === 'election' ? `${before?.leaderId ?? '-'}>${after?.leaderId ?? '-'}` : nodes.join();
  return `${kind} ${who}${to === null ? '*' : ''}`;
}

const outlines = (name: string) => episodesOf(recordedFeed(name)).map(outline);

it('what was done to a cluster is one episode, and the election that it caused another', () => {
  expect(outlines('first-start')).toEqual(['outage 1,2,3', 'election ->3']);
  expect(outlines('leader-killed')).toEqual(['outage 3', 'election 3>1']);
  expect(outlines('leader-paused')).toEqual(['outage 1', 'election 1>3']);
  expect(outlines('leader-cut-off')).toEqual(['fault 3,1,2', 'election 3>2']);
  expect(outlines('disk-hangs')).toEqual(['fault 2', 'election 2>1']);
  expect(outlines('disk-fails')).toEqual(['fault 1', 'election 1>3', 'outage 1']);
  expect(outlines('no-majority')).toEqual(['outage 1,3', 'election 3>2']);
  expect(outlines('handed-over')).toEqual(['election 2>1']);
  expect(outlines('member-added')).toEqual(['outage 4', 'members 4,1,2,3']);
});

it('a node that catches up tells nothing new of the members, and nobody waits for one that has left', () => {
  const feed = recordedFeed('member-added');
  const last = feed.at(-1)?.at ?? 0;
  const without = { voters: [1, 2, 3], votersOutgoing: [], learners: [] };
  const changed = { type: 'configurationChanged', term: 9, committed: true, reason: '', rule: 'M1' } as const;
  const said = (at: number, event: object) =>
    ({ id: 900 + at, source: 'node', at: last + at, nodeId: 1, event }) as FeedItem;
  const process = { nodeId: 4, state: 'stopped', exit: { reason: 'told to stop' } };
  const removed = [
    said(9000, { ...changed, index: 5000, configuration: without }),
    { id: 99_000, source: 'process', at: last + 9050, nodeId: 4, process } as FeedItem,
    said(60_000, { ...changed, index: 2, configuration: { ...without, learners: [4] } }),
    said(60_001, { ...changed, index: 5000, configuration: without }),
  ];
  const before = episodesOf(feed).map(outline);
  expect(episodesOf([...feed, ...removed]).map(outline)).toEqual([...before, 'members 1,2,3', 'other 4']);
});

it('an election knows what brought it about', () => {
  const causes = (name: string) => episodesOf(recordedFeed(name)).map(({ cause }) => cause?.kind ?? null);
  expect(causes('leader-killed')).toEqual([null, 'outage']);
  expect(causes('leader-cut-off')).toEqual([null, 'fault']);
  expect(causes('disk-fails')).toEqual([null, 'fault', 'fault']);
  expect(causes('handed-over')).toEqual([null]);
  // Nodes that came later had no vote then.
  const feed = recordedFeed('leader-cut-off');
  const at = (feed.at(-1)?.at ?? 0) + 60_000;
  const changed = { type: 'configurationChanged', term: 9, committed: true, reason: '', rule: 'M1' } as const;
  const grown = [4, 5, 6].map((id) => {
    const voters = Array.from({ length: id }, (_, before) => before + 1);
    const event = {
      ...changed,
      index: 5000 + id,
      configuration: { voters, votersOutgoing: [], learners: [] },
    };
    return { id: 900 + id, source: 'node', at: at + id, nodeId: id, event } as FeedItem;
  });
  expect(episodesOf([...feed, ...grown]).map(({ cause }) => cause?.kind ?? null)).toEqual([
    null,
    'fault',
    null,
  ]);
});

describe('the time from which a fault affected the old leader', () => {
  const feed = recordedFeed('leader-cut-off');
  const [fault, election] = episodesOf(feed);

  it('precedes the election, also if the election takes no time', () => {
    const instant = feed.map((item) => ({ ...item, at: Math.min(item.at, election.from) }));
    expect(episodesOf(instant).at(-1)?.causedAt).toBeLessThan(election.from);
  });

  it('is the start of the leadership, if the fault is older', () => {
    const at = fault.from + 100;
    const event = { type: 'leaderElected', ...election.before, votes: [3, 1] };
    const won = { id: 900, source: 'node', at, nodeId: 3, event } as FeedItem;
    expect(episodesOf([...feed, won]).at(-1)?.causedAt).toBe(at);
  });
});

it('who asks in vain after an election is told who answered', () => {
  const end = { index: 9, term: 3 };
  const said = (id: number, nodeId: number, event: object) =>
    ({ id, source: 'node', at: id, nodeId, event }) as FeedItem;
  const asks = { type: 'electionStarted', term: 4, preVote: true, reason: '', rule: 'E2', logEnd: end };
  const votes = { type: 'voteCast', term: 4, candidate: 1, preVote: true, granted: true, logEnd: end };
  const items = [
    said(1, 1, asks),
    said(2, 3, { type: 'leaderElected', term: 4, leaderId: 3, votes: [3, 4, 5] }),
    said(3, 2, { ...votes, reason: '', rule: 'E2' }),
  ];
  const facts = electionFacts({
    items,
    before: null,
    cause: null,
    from: 1,
    linkTroubles: [],
  } as unknown as Episode);
  expect(facts.campaigns[0]?.answers).toMatchObject([{ voter: 2, granted: true }]);
  // One that was paused answers what was asked long ago.
  const woken = said(2500, 4, { ...votes, granted: false, reason: '', rule: 'E2' });
  const again = electionFacts({
    items: [...items, woken],
    before: null,
    cause: null,
    linkTroubles: [],
    from: 1,
  } as unknown as Episode);
  expect(again.campaigns[0]?.answers).toHaveLength(1);
});

it('whoever asks for votes in vain makes no new leader', () => {
  // Cut off, it is the fault; otherwise an election that nobody won.
  expect(outlines('follower-cut-off')).toEqual(['fault 2,1,3']);
  expect(outlines('asked-in-vain')).toEqual(['election 1>-']);
});

it('every item is in one episode, but for a gap that is told again when it is over', () => {
  const feed = recordedFeed('leader-killed');
  const items = episodesOf(feed).flatMap((episode) => episode.items);
  expect(new Set(items).size).toBe(items.length);
  expect(feed.length - items.length).toBe(1);
});

it('the order in which several processes are heard makes no difference', () => {
  const feed = recordedFeed('leader-cut-off');
  const late = [...feed].sort(
    (left, right) => (left.nodeId ?? 0) - (right.nodeId ?? 0) || left.at - right.at,
  );
  expect(episodesOf(late).map(outline)).toEqual(episodesOf(feed).map(outline));
});

it('an episode keeps its name while it grows', () => {
  const feed = recordedFeed('leader-killed');
  const elected = feed.findIndex(
    (item) => item.source === 'node' && item.event.type === 'roleChanged' && item.event.to === 'leader',
  );
  const begun = episodesOf(feed.slice(0, elected)).at(-1);
  expect(begun && outline(begun)).toBe('election 3>-*');
  expect(episodesOf(feed).at(-1)?.id).toBe(begun?.id);
});

it('facts: who asked, who answered, and with which logs', () => {
  const [, election] = episodesOf(recordedFeed('leader-cut-off'));
  const facts = electionFacts(election as Episode);
  expect(facts.end).toMatchObject({ how: 'lostQuorum', active: [3] });
  expect(facts.votes).toEqual([1, 2]);
  expect(Object.fromEntries(facts.logEnds)).toEqual({
    1: { index: 774, term: 3 },
    2: { index: 775, term: 3 },
    3: { index: 775, term: 3 },
  });
  const won = facts.campaigns.find(({ preVote }) => !preVote);
  expect(won).toMatchObject({ candidate: 2, term: 4, answers: [{ voter: 1, granted: true, rule: 'E3' }] });
  expect(facts.failover).toMatchObject({ fromLeader: 3, toLeader: 2, toTerm: 4 });
});

it('a split vote and the election after it are one', () => {
  const episodes = episodesOf(splitVote());
  expect(episodes.length).toBe(1);
  const { campaigns } = electionFacts(episodes[0] as Episode);
  const first = campaigns.filter(({ preVote, term }) => !preVote && term === 1);
  expect(first.map(({ candidate }) => candidate).sort()).toEqual([1, 2]);
  expect(first.flatMap(({ answers }) => answers).some(({ granted }) => !granted)).toBe(true);
  expect(episodes[0]?.after?.term).toBeGreaterThan(1);
});

/** The same once more, a minute and ten terms on. */
function later(item: FeedItem, round: number): FeedItem {
  const moved = { ...item, id: item.id + round * 1000, at: item.at + round * 60_000 };
  const text = JSON.stringify(moved);
  return JSON.parse(
    text.replace(
      /("(?:term|fromTerm|toTerm)":)(\d+)/g,
      (_, name, term) => name + (Number(term) + round * 10),
    ),
  );
}

it('a feed that has grown too long loses whole episodes, and no cause before what came of it', () => {
  const one = recordedFeed('leader-cut-off');
  const feed = Array.from({ length: 50 }, (_, round) => one.map((item) => later(item, round))).flat();
  const trimmed = trimFeed(feed, FEED_MAX);
  expect(trimmed.length).toBeLessThanOrEqual(FEED_MAX);
  expect(trimmed.at(-1)).toBe(feed.at(-1));
  const before = new Map(episodesOf(feed).map((episode) => [episode.id, episode]));
  const kept = episodesOf(trimmed);
  expect(kept.length).toBeGreaterThan(20);
  for (const episode of kept) {
    const whole = before.get(episode.id);
    expect(episode.items.length).toBe(whole?.items.length);
    expect(episode.cause?.id).toBe(whole?.cause?.id);
  }
});

it('wherever the feed is cut, a cause does not stay without its effect', () => {
  const [old, last] = [recordedFeed('leader-killed'), recordedFeed('handed-over')];
  const [died] = old;
  const shift = (died?.at ?? 0) + 600_000 - (last[0]?.at ?? 0);
  const feed = [...old, ...last.map((item) => later({ ...item, at: item.at + shift }, 1))];
  const seen = new Set<string>();
  for (let countMax = 2 * last.length; countMax < 2 * feed.length; countMax++)
    seen.add(
      episodesOf(trimFeed(feed, countMax))
        .flatMap(({ kind }) => (kind === 'other' ? [] : kind))
        .join(' '),
    );
  expect([...seen]).toEqual(['election', 'outage election election']);
});

describe('an election has its own cause, though the one before it was cut from the feed', () => {
  const start = episodesOf(recordedFeed('first-start')).find(({ kind }) => kind === 'outage')?.items ?? [];
  const [died] = recordedFeed('leader-killed').filter((item) => item.source === 'process');
  const powerCut = [1, 2, 3].map(
    (nodeId) => ({ ...died, nodeId, at: (start[0]?.at ?? 0) - 100 }) as FeedItem,
  );
  it.each([
    ['after the first start', start, 'leader-killed', ['outage 3', 'election 3>1']],
    [
      'after a power cut of all nodes',
      [...powerCut, ...start],
      'leader-cut-off',
      ['fault 3,1,2', 'election 3>2'],
    ],
  ])('%s', (_, before, name, expected) => {
    const feed = [...before, ...recordedFeed(name)].map((item, id) => ({ ...item, id }));
    const episodes = episodesOf(feed);
    expect(episodes.map(outline)).toEqual(['outage 1,2,3', ...expected]);
    expect(episodes[2]?.cause).toBe(episodes[1]);
  });
});

it('of one endless episode the beginning stays', () => {
  const feed = recordedFeed('no-majority').slice(0, 50);
  const last = feed.at(-1) as FeedItem;
  const more = Array.from(
    { length: 2000 },
    (_, i): FeedItem => ({ ...last, id: last.id + i + 1, at: last.at + i * 400 }),
  );
  const trimmed = trimFeed([...feed, ...more], FEED_MAX);
  expect(trimmed.filter(({ isAfterGap }) => isAfterGap)).toHaveLength(1);
  expect(trimmed.length).toBeLessThanOrEqual(FEED_MAX);
  expect(trimmed.some((item) => item.source === 'process' && item.process.state === 'crashed')).toBe(true);
});

it('however long some that are cut off ask for votes, what was before stays, and who leads', () => {
  const history = Array.from({ length: 4 }, (_, round) =>
    recordedFeed('leader-killed').map((item) => later(item, round)),
  ).flat();
  const last = history.at(-1) as FeedItem;
  const { leaderId = 0, term = 0 } = episodesOf(history).findLast(({ after }) => after !== null)?.after ?? {};
  let feed: readonly FeedItem[] = history;
  const asked = {
    type: 'electionStarted',
    preVote: true,
    reason: 'heard from no leader',
    rule: 'E2',
  } as const;
  for (let i = 1; i <= 3000; i++) {
    const event = { ...asked, term: term + 1, logEnd: { index: 1, term: 1 } };
    const item = {
      id: last.id + i,
      at: last.at + 20_000 + i * 300,
      source: 'node',
      nodeId: 9,
      event,
    } as const;
    feed = [...feed, item];
    if (feed.length > FEED_MAX) feed = trimFeed(feed, FEED_MAX);
  }
  const [before, after] = [episodesOf(history), episodesOf(feed)];
  expect(after.map(outline)).toEqual(expect.arrayContaining(before.map(outline)));
  expect(after.at(-1)?.before).toEqual({ leaderId, term });
});

it('a death that is known only after the election is its cause all the same', () => {
  const feed = recordedFeed('leader-killed');
  const wonAt = episodesOf(feed).find(({ after }) => after !== null)?.to ?? 0;
  const late = feed.map((item) =>
    item.source === 'process' && item.process.state === 'crashed' ? { ...item, at: wonAt + 50 } : item,
  );
  const election = episodesOf(late).find(({ after }) => after !== null) as Episode;
  expect(electionFacts(election).end?.how).toBe('died');
});

it('a fault of a disk that raised no alarm is not why its leader handed over', () => {
  const causeIn = (feed: readonly FeedItem[]) =>
    episodesOf(feed).find(({ after }) => after !== null)?.cause?.kind;
  const feed = recordedFeed('disk-hangs');
  expect(causeIn(feed)).toBe('fault');
  expect(
    causeIn(feed.filter((item) => item.source !== 'node' || item.event.type !== 'alarmRaised')),
  ).toBeUndefined();
});

it('a long election stays one when somebody asks in the moment in which it is won', () => {
  const feed = recordedFeed('leader-killed');
  const isOf = (type: string) => (item: FeedItem) => item.source === 'node' && item.event.type === type;
  const [asked, elected] = [feed.findLast(isOf('electionStarted')), feed.find(isOf('leaderElected'))] as [
    FeedItem,
    FeedItem,
  ];
  const slow = feed.map((item) =>
    item.at > asked.at ? { ...item, at: item.at + (item === elected ? 6010 : 6000) } : item,
  );
  const late = { ...asked, id: 9999, nodeId: 2, at: elected.at + 6005 } as FeedItem;
  expect(
    episodesOf([...slow, late])
      .filter(({ kind }) => kind === 'election')
      .map(outline),
  ).toEqual(['election 3>1']);
});

it('a leader that is resumed leads again, though one that is cut off from it asks on', () => {
  const feed = recordedFeed('follower-cut-off');
  const asks = feed.filter((item) => item.source === 'node' && item.event.type === 'electionStarted');
  const [first] = asks as [FeedItem & { source: 'node' }];
  const leaderId = first.nodeId === 1 ? 2 : 1;
  const process = (state: 'paused' | 'running', at: number): FeedItem => ({
    ...{ id: 9000 + at - first.at, at, source: 'process', nodeId: leaderId },
    process: sampleProcess(leaderId, state),
  });
  const event = {
    type: 'roleChanged',
    term: 1,
    from: 'candidate',
    to: 'leader',
    leaderId,
    reason: '',
    rule: '',
  } as const;
  const led: FeedItem = { id: 8000, at: first.at - 60_000, source: 'node', nodeId: leaderId, event };
  const again = { ...first, id: 9999, at: first.at + 200 };
  const episodes = episodesOf([
    led,
    ...feed.filter(({ at }) => at <= first.at),
    process('paused', first.at + 10),
    process('running', first.at + 100),
    again,
  ]);
  expect(episodes.filter(({ kind, to }) => kind === 'election' && to === null)).toEqual([]);

  // Who had missed it, and asks once more before it has heard it, begins no other election.
  const pause = [process('paused', first.at - 1000), process('running', first.at + 180)];
  const elections = episodesOf([led, ...pause, first, again]).filter(
    ({ from, kind }) => kind === 'election' && from > led.at,
  );
  expect(elections.map(({ to, items }) => [to, items.length])).toEqual([[first.at + 180, 2]]);
});

it('the alarm of a full disk is the reason of a hand-over, though a cut link has more to tell meanwhile', () => {
  const election = episodesOf(recordedFeed('full-beside-cut')).findLast(({ after }) => after !== null);
  expect(electionFacts(election as Episode).end).toMatchObject({ how: 'handedOver', alarm: 'noSpace' });
});

it('nodes that die long after another are an outage of their own, whatever is done to that one meanwhile', () => {
  const told = (at: number, nodeId: number, state: string) =>
    ({ id: at, source: 'process', at, nodeId, process: { state, exit: { reason: 'killed' } } }) as FeedItem;
  const feed = [
    told(1000, 3, 'crashed'),
    told(20_000, 3, 'stopped'),
    told(20_010, 1, 'crashed'),
    told(20_020, 2, 'crashed'),
  ];
  expect(episodesOf(feed).map(outline)).toEqual(['outage 3*', 'outage 1,2*']);
});

it('a long election is shortened by whole campaigns, and says that it was', () => {
  const history = recordedFeed('leader-killed');
  const last = history.at(-1) as FeedItem;
  const asked = { term: 9, preVote: true, reason: 'heard from no leader', rule: 'E2' };
  const round = [
    { nodeId: 7, event: { type: 'electionStarted', ...asked } },
    ...[8, 9].map((nodeId) => ({
      nodeId,
      event: { type: 'voteCast', ...asked, candidate: 7, granted: true },
    })),
  ];
  let feed: readonly FeedItem[] = history;
  for (let i = 0; i < 3000; i++) {
    const item = { id: last.id + 1 + i, at: last.at + 20_000 + i * 100, source: 'node', ...round[i % 3] };
    feed = [...feed, item as FeedItem];
    if (feed.length > FEED_MAX) feed = trimFeed(feed, FEED_MAX);
  }
  const late = episodesOf(feed).filter(({ from }) => from > last.at);
  const answers = late.flatMap((episode) =>
    electionFacts(episode).campaigns.map((each) => each.answers.length),
  );
  expect(new Set(answers)).toEqual(new Set([2]));
  expect(late.at(-1)?.items.some(({ isAfterGap }) => isAfterGap)).toBe(true);
});

it('a node that follows a leader before it is known to run is back when it runs', () => {
  const feed = recordedFeed('leader-killed');
  const at = (feed.at(-1)?.at ?? 0) + 60_000;
  const event = { type: 'leaderChanged', term: 9, leaderId: 1, rule: '' } as const;
  const again: FeedItem[] = [
    { id: 9000, at, source: 'process', nodeId: 2, process: sampleProcess(2, 'crashed') },
    { id: 9001, at: at + 4000, source: 'process', nodeId: 2, process: sampleProcess(2, 'starting') },
    { id: 9002, at: at + 4300, source: 'node', nodeId: 2, event },
    { id: 9003, at: at + 4360, source: 'process', nodeId: 2, process: sampleProcess(2, 'running') },
  ];
  expect(episodesOf([...feed, ...again]).findLast(({ kind }) => kind === 'outage')?.to).toBe(at + 4360);
});

it('a leader that is next seen asking for votes does not lead on', () => {
  const tape = [
    '{"tape":1,"nodes":["1","2","3"]}',
    '{"t":0,"n":"1","term":3,"role":"leader"}',
    '{"t":1,"n":"2","term":3,"role":"follower"}',
    '{"t":9000,"n":"1","role":"preCandidate"}',
  ];
  const { feed } = new Playback(readTape(tape.join('\n'))).viewAt(9000);
  expect(episodesOf(feed).at(-1)).toMatchObject({ before: { leaderId: 1 }, isLost: true, to: null });
});

it('a change of members that was never committed is over when its entry is replaced', () => {
  const changed = (at: number, configuration: object, fields: object = {}) => {
    const event = {
      type: 'configurationChanged',
      term: 1,
      index: 5,
      committed: false,
      configuration,
      ...fields,
    };
    return { id: at, source: 'node', at, nodeId: 1, event } as FeedItem;
  };
  const begun = changed(10, { voters: [1, 2], votersOutgoing: [1, 2, 3], learners: [] });
  const cause = { code: 'configurationReverted' };
  const reverted = changed(20, { voters: [1, 2, 3], votersOutgoing: [], learners: [] }, { index: 0, cause });
  expect(episodesOf([begun])).toMatchObject([{ kind: 'members', to: null }]);
  expect(episodesOf([begun, reverted])).toMatchObject([{ kind: 'members', to: 20 }]);
});
