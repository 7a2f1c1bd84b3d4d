import { act, screen } from '@testing-library/react';
import { Toaster, toast } from 'sonner';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { namedDiskFault } from '../../../../engine/protocol/control/faults.ts';
import { endSlowNotices } from '../../../../src/renderer/actions/actions.ts';
import { HEAL_ALL } from '../../../../src/renderer/model/actions/action.ts';
import { CONSOLE_STATE } from '../../../../src/renderer/store/console-state.ts';
import { DIALOG_STATE } from '../../../../src/renderer/store/dialog-state.ts';
import type { ConsoleReply } from '../../../../src/shared/contract.ts';
import { closePanels, notices, openPanel } from '../open-panel.tsx';
import { statusItem } from '../sample-view.ts';

afterEach(closePanels);

test('Heal all shows its reply only if a condition remains', async () => {
  const { actions, bridge, stores } = await openPanel(null);
  const call = vi.spyOn(bridge, 'call');
  for (const tone of ['ok', 'note'] as const) {
    call.mockResolvedValueOnce({ ok: true, lines: [{ tone, text: tone }], receipt: null });
    await actions.perform(HEAL_ALL);
  }
  expect(
    stores
      .of(CONSOLE_STATE)
      .getState()
      .consoleEntries.map(({ reply }) => reply?.lines[0]?.text),
  ).toEqual(['note']);
});

test('a rejected Repair leaves its commands in the console', async () => {
  const { actions, bridge, stores } = await openPanel(null);
  const lines = [{ tone: 'error', text: 'quorumlab recover n1 n2' }] as const;
  vi.spyOn(bridge, 'call').mockResolvedValueOnce({ ok: false, code: 'FAILED', lines, receipt: null });
  onTestFinished(() => void toast.dismiss());
  await actions.perform({ type: 'repair' });
  stores.of(DIALOG_STATE).getState().warning.onConfirm();
  await expect
    .poll(() =>
      stores
        .of(CONSOLE_STATE)
        .getState()
        .consoleEntries.map(({ reply }) => reply?.lines),
    )
    .toEqual([lines]);
});

test('a slow command shows a notice until its reply arrives', async () => {
  const { actions, bridge } = await openPanel(null);
  let resolveReply = (_: ConsoleReply) => {};
  const reply = new Promise<ConsoleReply>((resolve) => {
    resolveReply = resolve;
  });
  vi.spyOn(bridge, 'call').mockReturnValueOnce(reply);
  const done = actions.perform({ type: 'corrupt', target: { kind: 'node', nodeId: 1 }, index: null });
  await expect.poll(toast.getToasts, { timeout: 10_000 }).toMatchObject([{ title: 'Corrupting a record…' }]);
  resolveReply({ ok: true, lines: [], receipt: null });
  await done;
  await expect.poll(toast.getToasts).toEqual([]);
});

test('the notice of a slow command closes if the reply arrives before the notice is rendered', async () => {
  const { actions, bridge } = await openPanel(<Toaster />);
  // This timer starts after the notice's own timer, and therefore fires directly after it.
  vi.spyOn(bridge, 'call').mockImplementationOnce(
    () => new Promise((resolve) => setTimeout(resolve, 500, { ok: true, lines: [], receipt: null })),
  );
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  // On a busy page, animation frames can run before a timer that is due.
  const frames = vi
    .spyOn(globalThis, 'requestAnimationFrame')
    .mockImplementation((run) => queueMicrotask(run));
  const done = actions.perform({ type: 'corrupt', target: { kind: 'node', nodeId: 1 }, index: null });
  for (const ms of [500, 100, 1000, 1000]) await act(() => vi.advanceTimersByTimeAsync(ms));
  await done;
  vi.useRealTimers();
  frames.mockRestore();
  expect(screen.queryByText('Corrupting a record…')).toBeNull();
});

test('endSlowNotices ends the visible and the scheduled notices of pending commands', async () => {
  const { actions, bridge } = await openPanel(null);
  vi.spyOn(bridge, 'call').mockReturnValue(new Promise(() => {}));
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => vi.useRealTimers());
  void actions.perform(HEAL_ALL);
  await vi.advanceTimersByTimeAsync(500);
  void actions.perform({ type: 'loadStop' });
  void actions.perform({ type: 'sandboxClose' });
  expect(toast.getToasts()).toMatchObject([{ title: 'Running “heal”…' }]);
  endSlowNotices();
  await vi.advanceTimersByTimeAsync(1000);
  expect(toast.getToasts()).toEqual([]);
});

test('a second Kill leader during the failover test shows no error', async () => {
  const { actions, bridge } = await openPanel(null);
  bridge.answers.command = () => ({ ok: false, code: 'TEST_RUNNING', lines: [], receipt: null });
  expect(await actions.perform({ type: 'killLeader' })).toBe(false);
  expect(notices).toEqual([]);
});

test('a failed snapshot shows an error only if the fault was not injected', async () => {
  const { actions, bridge, happen } = await openPanel(null);
  happen(statusItem(1, { faults: { disk: [namedDiskFault('snapshot-fails')], links: [] } }));
  const call = vi.spyOn(bridge, 'call');
  for (const [nodeId, text] of [
    [1, 'EIO'],
    [2, 'ENOSPC'],
  ] as const) {
    call.mockResolvedValueOnce({
      ok: false,
      code: 'FAILED',
      lines: [{ tone: 'error', text }],
      receipt: null,
    });
    await actions.perform({ type: 'snapshot', target: { kind: 'node', nodeId } });
  }
  expect(notices).toEqual([expect.stringContaining('ENOSPC')]);
});
