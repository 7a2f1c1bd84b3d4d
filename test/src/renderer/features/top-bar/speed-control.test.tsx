import { fireEvent, screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import { App } from '../../../../../src/renderer/app.tsx';
import { atPace } from '../../../../../src/renderer/model/text/format.ts';
import { openPanel } from '../../open-panel.tsx';

test('Slow restarts the nodes only after a confirmation', async () => {
  const { bridge } = await openPanel(<App />);
  const click = (name: string) => fireEvent.click(screen.getByRole('button', { name }));
  click('Slow');
  expect(screen.getByRole('alertdialog').textContent).toContain('Restart all nodes 20 times slower?');
  click('Cancel');
  expect(bridge.commands).toEqual([]);
  click('Slow');
  click('Restart nodes');
  expect(bridge.commands).toEqual([{ type: 'pace', factor: 20 }]);
});

test('a time that was measured at factor 1 is not called slowed', () => {
  expect([1, 20].map((pace) => atPace({ pace }))).toEqual([' (in real time)', ' (slowed 20×)']);
});
