import { fireEvent, screen, waitFor } from '@testing-library/react';
import { expect, test } from 'vitest';
import { App } from '../../../../../src/renderer/app.tsx';
import { showFault } from '../../../../../src/renderer/features/workspace/use-automatic-tab.ts';
import { createInterfaceStore, openTab } from '../../../../../src/renderer/store/interface-store.ts';
import { openPanel } from '../../open-panel.tsx';
import { killed, processOf, START } from '../../sample-view.ts';

test('a fault opens Disk or Overview until the user chooses a tab', () => {
  const ui = createInterfaceStore();
  const tabAfter = (kind: 'kill' | 'powerCut') => {
    showFault(ui, { kind, nodeId: 2, at: 0, wasLeader: false, endedAt: null });
    return ui.getState().tab;
  };
  expect([tabAfter('powerCut'), tabAfter('kill')]).toEqual(['disk', 'overview']);
  openTab(ui, 'keys');
  expect([tabAfter('powerCut'), tabAfter('kill')]).toEqual(['keys', 'keys']);
});

test.each([
  [{ kind: 'delay', delayMs: 100 }, 'overview'],
  [{ kind: 'lyingSync' }, 'disk'],
] as const)('an fsync with the effect %o opens %s', (effect, tab) => {
  const ui = createInterfaceStore();
  ui.setState({ tab: 'keys' });
  const fault = { id: 'custom', operations: ['sync' as const], effect };
  showFault(ui, { kind: 'disk', fault, nodeId: 2, at: 0, wasLeader: false, endedAt: null });
  expect(ui.getState().tab).toBe(tab);
});

test('the switch selects a subject until the next action', async () => {
  const { happen } = await openPanel(<App />);
  const subject = () => screen.getByTestId('overview').dataset.subject;
  happen({ type: 'process', process: killed(3, START + 1000) });
  expect(subject()).toBe('logs');
  fireEvent.click(screen.getByRole('button', { name: 'Write' }));
  happen({ type: 'userAction', at: START + 2000, nodeId: null, text: 'Load started' });
  expect(subject()).toBe('write');
  happen({ type: 'process', process: processOf(3, { at: START + 3000 }) });
  expect(subject()).toBe('logs');
});

test.each([
  [true, 'overview'],
  [false, 'console'],
])('a pasted block with a fault leaves the Overview only for an error (ok: %s)', async (ok, tab) => {
  const { bridge, ui } = await openPanel(<App />);
  bridge.answers['console:execute'] = () => ({ ok, lines: [], receipt: null });
  const clipboardData = { getData: () => 'partition leader\nset a 1' };
  fireEvent.paste(screen.getByTestId('console-input'), { clipboardData });
  await waitFor(() => expect(bridge.asked('console:execute')).toHaveLength(2));
  expect(ui.getState().tab).toBe(tab);
});
