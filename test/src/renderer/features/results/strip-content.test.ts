// @vitest-environment node
import { expect, test } from 'vitest';
import { namedDiskFault } from '../../../../../engine/protocol/control/faults.ts';
import { conclude } from '../../../../../src/analysis/incident/conclusion.ts';
import { Incident } from '../../../../../src/analysis/incident/incident.ts';
import { replayStripOf, stripOf } from '../../../../../src/renderer/features/results/strip-content.ts';
import { cardContent } from '../../../../../src/renderer/features/topology/card-content.ts';
import { healthOf } from '../../../../../src/renderer/model/cluster/health.ts';
import { quorumOf } from '../../../../../src/renderer/model/cluster/partition-sides.ts';
import { killLeaderRefusal } from '../../../../../src/shared/failover-experiment.ts';
import {
  failoverOf,
  killed,
  processOf,
  progressOf,
  START,
  statusItem,
  viewAfter as viewOf,
} from '../../sample-view.ts';

/** Concludes the measurements of the incident, as the reducer does. */
function viewAfter(...items) {
  const view = viewOf(...items);
  return view.faultResult ? { ...view, faultResult: conclude(view.faultResult, view) } : view;
}

const verdict = (lost: number) => ({
  availability: { kind: 'gap', totalMs: 184, count: 1 },
  loss: { kind: 'checked', acknowledged: 90, lost, at: START },
});
const incident = (changes = {}) => ({
  type: 'faultResult',
  faultResult: {
    id: 1,
    startedAt: START,
    endedAt: START,
    faults: [{ kind: 'kill', nodeId: 2, at: START, wasLeader: true, endedAt: START }],
    observations: [],
    verdict: verdict(0),
    ...changes,
  },
});
const node = (nodeId: number, changes: object) => ({ type: 'process', process: processOf(nodeId, changes) });
const damaged = (nodeId: number, cause = 'bitFlip', isDetected = false) =>
  node(nodeId, { damage: { cause, isDetected } });
const unusable = (nodeId: number) => node(nodeId, { state: 'crashed', exit: { code: 2, signal: null } });
const lostEntries = (nodeId: number) =>
  statusItem(nodeId, { raft: { role: 'follower', leaderId: 0 }, alarms: ['refetching'] });
const lossyLink = statusItem(2, {
  faults: {
    disk: [],
    links: [{ id: 'loss', peer: 3, direction: 'both', effect: { kind: 'loss', probability: 1 } }],
  },
});
const dataLoss = { type: 'dataLoss', dataLoss: { at: START, writes: null, finding: 'entry 7 was lost' } };

const place = { file: 'segment-000000000001.log', offsetBytes: 300 };
const faultOn2 = (fault: object) =>
  incident({ faults: [{ nodeId: 2, at: START, endedAt: START, ...fault }] });

test.each([
  ['a kill', incident(), null],
  ['a corruption', faultOn2({ kind: 'corrupt', index: 4, place }), { kind: 'around', place }],
  ['an active fault', faultOn2({ kind: 'powerCut', lastIndex: 7, endedAt: null }), { kind: 'newest' }],
  ['a past fault', faultOn2({ kind: 'powerCut', lastIndex: 7 }), { kind: 'index', index: 7 }],
  ['earlier damage', node(2, { damage: { cause: 'corruption', index: 4 } }), { kind: 'index', index: 4 }],
])('the link to the disk after %s', (_, item, anchor) => {
  expect(stripOf(viewAfter(item)).onDisk).toEqual(anchor && { nodeId: 2, anchor });
});

test.each([
  ['a healthy cluster', [], []],
  ['one damaged node', [damaged(2)], ['Restart n2']],
  ['a damaged majority', [damaged(2), damaged(3)], ['Heal all']],
  ['damage while another node is down', [damaged(2), node(3, killed(3))], ['Heal all']],
  ['a repair in progress', [damaged(2, 'corruption', true)], []],
  ['a diverged log', [damaged(2, 'diverged', true)], ['Heal all']],
  ['a majority that lost entries', [lostEntries(1), lostEntries(2)], ['Repair', 'Start over']],
  ['a node that cannot start', [unusable(2)], ['Restart n2', 'Wipe n2']],
  ['a majority that cannot start', [unusable(2), unusable(3)], ['Heal all', 'Start over']],
  ['a lossy link', [lossyLink], ['Heal']],
  ['a loss', [dataLoss], ['Dismiss']],
  [
    'a fault that needs writes',
    [
      incident({
        endedAt: null,
        faults: [
          {
            kind: 'disk',
            nodeId: 2,
            at: START,
            endedAt: null,
            awaits: 'write',
            fault: namedDiskFault('sync-delay'),
          },
        ],
      }),
    ],
    ['Start the load'],
  ],
])('the next step for %s', (_, items, labels) => {
  expect(stripOf(viewAfter(...items)).remedies.map(({ label }) => label)).toEqual(labels);
});

test.each([
  ['ENOSPC: no space left on device', 'Disk full'],
  ['listen EADDRINUSE', 'Start failed'],
])('the card of a node that cannot start after "%s" reads %s', (reason, cause) => {
  const view = viewAfter(node(2, { state: 'crashed', exit: { code: 2, signal: null, reason } }));
  expect(cardContent(view, view.nodes[1]).cause).toBe(cause);
});

test('a side is named after its voters that are up', () => {
  expect(quorumOf(viewAfter(node(3, killed(3))), [2, 3])).toMatchObject({ name: 'Minority', up: 1 });
});

test('nothing is green after the loss of another client’s writes', () => {
  const view = viewAfter(incident(), dataLoss);
  expect(healthOf(view)).toEqual({ level: 'bad', words: 'Data loss' });
  expect(stripOf(view)).toMatchObject({
    tone: 'loss',
    warning: 'Entry 7 was lost',
    figures: [{}, { value: 'Unknown', tone: 'bad' }],
  });
});

test('a loss is shown even if its incident was dismissed', () => {
  const view = viewAfter(incident());
  const { key } = stripOf(view);
  expect(stripOf(view, key).kind).toBe('advice');
  expect(stripOf(viewAfter(incident({ verdict: verdict(12) })), key).headline).toBe(
    'Data loss: 12 acknowledged writes are gone',
  );
});

test('damage is shown without an incident', () => {
  const view = viewAfter(damaged(2));
  expect(healthOf(view).words).toBe('Degraded: n2 has a damaged file');
  expect(stripOf(view)).toMatchObject({ tone: 'warn', story: [expect.stringContaining('not detected')] });
});

test('a later election keeps the result of a kill', () => {
  const failover = failoverOf({ lastAcknowledgedAt: START + 9000, firstAcknowledgedAt: START + 9184 });
  expect(stripOf(viewAfter(incident(), { type: 'failover', failover }))).toMatchObject({
    kind: 'fault',
    tone: 'good',
  });
});

test('a later shutdown without a reported transfer, as of etcd, ends the result of a kill', () => {
  const at = START + 9000;
  const stopped = node(1, { state: 'stopped', at, exit: { code: 0, signal: null, reason: '', at } });
  expect(stripOf(viewAfter(incident(), stopped)).figures).toEqual([]);
});

const stoppedTest = (killedAt?: number) => ({
  type: 'experiment',
  experiment: { stage: 'stopped', why: 'You stopped it.', at: START + 50, killedAt },
});

test.each([
  ['an earlier finished fault', incident(), undefined, []],
  ['an earlier active fault', incident({ endedAt: null }), undefined, []],
  ['the kill of its previous round', incident(), START + 10, []],
  ['its own kill', incident({ endedAt: null }), START, ['184 ms', '0 of 90']],
  ['its own kill and the recovery', incident(), START, ['184 ms', '0 of 90']],
])('a test that is aborted after %s shows only its own figures', (_, item, killedAt, values) => {
  const view = viewAfter(item, stoppedTest(killedAt));
  const { abortReason, figures } = stripOf(view);
  expect([abortReason, figures.map(({ value }) => value)]).toEqual(['You stopped it.', values]);
  expect(stripOf(view, null, START + 10_050)).toMatchObject({ abortReason: null, figures: [{}, {}] });
});

const seen = (kind: string, nodeId: number, fields = {}) => ({ kind, nodeId, at: START, ...fields });
const KILL = seen('kill', 2, { wasLeader: true });
const PARTITION = seen('partition', 2, { groups: [[1, 3], [2]] });
const CORRUPT = seen('corrupt', 2, { index: 4242 });
const FULL = seen('disk', 3, { fault: { operations: ['write'], effect: { kind: 'error', code: 'ENOSPC' } } });
const WON = seen('leaderElected', 1, { term: 4 });
const BACK = [seen('restarted', 2), seen('caughtUp', 2)];
const lasting = (faults: object[], changes = {}) =>
  incident({ endedAt: null, faults: faults.map((fault) => ({ endedAt: null, ...fault })), ...changes });
const ended = (faults: object[], ...observations: object[]) => incident({ faults, observations });
const n1As = (role: string) => statusItem(1, { raft: { role, leaderId: 0 } });

test.each([
  ['Leader n2 was killed. There is no new leader yet.', false, [n1As('follower'), lasting([KILL])]],
  ['Leader n2 was killed. n1 is asking for votes.', false, [n1As('preCandidate'), lasting([KILL])]],
  [
    'n3 was killed. n1 took over from n2.',
    true,
    [lasting([{ ...KILL, endedAt: START }, seen('kill', 3)], { observations: [WON] })],
  ],
  [
    'n2 is partitioned. n2 was killed. n1 is the leader.',
    true,
    [lasting([PARTITION, seen('kill', 2, { at: START + 8000 })], { observations: [WON] })],
  ],
  ['Leader n2 was killed. n1 took over.', true, [lasting([KILL], { observations: [WON] })]],
  [
    'Leader n2 was killed. n1 took over. n2 is rejoining.',
    false,
    [incident({ endedAt: null, observations: [WON, BACK[0]] })],
  ],
  ['Leader n2 was killed. n1 took over. n2 is back and has caught up.', true, [ended([KILL], WON, ...BACK)]],
  [
    'n2 was stopped. The leader did not change. n2 is back and has caught up.',
    true,
    [ended([seen('stop', 2)], ...BACK)],
  ],
  ['n2 is partitioned. n1 leads the majority.', true, [lasting([PARTITION])]],
  [
    'Leader n2 had a full disk. n1 took over. n2 is back and has caught up.',
    true,
    [ended([{ ...FULL, nodeId: 2, wasLeader: true }], WON, ...BACK)],
  ],
  [
    'n2 was partitioned. n2 left the cluster. No election was needed.',
    true,
    [ended([PARTITION], seen('left', 2))],
  ],
  [
    'n2 was partitioned. The network has healed. n2 discarded 4 uncommitted entries.',
    true,
    [ended([PARTITION], seen('truncated', 2, { entries: 4 }))],
  ],
  [
    "Entry 4,242 is corrupt on n2's disk. n2 has not read it yet.",
    true,
    [lasting([CORRUPT]), node(2, { damage: { cause: 'corruption', index: 4242, isDetected: false } })],
  ],
  [
    "Entry 4,242 was corrupt on n2's disk. n2 detected the damage and restored entries 4,242–4,612.",
    true,
    [
      ended(
        [CORRUPT],
        seen('damageDetected', 2, { index: 4242 }),
        seen('repaired', 2, { from: 4242, to: 4612 }),
      ),
    ],
  ],
  [
    "Entry 4,242 was corrupt on n2's disk. A snapshot covers the damage on n2.",
    true,
    [ended([{ ...CORRUPT, outlook: 'covered' }])],
  ],
  ['n2 is partitioned. n3 has a full disk. n1 is still the leader.', true, [lasting([PARTITION, FULL])]],
  [
    "Entry 4,242 is corrupt on n2's disk. n2 is partitioned. n3 has a full disk. n1 is still the leader.",
    true,
    [lasting([CORRUPT, PARTITION, FULL])],
  ],
  [
    'n2, n3, n4 and n5 were killed. n1 is still the leader.',
    true,
    [lasting([2, 3, 4, 5].map((nodeId) => seen('kill', nodeId)))],
  ],
  [
    'The network is partitioned into n1 | n2 | n3. n1 leads the majority.',
    true,
    [lasting([{ ...PARTITION, groups: [[1], [2], [3]] }])],
  ],
  [
    'n2 was killed. n3 had a full disk. All faults have ended. n2 is back and has caught up.',
    true,
    [ended([KILL, FULL], ...BACK)],
  ],
])('the line "%s" is announced: %s', (line, isAnnounced, items) => {
  const { headline, announcement } = stripOf(viewAfter(...items));
  expect(headline).toBe(line);
  expect(announcement !== null).toBe(isAnnounced);
});

test('a link that loses every message must be healed before the leader is killed', () => {
  expect(killLeaderRefusal(viewAfter(lossyLink))).toMatch(/, heal the network\.$/);
});

test('a slow disk that raises the alarm does not block writes', () => {
  const disk = [{ id: 'slow', operations: ['sync'], effect: { kind: 'delay', delayMs: 2000 } }];
  const slow = [2, 3].map((id) => statusItem(id, { alarms: ['diskHung'], faults: { disk, links: [] } }));
  expect(stripOf(viewAfter(...slow)).warning).toBeNull();
});

test('a card counts the entries that a node lacks, not the commits that it missed', () => {
  const view = viewAfter(
    statusItem(2, { raft: { commitIndex: 100 } }),
    node(2, killed(2)),
    statusItem(1, { raft: { role: 'leader', lastIndex: 121, progress: [progressOf(2, { matchIndex: 0 })] } }),
  );
  expect(cardContent(view, view.nodes[1]).metrics[1].value).toBe('1');
});

test('an open outage continues the total and is not shown as recovered', () => {
  const availability = { kind: 'unavailable', since: START, earlierMs: 500 };
  const view = viewAfter(incident({ verdict: { ...verdict(0), availability } }));
  expect(stripOf(view, null, START + 200)).toMatchObject({
    tone: 'warn',
    figures: [{ value: '700 ms' }, {}],
  });
});

const killLeaderAt = (stage: string) => ({
  type: 'experiment',
  experiment: { stage, victim: 2, acknowledged: 20 },
});

test.each(['electing', 'checking'])(
  'Kill leader keeps its verdicts if the killed node catches up in the stage "%s"',
  (stage) => {
    expect(stripOf(viewAfter(killLeaderAt(stage), ended([KILL], WON, ...BACK)))).toMatchObject({
      headline: 'Leader n2 was killed. n1 took over. n2 is back and has caught up.',
      figures: [{ value: '184 ms' }, { value: '0 of 90' }],
    });
  },
);

test.each([
  ['electing', ['The failover test is still running.']],
  ['checking', ['The failover test is still running.']],
  ['done', []],
])('after a result is dismissed in the stage "%s", the advice is %j', (stage, story) => {
  const view = viewAfter(killLeaderAt(stage), ended([KILL], WON, ...BACK));
  expect(stripOf(view, stripOf(view).key)).toMatchObject({ kind: 'advice', story });
});

test.each([
  [START + 20, 'n1 and n3 fell behind.'],
  [START + 5, 'n3 fell behind.'],
])('names the slow nodes that have lagged since the latest fault (n1 at %i)', (at, sentence) => {
  const slow = { kind: 'disk', fault: namedDiskFault('sync-delay'), endedAt: null };
  const faults = [
    { ...slow, nodeId: 1, at: START },
    { ...slow, nodeId: 3, at: START + 10 },
  ];
  const observations = [
    { kind: 'lagging', nodeId: 1, at },
    { kind: 'lagging', nodeId: 3, at: START + 20 },
  ];
  const { headline } = stripOf(viewAfter(incident({ endedAt: null, faults, observations })));
  expect(headline).toContain(`fsync. ${sentence}`);
});

test('the advice to kill the leader appears before the first action', () => {
  expect(stripOf(viewAfter()).story).toEqual([expect.stringContaining('Choose Kill leader')]);
});

test('Kill leader does not show the verdicts of an earlier incident', () => {
  const earlier = incident({ startedAt: START - 9000, endedAt: START - 8000 });
  expect(stripOf(viewAfter(earlier, killLeaderAt('writing')))).toMatchObject({
    headline: 'Writing, then killing n2.',
    figures: [],
  });
  expect(stripOf(viewAfter(earlier, killLeaderAt('electing'), node(2, killed(2))))).toMatchObject({
    headline: 'n2 is down.',
    figures: [],
  });
});

test('only a measured result is announced, with the leader, the outage and the loss', () => {
  const observations = [{ kind: 'leaderElected', nodeId: 1, term: 4, at: START }];
  const pending = { ...verdict(0), loss: { kind: 'pending', reason: 'checking' } };
  expect(stripOf(viewAfter()).announcement).toBeNull();
  expect(stripOf(viewAfter(incident({ verdict: pending }))).announcement).toBeNull();
  expect(stripOf(viewAfter(incident({ observations }))).announcement).toBe(
    'Leader n2 was killed. n1 took over. The cluster has recovered. Writes unavailable for: 184 ms. Acknowledged writes lost: 0 of 90',
  );
});

test('the length of an open outage is not announced', () => {
  const availability = { kind: 'unavailable', since: START };
  const blocked = viewAfter(
    node(2, killed(2)),
    node(3, killed(3)),
    incident({ verdict: { ...verdict(0), availability } }),
  );
  expect(stripOf(blocked).announcement).toMatch(
    /Writes are unavailable\. Acknowledged writes lost: 0 of 90$/,
  );
});

test('a power cut does not report discarded entries before they are counted', () => {
  const observations = [{ kind: 'discarded', nodeId: 3, at: START, entries: null, bytes: 0 }];
  const view = viewAfter(node(3, killed(3)), incident({ observations }));
  expect(stripOf(view).notes).toContain(
    'n3 may have discarded unsynced entries, which are counted at restart.',
  );
});

test('a replay has the live headline and verdicts, without the actions', () => {
  const view = viewAfter(node(2, killed(2)), incident({ endedAt: null }));
  const { headline, figures, remedies } = stripOf(view);
  expect(remedies).not.toEqual([]);
  expect(replayStripOf(view, view.at)).toMatchObject({ headline, figures, remedies: [], key: undefined });
});

test.each([
  [node(2, killed(2)), /^n2 is down\. n1 is the leader of term \d+\.$/],
  [node(1, killed(1)), /^n1 is down\. No leader is known\.$/],
  [statusItem(2, { raft: { role: 'leader' } }), /^Two leaders in term/],
])('a replay without a result describes the leadership and has no verdict (%#)', (item, headline) => {
  expect(replayStripOf(viewAfter(item), START)).toMatchObject({
    headline: expect.stringMatching(headline),
    figures: [],
    story: [],
  });
});

test('a lag from before a kill is not described as its effect', () => {
  const faults = [{ kind: 'kill', nodeId: 3, at: START, wasLeader: false, endedAt: null }];
  const observations = [{ kind: 'lagging', nodeId: 3, at: START - 500, entries: 9 }];
  const view = viewAfter(node(3, killed(3)), incident({ endedAt: null, faults, observations }));
  expect(stripOf(view).headline).toMatch(/^n3 was killed\. n\d is still the leader\.$/);
});

test.each([
  [[2], 'Restart n2'],
  [[2, 3], 'Heal all'],
])(
  'if the nodes %j may not open their files, the result gives the reason and deletes nothing',
  (nodeIds, label) => {
    const exit = { code: 2, signal: null, reason: 'cannot read node.json: EACCES; permission denied' };
    const { story, remedies } = stripOf(
      viewAfter(...nodeIds.map((id) => node(id, { state: 'crashed', exit }))),
    );
    expect(story[0]).toBe(`n2: ${exit.reason}.`);
    expect(remedies).toMatchObject([{ label }]);
  },
);

const withoutOutage = (changes = {}) =>
  incident({
    endedAt: null,
    faults: [{ kind: 'pause', nodeId: 3, at: START, wasLeader: false, endedAt: null }],
    verdict: { ...verdict(0), availability: { kind: 'noGap', longestMs: 5 } },
    ...changes,
  });
const electedAt = (at: number) =>
  withoutOutage({ startedAt: at, observations: [{ kind: 'leaderElected', nodeId: 1, term: 4, at }] });

test.each([
  ['nothing else', 'No outage', []],
  ['the status of a transfer', 'Pending', [statusItem(1, { raft: { role: 'leader', leadTransferee: 2 } })]],
  ['a recent transfer', 'Pending', [withoutOutage({ observations: [seen('leadershipTransfer', 1)] })]],
  ['a new leader', 'Pending', [electedAt(START)]],
  ['an earlier election without a failover', 'No outage', [electedAt(START - 5000)]],
  ['a majority of stalled disks', 'Pending', [2, 3].map((id) => statusItem(id, { alarms: ['diskHung'] }))],
])("a follower's fault with %s reads %s, live and in a replay", (_, value, items) => {
  const view = viewAfter(withoutOutage(), ...items);
  expect(stripOf(view).figures[0].value).toBe(value);
  expect(replayStripOf(view, START).figures[0].value).toBe(value);
});

test('the count of lost writes names the writes that it covers', () => {
  expect(stripOf(viewAfter(incident())).figures.at(-1)).toMatchObject({
    value: '0 of 90',
    note: 'this app’s writes since the fault, and up to 500 before it',
  });
});

test('the count of lost writes shows its scope while other clients are connected', () => {
  const scopeWith = (outsideClients) => {
    const item = { type: 'status', status: { ...statusItem(2).status, outsideClients } };
    return stripOf(viewAfter(incident(), item)).figures.at(-1).scope;
  };
  expect(scopeWith([{ name: 'shop', connections: 1 }])).toBe('sent by this app');
  expect(scopeWith([])).toBeUndefined();
});

test.each([
  [1, undefined],
  [2, 'There were 2 elections.'],
  [200, 'There were 200 elections.'],
])('a result with %i won elections ends with %j', (count, sentence) => {
  const tracked = new Incident(viewOf(), START, false);
  for (let term = 10; term < 10 + count; term++)
    tracked.takeEvent({ nodeId: 1, at: START + term, event: { type: 'leaderElected', term, votes: [] } });
  const { observations, droppedElections } = tracked.describe();
  const { headline } = stripOf(viewAfter(incident({ observations, droppedElections })));
  expect(/There were .*/.exec(headline)?.[0]).toBe(sentence);
});
