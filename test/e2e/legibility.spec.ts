// The main states of the window on a small laptop and, in presentation mode, on a projector.
import { expect, type Page } from '@playwright/test';
import { test } from './fixtures.ts';
import { obscuredText } from './obscured-text.ts';
import { PanelPage } from './panel-page.ts';

const LAPTOP = { width: 1264, height: 633 };
const PROJECTOR = { width: 1280, height: 720 };

async function expectLegible(page: Page, state: string): Promise<void> {
  await page.mouse.move(0, 0);
  // The stage and the charts are drawn in the frame after their size is measured.
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  await expect.poll(() => obscuredText(page), { message: state }).toEqual([]);
}

test('no text is covered or overlaps other text, with and without Present', async ({ window }) => {
  const panel = new PanelPage(window);
  const health = window.getByTestId('health');
  const result = window.getByTestId('experiment');
  const check = async (state: string) => {
    await window.setViewportSize(LAPTOP);
    await expectLegible(window, state);
    await window.setViewportSize(PROJECTOR);
    await panel.button('Present').click();
    await expect(panel.button('Exit presentation')).toBeVisible();
    await expectLegible(window, `${state}, in Present`);
    await panel.button('Exit presentation').click();
  };

  await expect(health).toHaveText('Healthy');
  await check('a healthy cluster');

  await test.step('the check detects both faults', async () => {
    for (const [background, finding] of [
      ['red', /" is covered by <p> "Injected/],
      ['none', /" overlaps "Injected/],
    ] as const) {
      const injected = await panel
        .button('Kill leader')
        .first()
        .evaluateHandle((button, color) => {
          const { x, y, height } = button.getBoundingClientRect();
          const text = document.body.appendChild(document.createElement('p'));
          text.textContent = 'Injected line of text';
          text.style.cssText = `position: fixed; z-index: 99; left: ${x}px; top: ${y}px; line-height: ${height}px; background: ${color}`;
          return text;
        }, background);
      expect((await obscuredText(window)).join('\n')).toMatch(finding);
      await injected.evaluate((text) => text.remove());
    }
  });

  await panel.setLoad(true);
  await panel.killLeader();
  await expect(result).toContainText(/Acknowledged writes lost\s*0 of/);
  await panel.setLoad(false);
  await check('a failover');

  await panel.button('Heal all').click();
  await expect(health).toHaveText('Healthy');
  await panel.chooseFrom('Partition', /^Isolate/);
  await expect(health).toContainText('Partitioned');
  await panel.leader();
  await expect(await panel.story()).toBeVisible();
  await check('a partition and its explanation');

  await panel.button('Lessons').click();
  await window.locator('[data-lesson="figure-8"]').click();
  await expect(window.getByTestId('lesson')).toHaveAttribute('data-prompt', /next|question/);
  await expect(panel.node(5)).toBeVisible();
  await check('a sandbox lesson with five nodes');
});
