// The logs of the Overview.

import { act, fireEvent, screen } from '@testing-library/react';
import { Tooltip } from 'radix-ui';
import { expect, test } from 'vitest';
import { OutlineBuilder } from '../../../../../src/analysis/timeline/outline.ts';
import { LogsView } from '../../../../../src/renderer/features/log/logs-view.tsx';
import { useCluster } from '../../../../../src/renderer/hooks/panel-context.tsx';
import { useShortcuts } from '../../../../../src/renderer/workspace/shortcuts.ts';
import { openPanel } from '../../open-panel.tsx';
import { killed, processOf, progressOf, START, statusItem, viewAfter } from '../../sample-view.ts';
import { openEntry } from './open-entry.ts';

function Log() {
  useShortcuts();
  return useCluster(({ view }) => view !== null) ? (
    <Tooltip.Provider>
      <LogsView />
    </Tooltip.Provider>
  ) : null;
}

test('says how far each log goes, and what is committed', async () => {
  const { happen } = await openPanel(<Log />);
  const log = screen.getByTestId('log');
  expect(log.textContent).toContain('n1: last index 120');
  expect(log.textContent).toContain('committed: 118');
  happen(statusItem(1, { raft: { role: 'leader', lastIndex: 125, commitIndex: 122 } }));
  happen({ type: 'process', process: killed(1) });
  expect(log.textContent).toContain('n1: last index 125');
  expect(log.textContent).toContain('n1 has 3 entries of term 4 that are not committed');
});

test('arrows go from entry to entry and from node to node, Enter opens, Escape goes back', async () => {
  const { bridge } = await openPanel(<Log />);
  bridge.answers['node:entries'] = () => ({ entries: [], firstIndex: 1, lastIndex: 120 });
  const entry = screen.getByRole('slider', { name: 'Entry' });
  for (const key of ['ArrowLeft', 'ArrowLeft', 'ArrowDown']) fireEvent.keyDown(entry, { key });
  expect(entry.getAttribute('aria-valuetext')).toBe('119 on n2: term 4, not committed');
  fireEvent.keyDown(entry, { key: 'ArrowLeft' });
  expect(entry.getAttribute('aria-valuetext')).toBe('118 on n2: term 4, committed');
  fireEvent.keyDown(entry, { key: 'Enter' });
  expect(screen.getByTestId('entry').textContent).toContain('Entry 118');
  expect(screen.getByTestId('entry').textContent).toContain('on n1, n2 and n3');
  fireEvent.click(screen.getByTestId('entry'));
  fireEvent.keyDown(entry, { key: 'Escape' });
  expect(screen.queryByTestId('entry')).toBeNull();
  expect(entry.getAttribute('aria-valuetext')).toBe('No entry selected');
});

test('an entry says what it holds and what has become of it, also when some nodes do not answer', async () => {
  const { bridge } = await openPanel(<Log />);
  bridge.answers['node:entries'] = ({ nodeId, from }) => {
    if (nodeId !== 1) throw new Error('n2 does not run.');
    const life = { received: 1000, synced: 1001.5, committed: 1002, applied: 1002, followers: [] };
    const entry = { index: from, term: 4, kind: 'command', sizeBytes: 52, fields: {}, life } as const;
    return { entries: [{ ...entry, words: 'set "colour" = "black"' }], firstIndex: 1, lastIndex: 120 };
  };
  openEntry(100);
  await screen.findByText('set "colour" = "black"');
  expect(screen.getByTestId('entry').textContent).toContain('committed after 2.00 ms');
  expect(screen.getByTestId('entry').textContent).toContain('Show its replication');
});

test('in the past, an entry tells nothing of what came later', async () => {
  const { bridge, cluster } = await openPanel(<Log />);
  const times = { received: START + 1, synced: START + 2, committed: START + 50, applied: START + 51 };
  const entry = { index: 120, term: 4, kind: 'command', sizeBytes: 52, fields: {}, words: 'set x' } as const;
  const entries = [{ ...entry, life: { ...times, followers: [] } }];
  bridge.answers['node:entries'] = () => ({ entries, firstIndex: 1, lastIndex: 120 });
  act(() => cluster.jumpTo(viewAfter(), START + 10, []));
  openEntry(120);
  await screen.findByText('set x');
  expect(screen.getByTestId('entry').textContent).toContain('not committed. Stored on');
});

/** Opens a recording in which n1 tells this of its entries. */
async function openEntries({ tape }: Awaited<ReturnType<typeof openPanel>>, entries: object) {
  const view = viewAfter();
  const lines = [
    { tape: 1, nodes: ['1', '2', '3'], startedAt: START },
    { t: 0, frame: view },
    { t: 50, n: '1', sequence: 1, event: { type: 'messages', messages: [], dropped: 0, entries } },
  ];
  const all = { ...OutlineBuilder.from(view).outline(), to: START + 100 };
  const text = lines.map((line) => JSON.stringify(line)).join('\n');
  const chunk = async () => ({ from: START, to: START + 1000, text });
  await act(() =>
    tape.open({
      title: '',
      all,
      lesson: null,
      broken: null,
      clients: null,
      verdict: null,
      names: new Map(),
      outline: async () => all,
      chunk,
    }),
  );
}

test('a recording shows each entry as it came, between two statuses too', async () => {
  const panel = await openPanel(<Log />);
  const received = [
    [121, 122, START + 10],
    [123, 125, START + 20],
  ];
  await openEntries(panel, { received, committed: [[119, 121, START + 15]], followers: [] });
  const log = screen.getByTestId('log');
  await act(() => panel.tape.goTo(START + 12));
  expect(log.textContent).toContain('n1: last index 122');
  expect(log.textContent).toContain('committed: 118');
  await act(() => panel.tape.goTo(START + 20));
  expect(log.textContent).toContain('n1: last index 125');
  expect(log.textContent).toContain('committed: 121');
  await act(() => panel.tape.goTo(START + 5));
  expect(log.textContent).toContain('n1: last index 120');
});

test('a node has what it has synced, though its arrival was not told', async () => {
  const panel = await openPanel(<Log />);
  await openEntries(panel, { synced: [[121, 128, START + 10]], followers: [] });
  await act(() => panel.tape.goTo(START + 12));
  expect(screen.getByTestId('log').textContent).toContain('n1: last index 128');
});

test('a recording knows the times of an entry around an election, and says where they are summed up', async () => {
  const panel = await openPanel(<Log />);
  await openEntries(panel, {
    ...{ received: [[119, 119, START + 10]], synced: [[119, 119, START + 12.5]], followers: [] },
  });
  await act(() => panel.tape.goTo(START + 100));
  const card = async (index: number) => {
    openEntry(index);
    await screen.findByText(/The recording does not include/);
    return screen.getByTestId('entry').textContent;
  };
  expect(await card(110)).toContain('Timings are unavailable');
  await card(119);
  expect(screen.getByTestId('entry').textContent).toContain('Show its replication');
});

test('a node that is behind shows its gap, and keeps its row during a restart', async () => {
  const { happen } = await openPanel(<Log />);
  const log = screen.getByTestId('log');
  happen(statusItem(2, { raft: { lastIndex: 2430, commitIndex: 2430 } }));
  happen({ type: 'process', process: killed(1) });
  expect(log.textContent).toContain('2,310 missing');
  happen({ type: 'process', process: processOf(1, { state: 'starting', pid: 99 }) });
  const names = screen.getAllByTestId(/^log-row/).map((row) => row.textContent?.slice(0, 2));
  expect(names).toEqual(['n1', 'n2', 'n3']);
});

test('the gap has no count beside a Lag', async () => {
  const { happen } = await openPanel(<Log />);
  happen({ type: 'process', process: killed(3) });
  const progress = [progressOf(2), progressOf(3)];
  happen(statusItem(1, { raft: { role: 'leader', lastIndex: 500, commitIndex: 500, progress } }));
  expect(screen.getByText('missing').parentElement?.title).toContain('entries 121–500');
});

test('the names keep the first column before the first commit', async () => {
  const { happen } = await openPanel(<Log />);
  for (const id of [1, 2, 3])
    happen(statusItem(id, { raft: { lastIndex: 0, commitIndex: 0, logTerms: [] } }));
  expect(screen.getByTitle(/^n1:/).style.gridColumn).toBe('1');
});

test('unsynced entries are marked only while the disk is impaired, and are not called stored', async () => {
  const { happen, bridge } = await openPanel(<Log />);
  bridge.answers['node:entries'] = () => ({ entries: [], firstIndex: 1, lastIndex: 120 });
  happen(statusItem(3, { disk: { syncedIndex: 110, syncInFlightMs: 2 } }));
  expect(screen.getByTestId('log').textContent).not.toContain('unsynced');
  happen(statusItem(3, { disk: { syncedIndex: 110 }, alarms: ['noSpace'] }));
  expect(screen.getByTestId('log-title').textContent).toContain('n3 has entries only in memory');
  openEntry(111);
  expect(screen.getByTestId('entry').textContent).toContain('Stored on n1 and n2. On n3: only in memory.');
});

test('a run opens its last entry, from which the others can be reached', async () => {
  const { bridge } = await openPanel(<Log />);
  bridge.answers['node:entries'] = () => ({ entries: [], firstIndex: 1, lastIndex: 120 });
  fireEvent.click(screen.getAllByText('term 4')[1]);
  fireEvent.click(screen.getByRole('button', { name: 'Previous' }));
  expect(screen.getByTestId('entry').textContent).toContain('Entry 117 on n2');
});
