// The window over a cluster that somebody else has started.

import { act, fireEvent, screen, within } from '@testing-library/react';
import { expect, it } from 'vitest';
import { App } from '../../../../../src/renderer/app.tsx';
import { moveCommand } from '../../../../../src/renderer/features/topology/move-command.ts';
import { setElementHeight } from '../../element-height.ts';
import { settled } from '../../hand-turned-host.ts';
import { INFO, MemoryBridge } from '../../memory-bridge.ts';
import { openPanel } from '../../open-panel.tsx';
import { processOf, START, statusItem, viewAfter } from '../../sample-view.ts';
import { openEntry } from '../log/open-entry.ts';

const ATTACHED = { id: 'theirs', engine: 'quorumlab', target: '10.0.0.5:7001', canDetach: true } as const;

async function openAttached() {
  const bridge = new MemoryBridge(viewAfter());
  bridge.answers['app:info'] = () => ({ ...INFO, attached: ATTACHED });
  bridge.answers['console:execute'] = () => ({ ok: true, lines: [], receipt: null });
  return await openPanel(<App />, bridge);
}

async function click(name: string | RegExp) {
  fireEvent.click(screen.getByRole('button', { name }));
  await act(settled);
}

async function type(line: string) {
  const prompt = screen.getByRole('combobox', { name: 'Console' });
  fireEvent.change(prompt, { target: { value: line } });
  fireEvent.keyDown(prompt, { key: 'Enter' });
  await act(settled);
}

it('there is no button that breaks a node, and a way back', async () => {
  const { bridge } = await openAttached();
  const names = screen
    .getAllByRole('button')
    .map((button) => button.getAttribute('aria-label') ?? button.textContent ?? '');
  expect(names).toContain('Inspect n1');
  expect(
    names.filter((name) => /kill|pause n|restart|delete|heal|add node|load|lesson|cut |fault/i.test(name)),
  ).toEqual([]);
  expect(screen.queryByRole('tab', { name: 'Messages' })).toBeNull();
  expect(screen.getByTestId('attached').textContent).toContain('Attached to 10.0.0.5:7001');
  await click('Detach');
  expect(bridge.asked('cluster:detach')).toHaveLength(1);
});

it('what only reads is carried out, and what changes something shows its command and asks', async () => {
  const { bridge, ui } = await openAttached();
  await type('get colour');
  expect(bridge.asked('console:execute')).toEqual([{ line: 'get colour' }]);
  await type('set colour blue');
  expect(bridge.asked('console:execute')).toHaveLength(1);
  expect(screen.getByRole('alertdialog').textContent).toContain('set colour blue');
  await click('Cancel');
  expect(bridge.asked('console:execute')).toHaveLength(1);
  expect(screen.getByTestId('console-reply').textContent).toContain('Nothing was changed.');
  expect(ui.getState().keyLooks).toBe(0);
  await type('set colour red');
  await click('Apply the change');
  expect(ui.getState().keyLooks).toBe(1);
  expect(bridge.asked('console:execute')[1]).toEqual({ line: 'set colour red', permitted: 'theirs' });
});

it('the transfer command of a TLS cluster names the certificate files', () => {
  const nodes = viewAfter().nodes.map((node) => ({
    ...node,
    process: { ...node.process, clientAddress: `tls://${node.process.clientAddress}` },
  }));
  expect(moveCommand({ nodes }, 2, { ...ATTACHED, tls: { ca: '/my files/ca.pem' } })).toBe(
    "redis-cli -h 127.0.0.1 -p 7001 --tls --cacert '/my files/ca.pem' RAFT TRANSFER 2",
  );
});

it('a follower is let lead once its command was seen, and measured only with a key that was allowed', async () => {
  const { bridge } = await openAttached();
  expect(screen.queryByRole('button', { name: 'Transfer leadership to n1' })).toBeNull();
  await click('Transfer leadership to n2');
  const dialog = screen.getByRole('alertdialog');
  expect(dialog.textContent).toContain('redis-cli -h 127.0.0.1 -p 7001 RAFT TRANSFER 2');
  await act(async () => fireEvent.click(within(dialog).getByRole('checkbox')));
  fireEvent.click(within(dialog).getByRole('button', { name: 'Transfer leadership' }));
  await act(settled);
  expect(bridge.asked('node:lead')).toEqual([
    { nodeId: 2, probeKey: 'quorumlab-probe', permitted: 'theirs' },
  ]);
});

it('a member that follows somebody else is marked, and one out of reach says why', async () => {
  const { happen } = await openAttached();
  happen(statusItem(2, { at: START + 5, raft: { leaderId: 3 } }));
  expect(screen.getByTestId('node-2').textContent).toContain('follows n3');
  const exit = { code: null, signal: null, reason: 'connection refused', at: START };
  happen({ type: 'process', process: processOf(3, { state: 'unreachable', exit }) });
  expect(screen.getByTestId('node-3').textContent).toContain('Unreachable');
  await click('Inspect n3');
  expect(screen.getByTestId('inspector').textContent).toContain('connection refused');
});

it('the card of an entry says that its members keep to themselves what it holds', async () => {
  setElementHeight(300);
  const { bridge, host, tape } = await openAttached();
  bridge.answers['node:entries'] = () => {
    throw new Error('Members show their entries only to the program that has started them.');
  };
  openEntry(100);
  await act(settled);
  const says = () => screen.getByTestId('entry').textContent;
  expect(says()).toMatch(/on n1, n2 and n3. An attached cluster does not report/);
  bridge.answers['tape:chunk'] = () => ({
    ...{ from: START, to: null },
    text: `{"tape":1,"nodes":["1"],"startedAt":${START}}\n${JSON.stringify({ t: 0, frame: bridge.view })}\n`,
  });
  await host.pass(1000);
  await act(() => tape.goTo(START + 500));
  await act(settled);
  expect(says()).toMatch(/An attached cluster does not report/);
  expect(says()).not.toContain('Timings are unavailable');
});

it('one attaches by an address, and reads in the dialog why that failed', async () => {
  const { bridge, ui } = await openPanel(<App />);
  bridge.answers['cluster:attach'] = () => {
    throw new Error('10.0.0.9:7001: connection refused.');
  };
  act(() => ui.setState({ overlay: 'attach' }));
  const dialog = screen.getByRole('dialog');
  fireEvent.change(within(dialog).getByLabelText('Address'), { target: { value: '10.0.0.9:7001' } });
  fireEvent.change(within(dialog).getByLabelText('Password'), { target: { value: 'secret' } });
  await click('Attach');
  expect(bridge.asked('cluster:attach')).toEqual([{ target: '10.0.0.9:7001', password: 'secret' }]);
  expect(within(dialog).getByRole('alert').textContent).toBe('10.0.0.9:7001: connection refused.');
  expect(JSON.stringify(localStorage)).not.toContain('secret');
});

it('Cancel gives up an attaching that is under way, while the past is shown too', async () => {
  const { bridge, tape, ui } = await openPanel(<App />);
  await act(async () => tape.goTo(START));
  bridge.answers['cluster:attach'] = (request) => (request === undefined ? undefined : new Promise(() => {}));
  act(() => ui.setState({ overlay: 'attach' }));
  fireEvent.change(screen.getByLabelText('Address'), { target: { value: '10.0.0.9:7001' } });
  await click('Attach');
  await click('Cancel');
  expect(bridge.asked('cluster:attach')).toEqual([{ target: '10.0.0.9:7001' }, undefined]);
});
