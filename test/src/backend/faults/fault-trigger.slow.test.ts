// Injects every fault of the disk and link menus on the memory host, and follows the result's next steps.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { leaderOf } from '../../../../src/analysis/model/leader.ts';
import { stripOf } from '../../../../src/renderer/features/results/strip-content.ts';
import { type Action, actionsIn } from '../../../../src/renderer/model/actions/action.ts';
import { diskActions } from '../../../../src/renderer/model/actions/disk-actions.ts';
import { linkActions } from '../../../../src/renderer/model/actions/link-actions.ts';
import { linkStates } from '../../../../src/renderer/model/cluster/links.ts';
import { viewAfter } from '../../renderer/sample-view.ts';
import { HeadlessWindow } from '../../window/headless-window.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';

const LOAD = 'Start the load';
/** In virtual time. */
const SETTLE_MS = 3000;

/** The steps that trigger each fault of n1, or of the link n1–n2, on an idle cluster. */
function stepsOf({ command }: Action, leader: number): string[] {
  if (command.type === 'link') return leader === 1 ? [] : [`Make n${command.from.nodeId} leader`];
  if (command.type === 'corrupt') return ['Restart n1'];
  if (command.type !== 'fault') return [];
  const steps = {
    'snapshot-fails': ['Snapshot n1'],
    'sync-lies': [LOAD, 'Cut the power of n1'],
    'bit-flip': [LOAD, 'Restart n1'],
  };
  return steps[command.fault.id] ?? [LOAD];
}

const sample = viewAfter();
const CASES = actionsIn([
  ...diskActions({ cluster: 'own', engine: 'quorumlab', time: 'running' }, sample, sample.nodes[0]),
  ...linkActions(linkStates(sample.nodes)[0]),
])
  .filter(({ command, input }) => !input && !['loadDemo', 'hold', 'healLinks'].includes(command.type))
  .flatMap((action) =>
    [1, 3].flatMap((leader) => [false, true].map((hasLoad) => ({ action, leader, hasLoad }))),
  );

function withWindow(leader: number, work: (window: HeadlessWindow) => Promise<void>): Promise<void> {
  return inVirtualTime(1, async () => {
    const window = new HeadlessWindow();
    await window.open(await persistentMemoryCluster().launch());
    try {
      await window.type('set a 1');
      if (leaderOf(window.view).process.nodeId !== leader) await window.type(`step-down leader n${leader}`);
      await window.type('set b 2');
      // A node writes to its disk once more shortly after its last entry.
      await sleep(SETTLE_MS);
      await work(window);
    } finally {
      await window.close();
    }
  });
}

test('the menus have disk and link faults', () => {
  expect(CASES.map(({ action }) => action.command.type)).toEqual(expect.arrayContaining(['fault', 'link']));
});

test.each(CASES)(
  '$action.label passes only once it is hit (leader $leader, load $hasLoad)',
  ({ action, leader, hasLoad }) =>
    withWindow(leader, async (window) => {
      if (hasLoad) await window.type('load 20');
      await window.click(action);
      for (const step of stepsOf(action, leader).filter((each) => !hasLoad || each !== LOAD)) {
        await sleep(SETTLE_MS);
        const { headline, tone, figures, remedies } = stripOf(window.view);
        expect(headline).toMatch(/ yet\.$/);
        expect([tone, ...figures.map((figure) => figure.tone)]).not.toContain('good');
        expect(remedies[0].label).toBe(step);
        // The demo load pauses without a visible window.
        await (step === LOAD ? window.type('load 20') : window.click(remedies[0]));
      }
      // No write can be read back while all nodes are down.
      if (action.label === 'Cut the power of all nodes') await window.type('heal');
      await sleep(SETTLE_MS);
      const { headline, figures } = stripOf(window.view);
      expect(headline).not.toMatch(/ yet\.$/);
      expect(figures.at(-1)).toMatchObject({ value: expect.stringMatching(/^0 of/), tone: 'good' });
    }),
);

test('a fault that is removed before it is hit does not pass', () =>
  withWindow(1, async (window) => {
    for (const line of ['load 20', 'fault n1 snapshot-fails', 'heal']) await window.type(line);
    await sleep(SETTLE_MS);
    expect(stripOf(window.view)).toMatchObject({
      headline: 'Leader n1 had a failing snapshot. The fault was not tested.',
      tone: 'plain',
      figures: [{ value: 'Not tested' }, { value: 'Not tested' }],
    });
  }));

test('a fault that was never hit does not pass together with another fault', () =>
  withWindow(1, async (window) => {
    for (const line of ['load 20', 'fault n1 snapshot-fails', 'kill n2', 'heal']) await window.type(line);
    await sleep(SETTLE_MS);
    expect(stripOf(window.view)).toMatchObject({
      headline:
        'n1 had a failing snapshot. n2 was killed. All faults have ended. Not every fault was tested.',
      tone: 'plain',
      figures: [{ tone: 'unknown' }, { tone: 'unknown' }],
    });
  }));

test('with a lying fsync on all nodes, the result names all and offers to cut the power of all', () =>
  withWindow(1, async (window) => {
    for (const line of ['fault all sync-lies', 'set c 3']) await window.type(line);
    expect(stripOf(window.view)).toMatchObject({
      headline:
        'n1, n2 and n3 have fsyncs that do not reach the disk. No power cut has exposed the fault yet.',
      remedies: [{ command: { type: 'powerCut', target: null } }],
    });
  }));

test('a typed write that fails counts as tried', () =>
  withWindow(1, async (window) => {
    for (const line of ['set c text', 'kill n2', 'incr c']) await window.type(line);
    await sleep(SETTLE_MS);
    expect(stripOf(window.view).figures[0].note).toBe('no write of this app succeeded');
  }));

test('the result names the nodes whose faults have not been hit', () =>
  withWindow(1, async (window) => {
    for (const line of ['fault n1 snapshot-fails', 'fault n2 snapshot-fails', 'pause n3'])
      await window.type(line);
    await sleep(SETTLE_MS);
    expect(stripOf(window.view).notes).toContain('No snapshot has hit the fault on n1 and n2 yet.');
  }));
