import { act, fireEvent, screen, waitFor } from '@testing-library/react';
import { expect, test } from 'vitest';
import { DEFAULT_RULES } from '../../../../engine/protocol/control/stepping.ts';
import { App } from '../../../../src/renderer/app.tsx';
import { INTERFACE_STATE, openTab } from '../../../../src/renderer/store/interface-store.ts';
import { Stores } from '../../../../src/renderer/store/stores.ts';
import { showFault } from '../../../../src/renderer/workspace/use-automatic-tab.ts';
import { openPanel } from '../open-panel.tsx';
import { killed, processOf, START } from '../sample-view.ts';

test('a fault opens Disk or Overview until the user chooses a tab', () => {
  const stores = new Stores();
  const ui = stores.of(INTERFACE_STATE);
  const tabs = () =>
    [{ nodeId: 2, anchor: { kind: 'newest' } } as const, null].map((request) => {
      showFault(stores, request);
      return ui.getState().tab;
    });
  expect(tabs()).toEqual(['disk', 'overview']);
  openTab(ui, 'keys');
  expect(tabs()).toEqual(['keys', 'keys']);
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

const incident = (fault: object) => ({
  type: 'faultResult',
  faultResult: {
    id: 1,
    startedAt: START,
    endedAt: null,
    faults: [{ nodeId: 3, at: START + 2000, wasLeader: false, endedAt: null, ...fault }],
    observations: [],
    damage: [],
    verdict: { availability: { kind: 'noWrites' }, loss: { kind: 'notChecked', reason: 'noWrites' } },
  },
});

async function paste(bridge, text: string) {
  bridge.answers['console:execute'] = () => ({ ok: true, lines: [], receipt: null });
  fireEvent.paste(screen.getByTestId('console-input'), { clipboardData: { getData: () => text } });
  await waitFor(() => expect(bridge.asked('console:execute')).toHaveLength(2));
}

test.each([
  ['help\nhelp kill', null, 'kill', 'overview'],
  ['get a\nget b', null, 'corrupt', 'disk'],
  ['help\nhelp kill', 'overview', 'kill', 'overview'],
  ['help\nhelp kill', 'console', 'kill', 'console'],
])('after %j with the selected tab %s, the fault %s shows %s', async (text, selected, kind, tab) => {
  const { bridge, ui, happen } = await openPanel(<App />);
  happen({ type: 'process', process: killed(2, START) });
  if (selected) act(() => openTab(ui, selected));
  await paste(bridge, text);
  happen({ type: 'process', process: processOf(2, { at: START + 1000 }) });
  expect(ui.getState().tab).toBe('console');
  await act(async () => happen(incident({ kind, index: 4 })));
  expect(ui.getState().tab).toBe(tab);
});

test('in step mode, only a fault that follows the help replaces it', async () => {
  const { bridge, ui, happen } = await openPanel(<App />);
  happen({ type: 'process', process: killed(2, START) });
  await paste(bridge, 'help\nhelp kill');
  happen({
    type: 'step',
    step: { held: [], outcomes: [], pending: [], rules: DEFAULT_RULES, violations: [] },
  });
  expect(ui.getState().tab).toBe('console');
  happen({ type: 'process', process: killed(3, START + 1000) });
  expect(ui.getState().tab).toBe('overview');
});
