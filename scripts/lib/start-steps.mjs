// The steps of docs/start.md. test/e2e/start.spec.ts checks them, and scripts/shots.mjs records their pictures.
import { expect as baseExpect } from '@playwright/test';

const expect = baseExpect.configure({ timeout: 60_000 });
export const NO_LOSS = /Acknowledged writes lost\s*0 of [1-9]/;
const ISOLATION_ATTEMPTS_MAX = 8;

/** @typedef {import('@playwright/test').Page} Page */
/** @typedef {(name: string) => Promise<void>} OnPicture Called when the window shows the subject of a picture. */

/** @param {Page} page @param {string | RegExp} name */
function choose(page, name) {
  return page.getByRole('button', { name, exact: true }).first().click();
}

/** @param {Page} page @param {string} line @param {string} reply */
async function submit(page, line, reply) {
  await page.getByTestId('console-input').fill(line);
  await page.getByTestId('console-input').press('Enter');
  await expect(page.getByTestId('console-reply')).toContainText(reply);
}

/** @param {Page} page */
function expectHealthy(page) {
  return expect(page.getByTestId('health')).toHaveText('Healthy');
}

/** Isolates the leader, writes to the majority and opens Logs. @param {Page} page */
async function isolateLeader(page) {
  await choose(page, 'Partition');
  await page.getByRole('menuitem', { name: /^Isolate the leader/ }).click();
  await expect(page.getByTestId('election-sequence')).toContainText(/n\d elected/);
  await submit(page, 'set color red', 'OK');
  await expect(page.getByTestId(/^card-key-/).filter({ hasText: 'blue stale' })).toHaveCount(1);
  await expect(page.getByTestId(/^card-key-/).filter({ hasText: /^red$/ })).toHaveCount(2);
  await choose(page, 'Logs');
}

/** The steps by their headings. @type {Record<string, (page: Page, onPicture: OnPicture) => Promise<void>>} */
export const START_STEPS = {
  async 'Start the app'(page) {
    await expectHealthy(page);
    await expect(page.getByTestId('operations')).toHaveText(/^[1-9]/);
  },

  async 'Set a key'(page, onPicture) {
    await submit(page, 'set color blue', 'OK');
    await expect(page.getByTestId('write-sequence')).toHaveAttribute('data-state', 'committed');
    await onPicture('write');
    await onPicture('window');
  },

  async 'Kill the leader'(page, onPicture) {
    await choose(page, 'Kill leader');
    // The kill follows after a second, and polling the page would compete with the election that the picture shows.
    await page.waitForTimeout(2000);
    await expect(page.getByTestId('experiment')).toContainText(/Writes unavailable for\s*[\d.,]+ m?s/);
    await expect(page.getByTestId('experiment')).toContainText(NO_LOSS);
    await expect(page.getByTestId('election-sequence')).toContainText(/n\d elected/);
    await submit(page, 'get color', '"blue"');
    await onPicture('failover');
  },

  async 'Watch it slowly'(page, onPicture) {
    await choose(page, 'Replay slowly');
    await expect(page.getByRole('button', { name: /^Speed: / })).toBeVisible();
    await onPicture('replay');
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('timeline')).toHaveAttribute('aria-valuetext', 'Live');
    await choose(page, /^Next step: Restart/);
    await expect(page.getByTestId('experiment')).toContainText('has caught up');
    await expectHealthy(page);
  },

  async 'Isolate the leader'(page, onPicture) {
    await isolateLeader(page);
    // On a slow disk, every client may already be waiting for a replicated entry, so that the logs do not diverge.
    for (let attempt = 1; attempt < ISOLATION_ATTEMPTS_MAX; attempt++) {
      if ((await page.getByTestId('log-title').innerText()).includes('will be replaced')) break;
      await choose(page, /^Next step: Heal/);
      await expectHealthy(page);
      await submit(page, 'set color blue', 'OK');
      await expect(page.getByTestId(/^card-key-/)).toHaveText(['blue', 'blue', 'blue']);
      await isolateLeader(page);
    }
    await expect(page.getByTestId('log-title')).toContainText('will be replaced');
    await onPicture('logs');
    await choose(page, /^Next step: Heal/);
    await expect(page.getByTestId('log-title')).toContainText(/n\d replaced entr/);
    await expect(page.getByTestId(/^card-key-/)).toHaveText(['red', 'red', 'red']);
    await expectHealthy(page);
  },

  async 'Corrupt a record'(page, onPicture) {
    const follower = page.locator('[data-testid^="node-"][data-role="follower"]').first();
    await follower.getByRole('button', { name: /^Disk fault/ }).click();
    await page.getByRole('menuitem', { name: /^Corrupt record/ }).click();
    await expect(page.getByTestId('record-bytes')).toContainText('The checksum does not match');
    await expect(page.getByTestId('flipped-bit')).toBeVisible();
    await onPicture('disk');
    await choose(page, /^Next step: Restart/);
    await expect(page.getByTestId('recovery-steps')).toContainText('The log is repaired');
    await expectHealthy(page);
  },

  async 'Lose the quorum'(page, onPicture) {
    await choose(page, 'Kill n1');
    await expect(page.getByTestId('node-1')).toHaveAttribute('data-state', 'crashed');
    await choose(page, 'Kill n2');
    await expect(page.getByTestId('health')).toContainText('No quorum');
    await expect(page.getByTestId('election-sequence')).toContainText('n1 and n2 are not running');
    await onPicture('quorum');
    await choose(page, 'Heal all');
    await expectHealthy(page);
    await expect(page.getByTestId('experiment')).toContainText(NO_LOSS);
    await submit(page, 'set color green', 'OK');
  },
};
