// The stage and the top bar's fault controls.
import { act, fireEvent, screen } from '@testing-library/react';
import { Tooltip } from 'radix-ui';
import { beforeEach, expect, test } from 'vitest';
import { namedDiskFault } from '../../../../engine/protocol/control/faults.ts';
import { FaultControls } from '../../../../src/renderer/features/faults/fault-controls.tsx';
import { useCluster } from '../../../../src/renderer/hooks/panel-context.tsx';
import { Stage } from '../../../../src/renderer/workspace/stage.tsx';
import { settled } from '../hand-turned-host.ts';
import { closePanels, openPanel } from '../open-panel.tsx';
import { killed, processOf, START, statusItem } from '../sample-view.ts';

function ControlledStage() {
  return useCluster(({ view }) => view !== null) ? (
    <Tooltip.Provider>
      <FaultControls />
      <Stage />
    </Tooltip.Provider>
  ) : null;
}

beforeEach(() => localStorage.clear());

const button = (name: string | RegExp) => screen.getByRole<HTMLButtonElement>('button', { name });
const press = async (name: string | RegExp) => {
  fireEvent.click(button(name));
  await act(settled);
};
const strip = () => screen.getByTestId('experiment').textContent;
const why = async () => {
  await press('Why?');
  return screen.getByTestId('result-details').textContent;
};
const leads = (nodeId: number, currentTerm: number) =>
  statusItem(nodeId, { raft: { role: 'leader', currentTerm, leaderId: nodeId } });
const cut = (...peers: number[]) => ({
  disk: [],
  links: peers.map(
    (peer) => ({ id: `cut-${peer}`, peer, direction: 'both', effect: { kind: 'cut' } }) as const,
  ),
});
const faultResult = {
  id: 1,
  startedAt: START,
  endedAt: START,
  faults: [{ kind: 'kill', nodeId: 1, at: START, wasLeader: true, endedAt: START }],
  observations: [{ kind: 'leaderElected', nodeId: 2, term: 5, at: START + 1000 }],
  verdict: {
    availability: { kind: 'gap', totalMs: 184, count: 1 },
    loss: { kind: 'checked', acknowledged: 214, lost: 0, at: START },
  },
};
const FAILOVER = [
  { type: 'process', process: killed(1) },
  leads(2, 5),
  { type: 'faultResult', faultResult },
  { type: 'experiment', experiment: { stage: 'done' } },
] as const;

test('Kill leader runs the test, which can be stopped and ends with a verdict', async () => {
  const { bridge, happen } = await openPanel(<ControlledStage />);
  await press('Kill leader');
  expect(bridge.commands).toEqual([{ type: 'killLeader' }]);
  happen({ type: 'experiment', experiment: { stage: 'writing', victim: 1, acknowledged: 1 } });
  expect(strip()).toContain('then killing n1. Acknowledged writes: 1');
  await press('Stop');
  expect(bridge.commands.at(-1)).toEqual({ type: 'killLeaderStop' });
  happen(...FAILOVER);
  expect(strip()).toMatch(/^Leader n1 was killed. n2 took over.*unavailable for184 ms.*lost0 of 214/);
  happen({ type: 'process', process: processOf(1) });
  expect(strip()).toContain('0 of 214');
});

test('a result does not return after a later fault is healed', async () => {
  const { happen } = await openPanel(<ControlledStage />);
  happen(...FAILOVER, { type: 'process', process: processOf(1) });
  happen({ type: 'process', process: processOf(3, { state: 'paused', at: START + 60_000 }) });
  happen({ type: 'process', process: processOf(3, { at: START + 61_000 }) });
  expect(strip()).not.toContain('0 of 214');
});

test('a dismissed result stays dismissed when the stage is mounted again', async () => {
  (await openPanel(<ControlledStage />)).happen(...FAILOVER);
  await press('Dismiss the result');
  expect(strip()).toMatch(/^n1 is down/);
  closePanels();
  (await openPanel(<ControlledStage />)).happen(...FAILOVER);
  expect(strip()).toMatch(/^n1 is down/);
});

test('a partition shows its sides and the stale leader, and healing removes its cuts', async () => {
  const { bridge, happen } = await openPanel(<ControlledStage />);
  const faults = [{ kind: 'partition', nodeId: 1, groups: [[1], [2, 3]], at: START, endedAt: null }];
  happen(statusItem(1, { raft: { role: 'leader' }, faults: cut(2, 3) }), leads(2, 5), {
    type: 'faultResult',
    faultResult: { ...faultResult, faults, endedAt: null },
  });
  expect(strip()).toMatch(/^n1 is partitioned/);
  expect(await why()).toMatch(/n2 is the leader of term 5. n1 is a stale leader/);
  expect(screen.getByTestId('node-1').textContent).toContain('stale leader');
  await press('Dismiss the result');
  expect(strip()).not.toContain('stale leader');
  fireEvent.keyDown(button('Partition'), { key: 'Enter' });
  fireEvent.click(screen.getByRole('menuitem', { name: 'Heal partition' }));
  await act(settled);
  expect(bridge.commands).toEqual([{ type: 'healLinks', links: 'cuts' }]);
});

test('Isolate the leader separates the leader from the other nodes', async () => {
  const { bridge } = await openPanel(<ControlledStage />);
  fireEvent.keyDown(button('Partition'), { key: 'Enter' });
  fireEvent.click(screen.getByRole('menuitem', { name: /Isolate the leader/ }));
  await act(settled);
  expect(bridge.commands).toMatchObject([{ type: 'partition', groups: [[{ nodeId: 1 }]] }]);
});

test('the body of a card selects its node, and its buttons do not', async () => {
  const { ui } = await openPanel(<ControlledStage />);
  await press('Kill n2');
  expect(ui.getState().selectedNode).toBeNull();
  fireEvent.click(screen.getByTestId('node-2'));
  expect(ui.getState().selectedNode).toBe(2);
});

test('a candidate shows its votes, and the badge of a fault removes it', async () => {
  const { bridge, happen } = await openPanel(<ControlledStage />);
  const votes = [
    { id: 2, granted: true },
    { id: 3, granted: false },
  ];
  const disk = [{ id: 'hang', operations: ['sync'], effect: { kind: 'hang' } }] as const;
  happen(
    statusItem(2, { raft: { role: 'candidate', votes } }),
    statusItem(3, { faults: { disk, links: [] } }),
  );
  expect(screen.getByTestId('vote-tally').textContent).toBe('1 of 3 votes');
  await press(/^Remove from n3/);
  expect(bridge.commands).toEqual([
    { type: 'faultClear', target: { kind: 'node', nodeId: 3 }, faultId: 'hang' },
  ]);
});

test('without a majority, the strip offers Heal all', async () => {
  const { happen } = await openPanel(<ControlledStage />);
  happen({ type: 'process', process: killed(2) }, { type: 'process', process: killed(3) });
  expect(strip()).toMatch(/^n2 and n3 are down.*Heal all/);
  expect(await why()).toContain('Writes are unavailable');
});

test('when a majority has lost entries, the strip explains how to recover [E11]', async () => {
  const { happen } = await openPanel(<ControlledStage />);
  const raft = { role: 'follower', leaderId: 0 } as const;
  happen(
    statusItem(1, { raft }),
    ...[2, 3].map((id) => statusItem(id, { raft, alarms: ['refetching', 'noQuorum'] })),
  );
  expect(strip()).toContain('Repair');
  expect(await why()).toMatch(/n2 and n3 lost entries and cannot vote.*loses all keys.*Start over/);
});

test.each([
  ['noSpace', 'Before you kill the leader, remove the disk fault from n2.', [namedDiskFault('disk-full')]],
  ['diskHung', "wait until n2's disk accepts writes", []],
  ['refetching', 'wait until n2 has repaired its log', []],
] as const)('Kill leader is disabled while a follower has the alarm %s: %s', async (alarm, text, disk) => {
  const { bridge, happen } = await openPanel(<ControlledStage />);
  happen(statusItem(2, { alarms: [alarm], faults: { disk, links: [] } }));
  expect(await why()).toContain(text);
  expect(button('Kill leader').getAttribute('aria-disabled')).toBe('true');
  await press('Kill leader');
  expect(bridge.commands).toEqual([]);
  happen(statusItem(2, { alarms: [] }));
  expect(button('Kill leader').getAttribute('aria-disabled')).toBe('false');
});

test('an open menu follows the metrics, including changes while it was closed', async () => {
  const { happen } = await openPanel(<ControlledStage />);
  const applied = (lastApplied: number) => statusItem(2, { raft: { lastApplied, lastIncludedIndex: 100 } });
  const obstacle = () => screen.getByRole('menuitem', { name: /Snapshot now/ }).title;
  happen(applied(100));
  fireEvent.keyDown(button('More for n2'), { key: 'Enter' });
  expect(obstacle()).toContain('no applied entry');
  happen(applied(101));
  expect(obstacle()).toBe('');
});
