import { afterEach, expect, test, vi } from 'vitest';
import { HEAL_ALL } from '../../../../src/renderer/model/actions/action.ts';
import { closePanels, openPanel } from '../open-panel.tsx';

afterEach(closePanels);

test('Heal all shows its reply only if a condition remains', async () => {
  const { actions, bridge, ui } = await openPanel(null);
  const call = vi.spyOn(bridge, 'call');
  for (const tone of ['ok', 'note'] as const) {
    call.mockResolvedValueOnce({ ok: true, lines: [{ tone, text: tone }], receipt: null });
    await actions.perform(HEAL_ALL);
  }
  expect(ui.getState().consoleEntries.map(({ reply }) => reply?.lines[0]?.text)).toEqual(['note']);
});
