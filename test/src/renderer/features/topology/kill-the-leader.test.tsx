// The button beside the cluster: what it says, and what it offers when the leader must not die now.
import { act, fireEvent, screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import type { FailoverExperiment, FailoverGap } from '../../../../../engine/analysis/model/cluster-view.ts';
import { KillTheLeader } from '../../../../../src/renderer/features/topology/kill-the-leader.tsx';
import { useCluster } from '../../../../../src/renderer/store/panel-context.tsx';
import { settled } from '../../hand-turned-host.ts';
import { openPanel } from '../../open-panel.tsx';
import { killed, processOf, statusItem } from '../../sample-view.ts';

function Part() {
  return useCluster(({ view }) => view !== null) ? <KillTheLeader /> : null;
}

const button = () => screen.getByRole<HTMLButtonElement>('button');
const leads = (nodeId: number, currentTerm: number) =>
  statusItem(nodeId, { raft: { role: 'leader', currentTerm, leaderId: nodeId } });
const says = () => screen.getByRole('status').textContent;

const findings = { failoverId: 1, victim: 1, successor: 2, writesStoppedMs: 71, acknowledged: 214, lost: 0 };

test('from the first click to the result, and on to the next thing to do', async () => {
  const { bridge, happen } = await openPanel(<Part />);
  const tell = (experiment: FailoverExperiment) => happen({ type: 'experiment', experiment });
  expect(button().textContent).toBe('Kill the leader');
  expect(says()).toContain('n1 leads. What is lost when it dies?');
  fireEvent.click(button());
  await act(settled);
  expect(bridge.asked('experiment:start')).toHaveLength(1);
  tell({ stage: 'electing', victim: 1, acknowledged: 83 });
  expect(says()).toBe('n1 is dead. The others go on.83 writes acknowledged so far.');
  fireEvent.click(button());
  await act(settled);
  expect(bridge.asked('experiment:stop')).toHaveLength(1);
  happen({ type: 'process', process: killed(1) }, leads(2, 5));
  tell({ stage: 'done', ...findings, unknown: { count: 0, written: 0 } });
  expect(says()).toContain('n2 took over. Nothing acknowledged was lost.');
  expect(button().textContent).toBe('Start n1 again');
  fireEvent.click(button());
  await act(settled);
  expect(bridge.asked('node:restart')).toEqual([{ nodeId: 1 }]);
  happen({ type: 'process', process: processOf(1) });
  expect(says()).toContain('n2 took over. Nothing acknowledged was lost.');
  happen({ type: 'process', process: processOf(2, { state: 'paused' }) });
  expect(says()).toMatch(/^n2 is paused[;.] /i);
});

test('a result is gone once somebody else leads, or after another failover', async () => {
  const { happen } = await openPanel(<Part />);
  const experiment = { stage: 'done', ...findings, unknown: { count: 0, written: 0 } } as const;
  happen(leads(2, 5), { type: 'experiment', experiment });
  expect(says()).toContain('n2 took over.');
  const later = { id: 2, fromLeader: 3, fromTerm: 6 } as FailoverGap;
  happen(leads(3, 6));
  expect(says()).toContain('n3 leads. What is lost when it dies?');
  happen(leads(2, 7));
  expect(says()).toContain('n2 took over.');
  happen({ type: 'failover', failover: later });
  expect(says()).toContain('n2 leads. What is lost when it dies?');
});

test('a result is gone once its victim has died again', async () => {
  const { happen } = await openPanel(<Part />);
  const experiment = { stage: 'done', ...findings, unknown: { count: 0, written: 0 } } as const;
  const dead = killed(1);
  const failover = { id: 1, fromLeader: 1, fromTerm: 4, firstAcknowledgedAt: dead.at + 71 } as FailoverGap;
  happen({ type: 'process', process: dead }, leads(2, 5), { type: 'failover', failover });
  happen({ type: 'experiment', experiment });
  expect(says()).toContain('n2 took over.');
  happen({ type: 'process', process: { ...dead, at: dead.at + 60_000 } });
  expect(says()).toMatch(/^n1 is down/);
});

test('without a majority it says that nothing is lost and whom to bring back', async () => {
  const { happen } = await openPanel(<Part />);
  happen({ type: 'process', process: killed(2) });
  expect(says()).toContain('n2 is down; the others go on.');
  happen({ type: 'process', process: processOf(3, { state: 'paused' }) });
  expect(says()).toContain('n2 and n3 are down: nothing can be written.');
  expect(button().textContent).toBe('Start n2 again');
  happen({ type: 'process', process: processOf(2) });
  expect(button().textContent).toBe('Wake n3');
});

test('when too few remember what they wrote, it names the ways out instead of a moment [E11]', async () => {
  const { happen } = await openPanel(<Part />);
  const leaderless = { role: 'follower', leaderId: 0 } as const;
  happen(statusItem(1, { raft: leaderless }));
  expect(says()).toBe('Nobody leads yet.That takes a moment.');
  happen(statusItem(2, { raft: leaderless, alarms: ['refetching', 'noQuorum'] }));
  happen({ type: 'process', process: killed(3) });
  expect(says()).toBe('n2 lost entries and cannot vote.Start the others: they have what is missing.');
  expect(button().textContent).toBe('Start n3 again');
  happen({ type: 'process', process: processOf(3) });
  happen(statusItem(3, { raft: leaderless, alarms: ['refetching', 'noQuorum'] }));
  expect(says()).toContain('n2 and n3 lost entries and cannot vote.');
  expect(says()).toContain(
    'Else replace the folders of all nodes with copies of one moment, which loses what came since, or delete all data.',
  );
});

test('with links cut it offers to heal them where the death of the leader would leave nobody to lead', async () => {
  const { bridge, happen } = await openPanel(<Part />);
  const cut = (...peers: number[]) => ({
    disk: [],
    links: peers.map(
      (peer) => ({ id: `${peer}`, peer, direction: 'both', effect: { kind: 'cut' } }) as const,
    ),
  });
  happen(statusItem(2, { faults: cut(1) }));
  expect(button().textContent).toBe('Kill the leader');
  happen(statusItem(2, { faults: cut(1, 3) }));
  expect(says()).toContain('If n1 died now, no majority could go on.');
  fireEvent.click(button());
  await act(settled);
  expect(bridge.asked('cluster:heal')).toHaveLength(1);
  happen(statusItem(1, { raft: { role: 'follower', leaderId: 0 }, faults: cut(3) }));
  expect(says()).toContain('No majority can work together.');
});

test('a full disk counts as one that is down: the others could acknowledge nothing', async () => {
  const { happen } = await openPanel(<Part />);
  happen(statusItem(2, { alarms: ['noSpace'] }));
  expect(says()).toContain('If n1 died now, no majority could go on.');
  expect(button().textContent).toBe('Heal');
  happen(statusItem(2, { alarms: [] }));
  expect(button().textContent).toBe('Kill the leader');
});

test('one that fetches what it lost has no vote, and cannot replace the leader [E11]', async () => {
  const { happen } = await openPanel(<Part />);
  happen(statusItem(2, { alarms: ['refetching'] }));
  expect(says()).toContain('If n1 died now, too few could vote.');
  expect(button().disabled).toBe(true);
  happen(statusItem(2, { alarms: [] }));
  expect(button().disabled).toBe(false);
});
