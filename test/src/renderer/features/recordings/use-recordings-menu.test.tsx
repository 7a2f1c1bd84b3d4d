import { act } from '@testing-library/react';
import { expect, test, vi } from 'vitest';
import { OutlineBuilder } from '../../../../../src/analysis/timeline/outline.ts';
import { useRecordingsMenu } from '../../../../../src/renderer/features/recordings/use-recordings-menu.ts';
import { Timeline } from '../../../../../src/renderer/features/timeline/timeline.tsx';
import { useCluster } from '../../../../../src/renderer/hooks/panel-context.tsx';
import { MemoryBridge } from '../../memory-bridge.ts';
import { openPanel } from '../../open-panel.tsx';
import { killed, START, viewAfter } from '../../sample-view.ts';

test.each([
  ['stands still', true, 60_000],
  ['is hidden', false, 660_000],
])('Visible range saves the shown range of a timeline that %s', async (_, hasTimeline, endMs) => {
  let menu: ReturnType<typeof useRecordingsMenu>;
  function Window() {
    menu = useRecordingsMenu();
    return useCluster(({ view }) => view !== null) && hasTimeline ? <Timeline /> : null;
  }
  const bridge = new MemoryBridge(viewAfter());
  bridge.answers['tape:outline'] = () => OutlineBuilder.from(viewAfter(), START).outline();
  const { actions, host, happen } = await openPanel(<Window />, bridge);
  const save = vi.spyOn(actions, 'saveRecording').mockResolvedValue();
  await act(() => host.pass(60_000));
  happen({ type: 'process', process: killed(1, START + 55_000) });
  await act(() => host.pass(600_000));
  menu.entries.find(({ label }) => label === 'Save as a recording').entries[0].onSelect();
  expect(save.mock.calls[0][0]).toEqual({ from: START + Math.max(0, endMs - 120_000), to: START + endMs });
});

test('the values of requests can be saved while the window shows a moment before the first one', async () => {
  let menu: ReturnType<typeof useRecordingsMenu>;
  function Window() {
    menu = useRecordingsMenu();
    return null;
  }
  const lastChoice = () =>
    menu.entries.find(({ label }) => label === 'Save as a recording').entries.at(-1).label;
  const { cluster, happen } = await openPanel(<Window />);
  expect(lastChoice()).toBe('Entire history');
  happen({ type: 'namedRequest', request: { at: START + 10 } });
  act(() => cluster.jumpTo(viewAfter(), START, []));
  expect(lastChoice()).toBe('With the keys and values of all requests');
});
