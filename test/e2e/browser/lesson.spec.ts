// A student takes a lesson: is asked, sees what happens, and looks back at it with the arrow keys.
import { expect } from '@playwright/test';
import { test } from '../fixtures.ts';
import { PanelPage } from '../panel-page.ts';

test('a lesson on real nodes is answered, presented and replayed', async ({ page, panelUrl }) => {
  await page.setViewportSize({ width: 1366, height: 768 });
  await page.goto(panelUrl);
  const panel = new PanelPage(page);
  await panel.ready();
  await panel.button('Lessons').click();
  await page.getByTestId('lessons').getByText('The leader dies', { exact: true }).click();
  const lesson = page.getByTestId('lesson');
  const onward = lesson.getByRole('button', { name: 'Continue' });
  const goOn = async () => {
    await expect(onward).toBeEnabled();
    await page.keyboard.press('ArrowRight');
  };
  const boxOf = async (selector: string) =>
    (await page.locator(selector).boundingBox()) ?? { x: 0, y: 0, width: 0 };
  await goOn();
  await lesson.getByRole('button', { name: 'It survives' }).click();
  await expect(lesson).toContainText('Correct');
  const nodeId = await panel.crashedNode();

  // A presentation has no timeline, so the lesson leads to the past.
  await panel.button('Present').click();
  await page.keyboard.press('ArrowLeft');
  await expect(page.getByTestId('past')).toBeInViewport({ ratio: 0.99 });
  expect((await boxOf('[data-testid="past"]')).width).toBeGreaterThan(400);
  await expect(panel.node(nodeId)).toHaveAttribute('data-state', 'running');
  await page.keyboard.press('Escape');
  await expect(panel.node(nodeId)).toHaveAttribute('data-state', 'crashed');
  await goOn();
  await expect(lesson).toContainText('0 were lost');

  await panel.button('Partition').click();
  await expect(page.getByRole('menu')).toBeInViewport({ ratio: 1 });
  await page.keyboard.press('Escape');
  await expect(page.getByRole('menu')).toBeHidden();

  await panel.button('Exit presentation').click();
  // The range stands still from here on.
  await page.getByTestId('timeline').press('Home');
  await expect(page.getByTestId('past')).toBeVisible();
  const { x, y } = await boxOf('.strips-cursor');
  // A click close to the left edge moves the range.
  const goal = Math.max(x + 20, (await boxOf('[data-testid="timeline"]')).x + 140);
  await page.mouse.click(goal, y + 12);
  await expect.poll(async () => Math.abs((await boxOf('.strips-cursor')).x - goal)).toBeLessThan(4);

  await page.keyboard.press('Escape');
  await lesson.getByRole('button', { name: 'Restart' }).click();
  await expect(lesson.getByRole('progressbar')).toHaveAttribute('aria-valuetext', /^Step 1 of/);
  await expect(lesson).toContainText('Temporary cluster');
  await expect(panel.node(nodeId)).toHaveAttribute('data-state', 'running');
});
