import { expect, test } from 'vitest';
import { namedDiskFault } from '../../../../engine/protocol/control/faults.ts';
import { incidentStatus } from '../../../../src/analysis/incident/status.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { replayStripOf } from '../../../../src/renderer/features/results/strip-content.ts';
import { healthOf } from '../../../../src/renderer/model/cluster/health.ts';
import { headlineOf } from '../../../../src/renderer/model/text/episodes.ts';
import {
  failoverOf,
  killed,
  processOf,
  progressOf,
  START,
  statusItem,
  viewAfter,
} from '../../renderer/sample-view.ts';

const verdict = {
  availability: { kind: 'gap', totalMs: 184, count: 1 },
  loss: { kind: 'checked', acknowledged: 90, lost: 0 },
};
const old = (fields: object) => ({
  id: 1,
  startedAt: START,
  endedAt: null,
  faults: [{ kind: 'disk', nodeId: 2, at: START, endedAt: null, fault: { effect: { kind: 'delay' } } }],
  observations: [],
  verdict,
  ...fields,
});
const play = (frame: object, ...lines: object[]) => {
  const rows = [
    { tape: 1, nodes: ['1', '2', '3'], startedAt: START },
    { t: 0, frame: { ...viewAfter(), ...frame } },
    ...lines,
  ];
  return new Playback(readTape(rows.map((row) => JSON.stringify(row)).join('\n')));
};

test('damage that an incident lists belongs to its node until the incident omits it', () => {
  const damage = (state: string) => old({ damage: [{ nodeId: 2, index: 7, state }] });
  const playback = play(
    { faultResult: damage('undetected') },
    { t: 10, n: '2', nodeProcess: processOf(2, { state: 'starting' }) },
    { t: 20, faultResult: { faultResult: damage('repairing') } },
    { t: 30, faultResult: { faultResult: old({ damage: [] }) } },
  );
  const states = [0, 10, 20, 30].map((ms) => playback.viewAt(START + ms).nodes[1].process.damage);
  expect(states).toEqual([
    ...[false, false, true].map((isDetected) => ({ cause: 'corruption', index: 7, isDetected })),
    undefined,
  ]);
});

test.each(['frame', 'line'])(
  'an old incident in a %s keeps its verdicts, its need for writes and the cause of an exit',
  (place) => {
    const observations = [{ kind: 'exited', nodeId: 3, at: START, cause: 'unusableData', code: 66 }];
    const faultResult = old({ needsWrites: true, observations });
    const playback =
      place === 'frame' ? play({ faultResult }) : play({}, { t: 1, faultResult: { faultResult } });
    expect(incidentStatus(playback.viewAt(START + 1))).toMatchObject({
      verdict,
      needsWrites: true,
      observations: [{ cause: 'dataLost' }],
    });
  },
);

test('an old failover names the new leader from its win on, before a write is acknowledged', () => {
  const open = { toLeader: null, toTerm: null, gapMs: null };
  const failover = failoverOf({ ...open, lastAcknowledgedAt: START, firstAcknowledgedAt: null });
  const won = { type: 'roleChanged', from: 'candidate', to: 'leader', term: 5, leaderId: 2, rule: 'E4' };
  const playback = play(
    {},
    { t: 10, n: '1', nodeProcess: killed(1, START + 10) },
    { t: 20, failover: { failover } },
    { t: 30, n: '2', sequence: 99, event: won },
  );
  const headlineAt = (ms: number) => replayStripOf(playback.viewAt(START + ms), START + ms).headline;
  expect(headlineAt(25)).toContain('There is no new leader yet');
  expect(headlineAt(30)).toContain('n2 took over');
});

test.each(['frame', 'line'])('a finished lesson in a %s is graded from its transcript', (place) => {
  const summaryOf = (...choices: (number | null)[]) => {
    const lines = choices.map((chosen) => ({
      kind: 'question',
      ask: '?',
      options: ['a', 'b'],
      chosen,
      answer: { option: 1 },
    }));
    const lesson = { at: START, lines, ended: { held: true, why: null } };
    const playback = place === 'frame' ? play({ lesson }) : play({}, { t: 1, lesson: { lesson } });
    return playback.viewAt(START + 1).lesson.summary;
  };
  expect(summaryOf(1, 0, null).answers.map(({ result }) => result)).toEqual([
    'correct',
    'wrong',
    'unanswered',
  ]);
  expect(summaryOf(null)).toBeUndefined();
});

test('a sample gains the metrics that it lacks', () => {
  const playback = play({ samples: [{ at: START }] }, { t: 1, sample: { sample: { at: START + 1 } } });
  expect(playback.viewAt(playback.to).samples).toMatchObject([{ sync: [] }, { sync: [] }]);
});

const statusLine = (t: number, nodeId: number, changes: object = {}) => ({
  t,
  n: String(nodeId),
  status: statusItem(nodeId, { ...changes, at: START + t }).status,
});
const leading = (recentActive: boolean) => ({
  raft: { role: 'leader', progress: [progressOf(2), progressOf(3, { recentActive })] },
});
const orphaned = { raft: { leaderId: 0 }, alarms: ['noQuorum'] };

test.each([
  ['Degraded: n3 is unresponsive', [statusLine(6000, 1, leading(false))]],
  ['Healthy', [statusLine(300, 1, leading(false))]],
  ['Healthy', [statusLine(6000, 1, leading(true))]],
  ['Healthy', [statusLine(6000, 1, leading(false)), statusLine(6100, 3)]],
  ['Degraded: n3 has no leader', [statusLine(300, 3, orphaned)]],
])('without recorded silences, the health is "%s"', (words, lines) => {
  const playback = play({}, ...lines);
  expect(healthOf(playback.viewAt(playback.to)).words).toBe(words);
});

test('a leader that a follower misses is silent since its last status', () => {
  const playback = play({}, statusLine(10, 1, leading(true)), statusLine(6000, 3, orphaned));
  const silences = playback.viewAt(playback.to).nodes.map(({ process }) => process.silentSince);
  expect(silences).toEqual([START + 10, undefined, undefined]);
});

const failoverLine = (t: number, changes = {}) => ({ t, failover: { failover: failoverOf(changes) } });
const done = { stage: 'done', failoverId: 1, acknowledged: 214, lost: 2 };
const shown = (playback: Playback, at = playback.to) =>
  replayStripOf(playback.viewAt(at), at).figures.map(({ label, value }) => `${label} ${value}`);
const OUTAGE = 'Writes unavailable for 184 ms';
const LOST = 'Acknowledged writes lost';

test.each([
  ['alone', {}, [failoverLine(190)], [OUTAGE, `${LOST} Not checked`]],
  [
    'with the count of Kill leader',
    {},
    [failoverLine(190), { t: 1300, experiment: { experiment: done } }],
    [OUTAGE, `${LOST} 2 of 214`],
  ],
  [
    'before its leader exits',
    {},
    [failoverLine(190), { t: 400, n: '1', nodeProcess: { ...killed(1), at: START + 400 } }],
    [OUTAGE, `${LOST} Not checked`],
  ],
  ['in a frame', { failovers: [failoverOf()], experiment: done }, [], [OUTAGE, `${LOST} 2 of 214`]],
  [
    'without writes',
    { outages: [] },
    [failoverLine(190)],
    ['Without a leader for ≤ 184 ms', `${LOST} Not checked`],
  ],
  [
    'after an earlier incident',
    { faultResult: old({ endedAt: START - 9000 }) },
    [failoverLine(190, { gapMs: 50 })],
    ['Writes unavailable for 50.0 ms', `${LOST} Not checked`],
  ],
])('a failover %s has a result', (_, frame, lines, figures) => {
  expect(shown(play(frame, ...lines))).toEqual(figures);
});

test('a failover keeps the recorded verdicts of its incident, and does not return after it', () => {
  const playback = play(
    { faultResult: old({ faults: [{ kind: 'kill', nodeId: 3, at: START, endedAt: null }] }) },
    failoverLine(190, { gapMs: 50 }),
    { t: 300, faultResult: { faultResult: null } },
    failoverLine(500, { gapMs: 60 }),
  );
  expect([shown(playback, START + 200), shown(playback)]).toEqual([[OUTAGE, `${LOST} 0 of 90`], []]);
});

const cuts = (t: number, n: number, ...peers: number[]) => {
  const links = peers.map((peer) => ({
    id: `cut-n${peer}`,
    peer,
    direction: 'both',
    effect: { kind: 'cut' },
  }));
  return { t, n: String(n), sequence: t, event: { type: 'faultsChanged', faults: { disk: [], links } } };
};
const partition = (t: number, ...groups: number[][]) => ({ t, partitionBegun: { at: START + t, groups } });
const disk = (t: number, ...faults: object[]) => ({
  t,
  n: '1',
  sequence: t,
  event: { type: 'faultsChanged', faults: { disk: faults, links: [] } },
});

test.each([
  [
    'a partition whose cuts are slow, and a later cut of one of its links',
    [partition(1, [3], [1, 2]), cuts(2, 3, 1), cuts(2000, 3, 1, 2), cuts(3002, 3), cuts(9000, 2, 3)],
    ['n3 partitioned from n1 and n2. Ended after 3.00 s', 'n2: link with n3 cut'],
  ],
  [
    'a partition that replaces another one and keeps one of its cuts',
    [
      ...[partition(1, [1], [2, 3]), cuts(2, 1, 2, 3), partition(5000, [2], [1, 3]), cuts(5001, 2, 1)],
      ...[{ t: 5001, n: '2', action: 'Link n2 – n1 cut' }, cuts(5002, 2, 1, 3), cuts(5002, 1, 2)],
    ],
    ['n1 partitioned from n2 and n3. Ended after 5.00 s', 'n2 partitioned from n1 and n3'],
  ],
  [
    'a disk fault that was removed before it struck',
    [
      disk(1, namedDiskFault('torn-write')),
      disk(2001),
      { t: 2002, n: '1', action: 'Removed all faults from n1' },
    ],
    [expect.stringMatching(/Removed after 2.00 s$/)],
  ],
])('infers the actions of %s', (_name, lines, rows) => {
  const playback = play({}, ...lines);
  const episodes = episodesOf(playback.viewAt(playback.to).feed).filter(({ kind }) => kind === 'fault');
  expect(episodes.map((episode) => headlineOf(episode).text)).toEqual(rows);
});
