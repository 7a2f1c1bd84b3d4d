import { act, screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import { ConsolePanel } from '../../../../../src/renderer/features/console/console-panel.tsx';
import { openPanel } from '../../open-panel.tsx';

test.each([
  ['help', 0],
  ['scan', 900],
])('the output of %s opens at offset %i', async (line, offset) => {
  const { ui } = await openPanel(<ConsolePanel />);
  const output = screen.getByTestId('console-output');
  Object.defineProperties(output, { clientHeight: { value: 200 }, scrollHeight: { value: 900 } });
  const reply = { ok: true, lines: [], receipt: null };
  act(() => ui.setState({ consoleEntries: [{ id: 1, line, reply, watched: [], forgotten: 0 }] }));
  expect(output.scrollTop).toBe(offset);
});

test.each(['clear', 'CLEAR', ' Clear '])('"%s" empties the console', async (line) => {
  const { ui, actions } = await openPanel(<ConsolePanel />);
  act(() => actions.showReply('ping', { ok: true, lines: [], receipt: null }));
  expect(ui.getState().consoleEntries).toHaveLength(1);
  await act(async () => actions.submitLine(line));
  expect(ui.getState().consoleEntries).toEqual([]);
});
