// A picture that cannot be drawn does not leave an empty window.

import { act, fireEvent, screen } from '@testing-library/react';
import { expect, test, vi } from 'vitest';
import { App } from '../../../../src/renderer/app.tsx';
import { DrawingGuard } from '../../../../src/renderer/components/drawing-guard.tsx';
import * as topology from '../../../../src/renderer/features/topology/topology.tsx';
import { useCluster } from '../../../../src/renderer/hooks/panel-context.tsx';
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

test('a failed panel leaves the rest of the window live, and can be retried', async () => {
  vi.spyOn(console, 'error').mockImplementation(() => {});
  vi.spyOn(topology, 'Topology').mockImplementation(() => {
    throw new Error('no such field');
  });
  await openPanel(<App />);
  expect(screen.getByText('no such field')).toBeDefined();
  expect(screen.getByTestId('moment').textContent).toBe('Live');
  vi.restoreAllMocks();
  fireEvent.click(screen.getByText('Retry'));
  expect(screen.queryByText('no such field')).toBeNull();
});
