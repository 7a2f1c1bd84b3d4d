// A picture that cannot be drawn does not leave an empty window.
import { act, fireEvent, screen } from '@testing-library/react';
import { expect, test, vi } from 'vitest';
import { DrawingGuard } from '../../../../src/renderer/components/drawing-guard.tsx';
import { useCluster } from '../../../../src/renderer/store/panel-context.tsx';
import { settled } from '../hand-turned-host.ts';
import { openPanel } from '../open-panel.tsx';
import { START } from '../sample-view.ts';

function Picture() {
  const pastAt = useCluster((state) => state.pastAt);
  if (pastAt !== null) throw new Error('no such field');
  return <p>the cluster</p>;
}

test('a moment that cannot be drawn says so, and leads back to live', async () => {
  vi.spyOn(console, 'error').mockImplementation(() => {});
  const { tape, bridge } = await openPanel(
    <DrawingGuard>
      <Picture />
    </DrawingGuard>,
  );
  const text = `{"tape":1,"nodes":["1"],"startedAt":${START}}`;
  bridge.answers['tape:chunk'] = () => ({ from: START, to: null, text });
  await act(() => tape.goTo(START));
  expect(screen.getByText('no such field')).toBeDefined();
  fireEvent.click(screen.getByText('Back to live'));
  await act(settled);
  expect(screen.getByText('the cluster')).toBeDefined();
  vi.restoreAllMocks();
});
