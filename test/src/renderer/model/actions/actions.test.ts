import { expect, test } from 'vitest';
import { namedDiskFault } from '../../../../../engine/protocol/control/faults.ts';
import { target } from '../../../../../src/renderer/model/actions/action.ts';
import { allActions } from '../../../../../src/renderer/model/actions/cluster-actions.ts';
import { diskActions } from '../../../../../src/renderer/model/actions/disk-actions.ts';
import { nodeActions } from '../../../../../src/renderer/model/actions/node-actions.ts';
import { answerTo, numberQuestionOf } from '../../../../../src/renderer/model/actions/number-question.ts';
import type { ConsoleCommand } from '../../../../../src/shared/console/command.ts';
import { confirmationOf } from '../../../../../src/shared/console/confirmation.ts';
import { type Mode, modeOf } from '../../../../../src/shared/mode.ts';
import { INFO } from '../../memory-bridge.ts';
import { NODES, processOf, START, statusItem, viewAfter } from '../../sample-view.ts';

const view = viewAfter();
const OWN = modeOf(INFO, view);
const CORRUPT: ConsoleCommand = { type: 'corrupt', target: target(2), index: null };
const actionsOf = (mode: Partial<Mode>) => allActions({ ...OWN, ...mode }, view);

test('a replay disables every action with the reason, and a recording has none', () => {
  const obstacles = new Set(actionsOf({ time: 'past' }).map(({ obstacle }) => obstacle));
  expect([...obstacles]).toEqual([expect.stringContaining('replay')]);
  expect(actionsOf({ cluster: 'recording', time: 'past' })).toEqual([]);
});

test('the load is disabled in step mode and absent in a sandbox', () => {
  const load = (cluster: Mode['cluster']) =>
    actionsOf({ cluster, time: 'stepping' }).find(({ label }) => label === 'Start load');
  expect(load('own')?.obstacle).toContain('step mode');
  expect(load('sandbox')).toBeUndefined();
});

test('only the torn power cut keeps unsynced data', () => {
  const tearing = actionsOf({}).filter(({ command }) => command.type === 'powerCut' && !command.discard);
  expect(tearing.map(({ label }) => label)).toEqual(NODES.map(() => 'Torn power cut'));
});

test.each([
  ['linux', ['SIGKILL', 'SIGSTOP']],
  ['win32', null],
])('the node menu on %s names the signals %j', (platform, signals) => {
  expect(JSON.stringify(nodeActions(OWN, view, view.nodes[0], platform)).match(/SIG\w+/g)).toEqual(signals);
});

test.each([
  [0, 'Start the load'],
  [1, 'Slow fsync'],
])('at a write ratio of %d, the disk menu begins with %s', (writeRatio, label) => {
  const workload = { ...view.workload, running: true, writeRatio };
  expect(diskActions(OWN, { ...view, workload }, view.nodes[0])[0]).toMatchObject({ label });
});

test('Corrupt entry accepts the indexes that the log holds', () => {
  const compacted = viewAfter(statusItem(2, { at: START + 1, raft: { firstIndex: 101, lastIndex: 250 } }));
  const question = numberQuestionOf(CORRUPT, compacted);
  expect(question?.range).toMatchObject({ min: 101, max: 250, usual: 250 });
  expect(question?.commandOf(200)).toEqual({ ...CORRUPT, index: 200 });
});

test('Corrupt entry accepts thousands separators, and an entry that the node has not reported yet', () => {
  const question = numberQuestionOf(
    CORRUPT,
    viewAfter(statusItem(2, { at: START + 1, raft: { lastIndex: 1250 } })),
  );
  const answers = ['1,250', ' 1251 ', '1,25', '1.5', '0', ''].map((text) => answerTo(question, text));
  expect(answers).toEqual([1250, 1251, null, null, null, null]);
});

test.each<ConsoleCommand>([CORRUPT, { type: 'fault', target: target(2), fault: namedDiskFault('bit-flip') }])(
  '$type is confirmed only if it damages a majority',
  (command) => {
    const process = processOf(3, { damage: { cause: 'bitFlip', isDetected: false } });
    expect(confirmationOf(command, view)).toBeNull();
    expect(confirmationOf(command, viewAfter({ type: 'process', process }))?.title).toContain('majority');
  },
);

test('a power cut is confirmed only if fsync lies on a node', () => {
  const faults = { disk: [namedDiskFault('sync-lies')], links: [] };
  const warning = (...ids: number[]) =>
    confirmationOf(
      { type: 'powerCut', target: null, seed: null },
      viewAfter(...ids.map((id) => statusItem(id, { at: START + 1, faults }))),
    );
  expect(warning()).toBeNull();
  expect(warning(1)?.description).toContain('n1 can lose');
  expect(warning(1, 3)?.description).toContain('n1 and n3');
});

test.each<ConsoleCommand>([{ type: 'repair' }, { type: 'reset', keep: true }])(
  '$type promises a copy only of real files',
  (command) => {
    const simulated = viewAfter({ type: 'process', process: processOf(1, { isSimulated: true }) });
    expect(confirmationOf(command, view)?.details[0]).toMatch(/^A copy/);
    expect(confirmationOf(command, simulated)?.details[0]).toMatch(/^No copy/);
  },
);
