// What a new user sees without clicking or scrolling, in the normal layout and in Present mode.
import { expect, type Locator } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

/** The last size is the default. */
const SIZES = [
  [1100, 700],
  [1920, 1080],
  [1440, 900],
] as const;

/** Fails if the element is clipped, outside of the window or covered by another one. */
async function expectOnScreen(element: Locator) {
  await expect(element).toBeInViewport({ ratio: 0.99 });
  const isOnTop = () =>
    element.evaluate((node) => {
      const { x, y, width, height } = node.getBoundingClientRect();
      return node.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    });
  await expect.poll(isOnTop).toBe(true);
}

async function box(element: Locator) {
  return (await element.boundingBox()) ?? { x: 0, y: 0, width: 0, height: 0 };
}

test('the first screen', async ({ window }) => {
  const panel = new PanelPage(window);
  const { nodeId } = await panel.ready();

  await test.step('shows the leader, its term and the election of the launch', async () => {
    await expect(window.getByTestId('health')).toHaveText(/Healthy/);
    await expect(async () => {
      const leader = await panel.leader();
      expect((await panel.cards()).map(({ term }) => term)).toEqual(Array(3).fill(leader.term));
      // An unplanned election replaces the drawing, which must then show the new leader.
      await expect(window.getByTestId('election-sequence')).toContainText(
        new RegExp(`RequestVote term ${leader.term}.*n${leader.nodeId} elected`),
        { timeout: 3000 },
      );
    }).toPass({ timeout: 30_000 });
  });

  await test.step('shows the stage, the election, both charts, the events and the fault buttons at every size', async () => {
    await panel.setLoad(true);
    await expect(window.getByTestId('operations')).toHaveText(/^[1-9]/);
    for (const [width, height] of SIZES) {
      await window.setViewportSize({ width, height });
      const nodeButtons = [1, 2, 3].flatMap((id) => [`Kill n${id}`, `Disk fault on n${id}`]);
      const buttons = [...nodeButtons, 'Kill leader', 'Partition', 'Heal all', 'Logs', 'More actions'];
      await Promise.all([
        ...['election-sequence', 'chart-throughput', 'chart-lag', 'events'].map((id) =>
          expectOnScreen(window.getByTestId(id)),
        ),
        ...buttons.map((name) => expectOnScreen(panel.button(name))),
      ]);
    }
    await expectOnScreen(window.getByTestId('log'));
    await panel.setLoad(false);
    const stage = await box(window.locator('.topology'));
    const overview = await box(window.getByRole('tabpanel', { name: 'Overview' }));
    expect(stage.height).toBeGreaterThan(overview.height);
    expect((stage.width * (stage.height + overview.height)) / (1440 * 900)).toBeGreaterThanOrEqual(0.45);
    for (const colorScheme of ['dark', 'light'] as const) {
      await window.emulateMedia({ colorScheme });
      await expect(window.locator('html')).toHaveAttribute('data-theme', colorScheme);
      expect(await panel.barriers()).toEqual([]);
    }
  });

  await test.step('no tab moves a card or a chart', async () => {
    const layout = await panel.layout();
    expect(Object.keys(layout)).toHaveLength(5);
    for (const name of ['Disk', 'Keys', 'Console', 'Messages', 'Overview']) {
      await panel.tab(name).click();
      await expect(window.getByRole('tabpanel', { name })).not.toBeEmpty();
      if (name === 'Disk') await expect(window.getByTestId('inspector')).toContainText('Disk of');
      expect(await panel.layout(), name).toEqual(layout);
    }
  });

  await test.step('Present enlarges the stage and keeps the election, the charts, the menu and the prompt', async () => {
    const name = panel.node(nodeId).locator('.node-name');
    const normal = await box(name);
    await panel.button('Present').click();
    await expect.poll(async () => (await box(name)).width).toBeGreaterThan(normal.width * 1.15);
    await expect(window.locator('.topology')).toContainText('Leader');
    for (const id of ['election-sequence', 'chart-throughput', 'chart-lag', 'console-input'])
      await expectOnScreen(window.getByTestId(id));
    await expect(window.getByTestId('timeline')).toHaveCount(0);
    await expectOnScreen(panel.button('More actions'));
    expect(await panel.barriers()).toEqual([]);
    await panel.button('Exit presentation').click();
    await expect(window.getByTestId('timeline')).toBeVisible();
  });

  await test.step('typed text goes to the console, which replies beside the prompt', async () => {
    await window.keyboard.type('status');
    await expect(window.getByTestId('console-input')).toHaveValue('status');
    await window.keyboard.press('Enter');
    await expect(window.getByTestId('console-reply')).toHaveAttribute('data-ok', 'true');
    await expect(panel.tab('Overview')).toHaveAttribute('aria-selected', 'true');
    await panel.tab('Console').click();
    await expect(window.getByTestId('console-output')).toContainText(/leader|follower|candidate/i);
  });
});
