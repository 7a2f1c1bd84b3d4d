// What Quorumlab is for, from the first launch to the second, with real clicks and keys on real processes.
import { readdirSync } from 'node:fs';
import { expect } from '@playwright/test';
import { closeDesktop } from '../../src/testing/playwright/desktop.ts';
import { test } from './fixtures.ts';
import { isAlive, utilityPids } from './live-processes.ts';
import { PanelPage } from './panel-page.ts';

test('a key survives a leader crash, a disk fault and a restart of the app', async ({ launch }) => {
  const { app, window } = await launch();
  const panel = new PanelPage(window);
  const health = window.getByTestId('health');
  const result = window.getByTestId('experiment');
  await panel.ready();
  const nodes = await panel.processes();

  await test.step('three nodes run as utility processes, each with its own ports and write-ahead log', async () => {
    expect(new Set(nodes.map(({ pid }) => pid)).size).toBe(3);
    expect(await utilityPids(app)).toEqual(expect.arrayContaining(nodes.map(({ pid }) => pid)));
    expect(new Set(nodes.flatMap((node) => [node.clientAddress, node.peerAddress])).size).toBe(6);
    expect(new Set(nodes.map(({ dataDir }) => dataDir)).size).toBe(3);
    for (const { dataDir } of nodes)
      expect(readdirSync(dataDir)).toContainEqual(expect.stringMatching(/^segment-\d+\.log$/));
  });

  await test.step('the console sets a key, and the Overview draws its commit', async () => {
    expect(await panel.run('set color blue')).toContain('OK');
    await panel.tab('Overview').click();
    await panel.button('Write').click();
    await expect(window.getByTestId('write-sequence')).toContainText('Committed: 2 of 3 disks');
  });

  await test.step('the throughput chart draws the demo load', async () => {
    await expect(window.getByTestId('operations')).toHaveText(/^[1-9]/);
    await expect.poll(() => panel.curveHeight('chart-throughput')).toBeGreaterThan(0);
  });

  const victim = await test.step('Kill leader ends the process of the leader', async () => {
    const killed = await panel.killLeader();
    await expect(panel.node(killed)).toContainText('SIGKILL');
    await expect.poll(() => nodes.filter(({ pid }) => !isAlive(pid))).toMatchObject([{ nodeId: killed }]);
    await expect(result).toContainText(`Leader n${killed} was killed`);
    return killed;
  });

  await test.step('the window shows the election, the outage and the lag of the killed node', async () => {
    await panel.tab('Overview').click();
    const survivor = `n[${panel.followersOf(victim).join('')}]`;
    await expect(window.getByTestId('election-sequence')).toContainText(
      new RegExp(`RequestVote.*${survivor} elected`),
    );
    await expect(result).toContainText(/Writes unavailable for\s*[\d.,]+ m?s/);
    await expect(result).toContainText(/Acknowledged writes lost\s*0 of [1-9]/);
    await expect(window.getByTestId('lag')).toContainText(`n${victim}`);
    await expect.poll(() => panel.curveHeight('chart-lag')).toBeGreaterThan(0);
  });

  await test.step('each button of a node has a name of its own', async () => {
    const [survivor] = panel.followersOf(victim);
    const names = ['Kill', 'Disk fault on', 'More for', 'Inspect'].map((name) => `${name} n${survivor}`);
    for (const name of [...names, `Restart n${victim}`]) await expect(panel.button(name)).toHaveCount(1);
    const key = panel.node(survivor).getByTestId(`card-key-n${survivor}`);
    await expect(key).toContainText('blue');
    // The remaining button opens that key.
    await expect(panel.node(survivor).getByRole('button')).toHaveCount(names.length + 1);
  });

  await test.step('the console reads the key from the two survivors', async () => {
    expect(await panel.run('get color')).toContain('"blue"');
  });

  await test.step('the killed node restarts and catches up', async () => {
    await panel.button(`Next step: Restart n${victim}`).click();
    await expect(result).toContainText(`n${victim} is back and has caught up.`);
    await expect(health).toHaveText('Healthy');
  });

  await test.step('a failing fsync stops a node, and no acknowledged write is lost', async () => {
    await panel.chooseFrom('Disk fault', /^Failing fsync/);
    const failed = await panel.crashedNode();
    await expect(await panel.story()).toContainText(`n${failed} exited after fsync failed with EIO`);
    await panel.button(`Next step: Restart n${failed}`).click();
    await expect(result).toHaveAttribute('data-tone', 'good');
    await expect(result).toContainText(/Acknowledged writes lost\s*0 of [1-9]/);
  });

  await test.step('quitting ends the nodes, and the next launch has the key', async () => {
    const running = await panel.processes();
    await closeDesktop(app);
    await expect.poll(() => running.filter(({ pid }) => isAlive(pid))).toEqual([]);
    const reopened = new PanelPage((await launch()).window);
    await reopened.ready();
    expect(await reopened.run('get color')).toContain('"blue"');
  });
});

test('Slow stretches an election on real nodes, and Step holds each of its messages', async ({ window }) => {
  const panel = new PanelPage(window);
  const health = window.getByTestId('health');
  await panel.ready();

  await test.step('Slow restarts the nodes, and the stage shows a candidate before the leader', async () => {
    const rolesShown = await panel.recordRoles();
    await window.getByTestId('timing').click();
    await panel.button('Slow').click();
    await panel.button('Restart nodes').click();
    await expect(window.getByTestId('pace')).toHaveText('20× slower');
    await expect.poll(async () => (await rolesShown()).join()).toMatch(/candidate.*leader/);
    await expect(health).toHaveText('Healthy');
    for (const { status } of (await panel.view()).nodes)
      expect(status?.raft.electionTimeoutMs).toBeGreaterThanOrEqual(20 * 150);
  });

  await test.step('Step holds a write until its messages are delivered', async () => {
    await window.getByTestId('timing').click();
    await panel.button('Step').click();
    await expect(health).toContainText('Stepping');
    const { nodeId } = await panel.leader();
    const request = window.getByTestId('request').last();
    await panel.button(`Write to n${nodeId}`).click();
    await expect(
      window.getByTestId('held-message').filter({ hasText: 'AppendEntries' }).first(),
    ).toBeVisible();
    await expect(request).toHaveText(`…:x←1 waiting for n${nodeId}`);
    await panel.button('Settle').click();
    await expect(request).toHaveText(`…:x←1 OK from n${nodeId}`);
  });

  await test.step('the key is readable after the return to real time', async () => {
    await window.getByTestId('timing').click();
    await panel.button('Real time').click();
    await panel.button('Restart nodes').click();
    await expect(window.getByTestId('pace')).toHaveCount(0);
    await panel.ready();
    expect(await panel.run('get quorumlab:x')).toContain('"1"');
  });
});
