// The console under large input, and a window that was away: nothing gets slow for good, nothing is lost in silence.
import { fireEvent, screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import type { ClusterItem } from '../../../src/analysis/model/cluster-view.ts';
import { ConsolePanel } from '../../../src/renderer/features/console/console-panel.tsx';
import { ConsolePrompt } from '../../../src/renderer/features/console/console-prompt.tsx';
import { HISTORY_LINE_CHARS_MAX } from '../../../src/renderer/model/console/console-history.ts';
import { ClusterFeed, WAITING_BATCHES_MAX, WATCHED_MS } from '../../../src/renderer/store/cluster-store.ts';
import { CONSOLE_STATE } from '../../../src/renderer/store/console-state.ts';
import { Stores } from '../../../src/renderer/store/stores.ts';
import { followWatches, showEarlierWatches } from '../../../src/renderer/store/watch-lines.ts';
import type { ActiveWatch } from '../../../src/shared/contract.ts';
import { HandTurnedHost, settled } from './hand-turned-host.ts';
import { MemoryBridge } from './memory-bridge.ts';
import { notices, openPanel } from './open-panel.tsx';
import { START, viewAfter } from './sample-view.ts';

const longValue = 'x'.repeat(2_000_000);

test('a long line is carried out and not remembered, nor is one that an older version wrote down', async () => {
  localStorage.setItem('quorumlab:console-history', JSON.stringify([`set old ${longValue}`, 'get a']));
  const { bridge, stores } = await openPanel(<ConsolePrompt />);
  expect(stores.of(CONSOLE_STATE).getState().consoleLines).toEqual(['get a']);
  bridge.answers['console:execute'] = () => ({ ok: true, lines: [], receipt: null });
  const input = screen.getByTestId('console-input');
  const line = `set big ${'y'.repeat(HISTORY_LINE_CHARS_MAX)}`;
  fireEvent.paste(input, { clipboardData: { getData: () => `${line}\n` } });
  expect(bridge.asked('console:execute')).toEqual([{ line }]);
  expect(stores.of(CONSOLE_STATE).getState().consoleLines).toEqual(['get a']);
});

test('of a long answer the beginning is drawn, and how much more there is', async () => {
  const { stores } = await openPanel(<ConsolePanel />);
  const reply = { ok: true, lines: [{ tone: 'value', text: longValue }], receipt: null } as const;
  stores
    .of(CONSOLE_STATE)
    .setState({ consoleEntries: [{ id: 1, line: 'get big', reply, watched: [], forgotten: 0 }] });
  expect(await screen.findByText('… 1,995,000 more characters')).toBeDefined();
  expect(screen.getByTestId('console-output').textContent?.length).toBeLessThan(6_000);
});

test('of an answer of many lines the first thousand are drawn, and the last', async () => {
  const { stores } = await openPanel(<ConsolePanel />);
  const lines = Array.from({ length: 5001 }, (_, at) => ({ tone: 'table', text: `line ${at}` }) as const);
  const reply = { ok: true, lines, receipt: null };
  stores
    .of(CONSOLE_STATE)
    .setState({ consoleEntries: [{ id: 1, line: 'scan', reply, watched: [], forgotten: 0 }] });
  expect(await screen.findByText('… 4,000 more')).toBeDefined();
  const drawn = [...screen.getByTestId('console-output').querySelectorAll('[data-tone]')];
  expect(drawn.slice(-2).map(({ textContent }) => textContent)).toEqual(['line 999', 'line 5000']);
});

test('of many long lines less is drawn of each', async () => {
  const { stores } = await openPanel(<ConsolePanel />);
  const lines = Array.from({ length: 100 }, () => ({ tone: 'table', text: 'k'.repeat(4300) }) as const);
  const reply = { ok: true, lines, receipt: null };
  stores
    .of(CONSOLE_STATE)
    .setState({ consoleEntries: [{ id: 1, line: 'scan', reply, watched: [], forgotten: 0 }] });
  expect(await screen.findAllByText('… 4,000 more characters')).toHaveLength(100);
});

test('a word too long for the prompt is refused with its limit and the way out', async () => {
  await openPanel(<ConsolePrompt />);
  const input = screen.getByTestId('console-input');
  expect(fireEvent.paste(input, { clipboardData: { getData: () => longValue } })).toBe(false);
  expect(notices).toEqual([
    expect.stringMatching(/100,000 characters, and the text has 2,000,000\..*KEY < FILE/),
  ]);
  expect(fireEvent.paste(input, { clipboardData: { getData: () => 'short' } })).toBe(true);
});

async function watching() {
  sessionStorage.clear();
  const bridge = new MemoryBridge(viewAfter());
  const host = new HandTurnedHost();
  const feed = new ClusterFeed(bridge, host);
  const stores = new Stores();
  followWatches(feed, stores.of(CONSOLE_STATE));
  const reply = { ok: true, lines: [], receipt: null, watchId: 1 };
  stores
    .of(CONSOLE_STATE)
    .setState({ consoleEntries: [{ id: 1, line: 'watch', reply, watched: [], forgotten: 0 }] });
  await settled();
  const shown = () =>
    stores
      .of(CONSOLE_STATE)
      .getState()
      .consoleEntries[0]?.watched.map(({ text }) => text);
  return { bridge, host, stores, feed, shown };
}

const change = (number: number): ClusterItem => {
  return {
    type: 'watch',
    watchId: 1,
    lines: [{ tone: 'table', text: `change ${number}`, revision: number }],
    ended: false,
  };
};

test('a watch keeps every line while the window is in the background', async () => {
  const { bridge, host, shown } = await watching();
  for (let number = 0; number < WAITING_BATCHES_MAX + 50; number++) {
    bridge.push(
      number % 10 === 0 ? change(number) : { type: 'userAction', at: START, text: 'x', nodeId: null },
    );
  }
  await host.pass(WATCHED_MS);
  host.frame();
  expect(shown()).toEqual(Array.from({ length: 25 }, (_, position) => `change ${position * 10}`));
});

test('the lines of many batches are drawn at once', async () => {
  const { bridge, host, stores, shown } = await watching();
  let draws = 0;
  stores.of(CONSOLE_STATE).subscribe(() => draws++);
  for (let number = 0; number < 50; number++) bridge.push(change(number));
  await host.pass(WATCHED_MS);
  expect([draws, shown()?.length]).toEqual([1, 50]);
});

test('a watch continues below a later command', async () => {
  const { bridge, host, stores } = await watching();
  const command = { id: 2, line: 'set a 1', reply: null, watched: [], forgotten: 0 };
  stores
    .of(CONSOLE_STATE)
    .setState(({ consoleEntries }) => ({ consoleEntries: [...consoleEntries, command] }));
  for (const number of [1, 2]) {
    bridge.push(change(number));
    await host.pass(WATCHED_MS);
  }
  expect(
    stores
      .of(CONSOLE_STATE)
      .getState()
      .consoleEntries.map(({ watched }) => watched.length),
  ).toEqual([0, 0, 2]);
});

test('a watch whose entry is gone goes on in a new one', async () => {
  const { bridge, host, stores, shown } = await watching();
  stores.of(CONSOLE_STATE).setState({ consoleEntries: [] });
  bridge.push(change(1));
  bridge.push(change(2));
  await host.pass(WATCHED_MS);
  expect(shown()).toEqual(['change 1', 'change 2']);
});

test.each([
  ['after', false],
  ['before', true],
])(
  'a watch names what a reloaded page missed, if its next change arrives %s the list',
  async (_, isEarly) => {
    const { bridge, host, stores, feed } = await watching();
    stores.of(CONSOLE_STATE).setState({ consoleEntries: [] });
    let answer = () => {};
    const list = new Promise<ActiveWatch[]>((resolve) => {
      answer = () => resolve([{ watchId: 1, subject: 'k*', sent: { from: 4, to: 8 } }]);
    });
    showEarlierWatches(feed, stores.of(CONSOLE_STATE), () => list);
    if (!isEarly) answer();
    await settled();
    bridge.push(change(9));
    await host.pass(WATCHED_MS);
    answer();
    await settled();
    const lines = stores
      .of(CONSOLE_STATE)
      .getState()
      .consoleEntries.flatMap(({ reply, watched }) => [...reply.lines, ...watched]);
    expect(lines.map(({ text }) => text)).toEqual([
      expect.stringContaining('Watch 1 continues: k*'),
      expect.stringMatching(/missed the changes at revisions 4 to 8\..* --from 4\./),
      'change 9',
    ]);
  },
);

test.each([
  [{ revision: 8 }, undefined],
  [{ revision: 5 }, 'revisions 6 to 8'],
  [{ revision: 8, more: true }, 'revision 8'],
])('a page that showed the event %j before a reload has missed %s', async (event, revisions) => {
  const { bridge, host, feed } = await watching();
  bridge.push({ ...change(0), lines: [{ tone: 'table', text: 'put', ...event }] });
  await host.pass(WATCHED_MS);
  const reloaded = new Stores().of(CONSOLE_STATE);
  showEarlierWatches(feed, reloaded, async () => [{ watchId: 1, subject: 'k*', sent: { from: 4, to: 8 } }]);
  await settled();
  const [, note] = reloaded.getState().consoleEntries[0].reply.lines;
  expect(note?.text.match(/at (.+?)\./)[1]).toBe(revisions);
});

test('where batches never came, the watch says that changes are missing', async () => {
  const { bridge, host, shown } = await watching();
  bridge.push(change(1));
  bridge.send({ sequence: bridge.view.sequence + 5, at: START, dropped: 0, items: [change(9)] });
  await host.pass(WATCHED_MS);
  expect(shown()).toEqual([
    'change 1',
    expect.stringMatching(/some changes are missing.* --from 1\./),
    'change 9',
  ]);
});
