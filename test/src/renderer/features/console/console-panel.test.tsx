import { act, screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import { ConsolePanel } from '../../../../../src/renderer/features/console/console-panel.tsx';
import { CONSOLE_STATE } from '../../../../../src/renderer/store/console-state.ts';
import { openPanel } from '../../open-panel.tsx';

test.each([
  ['help', 0],
  ['scan', 900],
])('the output of %s opens at offset %i', async (line, offset) => {
  const { stores } = await openPanel(<ConsolePanel />);
  const output = screen.getByTestId('console-output');
  Object.defineProperties(output, { clientHeight: { value: 200 }, scrollHeight: { value: 900 } });
  const reply = { ok: true, lines: [], receipt: null };
  act(() =>
    stores
      .of(CONSOLE_STATE)
      .setState({ consoleEntries: [{ id: 1, line, reply, watched: [], forgotten: 0 }] }),
  );
  expect(output.scrollTop).toBe(offset);
});

test.each(['clear', 'CLEAR', ' Clear '])('"%s" empties the console', async (line) => {
  const { stores, actions } = await openPanel(<ConsolePanel />);
  act(() => actions.showReply('ping', { ok: true, lines: [], receipt: null }));
  expect(stores.of(CONSOLE_STATE).getState().consoleEntries).toHaveLength(1);
  await act(async () => actions.submitLine(line));
  expect(stores.of(CONSOLE_STATE).getState().consoleEntries).toEqual([]);
});

test('a reply draws an escape as a symbol and keeps its text, and an error draws none', async () => {
  const { actions } = await openPanel(<ConsolePanel />);
  const lines = [
    { tone: 'ok', text: 'OK, 1 key', suffix: ': "a\\tb"' },
    { tone: 'error', text: '"C:\\new" looks like a Windows path' },
  ];
  act(() => actions.showReply('mset "a\\x09b" \'\\n\'', { ok: true, lines, receipt: null }));
  const output = screen.getByTestId('console-output');
  const marks = Array.from(output.querySelectorAll('.control-mark'), (mark) => [
    mark.dataset.symbol,
    mark.textContent,
  ]);
  expect(marks).toEqual([
    ['TAB', '\\x09'],
    ['TAB', '\\t'],
  ]);
  expect(output.textContent).toContain('OK, 1 key: "a\\tb"');
});
