// The controls of step mode and the sandbox.
import { act, fireEvent, screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import { DEFAULT_RULES, type StepView } from '../../../../../engine/protocol/control/stepping.ts';
import { App } from '../../../../../src/renderer/app.tsx';
import { settled } from '../../hand-turned-host.ts';
import { INFO, MemoryBridge } from '../../memory-bridge.ts';
import { openPanel } from '../../open-panel.tsx';
import { START, viewAfter } from '../../sample-view.ts';

const step: StepView = {
  held: [{ id: 7, from: 1, to: 3, type: 'RequestVote', term: 2, fields: { lastLogIndex: 4 } }],
  outcomes: [],
  pending: ['set x 1'],
  rules: { ...DEFAULT_RULES, 'one-vote': false },
  violations: [{ rule: 'oneLeaderATerm', message: 'n1 and n2 both led term 1', allowedBy: ['one-vote'] }],
};

test('a sandbox shows its violations and pending operations, and a replay disables its controls', async () => {
  const bridge = new MemoryBridge(viewAfter());
  bridge.answers['app:info'] = () => ({ ...INFO, isSandbox: true });
  const { cluster, happen } = await openPanel(<App />, bridge);
  happen({ type: 'step', step });
  expect(screen.getByTestId('health').textContent).toBe('Stepping: 1 message in flight');
  expect(screen.getByTestId('step-violation').textContent).toMatch(/both led term 1.*One vote per term/);
  expect(screen.getByTestId('step-pending').textContent).toContain('set x 1');

  const controls = () =>
    [/^Duplicate message 7/, 'One vote per term', 'Time out n2', 'Reset sandbox'].map((label) =>
      screen.getByLabelText<HTMLButtonElement>(label),
    );
  for (const control of controls()) fireEvent.click(control);
  await act(settled);
  expect(bridge.commands).toEqual([
    { type: 'duplicate', message: { id: 7 } },
    { type: 'rule', rule: 'one-vote', isOn: true },
    { type: 'timeout', target: { kind: 'node', nodeId: 2 } },
    { type: 'sandboxReset' },
  ]);

  act(() => cluster.jumpTo(bridge.view, START, []));
  expect(controls().filter((control) => !control.matches(':disabled, [aria-disabled=true]'))).toEqual([]);
});
