import { fireEvent, screen } from '@testing-library/react';
import { expect, test } from 'vitest';
import { App } from '../../../../../src/renderer/app.tsx';
import { atPace } from '../../../../../src/renderer/model/text/format.ts';
import { openPanel } from '../../open-panel.tsx';

const click = (name: string) => fireEvent.click(screen.getByText(name, { selector: 'button' }));

test('Slow restarts the nodes only when the form is submitted', async () => {
  const { bridge } = await openPanel(<App />);
  for (const name of ['Timing', 'Slow']) click(name);
  expect(bridge.commands).toEqual([]);
  click('Restart nodes');
  expect(bridge.commands).toEqual([{ type: 'pace', factor: 20 }]);
});

test('the form blocks an impossible timing, and only warns of a bad one', async () => {
  const { bridge } = await openPanel(<App />);
  const setMaximum = (value: string) =>
    fireEvent.change(screen.getByLabelText(/^Maximum/), { target: { value } });
  for (const name of ['Timing', 'Raft paper']) click(name);
  setMaximum('100');
  expect(screen.getByRole('dialog').textContent).toContain('must exceed the minimum');
  click('Restart nodes');
  setMaximum('151');
  expect(screen.getByRole('dialog').textContent).toContain('split votes can repeat');
  click('Restart nodes');
  expect(bridge.commands).toMatchObject([
    { type: 'timing', settings: { electionTimeoutMs: [150, 151], preVote: false } },
  ]);
});

test('a time that was measured at factor 1 is not called slowed', () => {
  expect([1, 20].map((pace) => atPace({ pace }))).toEqual([' (in real time)', ' (slowed 20×)']);
});
