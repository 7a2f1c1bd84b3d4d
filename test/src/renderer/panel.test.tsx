// The whole window in jsdom over a bridge in memory: what it shows after what the nodes said, and what it asks
// for when someone clicks, types or presses a key.
import { act, fireEvent, screen, within } from '@testing-library/react';
import { expect, test } from 'vitest';
import { App } from '../../../src/renderer/app.tsx';
import { EVENTS_STATE } from '../../../src/renderer/features/events/events-state.ts';
import { LOAD_STATE } from '../../../src/renderer/features/load/load-state.ts';
import { target } from '../../../src/renderer/model/actions/action.ts';
import { RETRY_MS, SILENCE_MS } from '../../../src/renderer/store/cluster-store.ts';
import { CONSOLE_STATE } from '../../../src/renderer/store/console-state.ts';
import { INTERFACE_STATE } from '../../../src/renderer/store/interface-store.ts';
import { Stores } from '../../../src/renderer/store/stores.ts';
import { settled } from './hand-turned-host.ts';
import { INFO, MemoryBridge } from './memory-bridge.ts';
import { notices, openPanel } from './open-panel.tsx';
import { killed, processOf, START, statusItem, viewAfter } from './sample-view.ts';

const openWindow = (bridge?: MemoryBridge) => openPanel(<App />, bridge);

const card = (nodeId: number) => screen.getByTestId(`node-${nodeId}`);

function choose(button: string, item: string | RegExp) {
  fireEvent.keyDown(screen.getByRole('button', { name: button }), { key: 'Enter' });
  fireEvent.click(screen.getByRole('menuitem', { name: item }));
}

test('shows role, term, commit and state of each node', async () => {
  await openWindow();
  expect(card(1).dataset).toMatchObject({ role: 'leader', term: '4', state: 'running', commit: '118' });
  expect(card(2).dataset).toMatchObject({ role: 'follower', term: '4', state: 'running' });
  expect(screen.getByTestId('health').textContent).toBe('Healthy');
});

test('before the first picture it says what is happening, and after a failure what can be done', async () => {
  const bridge = new MemoryBridge(viewAfter());
  bridge.broken = 'Open the address that the terminal printed.';
  await openWindow(bridge);
  expect(screen.getByText('Cannot connect to Quorumlab')).toBeDefined();
  expect(screen.getByText(/Open the address that the terminal printed/)).toBeDefined();
});

test('a window that has lost its panel does not say Live', async () => {
  const { bridge, host } = await openWindow();
  expect(screen.getByTestId('moment').textContent).toBe('Live');
  bridge.broken = 'The panel has ended.';
  await act(() => host.pass(SILENCE_MS + 3 * RETRY_MS));
  expect(screen.getByTestId('moment').textContent).toBe('Offline');
});

test.each([
  ['browser', true],
  ['desktop', false],
] as const)('after a lost connection, the %s host advises a new address: %s', async (kind, isAdvised) => {
  const bridge = new MemoryBridge(viewAfter());
  bridge.answers['app:info'] = () => ({ ...INFO, host: kind });
  const { host } = await openWindow(bridge);
  bridge.broken = 'The panel has ended.';
  await act(() => host.pass(SILENCE_MS + 3 * RETRY_MS));
  const notice = screen.getByText(/The connection to Quorumlab was lost/);
  expect(notice.textContent?.endsWith('open the new address that the terminal printed.')).toBe(isAdvised);
});

test('a killed leader is dead in the next frame, and no frame shows it leading', async () => {
  const { happen } = await openWindow();
  happen({ type: 'process', process: killed(1) });
  expect(card(1).dataset).toMatchObject({ role: 'crashed', state: 'crashed', term: '' });
  expect(card(1).textContent).toContain('SIGKILL');
  expect(screen.getByTestId('health').textContent).toBe('Electing…');
  expect(screen.getByRole('button', { name: 'Restart n1' })).toBeDefined();
  expect(screen.queryByRole('button', { name: 'Kill n1' })).toBeNull();
});

test('a double click on Kill does not start the node again', async () => {
  const { bridge, happen } = await openWindow();
  happen({ type: 'process', process: killed(2) });
  const calls = bridge.calls.length;
  fireEvent.click(screen.getByRole('button', { name: 'Restart n2' }), { detail: 2 });
  expect(bridge.calls).toHaveLength(calls);
  fireEvent.click(screen.getByRole('button', { name: 'Restart n2' }), { detail: 1 });
  expect(bridge.calls).toHaveLength(calls + 1);
});

test('when a node dies under the button that killed it, the keyboard stays on its card', async () => {
  const { happen } = await openWindow();
  screen.getByRole('button', { name: 'Kill n2' }).focus();
  happen({ type: 'process', process: killed(2) });
  expect(document.activeElement?.getAttribute('aria-label')).toBe('Restart n2');
});

test('a status that was under way when its process died does not bring it back', async () => {
  const { happen } = await openWindow();
  happen({ type: 'process', process: killed(1) });
  happen(statusItem(1, { at: START + 5, raft: { role: 'leader' } }));
  expect(card(1).dataset.role).toBe('crashed');
  expect(document.querySelectorAll('[data-role="leader"]')).toHaveLength(0);
});

test.each([
  ['Kill n2', { type: 'kill', target: target(2) }],
  ['Heal all', { type: 'heal', repair: true }],
] as const)('the button %s sends %j', async (name, command) => {
  const { bridge } = await openWindow();
  fireEvent.click(screen.getByRole('button', { name }));
  await act(settled);
  expect(bridge.commands).toEqual([command]);
});

test('a paused node can be resumed', async () => {
  const { bridge, happen } = await openWindow();
  happen({ type: 'process', process: processOf(2, { state: 'paused' }) });
  expect(card(2).dataset.role).toBe('paused');
  choose('More for n2', /^Resume/);
  await act(settled);
  expect(bridge.commands).toEqual([{ type: 'resume', target: target(2) }]);
});

test('a refused call becomes a notice in plain words', async () => {
  const { bridge, happen } = await openWindow();
  happen({ type: 'process', process: killed(1) });
  const lines = [{ tone: 'error', text: 'n1 is being started already.' }] as const;
  bridge.answers.command = () => ({ ok: false, lines, receipt: null });
  fireEvent.click(screen.getByRole('button', { name: 'Restart n1' }));
  await act(settled);
  expect(notices).toEqual(['Could not run the command: n1 is being started already.']);
});

test('a cut link is drawn cut on its label, with the fault removable in the inspector', async () => {
  const { bridge, happen } = await openWindow();
  const fault = { id: 'c1', peer: 3, direction: 'both', effect: { kind: 'cut' } } as const;
  happen(statusItem(2, { at: START + 1, faults: { disk: [], links: [fault] } }));
  expect(screen.getByTestId('link-2-3').dataset.condition).toBe('cut');
  // On the first screen, only a faulty link has a label.
  happen({ type: 'experiment', experiment: { stage: 'done' } });
  expect(screen.getByTestId('link-1-2').dataset.condition).toBe('whole');
  fireEvent.click(screen.getByRole('button', { name: 'Inspect n2' }));
  fireEvent.click(screen.getByRole('button', { name: 'Remove fault: link with n3 cut' }));
  await act(settled);
  expect(bridge.commands).toEqual([{ type: 'faultClear', target: target(2), faultId: 'c1' }]);
});

test('the inspector keeps a dead node’s last words and says that they are', async () => {
  const { happen } = await openWindow();
  happen({ type: 'process', process: killed(1) });
  fireEvent.click(screen.getByRole('button', { name: 'Inspect n1' }));
  const inspector = within(screen.getByTestId('inspector'));
  expect(inspector.getByText(/^n1 is down \(.*SIGKILL\)\. Last known state:$/)).toBeDefined();
  expect(inspector.getByText('Last exit')).toBeDefined();
});

test('reset asks first', async () => {
  const { bridge } = await openWindow();
  choose('More actions', 'Delete all data…');
  const dialog = within(screen.getByRole('alertdialog'));
  expect(bridge.commands).toEqual([]);
  fireEvent.click(dialog.getByRole('button', { name: 'Delete all data' }));
  await act(settled);
  expect(bridge.commands).toEqual([{ type: 'reset' }]);
  expect(bridge.asked('command')).toMatchObject([{ shownWarning: { title: 'Delete all data?' } }]);
});

test('Start over shows where the old files are', async () => {
  const { bridge } = await openWindow();
  const warning = { title: 'Start over?', description: '', details: [], confirm: 'Start over' };
  bridge.answers['console:execute'] = ({ confirmed }) =>
    confirmed
      ? { ok: true, lines: [{ tone: 'note', text: '/data/old' }], receipt: null }
      : { ok: false, lines: [], receipt: null, warning };
  await typeLine('reset --keep');
  fireEvent.click(await screen.findByRole('button', { name: 'Start over' }));
  expect(await screen.findByText('/data/old')).toBeDefined();
});

test('a successful Repeat replaces the advice of the failed command', async () => {
  const { bridge, happen } = await openWindow();
  const stop = (reason, fields = {}) => {
    const exit = { code: null, signal: null, reason, at: START + 5000 };
    happen({ type: 'process', process: { ...killed(2), state: 'stopped', exit, ...fields } });
  };
  happen({ type: 'process', process: killed(2) });
  stop('run it again', { failedCommand: 'wipe n2' });
  expect(document.body.textContent).toContain('run it again');
  bridge.answers.command = () => ({
    ok: true,
    lines: [{ tone: 'note', text: 'n2 is empty' }],
    receipt: null,
  });
  fireEvent.click(screen.getByRole('button', { name: 'Next step: Repeat wipe n2' }));
  fireEvent.click(await screen.findByRole('button', { name: 'Wipe n2' }));
  await act(settled);
  stop('wiped');
  expect.soft(document.body.textContent).not.toContain('run it again');
  expect(await screen.findByText('n2 is empty')).toBeDefined();
});

test('a custom partition can be corrected after one side was empty', async () => {
  const { bridge } = await openWindow();
  choose('Partition', /^Custom/);
  const dialog = within(screen.getByRole('alertdialog'));
  for (const name of ['n1', 'n3']) fireEvent.click(dialog.getByLabelText(name));
  fireEvent.click(dialog.getByText('Partition'));
  expect(bridge.commands).toEqual([{ type: 'partition', groups: [[target(3)]], replace: true }]);
});

async function typeLine(line: string) {
  const input = screen.getByTestId<HTMLInputElement>('console-input');
  fireEvent.change(input, { target: { value: line } });
  fireEvent.keyDown(input, { key: 'Enter' });
  await act(settled);
  return input;
}

test('the console shows the answer, its tone and its receipt, and remembers the line', async () => {
  const { bridge } = await openWindow();
  bridge.answers['console:execute'] = () => ({
    ok: true,
    lines: [{ tone: 'ok', text: 'OK' }],
    receipt: { node: 1, index: 121, term: 4, attempts: 1, elapsedMs: 1.5 },
  });
  const input = await typeLine('set greeting hello');
  expect(screen.getByTestId('console-reply').textContent).toContain('OK');
  expect(screen.queryByTestId('console-output')).toBeNull();
  fireEvent.keyDown(input, { key: 'Enter' });
  await act(settled);
  const output = within(screen.getByTestId('console-output'));
  expect(output.getByText('OK').dataset.tone).toBe('ok');
  fireEvent.click(output.getByRole('button', { name: 'Show the receipt' }));
  expect(output.getByText('121')).toBeDefined();
  expect(input.value).toBe('');
  fireEvent.keyDown(input, { key: 'ArrowUp' });
  expect(input.value).toBe('set greeting hello');
  expect(new Stores().of(CONSOLE_STATE).getState().consoleLines).toEqual(['set greeting hello']);
});

test('a reply links to its write only while that cluster is shown', async () => {
  const { bridge, cluster } = await openWindow();
  const send = (clusterId: string) => {
    const write = { clusterId, sentAt: 1000 };
    const receipt = { node: 1, index: 100, term: 4, attempts: 1, elapsedMs: 4, write };
    bridge.answers['console:execute'] = () => ({ ok: true, lines: [], receipt });
    return typeLine('set a 1');
  };
  const followers = [{ id: 2, sent: 1001, acknowledged: 1003 }];
  const life = { received: 1001, synced: 1002, committed: 1003, applied: 1003.5, followers };
  const entry = { index: 100, term: 4, kind: 'command', sizeBytes: 9, fields: {}, words: '', life } as const;
  bridge.answers['node:entries'] = ({ nodeId }) => ({
    entries: nodeId === 1 ? [entry] : [],
    firstIndex: 1,
    lastIndex: 120,
  });
  await send(cluster.clusterId ?? '');
  fireEvent.click(screen.getByTestId('write-link'));
  expect((await screen.findByTestId('write-sequence')).textContent).toMatch(/^Entry 100 is committed/);
  await send('another cluster');
  expect(screen.queryByTestId('write-link')).toBeNull();
});

test('a console call that is refused is answered in the console', async () => {
  const { bridge } = await openWindow();
  bridge.answers['console:execute'] = () => {
    throw new Error('The panel is closing.');
  };
  await typeLine('get a');
  fireEvent.click(screen.getByTestId('console-reply'));
  await act(settled);
  const answer = screen.getByText('The panel is closing.');
  expect(answer.dataset.tone).toBe('error');
});

test('Tab completes a command, then a node; it leaves the console only from an empty line', async () => {
  await openWindow();
  const input = screen.getByTestId<HTMLInputElement>('console-input');
  expect(fireEvent.keyDown(input, { key: 'Tab' })).toBe(true);
  fireEvent.change(input, { target: { value: 'set colour black', selectionStart: 16 } });
  expect(fireEvent.keyDown(input, { key: 'Tab' })).toBe(false);
  expect(fireEvent.keyDown(input, { key: 'Tab', shiftKey: true })).toBe(true);
  fireEvent.change(input, { target: { value: 'camp', selectionStart: 4 } });
  expect(fireEvent.keyDown(input, { key: 'Tab' })).toBe(false);
  expect(input.value).toBe('campaign ');
  fireEvent.change(input, { target: { value: 'campaign n3', selectionStart: 10 } });
  const candidates = ['n1', 'n2', 'n3'];
  fireEvent.change(input, { target: { value: 'campaign n', selectionStart: 10 } });
  expect(screen.getAllByRole('option').map(({ textContent }) => textContent)).toEqual(candidates);
  fireEvent.keyDown(input, { key: 'Tab' });
  fireEvent.keyDown(input, { key: 'Tab' });
  expect(input.value).toBe('campaign n2');
  fireEvent.keyDown(input, { key: 'Escape' });
  expect(input.value).toBe('campaign n');
});

test.each([
  ['camp| n2', 'campaign| n2'],
  ['camp|', 'campaign |'],
  ['camp| ', 'campaign | '],
])('Tab turns "%s" into "%s", where the bar is the cursor', async (before, after) => {
  await openWindow();
  const input = screen.getByTestId<HTMLInputElement>('console-input');
  const target = { value: before.replace('|', ''), selectionStart: before.indexOf('|') };
  fireEvent.change(input, { target });
  fireEvent.keyDown(input, { key: 'Tab' });
  const { value, selectionStart } = input;
  expect(`${value.slice(0, selectionStart)}|${value.slice(selectionStart)}`).toBe(after);
});

test('pasted lines run one after another, each after the answer to the one before', async () => {
  const { bridge } = await openWindow();
  let running = 0;
  let runningMax = 0;
  bridge.answers['console:execute'] = async ({ line }) => {
    running += 1;
    runningMax = Math.max(runningMax, running);
    await settled();
    running -= 1;
    return { ok: true, lines: [{ tone: 'ok', text: `did ${line}` }], receipt: null };
  };
  const input = screen.getByTestId('console-input');
  fireEvent.paste(input, { clipboardData: { getData: () => 'set a 1\n# note\nset b 2\nget a\n' } });
  await act(async () => {
    for (let turn = 0; turn < 20; turn++) await settled();
  });
  expect(screen.getByText('did get a').dataset.tone).toBe('ok');
  expect(runningMax).toBe(1);
  expect(bridge.asked('console:execute')).toEqual([
    { line: 'set a 1' },
    { line: 'set b 2' },
    { line: 'get a' },
  ]);
});

test('pasted lines that wait can still be forgotten after a look at another tab', async () => {
  const { bridge } = await openWindow();
  let answer = () => {};
  bridge.answers['console:execute'] = () =>
    new Promise((resolve) => {
      answer = () => resolve({ ok: true, lines: [], receipt: null });
    });
  const paste = 'set a 1\nset b 2\n';
  fireEvent.paste(screen.getByTestId('console-input'), { clipboardData: { getData: () => paste } });
  fireEvent.mouseDown(screen.getByRole('tab', { name: /Overview/ }));
  fireEvent.mouseDown(screen.getByRole('tab', { name: /Console/ }));
  expect(screen.getByText(/^1 more line is queued/)).toBeTruthy();
  fireEvent.keyDown(screen.getByTestId('console-input'), { key: 'Escape' });
  answer();
  await act(settled);
  expect(bridge.asked('console:execute')).toEqual([{ line: 'set a 1' }]);
});

test('lines that wait are not run on the cluster that follows a reset', async () => {
  const { bridge } = await openWindow();
  let resolve = () => {};
  const promise = new Promise<void>((settle) => {
    resolve = settle;
  });
  bridge.answers['console:execute'] = () => promise.then(() => ({ ok: true, lines: [], receipt: null }));
  await typeLine('set a 1');
  await typeLine('set b 2');
  choose('More actions', 'Delete all data…');
  fireEvent.click(within(screen.getByRole('alertdialog')).getByRole('button', { name: 'Delete all data' }));
  resolve();
  await act(settled);
  expect(bridge.asked('console:execute')).toEqual([{ line: 'set a 1' }]);
});

test('the command palette opens with Ctrl K and carries out what is chosen', async () => {
  const { bridge } = await openWindow();
  fireEvent.keyDown(document.body, { key: 'k', ctrlKey: true });
  const palette = within(screen.getByRole('dialog', { name: 'Command palette' }));
  fireEvent.change(palette.getByRole('combobox'), { target: { value: 'kill leader' } });
  fireEvent.keyDown(palette.getByRole('combobox'), { key: 'Enter' });
  await act(settled);
  expect(bridge.commands).toEqual([{ type: 'killLeader' }]);
  expect(screen.queryByRole('dialog')).toBeNull();
});

test('the theme is written on the document and remembered', async () => {
  const { ui } = await openWindow();
  act(() => ui.setState({ theme: 'light' }));
  expect(document.documentElement.dataset.theme).toBe('light');
  expect(new Stores().of(INTERFACE_STATE).getState().theme).toBe('light');
});

test('what an older version remembered, or nonsense, does not break the window', () => {
  localStorage.setItem('quorumlab:load', '{"ratePerSecond":"many"}');
  localStorage.setItem('quorumlab:console-history', '{');
  localStorage.setItem('quorumlab:hidden-kinds', '["vote","unheard-of"]');
  const stores = new Stores();
  expect(stores.of(CONSOLE_STATE).getState().consoleLines).toEqual([]);
  expect(stores.of(EVENTS_STATE).getState().hiddenKinds).toEqual(['vote']);
  expect(stores.of(LOAD_STATE).getState().loadRequest.ratePerSecond).toBe(500);
});

test('a figure of the load can be emptied and typed anew', async () => {
  const { stores } = await openWindow();
  fireEvent.click(screen.getByTestId('load'));
  const rate = screen.getByLabelText<HTMLInputElement>('Rate');
  fireEvent.change(rate, { target: { value: '' } });
  expect(rate.value).toBe('');
  fireEvent.change(rate, { target: { value: '50' } });
  expect(stores.of(LOAD_STATE).getState().loadRequest.ratePerSecond).toBe(50);
  fireEvent.change(rate, { target: { value: '' } });
  fireEvent.blur(rate);
  expect(rate.value).toBe('50');
});
