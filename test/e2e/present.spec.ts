// A talk in the desktop app: a lesson that runs from a clicker, and an image for a slide.
import { expect } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

test('Page Down alone runs a lesson below the charts, and other keys of a clicker type nothing', async ({
  window,
}) => {
  const panel = new PanelPage(window);
  const lesson = window.getByTestId('lesson');
  const blankScreen = window.getByRole('button', { name: 'The screen is blank' });
  await window.setViewportSize({ width: 1280, height: 720 });
  await panel.button('Present').click();
  await panel.chooseFrom('More actions', 'Lessons');
  await window.locator('[data-lesson="leader-dies"]').click();

  const prompts: string[] = [];
  const texts: string[] = [];
  for (;;) {
    await expect(lesson).toHaveAttribute('data-prompt', /^(?!running)/, { timeout: 60_000 });
    const { prompt, stop } = await lesson.evaluate(({ dataset }) => ({ ...dataset }));
    prompts.push(prompt);
    texts.push(await window.getByTestId('lesson-step').innerText());
    // The last steps are about the logs, so the charts give way.
    const figures = prompt === 'end' ? ['log'] : prompt === 'answer' ? ['chart-throughput', 'chart-lag'] : [];
    for (const id of [...figures, 'lesson-step'])
      await expect(window.getByTestId(id)).toBeInViewport({ ratio: 0.99 });
    if (prompt === 'end') break;
    for (const key of ['F5', 'Escape', '.']) await window.keyboard.press(key);
    await expect(blankScreen).toBeVisible();
    await window.keyboard.press('PageDown');
    await expect(blankScreen).toBeHidden();
    await expect(lesson).toHaveAttribute('data-stop', stop);
    await expect(lesson).toHaveAttribute('data-prompt', prompt);
    await window.keyboard.press('PageDown');
    await expect(lesson).not.toHaveAttribute('data-stop', stop);
  }
  expect(prompts).toContain('question');
  expect(texts[prompts.indexOf('answer')]).toContain('It survives');
  await expect(lesson).toContainText('1 question skipped');
  await expect(window.getByTestId('console-input')).toHaveValue('');

  await window.keyboard.press('PageUp');
  await expect(window.getByTestId('past')).toBeVisible();
});

test('Copy image puts a chart of the live cluster on the clipboard', async ({ desktop: { app, window } }) => {
  const panel = new PanelPage(window);
  await panel.button('Present').click();
  const chart = window.getByTestId('chart-lag');
  await chart.hover();
  await panel.button('Copy image: Replication lag').click();
  await expect(window.getByText('Image copied')).toBeVisible();
  const { width } = await app.evaluate(({ clipboard }) => clipboard.readImage().getSize());
  expect(Math.abs(width - 2 * (await chart.boundingBox()).width)).toBeLessThanOrEqual(2);
});
