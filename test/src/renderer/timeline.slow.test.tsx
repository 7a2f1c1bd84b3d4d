// The window while it shows the past: how it gets there and back, what it says, and that nothing acts on it.
import { act, fireEvent, screen, waitFor, within } from '@testing-library/react';
import { Tooltip } from 'radix-ui';
import { expect, test } from 'vitest';
import type { ClusterItem } from '../../../src/analysis/model/cluster-view.ts';
import { TapeWriter } from '../../../src/analysis/recording/writer.ts';
import { OutlineBuilder } from '../../../src/analysis/timeline/outline.ts';
import { App } from '../../../src/renderer/app.tsx';
import { JudgementBadge } from '../../../src/renderer/features/timeline/judgement-badge.tsx';
import { Timeline } from '../../../src/renderer/features/timeline/timeline.tsx';
import { useCluster } from '../../../src/renderer/hooks/panel-context.tsx';
import { Board } from '../../../src/renderer/workspace/board.tsx';
import { useShortcuts } from '../../../src/renderer/workspace/shortcuts.ts';
import { TopBar } from '../../../src/renderer/workspace/top-bar/top-bar.tsx';
import { settled } from './hand-turned-host.ts';
import { MemoryBridge } from './memory-bridge.ts';
import { notices, openPanel } from './open-panel.tsx';
import { killed, START, viewAfter } from './sample-view.ts';

function Window() {
  useShortcuts();
  if (!useCluster(({ view }) => view !== null)) return null;
  return (
    <Tooltip.Provider>
      <TopBar />
      <Board />
      <Timeline aside={<JudgementBadge />} />
    </Tooltip.Provider>
  );
}

/** n1 leads, dies after a second, and the window is opened nine seconds later. */
async function afterADeath(part = <Window />) {
  const bridge = new MemoryBridge(viewAfter());
  const writer = new TapeWriter(START);
  const death: ClusterItem = { type: 'process', process: killed(1, START + 1000) };
  const lines = [
    { tape: 1, nodes: [], startedAt: START },
    writer.frame({ ...viewAfter(), at: START }),
    writer.line(death, START + 1000),
  ];
  const text = lines.map((line) => JSON.stringify(line)).join('\n');
  bridge.answers['tape:chunk'] = () => ({ from: START, to: null, text });
  const outline = OutlineBuilder.from(viewAfter()).outline();
  bridge.answers['tape:outline'] = () => outline;
  const panel = await openPanel(part, bridge);
  await act(() => panel.host.pass(1000));
  panel.happen(death);
  await act(() => panel.host.pass(9000));
  const press = async (key: string, where: Element = document.activeElement ?? document.body) => {
    const isFree = fireEvent.keyDown(where, { key });
    await act(settled);
    return isFree;
  };
  const role = () => screen.getByTestId('node-1').dataset.role;
  return { ...panel, press, role, timeline: screen.getByTestId('timeline') };
}

test('from mark to mark with , and . while the timeline has the focus; Escape is live again', async () => {
  const { press, role, timeline } = await afterADeath();
  expect(role()).toBe('crashed');
  act(() => timeline.focus());
  await press(',');
  expect(timeline.getAttribute('aria-valuetext')).toMatch(/:01\.000, /);
  expect(role()).toBe('crashed');
  await press('ArrowLeft');
  expect(role()).toBe('leader');
  await press('.');
  expect(role()).toBe('crashed');
  await press('Home');
  expect(role()).toBe('leader');
  await press('Escape', screen.getByTestId('console-input'));
  expect(role()).toBe('crashed');
  expect(timeline.getAttribute('aria-valuetext')).toBe('Live');
});

test('the same keys are letters of the console everywhere else', async () => {
  const { press, timeline } = await afterADeath();
  await press(',', document.body);
  expect(document.activeElement).toBe(screen.getByTestId('console-input'));
  expect(timeline.getAttribute('aria-valuetext')).toBe('Live');
});

test('in the past nothing acts on the cluster, and each view says that it is the past', async () => {
  const { press, bridge, timeline } = await afterADeath();
  act(() => timeline.focus());
  await press('Home');
  expect(screen.getByTestId('health').textContent).toMatch(/ ago:Replay: Healthy/);
  expect(screen.getByTestId('past')).toBeDefined();
  fireEvent.click(screen.getByLabelText('Kill n1'));
  await act(settled);
  expect(bridge.commands).toEqual([]);
  expect(notices).toEqual([]);
  expect(screen.getByLabelText('Kill n1').title).toContain('The window shows a replay.');
  expect(screen.getByText(/Reads and writes go to the live cluster/)).toBeDefined();
  fireEvent.change(screen.getByTestId('console-input'), { target: { value: 'kill n1' } });
  fireEvent.keyDown(screen.getByTestId('console-input'), { key: 'Enter' });
  await act(settled);
  expect(screen.getByTestId('console-reply').textContent).toContain('The window shows a replay.');
  fireEvent.click(within(screen.getByTestId('moment')).getByText('Back to live'));
  fireEvent.click(screen.getByLabelText('Kill n2'));
  await act(settled);
  expect(bridge.commands).toMatchObject([{ type: 'kill', target: { nodeId: 2 } }]);
});

test('the marker keys skip the kinds that are switched off', async () => {
  const { press, timeline } = await afterADeath();
  expect(screen.queryByLabelText('Markers')).toBeNull();
  fireEvent.click(screen.getByRole('button', { name: 'Pause playback' }));
  await act(settled);
  const position = timeline.getAttribute('aria-valuenow');
  fireEvent.click(screen.getByLabelText('Markers'));
  fireEvent.click(screen.getByRole('button', { name: 'Processes', pressed: true }));
  act(() => timeline.focus());
  await press(',');
  expect(timeline.getAttribute('aria-valuenow')).toBe(position);
  fireEvent.click(screen.getByLabelText('Markers'));
  fireEvent.click(screen.getByRole('button', { name: 'Processes', pressed: false }));
  await press(',');
  expect(Number(timeline.getAttribute('aria-valuenow'))).toBeLessThan(Number(position));
});

const broken = {
  ...{ rule: 'oneLeaderATerm', message: 'n1 and n2 lead term 3' },
  ...{ from: START, to: START + 900 },
};
const VERDICT: ClusterItem = { type: 'judgement', judgement: { operations: 7, broken } };
const alarm = () => screen.getByRole('button', { name: 'Safety violation' });

test('a broken promise opens the tape where it was broken, and stays in sight', async () => {
  const { happen, role, timeline } = await afterADeath();
  happen(VERDICT);
  fireEvent.click(alarm());
  await act(settled);
  expect(timeline.getAttribute('aria-valuetext')).toMatch(/:00\.900, /);
  expect(role()).toBe('leader');
  expect(notices).toContain('Safety violation: n1 and n2 lead term 3.');
  expect(alarm()).toBeTruthy();
});

test('a safety violation can be replayed in Present', async () => {
  const { happen, role } = await afterADeath();
  fireEvent.click(screen.getByRole('button', { name: 'Present' }));
  happen(VERDICT);
  fireEvent.click(alarm());
  await act(settled);
  expect(role()).toBe('leader');
});

test('a promise that breaks while the past is shown is told at once', async () => {
  const { happen, press, timeline } = await afterADeath();
  act(() => timeline.focus());
  await press('Home');
  happen(VERDICT);
  expect(alarm()).toBeTruthy();
});

test('it stays in sight in the recording of what the tape does not reach back to, though the verdict came later', async () => {
  const { bridge, happen, tape, timeline } = await afterADeath();
  happen(VERDICT);
  const outline = OutlineBuilder.from(bridge.view, START + 5000).outline();
  bridge.answers['tape:outline'] = () => outline;
  const writer = new TapeWriter(START);
  const before = writer.frame({
    ...viewAfter({ type: 'judgement', judgement: { operations: 3, broken: null } }),
    at: START,
  });
  const lines = [{ tape: 1, nodes: [], startedAt: START }, before, writer.line(VERDICT, START + 1800)];
  const text = lines.map((line) => JSON.stringify(line)).join('\n');
  bridge.answers['tape:chunk'] = () => ({ from: START, to: null, text });
  fireEvent.click(alarm());
  const isThere = () => expect(timeline.getAttribute('aria-valuetext')).toMatch(/:00\.900, /);
  await waitFor(isThere);
  expect(tape.store.getState().recording).not.toBeNull();
  expect(alarm()).toBeTruthy();

  // The console does not change the live cluster behind a recording, even with a line that is too long for a hint.
  for (const value of ['delete keep', `set keep ${'v'.repeat(2000)}`]) {
    fireEvent.change(screen.getByTestId('console-input'), { target: { value } });
    fireEvent.keyDown(screen.getByTestId('console-input'), { key: 'Enter' });
    await act(settled);
    expect(screen.getByTestId('console-reply').textContent).toContain('the window shows a recording');
  }
  expect(bridge.calls.filter(({ channel }) => channel === 'console:execute')).toEqual([]);
});

test('a presentation has playback controls, and the timeline during a replay', async () => {
  const { ui } = await afterADeath(<App />);
  act(() => ui.setState({ isPresenting: true }));
  expect(screen.queryByTestId('timeline')).toBeNull();
  fireEvent.click(screen.getByRole('button', { name: 'Pause playback' }));
  await screen.findByTestId('timeline');
  expect(document.activeElement).toBe(screen.getByTestId('timeline'));
  expect(screen.getByRole('button', { name: /^Speed/ })).toBeDefined();
});
