import { expect, test } from 'quorumlab/playwright';
import { startShop } from './shop.mjs';

/** Starts the shop on a cluster, buys a ticket, and resolves to the page's message. */
async function buy(page, cluster) {
  const shop = await startShop(cluster.sentinel);
  try {
    await page.goto(shop.url);
    await page.getByRole('button', { name: 'Buy a ticket' }).click();
    await expect(page.getByRole('status')).not.toHaveText('Buying…', { timeout: 20_000 });
    return await page.getByRole('status').textContent();
  } finally {
    shop.stop();
  }
}

test('a customer buys a ticket', async ({ page, cluster, quorumlab }) => {
  expect(await buy(page, cluster)).toBe('You have seat 1. Sold: 1.');
  expect(await quorumlab.run('exists seat:1 seat:2')).toBe('1');
});

test('a sold seat stays sold after a failover', async ({ page, cluster }) => {
  await buy(page, cluster);
  await cluster.kill();
  expect(await buy(page, cluster)).toBe('You have seat 2. Sold: 2.');
});

test('a purchase sells one ticket, wherever the leader dies', async ({ page, everyKillPoint }) => {
  await everyKillPoint(async (cluster) => {
    expect(await buy(page, cluster)).toBe('You have seat 1. Sold: 1.');
  });
});
