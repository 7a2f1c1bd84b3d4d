import { readFileSync } from 'node:fs';
import { expect } from '@playwright/test';
import { START_STEPS } from '../../scripts/lib/start-steps.mjs';
import { test } from './fixtures.ts';

test('the steps of the start page work in a new app', async ({ launch }) => {
  const text = readFileSync(new URL('../../docs/start.md', import.meta.url), 'utf8');
  expect(text.match(/(?<=^## \d\. ).+/gm)).toEqual(Object.keys(START_STEPS));
  const { window } = await launch();
  for (const [heading, follow] of Object.entries(START_STEPS))
    await test.step(heading, () => follow(window, async () => {}));
});
