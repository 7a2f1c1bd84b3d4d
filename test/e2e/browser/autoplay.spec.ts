// Autoplay in a browser, whose page outlives the process that serves it.
import { expect } from '@playwright/test';
import { test } from '../fixtures.ts';

test.use({ panelArgs: ['--autoplay'] });

test('the page reports that autoplay has ended', async ({ page, panelUrl }) => {
  await page.goto(panelUrl);
  await expect(page.getByTestId('autoplay')).toBeVisible();
  await page.keyboard.press('Control+Shift+X');
  await expect(page.getByRole('status')).toContainText('Autoplay has ended');
  await expect(page.getByText('The connection to Quorumlab was lost')).toBeHidden();
});
