// The room that a lesson's question has beside the charts.
import { expect } from '@playwright/test';
import { test } from './fixtures.ts';

const TEXT = `title: Long question
steps:
  - happened: ${'The leader is partitioned from both followers. '.repeat(3)}
  - ask: ${'The client of the partitioned leader is about to set a key. '.repeat(4)}What is the result?
    options: [Acknowledged, Not acknowledged, Undone, Unknown]
    answer: 2
    because: A write needs a majority.`;

test('the charts do not cut off the options of a long question', async ({ window }) => {
  await window.setViewportSize({ width: 1440, height: 900 });
  await window.evaluate(`quorumlab.call('lesson:start', ${JSON.stringify({ text: TEXT })})`);
  await window.getByTestId('lesson').getByRole('button', { name: 'Continue' }).click();
  await expect(window.locator('.lesson-option').last()).toBeInViewport({ ratio: 1 });
});

test('the charts stay beside a short question in a low window', async ({ window }) => {
  const text =
    'title: Short question\nsteps:\n  - { ask: Why?, options: [A, B, C, D], answer: 1, because: So. }';
  await window.setViewportSize({ width: 1280, height: 800 });
  await window.evaluate(`quorumlab.call('lesson:start', ${JSON.stringify({ text })})`);
  await window.getByTestId('lesson').getByRole('button', { name: 'Continue' }).click();
  await expect(window.locator('.lesson-option').last()).toBeInViewport({ ratio: 1 });
  await expect(window.getByTestId('chart-lag')).toBeInViewport();
});
