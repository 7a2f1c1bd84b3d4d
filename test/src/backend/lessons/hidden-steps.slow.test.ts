// While a lesson hides a cause, nothing that the window receives names it. Afterwards, the window has the full view.
import { expect, it } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { NAMED_DISK_FAULTS } from '../../../../engine/protocol/control/faults.ts';
import { type ClusterView, paceOf } from '../../../../src/analysis/model/cluster-view.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { excerptOf } from '../../../../src/playback/trim-recording.ts';
import { CAUSE_IS_HIDDEN } from '../../../../src/shared/console/refusal.ts';
import type { CallChannel } from '../../../../src/shared/contract.ts';
import { CALL_SCHEMAS } from '../../../../src/shared/contract-schemas.ts';
// The backend imports the parser on demand, and a run in virtual time cannot wait for that I/O.
import '../../../../src/shared/lessons/parse-lesson.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { openMemoryBackend } from '../memory-launches.ts';
import { batches, host, run, view, watch } from '../watch-backend.ts';

const FAULTS: readonly string[] = [
  ...Object.keys(NAMED_DISK_FAULTS).map((name) => `fault leader ${name}`),
  'fault all disk-full',
  'fault follower snapshot-fails, snapshot follower',
  'fault follower sync-lies, set a 1, power-cut follower --discard, restart $dead',
  'kill leader',
  'kill leader --at after-commit --key a, set a 1',
  'stop leader',
  'pause leader',
  'pause follower, resume $paused',
  'power-cut leader',
  'wipe follower, restart $dead',
  'corrupt follower',
  'kill follower, corrupt $dead, restart $dead',
  'partition n1',
  'cut leader follower --one-way',
  'slow leader follower 77',
  'lose leader follower 30',
  'lose-reply alice, "alice: set a 1"',
  'lose-request alice, "alice: set a 1"',
  'hold-request bob',
  'timing paper',
  'step-down',
];

/** The fields and words that only a command or an injected fault leaves behind. */
const CAUSES = [
  /"(effect|injectedDamage|injectedPlaces|killPoint|powerCut|clientFaults|fault|timing|causeAt)":/,
  /"(faultsChanged|userAction|namedRequest|corruption|bitFlip|unsynced|wipe)"/,
  /"isDetected":false|"code":75|"line":"(?!load 20")/,
  /injected|"(state|life)":"paused"|\spaused|was wiped|power cut|different timing/i,
  /"kind":"(kill|killAt|stop|restart|pause|resume|powerCut|corrupt|disk|link|partition|stepDown|\w*lientFault)"/,
];

const NODE_IDS = [1, 2, 3];
const LINES = ['status', 'member list', 'timing', 'heal', 'get a', 'set b 1', 'at leader get a'];

/** The calls that change the lesson, the cluster that is shown or its keys, and those that return the lessons' own texts. */
const NO_QUERIES =
  /^(lesson:(?!draft|work)|autoplay:|whatIf:|durability:|sandbox:(load|cancel)|cluster:(at|de)tach|node:lead|restore:|keys:(write|delete)|window:|command$)/;

function queries(): [CallChannel, unknown][] {
  const place = { file: 'wal', offsetBytes: 0 };
  const simple = ['app:info', 'cluster:view', 'console:watches', 'link:create', 'sandbox:progress'] as const;
  return [
    ...[...simple, 'lesson:draft', 'lesson:work', 'tape:outline'].map((channel) => [channel, undefined]),
    ...NODE_IDS.flatMap((nodeId) => [
      ['node:entries', { nodeId, from: 1, count: 10 }],
      ['disk:page', { nodeId, anchor: { kind: 'newest' }, limit: 10 }],
      ['disk:record', { nodeId, place }],
      ['disk:recovery', { nodeId }],
      ['keys:read', { key: 'a', nodeId }],
      ['console:execute', { line: `at n${nodeId} get a` }],
    ]),
    ...LINES.map((line) => ['console:execute', { line }]),
    ['keys:list', { filter: 'a', after: null, limit: 10 }],
    ['keys:copies', { key: 'a' }],
    ['keys:count', { filter: 'a', after: null }],
    ['backup:next', { id: 'backup' }],
    ['requests:changes', { since: 0 }],
    ['tape:chunk', { at: Date.now() }],
    ['tape:chunk', { at: 0 }],
  ] as [CallChannel, unknown][];
}

async function until(isReached: () => boolean): Promise<void> {
  while (!isReached()) await sleep(50);
}

/** Runs the lesson up to its question, and then calls `check`. */
function atQuestion(steps: string, check: () => Promise<void>, pace?: number): Promise<void> {
  return inVirtualTime(1, async () => {
    await watch(await openMemoryBackend({ isStandIn: true }));
    try {
      const question = '  - { ask: Why?, options: [A, B], answer: 1, because: So., do: set end 1 }';
      const text = `title: Drill\nformat: 4\nisolated: true\nsteps:\n  - do: load 20\n  - say: Ready.\n${steps}\n${question}`;
      await host.call('lesson:start', { text, pace });
      await host.call('lesson:next', {});
      await until(() => view.lesson?.stop?.number === 1);
      await sleep(500);
      await host.call('lesson:next', {});
      await until(() => view.lesson?.waitsFor === 'answer' || view.lesson?.stall !== undefined);
      await check();
    } finally {
      await host.close();
    }
  });
}

const hiddenStep = (lines: string): string => `  - hidden: true\n    do: [${lines}]`;
const actionsIn = ({ feed }: ClusterView): string[] =>
  feed.flatMap((item) => (item.source === 'action' ? item.action.kind : []));

async function replayedView(): Promise<ClusterView> {
  const texts = await excerptOf((at) => host.call('tape:chunk', { at }), { from: 0, to: Date.now() });
  return new Playback(readTape(texts.join(''))).viewAt(Date.now());
}

it('makes every query of the contract', () => {
  const made = new Set<string>(queries().map(([channel]) => channel));
  expect(Object.keys(CALL_SCHEMAS).filter((name) => !NO_QUERIES.test(name) && !made.has(name))).toEqual([]);
});

it.each(FAULTS)('hides "%s" until the answer', (lines) =>
  atQuestion(hiddenStep(lines), async () => {
    // A failing snapshot also fails its command.
    await host.call('lesson:resolve', { choice: 'skip' });
    await sleep(3500);
    const replies = await Promise.all(
      queries().map(([channel, argument]) => host.call(channel, argument).catch(({ message }) => message)),
    );
    // The notice before the first step has the file's own list of commands.
    const received = JSON.stringify([batches, replies])
      .replaceAll('\\"', '"')
      .replace(/"hiddenCommands":\[.*?\]/g, '');
    for (const cause of CAUSES) {
      const at = received.search(cause);
      expect(at < 0 ? null : received.slice(at - 200, at + 100)).toBeNull();
    }
    expect(view).toMatchObject({ isConcealed: true, lesson: { stop: { details: [], upcoming: [] } } });

    await host.call('lesson:next', { choice: 1 });
    await sleep(100);
    const full = host.observers.recorder.view();
    expect(view).toEqual(full);
    expect(actionsIn(view).length).toBeGreaterThan(0);
    expect(actionsIn(await replayedView())).toEqual(actionsIn(view));
    const firstAction = view.feed.find(({ source }) => source === 'action');
    expect((firstAction?.at ?? 0) - (view.lesson?.causeAt ?? 0)).toBeLessThan(100);
  }),
);

it('shows a pause as a silence, with the failover that it causes', () =>
  atQuestion(hiddenStep('pause leader'), async () => {
    await sleep(3500);
    expect(view.nodes.filter(({ process }) => process.silentSince !== undefined)).toHaveLength(1);
    expect(view.faultResult?.faults).toMatchObject([{ kind: 'silence', wasLeader: true }]);
    expect(view.failovers).toMatchObject([{ fromTerm: 1, toTerm: 2, gapMs: expect.any(Number) }]);
    expect(await run('status')).toContain('unresponsive');
    expect(actionsIn(await replayedView())).toEqual(['silence']);
  }));

it('keeps the time before the cause in the timeline', () =>
  atQuestion(hiddenStep('fill follower'), async () => {
    const { from } = await host.call('tape:outline', undefined);
    const first = await host.call('tape:chunk', { at: Date.now() });
    expect(from).toBeLessThan(first.from);
    while ((await host.call('tape:chunk', { at: Date.now() })).from === first.from) await sleep(1000);
    expect(await host.call('tape:outline', undefined)).toMatchObject({ from });
  }));

it('rejects changes of the nodes until the question is skipped', () =>
  atQuestion(hiddenStep('fill follower'), async () => {
    await expect(run('heal')).rejects.toThrow(CAUSE_IS_HIDDEN);
    await run('set a 1');
    await host.call('lesson:next', { choice: 'skip' });
    await sleep(100);
    expect(view.isConcealed).toBeUndefined();
    await run('heal');
  }));

it('hides the expectation on which it stalls', () =>
  atQuestion(`${hiddenStep('fill follower')}\n    expect: new leader within 1s`, async () => {
    expect(view.lesson?.stall).toEqual({ kind: 'hidden', isWaiting: true });
  }));

it('runs in real time although the reader has chosen a slowdown', () =>
  atQuestion(
    `${hiddenStep('fault follower sync-delay 400')}\n    expect: write latency under 200ms within 5s`,
    async () => {
      expect(view.lesson?.stall).toBeUndefined();
      expect(paceOf(view)).toBeUndefined();
    },
    20,
  ));

it('does not count the last fsync time of a node that has stopped reporting', () =>
  atQuestion(
    [
      hiddenStep('fault n2 sync-delay 400'),
      '    expect: fsync over 250ms on 1 node within 10s',
      '  - { do: pause n2, expect: fsync over 250ms on 0 nodes within 5s }',
    ].join('\n'),
    async () => expect(view.lesson?.stall).toBeUndefined(),
  ));

it('folds the hidden commands in the notice of a file, and offers no other cluster', () =>
  atQuestion(hiddenStep('fill follower'), async () => {
    const prompts = batches.flatMap(({ items }) =>
      items.flatMap((item) => (item.type === 'lesson' ? (item.lesson?.stop?.prompt ?? []) : [])),
    );
    expect(prompts.find(({ kind }) => kind === 'note')).toEqual({
      kind: 'note',
      text: 'This lesson file runs the following commands:\n› load 20\n› set end 1',
      hiddenCommands: ['fill follower'],
    });
  }));

it('reveals nothing when it is restarted', () =>
  atQuestion(hiddenStep('fill follower'), async () => {
    await expect(host.call('lesson:restart', undefined)).rejects.toThrow('new, empty cluster');
    await sleep(500);
    expect(view).toMatchObject({ isConcealed: true, lesson: null });
  }));
