// The slider over the moves of a sandbox.
import { fireEvent, screen, waitFor } from '@testing-library/react';
import { expect, test } from 'vitest';
import { type History, visibleMarkers } from '../../../../../src/renderer/features/step/move-markers.ts';
import { MoveSlider } from '../../../../../src/renderer/features/step/move-slider.tsx';
import { MemoryBridge } from '../../memory-bridge.ts';
import { openPanel } from '../../open-panel.tsx';
import { viewAfter } from '../../sample-view.ts';

const history: History = {
  floor: 10,
  total: 1000,
  markers: [
    { move: 4, kind: 'election', nodeId: 1, term: 1 },
    { move: 500, kind: 'commit', nodeId: 1, index: 1 },
    { move: 501, kind: 'violation' },
    { move: 502, kind: 'commit', nodeId: 1, index: 2 },
  ],
};

test('crowded markers never hide a violation', () => {
  expect(visibleMarkers(history)).toEqual([{ move: 501, kind: 'violation' }]);
});

test('Page Down visits the markers down to the floor, and only the latest waiting jump is sent', async () => {
  const bridge = new MemoryBridge(viewAfter());
  await openPanel(<MoveSlider position={1000} history={history} />, bridge);
  for (let press = 0; press < 4; press++) fireEvent.keyDown(screen.getByRole('slider'), { key: 'PageDown' });
  await waitFor(() => expect(bridge.commands).toEqual([502, 10].map((move) => ({ type: 'jump', move }))));
});
