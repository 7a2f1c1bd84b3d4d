import { screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import { LaneLegend } from '../../../../../src/renderer/features/clients/lane-legend.tsx';
import { openPanel } from '../../open-panel.tsx';

test.each([
  [0, 'not to scale'],
  [12, '12 requests not listed · not to scale'],
])('with %i dropped requests, the legend reads "%s"', async (dropped, text) => {
  const handlers = { onEarlier() {}, onLatest() {}, onProof: null };
  await openPanel(<LaneLegend layout={null} hiddenLanes={0} dropped={dropped} {...handlers} />);
  expect(screen.getByText(/not to scale/).textContent).toBe(text);
});
