// What the app does for each of the manual's pictures. scripts/shots.mjs records them.
/// <reference lib="dom" />
import { expect } from '@playwright/test';
import { encodeAnimation, recordUntil } from './animation.mjs';
import { NO_LOSS, START_STEPS } from './start-steps.mjs';

const LIMIT_MS = 60_000;
export const SIZE = { width: 1440, height: 900 };
const MOTION_FRAME_MS = 80;
const DEMO_FRAME_MS = 250;
const DEMO_BYTES_MAX = 1_500_000;
/** The time from the click on Kill leader until after the failover. */
const KILL_MS = 1400;
const PRESENTED_LESSON = 'figure-8';
const READING_MS = 2000;
const EDITED_RULE = 'lastLogIndex >= myLastIndex';
const LAST_FRAME_MS = 2500;
/** The charts fill up before the recording starts. */
const WARM_UP_MS = 12_000;
/** The regions that docs/guides/window.md names, with the position of each label as a fraction of its region. */
const REGIONS = [
  { label: 'Top bar', selector: 'role=banner', x: 0.27, y: 0.5 },
  { label: 'Result', selector: '.topology-head', x: 0.75, y: 0.5 },
  { label: 'Stage', selector: '[aria-label="Topology"]', x: 0.1, y: 0.3 },
  { label: 'Panel', selector: '#tabs-panel', x: 0.5, y: 0.055 },
  { label: 'Chart', selector: 'data-testid=chart-throughput', x: 0.65, y: 0.25 },
  { label: 'Chart', selector: 'data-testid=chart-lag', x: 0.65, y: 0.25 },
  { label: 'Events or detail', selector: 'data-testid=events', x: 0.5, y: 0.85 },
  { label: 'Timeline', selector: 'section.timeline', x: 0.17, y: 0.5 },
];

/** @typedef {import('@playwright/test').Page} Page */
/** @typedef {import('./animation.mjs').Shot} Shot */

/** Edits the election restriction, and records the search and its counterexample. @param {Page} page */
async function filmWhatIf(page) {
  /** @type {Shot[]} */
  const shots = [];
  const hold = async (/** @type {number} */ durationMs) =>
    shots.push({ png: await page.screenshot(), durationMs });
  await page.getByRole('button', { name: 'What if?' }).click();
  const editor = page.getByTestId('what-if').getByRole('textbox');
  await editor.click();
  await hold(READING_MS);
  await editor.selectText();
  await hold(READING_MS / 4);
  await editor.fill(EDITED_RULE);
  await hold(READING_MS);
  await page.getByRole('button', { name: 'Try to break it' }).click();
  await page.mouse.move(SIZE.width / 4, 2);
  let isOver = false;
  const over = page
    .getByText(/deleted its conflicting/)
    .first()
    .waitFor({ timeout: LIMIT_MS })
    .finally(() => {
      isOver = true;
    });
  await Promise.all([over, recordUntil(page, shots, MOTION_FRAME_MS, () => isOver)]);
  await page.waitForTimeout(READING_MS);
  await hold(READING_MS);
  await hold(LAST_FRAME_MS);
  return shots;
}

/** Takes a screenshot with a label on each region. @param {Page} page */
async function labelledScreenshot(page) {
  for (const region of REGIONS) {
    await page
      .locator(region.selector)
      .first()
      .evaluate((element, { label, x, y }) => {
        const { left, top, width, height } = element.getBoundingClientRect();
        const tag = document.body.appendChild(document.createElement('div'));
        tag.className = 'region-label';
        tag.textContent = label;
        tag.style.cssText = `position: fixed; z-index: 999; left: ${left + x * width}px; top: ${top + y * height}px;
        translate: -50% -50%; padding: 6px 14px; border-radius: 6px; white-space: nowrap;
        font-size: 22px; font-weight: 600; line-height: 1; color: white; background: black`;
      }, region);
  }
  const png = await page.screenshot();
  await page.locator('.region-label').evaluateAll((tags) => {
    for (const tag of tags) tag.remove();
  });
  return png;
}

/** @typedef {(name: string, png: Buffer) => Promise<void>} Save */

/** Follows the start page and takes its pictures. @param {Page} page @param {Save} save */
async function recordStart(page, save) {
  const takePicture = async (/** @type {string} */ name) => {
    await page.mouse.move(SIZE.width / 4, 2);
    if (name === 'replay')
      await page.waitForFunction(() => document.querySelector('[data-role="candidate"]'), null, {
        timeout: LIMIT_MS,
      });
    else await page.waitForTimeout(name === 'window' ? WARM_UP_MS : 2 * READING_MS);
    const area = name === 'write' ? page.getByTestId('overview') : page;
    await save(name, await (name === 'window' ? labelledScreenshot(page) : area.screenshot()));
  };
  for (const follow of Object.values(START_STEPS)) await follow(page, takePicture);
}

/** Writes a key, kills the leader and reads the key, at the real speed. @param {Page} page @param {Save} save */
async function recordDemo(page, save) {
  /** @type {Shot[]} */
  const shots = [];
  const play = (/** @type {number} */ durationMs) => {
    const endsAt = Date.now() + durationMs;
    return recordUntil(page, shots, DEMO_FRAME_MS, () => Date.now() >= endsAt);
  };
  const type = async (/** @type {string[]} */ words) => {
    for (const word of words) {
      await page.getByTestId('console-input').pressSequentially(word);
      await play(DEMO_FRAME_MS);
    }
    await page.keyboard.press('Enter');
  };
  await page.waitForTimeout(WARM_UP_MS);
  await play(READING_MS / 2);
  await type(['set', ' color', ' blue']);
  await play(READING_MS);
  await page.getByRole('banner').getByRole('button', { name: 'Kill leader' }).click();
  // The kill follows after a second. A screenshot at that moment would lengthen the outage that the window reports.
  shots.push({ png: await page.screenshot(), durationMs: KILL_MS });
  await page.waitForTimeout(KILL_MS);
  await page.mouse.move(SIZE.width / 4, 2);
  await play(1.5 * READING_MS);
  await type(['get', ' color']);
  await expect(page.getByTestId('console-reply')).toContainText('"blue"');
  await expect(page.getByTestId('experiment')).toContainText(NO_LOSS);
  shots.push({ png: await page.screenshot(), durationMs: LAST_FRAME_MS });
  const animation = await encodeAnimation(page, shots);
  if (animation.length > DEMO_BYTES_MAX)
    throw new Error(`The animation has ${animation.length} bytes, but the limit is ${DEMO_BYTES_MAX}.`);
  await save('demo', animation);
}

/** Shows 64 clients that share each slow fsync. @param {Page} page @param {Save} save */
async function recordGroupCommit(page, save) {
  const choose = (/** @type {string} */ group, /** @type {string} */ name) =>
    page.getByRole('group', { name: group }).getByRole('button', { name, exact: true }).click();
  await page.getByRole('tab', { name: 'Disk' }).click();
  await choose('Subject', 'Group commit');
  await choose('Added fsync time', '10 ms');
  for (const clients of ['1', '64']) {
    await choose('Clients', clients);
    await page.mouse.move(SIZE.width / 4, 2);
    await page.waitForTimeout(WARM_UP_MS / 2);
  }
  await save('group-commit', await page.screenshot());
}

/** Presents a lesson with a clicker, up to its safety violation. @param {Page} page @param {Save} save */
async function recordTalk(page, save) {
  await page.getByRole('button', { name: 'Present', exact: true }).click();
  await page.getByRole('button', { name: 'More actions' }).click();
  await page.getByRole('menuitem', { name: 'Lessons' }).click();
  const course = page.getByTestId('lessons');
  const choice = course.locator(`[data-lesson="${PRESENTED_LESSON}"]`).first();
  await course.locator('[data-lesson]').first().waitFor();
  while (!(await choice.isVisible())) await course.getByRole('button', { expanded: false }).first().click();
  await choice.click();
  const lesson = page.getByTestId('lesson');
  await expect(async () => {
    await page.keyboard.press('PageDown');
    await expect(page.getByText('Safety violation').first()).toBeVisible({ timeout: READING_MS });
  }).toPass({ timeout: 3 * LIMIT_MS });
  await expect(lesson).toHaveAttribute('data-prompt', /^(?!running)/);
  await page.waitForTimeout(READING_MS);
  await save('present', await page.screenshot());
}

/**
 * One launch of the app, and the pictures that it records.
 * @typedef {{ names: string[], colorScheme: 'dark' | 'light', record: (page: Page, save: Save) => Promise<void> }} Scene
 */

/** @param {Scene['colorScheme']} colorScheme @returns {Scene} */
function whatIfScene(colorScheme) {
  const name = `what-if-${colorScheme}`;
  return {
    names: [name],
    colorScheme,
    record: async (page, save) => save(name, await encodeAnimation(page, await filmWhatIf(page))),
  };
}

/** @type {Scene[]} */
export const SCENES = [
  { names: ['demo'], colorScheme: 'light', record: recordDemo },
  {
    names: ['window', 'write', 'failover', 'replay', 'logs', 'disk', 'quorum'],
    colorScheme: 'light',
    record: recordStart,
  },
  { names: ['group-commit'], colorScheme: 'light', record: recordGroupCommit },
  { names: ['present'], colorScheme: 'light', record: recordTalk },
  whatIfScene('dark'),
  whatIfScene('light'),
];
