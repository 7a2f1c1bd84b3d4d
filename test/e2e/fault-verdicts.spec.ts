// Each fault of the Disk fault menu ends with a verdict in the result strip, on a leader and on a follower.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { createClient } from 'quorumlab';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

interface Case {
  item: string;
  headline: string;
  /** The account while the fault is active. `n#` stands for the node. */
  during: string;
  /** The leader must lose its leadership. */
  replacesLeader: boolean;
  remedy: string;
  /** The account after the remedy. */
  after: string;
}

const CASES: readonly Case[] = [
  {
    item: 'Slow fsync',
    headline: 'n# has a slow fsync.',
    during: "n#'s median fsync takes",
    replacesLeader: false,
    remedy: 'Remove fault',
    after: 'n#: .*Ended after',
  },
  {
    item: 'Failing fsync',
    headline: 'n# exited after a disk error.',
    during: 'n# exited after fsync failed with EIO',
    replacesLeader: true,
    remedy: 'Restart n#',
    after: 'n# was down for',
  },
  {
    item: 'Disk full',
    headline: 'n# has a full disk.',
    during: "n#'s disk is full",
    replacesLeader: true,
    remedy: 'Remove fault',
    after: 'n#: .*Ended after',
  },
  {
    item: 'Power cut',
    headline: 'n# lost power.',
    during: 'n# (may have )?discarded',
    replacesLeader: true,
    remedy: 'Restart n#',
    after: 'n# discarded (no|\\d+ unsynced) entr',
  },
  {
    item: 'Corrupt record',
    headline: "is corrupt on n#'s disk. n# has not read it yet.",
    during: 'n# has not detected the damage',
    replacesLeader: false,
    remedy: 'Restart n#',
    after: 'detected a corrupt record at startup, and its log was repaired',
  },
];

for (const role of ['leader', 'follower'] as const) {
  test(`each disk fault on a ${role} ends with a verdict`, async ({ window }) => {
    const panel = new PanelPage(window);
    const strip = window.getByTestId('experiment');
    const sentence = strip.locator('.experiment-headline');
    const health = window.getByTestId('health');
    // A slow disk adds a figure for slow writes between the outage and the lost writes.
    const figures = strip.locator('dl > :is(:first-child, :last-child) > dd');
    const verdict = [/^(No outage|[\d.]+ m?s)$/, /^0 of [1-9]/];
    // Undetected damage passes no check, but a measured delay is still reported.
    const untested = [/^(Not tested|[\d.]+ m?s)$/, 'Not tested'];
    await panel.ready();
    await panel.setLoad(true);
    await panel.tab('Overview').click();
    for (const { item, headline, during, replacesLeader, remedy, after } of CASES) {
      await test.step(item, async () => {
        const { nodeId: leader, term } = await panel.ready();
        const target = role === 'leader' ? leader : panel.followersOf(leader)[0];
        const named = (text: string) => text.replaceAll('n#', `n${target}`);
        const layout = await panel.layout();
        await panel.chooseFrom(`Disk fault on n${target}`, new RegExp(`^${item}`));
        await expect(sentence).toContainText(named(headline));
        // The node may have had the other role only if an election has intervened.
        const hitLeader = (await panel.view()).faultResult?.faults.at(-1)?.wasLeader;
        if (hitLeader !== (role === 'leader')) expect((await panel.leader()).term).toBeGreaterThan(term);
        const story = await panel.story();
        await expect(item === 'Power cut' ? sentence : story).toContainText(new RegExp(named(during)));
        if (hitLeader && replacesLeader)
          await expect(story).toContainText(/elected leader \(term|transferred leadership/);
        if (item === 'Corrupt record') await expect(panel.node(target)).toContainText(/entry [\d,]+ corrupt/);
        await expect(health).not.toContainText(/Healthy|more fault/);
        await expect(figures).toHaveText(item === 'Corrupt record' ? untested : verdict);
        expect(await panel.layout()).toEqual(layout);
        await expect(panel.tab('Overview')).toHaveAttribute('aria-selected', 'true');

        await panel.button(`Next step: ${named(remedy)}`).click();
        await expect(strip).toHaveAttribute('data-tone', 'good');
        await expect(sentence).toContainText(/had a slow fsync|caught up|restored/);
        await expect(story).toContainText(new RegExp(named(after)));
        await expect(figures).toHaveText(verdict);
        await expect(health).toHaveText('Healthy');
        // The next fault would join this result until its last read-back has ended.
        await expect
          .poll(async () => {
            const { endedAt, verdict } = (await panel.view()).faultResult;
            return verdict.loss.at >= endedAt;
          })
          .toBe(true);
      });
    }
    await panel.setLoad(false);
    if (role === 'leader') expect(await panel.barriers()).toEqual([]);
  });
}

test('the error of a node is reported although the app was busy when the node failed', async ({
  desktop,
  dataDir,
}) => {
  const panel = new PanelPage(desktop.window);
  const { nodeId } = await panel.ready();
  const processes = await panel.processes();
  const client = createClient({ addresses: processes.map(({ clientAddress }) => clientAddress) });
  await client.get('color');
  await panel.chooseFrom(`Disk fault on n${nodeId}`, /^Failing fsync/);
  await expect.poll(async () => (await panel.view()).faultResult?.faults).toHaveLength(1);

  // The app's main thread blocks from before the write until the file exists.
  const marker = join(dataDir, 'written');
  const blocked = desktop.app.evaluate((_, path) => {
    const fs = process.getBuiltinModule('node:fs');
    fs.writeFileSync(`${path}.waiting`, '');
    while (!fs.existsSync(path)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  }, marker);
  await expect.poll(() => existsSync(`${marker}.waiting`)).toBe(true);
  await client.set('color', 'blue').finally(() => writeFileSync(marker, ''));
  client.close();
  await blocked;

  await expect(await panel.story()).toContainText(`n${nodeId} exited after fsync failed with EIO`);
});
