// The introduction, and the controls that wait for the first action.
import { act, fireEvent, screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { App } from '../../../../src/renderer/app.tsx';
import { withIntroduction } from '../../../../src/renderer/features/results/introduction.ts';
import { stripOf } from '../../../../src/renderer/features/results/strip-content.ts';
import { settled } from '../hand-turned-host.ts';
import { INFO, MemoryBridge } from '../memory-bridge.ts';
import { openPanel } from '../open-panel.tsx';
import { killed, linkOf, processOf, progressOf, START, statusItem, viewAfter } from '../sample-view.ts';

function clusterOf(size: number) {
  const voters = Array.from({ length: size }, (_, index) => index + 1);
  const configuration = { voters, votersOutgoing: [], learners: [] };
  const items = voters.map((id) => {
    const peers = voters.filter((peer) => peer !== id);
    const leading = id === 1 && { role: 'leader', progress: peers.map((peer) => progressOf(peer)) };
    return statusItem(id, { raft: { configuration, ...leading }, links: peers.map((peer) => linkOf(peer)) });
  });
  const empty = initialView({ clusterId: 'sample', at: START, processes: voters.map((id) => processOf(id)) });
  return reduceBatch(empty, { sequence: 1, at: START, dropped: 0, items });
}

const strip = () => screen.getByTestId('experiment').textContent;
const button = (name: string) => screen.queryByRole('button', { name });

test.each([
  ['one node', clusterOf(1), false, /^One process keeps the only copy.*no quorum without n1/],
  ['two nodes', clusterOf(2), false, /^Two processes each keep.*no quorum without n1/],
  ['five nodes', clusterOf(5), false, /^Five processes each keep.*Kill their leader, n1, /],
  ['a simulation', clusterOf(3), true, /^Three simulated processes each keep/],
  ['a node that is down', viewAfter({ type: 'process', process: killed(3) }), false, /^n3 is down/],
])('the introduction is true of %s', (_, view, isSimulated, expected) => {
  const { headline, story } = withIntroduction(stripOf(view), view, isSimulated);
  expect([headline, ...story].join(' ')).toMatch(expected);
});

test('the first action ends the introduction, and adds the remaining controls', async () => {
  const { bridge, happen } = await openPanel(<App />);
  const later = () => ['Compare', 'Pause playback', 'Search and filter events'].filter(button);
  expect(strip()).toContain('Three processes each keep a copy of one database.');
  expect(later()).toEqual([]);
  fireEvent.click(button('Next step: Kill leader'));
  await act(settled);
  expect(bridge.commands).toEqual([{ type: 'killLeader' }]);
  happen({ type: 'experiment', experiment: { stage: 'writing', victim: 1, acknowledged: 1 } });
  expect(later()).toHaveLength(3);
  expect(button('Why Raft?')).toBeNull();
});

test('the introduction does not return after Present', async () => {
  const { ui } = await openPanel(<App />);
  for (const isPresenting of [true, false]) act(() => ui.setState({ isPresenting }));
  expect(strip()).toMatch(/^n1 is the leader/);
});

test('etcd, which has no sandbox, does not offer the lesson', async () => {
  const bridge = new MemoryBridge(viewAfter());
  bridge.answers['app:info'] = () => ({ ...INFO, engine: 'etcd' });
  await openPanel(<App />, bridge);
  expect(['Next step: Kill leader', 'Why Raft?'].filter(button)).toEqual(['Next step: Kill leader']);
});

test('the linearizability count is in Why?, and only a violation is on the screen', async () => {
  const { happen } = await openPanel(<App />);
  const faults = [{ kind: 'kill', nodeId: 3, at: START, wasLeader: false, endedAt: null }];
  const verdict = { availability: { kind: 'pending' }, loss: { kind: 'pending' } };
  happen(
    { type: 'process', process: killed(3) },
    {
      type: 'faultResult',
      faultResult: { id: 1, startedAt: START, endedAt: null, faults, observations: [], verdict },
    },
    { type: 'judgement', judgement: { operations: 1234, broken: null } },
  );
  expect(screen.queryByText(/Linearizable/)).toBeNull();
  fireEvent.click(screen.getByTestId('experiment').querySelector('[aria-expanded]'));
  expect((await screen.findByTestId('result-details')).textContent).toContain(
    'Linearizable: 1,234 operations',
  );
  const broken = { rule: 'linearizable', message: 'A read was stale', from: START, to: START };
  happen({ type: 'judgement', judgement: { operations: 1235, broken } });
  expect(button('Safety violation')).not.toBeNull();
  expect(screen.getByTestId('result-details').textContent).not.toContain('Linearizable');
});
