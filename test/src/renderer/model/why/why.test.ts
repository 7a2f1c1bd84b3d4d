// @vitest-environment node
// Answers to questions about what real clusters did: true in this case, with its figures.

import { expect, test } from 'vitest';
import { NAMED_DISK_FAULTS, type NodeFaults } from '../../../../../engine/protocol/control/faults.ts';
import type { FeedItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { trimFeed } from '../../../../../src/analysis/reducer/trim-feed.ts';
import { type Episode, episodesOf } from '../../../../../src/analysis/timeline/episodes.ts';
import { markStyle } from '../../../../../src/renderer/features/timeline/mark-text.ts';
import { headlineOf } from '../../../../../src/renderer/model/text/episodes.ts';
import { describeObstacle } from '../../../../../src/renderer/model/text/obstacle.ts';
import { explain } from '../../../../../src/renderer/model/why/explain.ts';
import type { Explanation } from '../../../../../src/renderer/model/why/explanation.ts';
import { recordedFeed } from '../../../analysis/recorded-feed.ts';
import { killed, processOf, START, statusItem, viewAfter } from '../../sample-view.ts';
import { asks, CALM, cardOf, died, elected, happened } from './why-cards.ts';

const RECORDED = [
  ...['first-start', 'leader-killed', 'leader-paused', 'leader-cut-off', 'follower-cut-off', 'handed-over'],
  ...['asked-in-vain', 'disk-hangs', 'disk-fails', 'no-majority', 'member-added'],
  ...[
    'asked-at-once',
    'disks-lie',
    'handed-over-late',
    'paused-briefly',
    'slow-election',
    'cut-off-by-steps',
    'healed-after-election',
    'slow-candidate',
    'refused-afterwards',
  ],
];

const TWO_DOWN = describeObstacle(
  viewAfter(...[1, 3].map((id) => ({ type: 'process', process: killed(id) }) as const)),
);

function answers(name: string): (Explanation & { episode: Episode })[] {
  const episodes = episodesOf(recordedFeed(name));
  return episodes.flatMap((episode) => {
    const explanation = explain({ episode, item: null }, { ...CALM, episodes });
    return explanation === null ? [] : [{ ...explanation, episode }];
  });
}

function election(name: string): Explanation {
  const found = answers(name).find(({ episode }) => episode.kind === 'election');
  if (found === undefined) throw new Error(`nobody was elected in ${name}`);
  return found;
}

test('a leader that was cut off: the longer log decided, and what its entry is worth', () => {
  const { question, answer, steps, otherwise } = election('leader-cut-off');
  expect(question).toBe('Why is n2 the leader, and not n1?');
  expect(answer).toBe('n2 campaigned first. n2 had entry 775, which n1 lacked.');
  expect(steps[0]).toMatchObject({ text: 'n3, the leader of term 3, was partitioned.' });
  expect(steps).toContainEqual(
    expect.objectContaining({
      text: 'n3 lost contact with all followers and stepped down.',
      rules: ['E8'],
    }),
  );
  expect(steps.map(({ text }) => text)).toContain(
    'n2 requested votes in term 4, with a log up to entry 775. n1 voted for it: its own log ends with entry 774, so it has no entry that n2 lacks. The request was processed by n1 119 ms later. The cause of the delay is unknown.',
  );
  expect(otherwise).toEqual({
    title: 'If n1 had campaigned first',
    text: 'Under the election restriction, n2 would have denied its vote, because n1 lacked entry 775. As leader, n1 would have removed it from n2, although a client may have received an acknowledgement for it.',
  });
});

test('whoever asked first, and lacked entries, is told what its victory would have cost', () => {
  const episodes = episodesOf(recordedFeed('leader-cut-off'));
  const won = episodes.find(({ kind }) => kind === 'election') as Episode;
  // n1 asks before n2, and not after it.
  const items = won.items.map((item) =>
    item.source === 'node' && item.nodeId === 1 && item.event.type === 'electionStarted'
      ? { ...item, at: won.from + 1 }
      : item,
  );
  const episode = { ...won, items: items.sort((left, right) => left.at - right.at) };
  expect(explain({ episode, item: null }, { ...CALM, episodes })?.otherwise).toEqual({
    title: 'If n2 had voted for n1',
    text: 'n1 lacked entry 775. As leader, n1 would have removed it from n2, although a client may have received an acknowledgement for it.',
  });
});

test('what an old leader has to give up is told with the election that decided it', () => {
  const feed = recordedFeed('leader-cut-off');
  const healed = feed.find((item) => item.source === 'node' && item.event.type === 'alarmCleared');
  const removed: FeedItem = {
    ...{ id: 1000, at: (healed?.at ?? 0) + 1, source: 'node', nodeId: 3 },
    event: { type: 'logTruncated', term: 4, fromIndex: 776, toIndex: 780, rule: 'L4' },
  };
  const episodes = episodesOf([...feed, removed]);
  expect(episodes.length).toBe(2);
  const won = episodes.find(({ kind }) => kind === 'election') as Episode;
  expect(explain({ episode: won, item: null }, { ...CALM, episodes })?.steps.at(-1)).toMatchObject({
    text: 'n3 learned of the new leader and discarded entries 776 to 780, which n2 did not have. Raft discards only uncommitted entries, and no safety violation was reported.',
    rules: ['L4'],
  });
  const own = explain({ episode: won, item: removed }, { ...CALM, episodes });
  expect(own?.question).toBe('Why did n3 replace log entries?');
});

test('a killed leader: who was first among equals, and how long clients waited', () => {
  const { answer, otherwise, clients } = election('leader-killed');
  expect(answer).toBe('Both logs were equally up to date. n1 campaigned first.');
  expect(otherwise?.text).toBe(
    'n1 could have voted for it: both logs ended with entry 28. The logs did not decide this election.',
  );
  expect(clients).toBe('No write was acknowledged for 766 ms.');
});

test('a leader that chose its successor, and one that let nobody take over', () => {
  expect(election('handed-over')).toMatchObject({
    question: 'Why is n1 the leader in place of n2?',
    otherwise: null,
  });
  expect(election('asked-in-vain')).toMatchObject({
    question: 'Why did n2 and n3 not win an election?',
    answer: 'n1 was still the leader, so n1, n2 and n3 rejected the request.',
  });
});

test('while nobody leads it is said why, and what was acknowledged is safe', () => {
  const feed = recordedFeed('no-majority');
  const isOver = feed.findIndex((item) => item.source === 'process' && item.process.state === 'starting');
  const episodes = episodesOf(feed.slice(0, isOver));
  const [outage, lost] = episodes;
  const ask = (episode: Episode | undefined) =>
    explain({ episode: episode as Episode, item: null }, { ...CALM, episodes, standstill: TWO_DOWN });
  expect(ask(outage)?.question).toBe('Why are writes unavailable without n1 and n3?');
  expect(ask(lost)).toMatchObject({
    question: 'Why is there no leader?',
    answer:
      'n2 requested votes, but no node responded: fewer than a majority of the voters are running and reachable.',
    clients: expect.stringContaining('only after a majority has it on disk'),
  });
});

test('a leader that could not hand over leads on', () => {
  const asked = { type: 'electionStarted', term: 3, preVote: true, rule: 'E2' } as const;
  const episodes = episodesOf([
    happened(1, 1, elected),
    happened(9000, 1, { type: 'transferStarted', term: 2, target: 2, rule: 'E10' }),
    happened(9100, 2, { ...asked, reason: 'asked to campaign', logEnd: { index: 3, term: 2 } }),
    happened(9300, 1, { type: 'transferEnded', term: 2, target: 2, completed: false, rule: 'E10' }),
  ]);
  const episode = episodes.at(-1) as Episode;
  expect(headlineOf(episode).text).toBe('n2 requested votes without success. n1 remains the leader');
  const explanation = explain({ episode, item: null }, { ...CALM, episodes });
  expect(explanation?.answer).toBe('n2 requested votes, but no node responded.');
  expect(explanation?.steps.map(({ text }) => text).join()).not.toContain('transferred leadership');
});

test('a leader whose disk hangs hands over because of that, though the alarm comes long after the fault', () => {
  const faults = { disk: [{ id: 'hang', ...NAMED_DISK_FAULTS['sync-hangs'].fault }], links: [] };
  const episodes = episodesOf([
    happened(1, 1, elected),
    happened(9000, 1, { type: 'faultsChanged', faults }),
    happened(10_400, 1, { type: 'alarmRaised', alarm: 'diskHung', message: '' }),
    happened(10_401, 1, { type: 'transferStarted', term: 2, target: 2, rule: 'E10' }),
    happened(10_410, 2, { ...elected, term: 3, leaderId: 2 }),
  ]);
  const episode = episodes.find(({ after }) => after?.leaderId === 2) as Episode;
  const steps = explain({ episode, item: null }, { ...CALM, episodes })?.steps.map(({ text }) => text);
  expect(steps?.join()).toContain('transferred leadership to n2: disk');
});

test('who was cut off asks in vain before the leader dies, and loses for what its log lacks', () => {
  const asks = (at: number, nodeId: number, index: number) =>
    happened(at, nodeId, {
      ...{ type: 'electionStarted', term: 3, preVote: true, reason: 'heard from no leader', rule: 'E2' },
      logEnd: { index, term: 2 },
    });
  const episodes = episodesOf([
    happened(1, 1, elected),
    ...[4000, 5000, 6000].map((at) => asks(at, 2, 3)),
    died(7000, 1),
    ...[7010, 7300, 7600, 7900].map((at) => asks(at, 3, 5)),
    happened(7950, 2, {
      ...{ type: 'voteCast', candidate: 3, term: 3, preVote: true, granted: true, reason: '', rule: 'E6' },
      logEnd: { index: 3, term: 2 },
      candidateLogEnd: { index: 5, term: 2 },
    }),
    happened(8000, 3, { ...elected, term: 3, leaderId: 3, votes: [2, 3] }),
  ]);
  const episode = episodes.find(({ after }) => after?.leaderId === 3) as Episode;
  const explanation = explain({ episode, item: null }, { ...CALM, episodes });
  expect(explanation?.answer).toBe('n3 had 2 entries, which n2 lacked.');
  expect(explanation?.steps.find(({ text }) => text.startsWith('n1, the leader of'))?.at).toBe(17_000);
});

test('without a majority no writes go on, also where the leader lives', () => {
  const two = [happened(1, 1, elected), died(5000, 2)];
  const questions = (feed: readonly FeedItem[], hasMajority = true) => {
    const episodes = episodesOf(feed);
    const outages = episodes.filter(({ kind }) => kind === 'outage');
    return outages.map(
      (episode) =>
        explain({ episode, item: null }, { ...CALM, episodes, standstill: hasMajority ? null : TWO_DOWN })
          ?.question,
    );
  };
  expect(questions(two)).toEqual(['Why do writes continue without n2?']);
  expect(questions([happened(1, 1, elected), died(5000, 1)])).toEqual(['Which node will take over from n1?']);
  const lost = { type: 'quorumLost', term: 2, active: [1], rule: 'E8' } as const;
  const without = ['Why are writes unavailable without n2?', 'Why are writes unavailable without n3?'];
  expect(questions([...two, died(9000, 3), happened(9300, 1, lost)], false)).toEqual(without);
  // Members of clusters elsewhere do not tell that they hear no majority.
  expect(questions([...two, died(9000, 3)], false)).toEqual(without);
});

test('steps are in order of time, and whoever asks again has one for each term', () => {
  const asked = (term: number) => {
    const words = { reason: 'heard nobody', rule: 'E2', logEnd: { index: 3, term: 2 } };
    return { type: 'electionStarted', term, preVote: true, ...words } as const;
  };
  const episodes = episodesOf([
    ...[happened(1, 1, elected), died(5000, 1)],
    ...[happened(5200, 2, asked(3)), happened(5400, 2, asked(3)), happened(5600, 2, asked(4))],
    ...[happened(5700, 3, { ...elected, term: 4, leaderId: 3, votes: [2, 3] }), happened(5800, 1, asked(4))],
  ]);
  const episode = episodes.findLast(({ kind }) => kind === 'election') as Episode;
  const steps = explain({ episode, item: null }, { ...CALM, episodes })?.steps.map(({ text }) => text);
  expect(steps?.slice(1)).toEqual([
    'Heard nobody, so n2 requested pre-votes 2 times for term 3. No node responded.',
    'Heard nobody, so n2 requested pre-votes for term 4. No node responded.',
    'n3 received a majority of the votes (n2 and n3) and became the leader of term 4.',
    'Heard nobody, so n1 requested pre-votes for term 4. No node responded.',
  ]);
});

test('a question that a slowed link holds back is not said to have had no answer', () => {
  const words = { reason: 'heard nobody', rule: 'E2', logEnd: { index: 3, term: 2 } };
  const asked = { type: 'electionStarted', term: 3, preVote: true, ...words } as const;
  const effect = { kind: 'delay', delayMs: 5000, jitterMs: 0 } as const;
  const links = [{ id: 'slow', peer: 1, direction: 'both', effect } as const];
  const { told } = cardOf('election', [
    happened(5000, 2, { type: 'faultsChanged', faults: { disk: [], links } }),
    died(5100, 1),
    happened(5200, 2, asked),
    happened(5700, 3, { ...elected, term: 4, leaderId: 3, votes: [2, 3] }),
  ]);
  expect(told).toContain('for term 3. No response arrived in time. Its links were slow.');
});

test('while a majority elects a leader, nobody says that it is gone', () => {
  const asked = { type: 'electionStarted', term: 3, preVote: true, rule: 'E2' } as const;
  const episodes = episodesOf([
    happened(1, 1, elected),
    died(5000, 1),
    happened(5200, 2, { ...asked, reason: 'heard nobody', logEnd: { index: 3, term: 2 } }),
  ]);
  const [outage, election] = ['outage', 'election'].map((kind) => {
    const episode = episodes.findLast((other) => other.kind === kind) as Episode;
    return explain({ episode, item: null }, { ...CALM, episodes });
  });
  expect(outage).toMatchObject({
    question: 'Which node will take over from n1?',
    answer: 'The remaining nodes are electing a new leader. Writes wait until the election ends.',
  });
  expect(election?.answer).toBe('n2 requested votes, but no node has responded yet.');
});

test('candidates of other programs are named, though nothing is told of their campaigns', () => {
  const role = { type: 'roleChanged', reason: '', rule: '', leaderId: 0 } as const;
  const episodes = episodesOf([
    happened(1, 1, { ...role, term: 2, from: 'follower', to: 'leader' }),
    happened(9000, 2, { ...role, term: 3, from: 'follower', to: 'candidate' }),
    happened(9500, 2, { ...role, term: 3, from: 'candidate', to: 'follower', leaderId: 1 }),
  ]);
  const episode = episodes.at(-1) as Episode;
  expect(headlineOf(episode).text).toBe('n2 requested votes without success. n1 remains the leader');
  expect(explain({ episode, item: null }, { ...CALM, episodes })).toMatchObject({
    question: 'Why did n2 not win an election?',
    answer: 'n2 requested votes, but too few were granted.',
  });
});

test('a pause is not told as the end of an earlier process', () => {
  const { exit } = killed(3);
  const items = (['paused', 'running'] as const).map(
    (state, id): FeedItem => ({
      ...{ id, at: START + 1550 * id, source: 'process', nodeId: 3 },
      process: processOf(3, { state, exit, at: START + 1550 * id }),
    }),
  );
  const episodes = episodesOf(items);
  const episode = episodes[0] as Episode;
  expect(headlineOf(episode).text).toBe('n3 was paused for 1.55 s');
  expect(explain({ episode, item: null }, { ...CALM, episodes })?.steps.map(({ text }) => text)).toEqual([
    expect.stringContaining('is paused'),
    expect.stringContaining('is running'),
  ]);
  const mark = (state: 'crashed' | 'paused' | 'starting') =>
    markStyle({
      at: START,
      kind: 'process',
      source: 'process',
      nodeId: 3,
      process: processOf(3, { state, exit }),
    });
  expect([mark('crashed'), mark('paused'), mark('starting')].map(({ shape }) => shape)).toEqual([
    'cross',
    'circle',
    'circle',
  ]);
});

test('one event is explained by its own facts', () => {
  const episodes = episodesOf(recordedFeed('leader-cut-off'));
  const items = episodes.flatMap((episode) => episode.items.map((item) => ({ episode, item })));
  const vote = items.find(
    ({ item }) => item.source === 'node' && item.event.type === 'voteCast' && !item.event.preVote,
  );
  expect(vote && explain(vote, { ...CALM, episodes })).toMatchObject({
    question: 'Why did n1 vote for n2?',
    answer: 'n2’s log ended with entry 775 of term 3, and n1’s ended with entry 774 of term 3.',
    steps: [{ rules: ['E3', 'E5'] }],
  });
});

test.each(RECORDED)('%s: nothing is left open in a sentence', (name) => {
  for (const { episode, question, answer, steps, otherwise, clients } of answers(name)) {
    const texts = [
      headlineOf(episode).text,
      question,
      answer,
      otherwise?.text,
      clients,
      ...steps.map(({ text }) => text),
    ];
    for (const text of texts)
      expect(text ?? 'none').not.toMatch(/undefined|null|NaN|n0\b|\[object|\.\.|: \.| {2}/);
    expect(question).toMatch(/^[A-Z].*\?$/);
    expect(steps.length).toBeGreaterThan(0);
  }
});

test('a follower is cut off, and then the leader dies: every card names both', () => {
  const faults: NodeFaults = {
    disk: [],
    links: [{ id: 'l', peer: 3, direction: 'both', effect: { kind: 'cut' } }],
  };
  const feed = [
    happened(5000, 2, { type: 'faultsChanged', faults }),
    died(20_000, 1),
    asks(20_100, 3, { term: 3, index: 9 }),
  ];
  const view = viewAfter(statusItem(2, { faults, at: START + 1 }), { type: 'process', process: killed(1) });
  for (const kind of ['fault', 'outage', 'election'] as const)
    expect(cardOf(kind, feed, view).answer).toContain('the network is partitioned');
  expect(cardOf('fault', feed, view).answer).toContain('No leader. n1 was killed');
  expect(cardOf('election', feed, view).told).toContain('n2: link with n3 cut');
});

test('each campaign is told with the log of its time', () => {
  const feed = [
    died(5000, 1),
    asks(5100, 2, { term: 3, index: 215 }),
    asks(9000, 2, { term: 4, index: 166 }),
  ];
  expect(cardOf('election', feed).told).toMatch(
    /term 3, with a log up to entry 215.*\n.*term 4, with a log up to entry 166/,
  );
});

test('a heartbeat that comes after its leader has stepped down brings no leader back', () => {
  const steppedDown = {
    type: 'roleChanged',
    term: 2,
    from: 'leader',
    to: 'follower',
    leaderId: 0,
    reason: 'heard nobody',
    rule: 'E8',
  } as const;
  const late = { type: 'leaderChanged', term: 2, leaderId: 1, rule: 'E4' } as const;
  expect(cardOf('election', [happened(5000, 1, steppedDown), happened(5500, 3, late)]).headline).toMatch(
    /^No leader/,
  );
});

test('an election keeps its winner, however much a minority asks before and after', () => {
  const inVain = (from: number) =>
    Array.from({ length: 200 }, (_, ms) => asks(from + ms, 2, { term: 3, index: 9 }));
  const won = [asks(6000, 3, { term: 3, index: 9 }), happened(6010, 3, { ...elected, term: 3, leaderId: 3 })];
  const feed = trimFeed([died(5000, 1), ...inVain(5100), ...won, ...inVain(7000)], 400);
  expect(feed.length).toBeLessThan(200);
  expect(cardOf('election', feed).told).toMatch(/n3 requested votes.*\nn3 received a majority/);
});

test('[E5] a voter with a longer log of an older term is not said to have nothing more', () => {
  const logs = { logEnd: { index: 48, term: 1 }, candidateLogEnd: { index: 40, term: 2 } };
  const vote = { type: 'voteCast', term: 3, candidate: 2, preVote: false, granted: true } as const;
  const voted = happened(5110, 3, { ...vote, ...logs, reason: '', rule: 'E3' });
  const { told } = cardOf('election', [died(5000, 1), asks(5100, 2, { term: 3, index: 40 }), voted]);
  expect(told).toContain(
    'its own log ends in term 1, and n2’s ends in term 2. The last term takes precedence',
  );
});

test('stale reads are a danger only where another led while the old leader was cut off', () => {
  const links = [2, 3].map(
    (peer) => ({ id: `${peer}`, peer, direction: 'both', effect: { kind: 'cut' } }) as const,
  );
  const faults = (at: number, some: typeof links) =>
    happened(at, 1, { type: 'faultsChanged', faults: { disk: [], links: some } });
  const cutOff = [
    faults(5000, links),
    happened(6000, 1, { type: 'quorumLost', term: 2, active: [1], rule: 'E8' }),
  ];
  const wonAt = (at: number) =>
    cardOf('fault', [...cutOff, faults(9000, []), happened(at, 2, { ...elected, term: 3, leaderId: 2 })]);
  expect(wonAt(6500).otherwise?.title).toBe('If n1 had kept serving clients');
  expect(wonAt(9500).otherwise).toBeNull();
  expect(cardOf('election', [...cutOff, died(7000, 1)]).headline).toContain(
    'lost contact with all followers',
  );
});

test('[E12] who was told yes by a majority and did not stand says why', () => {
  const { answer, steps, otherwise } = election('asked-at-once');
  expect(answer).toBe(
    'Both campaigned at the same time, and n3 yielded to n1: n1 had entry 9,503, which n3 lacked.',
  );
  const [n3, n7] = ['n3', 'n7'].map((name) => steps.find(({ text }) => text.includes(`${name} requested`)));
  expect(n3?.text).toMatch(
    /n3 stopped campaigning before it had a majority: n1 was also campaigning and had priority.$/,
  );
  expect(n3?.rules).toContain('E12');
  expect(n7?.text).toMatch(
    /rejected the request: the voter had already reached term 11.*it received term 11 from n1.$/,
  );
  expect(otherwise?.title).toBe('If n3 had continued and won');
});

test('a refusal that has nothing to do with the logs does not speak of them', () => {
  const episodes = episodesOf(recordedFeed('asked-at-once'));
  const episode = episodes.find(({ kind }) => kind === 'election') as Episode;
  const item = episode.items.find(
    (each) =>
      each.source === 'node' && each.event.type === 'voteCast' && each.event.reason.includes('not new'),
  );
  expect(explain({ episode, item: item ?? null }, { ...CALM, episodes })?.answer).toBe(
    'The voter had already reached term 11.',
  );
});

test('where disks lied, no card says that what is gone was never acknowledged', () => {
  const episodes = episodesOf(recordedFeed('disks-lie'));
  const won = episodes.find(({ kind }) => kind === 'election') as Episode;
  const broken = { rule: 'committedEntryLost', message: 'entry 4 is gone', from: 0, to: (won.to ?? 0) + 300 };
  const [fault, , elected] = episodes.map((episode) =>
    explain({ episode, item: null }, { ...CALM, episodes, broken }),
  );
  const lies = 'fsync had succeeded without writing on n1, n2 and n3';
  expect(elected?.steps.slice(-2).map(({ text }) => text)).toEqual([
    `n2 learned of the new leader and discarded entry 4, which n3 did not have. A client may have received an acknowledgement for it: ${lies}.`,
    `Safety violation: entry 4 is gone. Raft’s guarantees depend on a working fsync, and ${lies}.`,
  ]);
  expect(fault?.answer).toMatch(/until a power cut.*A safety violation followed: entry 4 is gone.$/);
});

test('a campaign that was refused is over, whatever happens to its candidate later', () => {
  const feed = recordedFeed('asked-in-vain');
  const [before] = episodesOf(feed).filter(({ kind }) => kind === 'election');
  const follows = feed.findLast(
    (item) => item.source === 'node' && item.event.type === 'leaderChanged',
  ) as FeedItem;
  const [after] = episodesOf([...feed, { ...follows, id: 9999, at: follows.at + 30_000 }]).filter(
    ({ kind }) => kind === 'election',
  );
  expect(after?.to).toBe(before?.to);
});

test('who was refused lost by that, not by giving way; who has no vote was no rival', () => {
  const logEnd = { index: 9, term: 1 };
  const why = { reason: '', logEnd, candidateLogEnd: logEnd, term: 3, preVote: true };
  const asked = (at: number, nodeId: number) =>
    happened(at, nodeId, { ...why, type: 'electionStarted', rule: 'E2' });
  const answered = (at: number, [voter, candidate]: [number, number], rule: string) =>
    happened(at, voter, { ...why, type: 'voteCast', candidate, granted: rule === 'E6', rule });
  const role = { type: 'roleChanged', term: 1, leaderId: 0, reason: '' } as const;
  const won = happened(5300, 2, {
    ...role,
    from: 'candidate',
    to: 'leader',
    term: 3,
    leaderId: 2,
    rule: 'E4',
  });
  const gaveWay = happened(5211, 3, {
    ...role,
    from: 'preCandidate',
    to: 'follower',
    rule: 'E12',
    cause: { code: 'yielded', to: 2 },
  });
  const refused = [asked(5100, 3), answered(5110, [2, 3], 'E7')];
  const winning = [asked(5200, 2), answered(5205, [4, 2], 'E14'), answered(5210, [3, 2], 'E6')];
  expect(cardOf('election', [died(5000, 1), ...refused, ...winning, gaveWay, won]).answer).toMatch(
    /n3 campaigned first, but n2 rejected/,
  );
  const answerAfter = (...items: FeedItem[]) => cardOf('election', [died(5000, 1), ...items, won]).answer;
  expect(answerAfter(asked(5100, 3), ...winning)).toMatch(
    /^Both logs were equally up to date. n3 campaigned first, but n2 reached a voter first/,
  );
  const shorter = { ...why, logEnd: { index: 8, term: 1 } };
  expect(
    answerAfter(
      happened(5100, 3, { ...shorter, type: 'electionStarted', rule: 'E2' }),
      answered(5110, [2, 3], 'E7'),
      asked(5200, 2),
      happened(5210, 3, { ...shorter, type: 'voteCast', candidate: 2, granted: true, rule: 'E6' }),
    ),
  ).toMatch(/^n2 had entry 9, which n3 lacked\. However, n2 rejected n3 for another reason/);
  // With what n4 has lost, the entry may have been on a majority.
  const voted = happened(5210, 3, { ...shorter, type: 'voteCast', candidate: 2, granted: true, rule: 'E6' });
  const empty = { ...why, logEnd: { index: 0, term: 0 }, type: 'voteCast', candidate: 2 } as const;
  const wiped = happened(5205, 4, { ...empty, granted: false, rule: 'E14' });
  const elected = happened(5300, 2, {
    type: 'leaderElected',
    term: 3,
    leaderId: 2,
    votes: [2, 3],
    rule: 'E4',
    firstIndex: 10,
  });
  expect(
    cardOf('election', [died(5000, 1), asked(5200, 2), wiped, voted, won, elected]).otherwise?.text,
  ).toContain('a client may have received an acknowledgement');
  const { question, answer } = cardOf('election', [died(5000, 1), ...winning, won]);
  expect(question).toBe('Why is n2 the leader, and not n3?');
  expect(answer).toContain('n4 had lost entries and could not vote or be elected');
});

test('[E10] a hand-over that fails is no campaign, and one that comes late is no race', () => {
  const before = happened(0, 1, { ...elected, term: 13 });
  const episodes = episodesOf([before, ...recordedFeed('handed-over-late')]);
  const [failed, late] = episodes.filter(({ kind }) => kind === 'election').slice(1) as [Episode, Episode];
  expect(headlineOf(failed).text).toBe('n1 failed to transfer leadership to n2 and remains the leader');
  const [kept, taken] = [failed, late].map((episode) =>
    explain({ episode, item: null }, { ...CALM, episodes }),
  );
  expect(kept).toMatchObject({
    question: 'Why is n1 still the leader?',
    answer: expect.stringMatching(/^n2 did not take over/),
  });
  expect(taken).toMatchObject({
    answer: expect.stringMatching(/^The leader transferred leadership/),
    otherwise: null,
  });
});

test('a leader that was back before anybody missed it has no part in the next election', () => {
  const elections = answers('paused-briefly').filter(({ episode }) => episode.kind === 'election');
  expect(elections.slice(1).map(({ episode }) => [headlineOf(episode).text, episode.cause?.kind])).toEqual([
    ['n1 was not replaced and remains the leader', 'outage'],
    ['n1 was not replaced and remains the leader', 'outage'],
    [
      'n2 elected leader (term 2). n1 transferred leadership to n2: disk stalled. Writable again after 192 ms',
      'fault',
    ],
  ]);
});

test('a leader that was paused is not said to have been lost by its later death', () => {
  const process = { ...processOf(1), state: 'paused', at: 15_000 } as const;
  const paused: FeedItem = { id: 5000, at: process.at, source: 'process', nodeId: 1, process };
  const feed = [paused, asks(6200, 2, { term: 3, index: 9 }), died(8000, 1)];
  expect(cardOf('election', feed).headline).toBe('No leader. n1 was paused');
});

test('a fault that comes on top of another tells only of itself', () => {
  const disk = [{ id: 'slow', operations: ['sync'], effect: { kind: 'delay', delayMs: 700 } }] as const;
  const links = [{ id: 'cut', peer: 3, direction: 'both', effect: { kind: 'cut' } }] as const;
  const feed = [
    happened(5000, 2, { type: 'faultsChanged', faults: { disk, links: [] } }),
    happened(9000, 2, { type: 'faultsChanged', faults: { disk, links } }),
  ];
  expect(cardOf('fault', feed)).toMatchObject({
    headline: 'n2: link with n3 cut',
    question: 'What was the effect of the fault on n2’s links?',
  });
});

test('on a slow link an answer belongs to the question that had arrived, and the card says what took the time', () => {
  const { answer, steps } =
    answers('slow-election').findLast(({ episode }) => episode.kind === 'election') ?? {};
  expect(answer).toBe(
    'In term 2 a majority voted for n1, but no win was recorded. In a later term, n1 was the first to collect a majority.',
  );
  const told = steps?.map(({ text }) => text).join('\n') ?? '';
  const waits = [...told.matchAll(/processed by [^.]* (\d+) ms later/g)].map(([, ms]) => Number(ms));
  expect(waits).not.toEqual([]);
  expect(Math.min(...waits)).toBeGreaterThanOrEqual(400);
  expect(told).not.toContain('No node responded');
  expect(told).toContain('n1 timed out: a slow link delayed the request and the response by 800 ms.');
});

test('a leader that is cut off link by link: each cut has its own time, and the election has its votes', () => {
  const [first, ...others] = answers('cut-off-by-steps');
  const [second, won] = ['fault', 'election'].map((kind) =>
    others.find(({ episode }) => episode.kind === kind),
  );
  expect(first?.episode.kind).toBe('fault');
  expect(second?.steps[0]?.text).toMatch(/^Active faults/);
  expect(second && headlineOf(second.episode).text).toBe('n1: link with n3 cut. Ended after 4.62 s');
  expect(won?.episode.cause).toBe(second?.episode);
  expect(won?.steps.map(({ text }) => text).join()).toMatch(/n2 requested votes in term 3.*n3 voted for it/);
});

test('who was cut off is no rival, though it is refused when the links are back', () => {
  const cards = answers('healed-after-election');
  expect(cards.map(({ episode }) => episode.kind).slice(0, 3)).toEqual(['fault', 'outage', 'election']);
  expect(election('healed-after-election')).toMatchObject({
    question: 'Why is n2 the leader, and not n3?',
    answer:
      'Both logs were equally up to date. n2 campaigned, and n3 did not. n1 was partitioned from every node that voted.',
  });
  expect(cards[0] && headlineOf(cards[0].episode).text).toMatch(/^Partition: n1 \| n2, n3, n4, n5/);
});

test('the time that a candidate waits for its disk is not laid to its voter', () => {
  const told = election('slow-candidate')
    .steps.map(({ text }) => text)
    .join(' ');
  expect(told).toContain('The request was processed by n3 460 ms later. The cause of the delay is unknown.');
});

test('a refusal after the winner had begun its term is not why the rival lost', () => {
  expect(election('refused-afterwards').answer).toMatch(
    /^Both campaigned at the same time, and n2 yielded to n1/,
  );
});

test('full disks that kept an election from beginning are named on its card, and it on theirs', () => {
  const cards = answers('disks-full');
  const last = cards.findLast(({ episode }) => episode.kind === 'election');
  expect(last?.answer).toContain('n1’s and n2’s disks were full');
  const faults = cards.filter(({ episode }) => episode.kind === 'fault');
  expect(faults.map(({ answer }) => answer?.includes('n1 elected leader (term 2)'))).toEqual([true, true]);
});

test('a voter whose disk is full is not said to be one that could have led', () => {
  const feed = recordedFeed('leader-killed');
  const lastOf = (items: readonly FeedItem[]) => {
    const episodes = episodesOf(items);
    const episode = episodes.findLast(({ kind }) => kind === 'election') as Episode;
    return explain({ episode, item: null }, { ...CALM, episodes });
  };
  const nodeId = Number(/and not n(\d)/.exec(lastOf(feed)?.question ?? '')?.[1]);
  const event = { type: 'alarmRaised', alarm: 'noSpace', message: '' } as const;
  const card = lastOf([{ id: -1, at: 0, source: 'node', nodeId, event }, ...feed]);
  expect(card).toMatchObject({
    answer: expect.stringContaining(`n${nodeId}’s disk was full`),
    otherwise: null,
  });
});
