// The window while it shows a recording: it offers nothing that would need the cluster that was recorded.
import { act, fireEvent, screen, within } from '@testing-library/react';
import { expect, test } from 'vitest';
import { App } from '../../../src/renderer/app.tsx';
import { showWrite } from '../../../src/renderer/store/interface-store.ts';
import { openRecording } from '../../../src/renderer/store/recording.ts';
import { openPanel } from './open-panel.tsx';

const ROWS = [
  '{"tape":1,"nodes":["a","b"],"startedAt":5000}',
  '{"t":0,"n":"a","role":"leader","term":3}',
  '{"t":0,"n":"b","role":"follower","term":3}',
];
const ACTS =
  /kill|pause|restart|delete|remove|heal|add node|load|lesson|cut |attach|transfer|Start election|partition|fault/i;

async function openRecorded({ hasLive, rows = ROWS }: { hasLive: boolean; rows?: string[] }) {
  const panel = await openPanel(<App />);
  panel.tape.store.setState({ hasLive });
  const recording = await openRecording(new Blob([rows.join('\n')]), 'other.jsonl');
  await act(async () => recording && (await panel.tape.open(recording)));
  return panel;
}

const buttons = () =>
  screen
    .getAllByRole('button')
    .map((button) => button.getAttribute('aria-label') ?? button.textContent ?? '')
    .filter((name) => !['Pause playback', 'Elections', 'Faults'].includes(name) && ACTS.test(name));

function palette(): string[] {
  fireEvent.keyDown(document.body, { key: 'k', ctrlKey: true });
  const list = within(screen.getByRole('dialog', { name: 'Command palette' }));
  const labels = list.getAllByRole('option').map((option) => option.textContent ?? '');
  return labels.filter((label) => !label.startsWith('Recording: '));
}

test('a recording in the live window has no buttons that would act on the live cluster', async () => {
  await openRecorded({ hasLive: true });
  expect(buttons()).toEqual([]);
  const offered = palette();
  expect(offered).toContain('Inspect b');
  expect(offered.filter((label) => ACTS.test(label))).toEqual(['Attach to a cluster…Quorumlab or etcd']);
});

test('a page that carries a recording has no console, and no cluster to go back to', async () => {
  const { ui } = await openRecorded({ hasLive: false });
  fireEvent.keyDown(document.body, { key: 'x' });
  expect(ui.getState().tab).toBe('overview');
  expect(screen.queryByTestId('console-input')).toBeNull();
  expect(buttons()).toEqual([]);
  expect(palette().filter((label) => ACTS.test(label) || /live|console|keys/i.test(label))).toEqual([]);
});

test('what a tape does not tell is not shown as zero', async () => {
  const { ui } = await openRecorded({ hasLive: false });
  expect(screen.getByTestId('operations').textContent).toBe('–');
  act(() => ui.setState({ selectedNode: 1 }));
  const detail = within(await screen.findByTestId('inspector'));
  for (const name of ['Commit index', 'Last applied'])
    expect(detail.getByText(name).nextElementSibling?.textContent).toBe('–');
});

test('a tape of clients alone says what came of judging them', async () => {
  const call = '{"t":1,"process":"a","type":"invoke","f":"write","key":"x","value":1}';
  await openRecorded({ hasLive: false, rows: ['{"tape":1}', call, '{"t":2,"process":"a","type":"ok"}'] });
  expect(screen.getByTestId('promises').title).toBe(
    '1 operation from the clients of this recording: linearizable',
  );
});

test('the next recording has neither the selections nor the components of the previous one', async () => {
  const { tape, ui } = await openRecorded({ hasLive: true });
  act(() => showWrite(ui, { index: 1, term: 3 }));
  const main = screen.getByRole('main');
  expect(screen.getByTestId('overview').dataset.subject).toBe('write');
  const next = await openRecording(new Blob([ROWS.join('\n')]), 'next.jsonl');
  await act(() => tape.open(next));
  expect(ui.getState().shownWrite).toBeNull();
  expect(screen.getByTestId('overview').dataset.subject).not.toBe('write');
  expect(main.isConnected).toBe(false);
});
