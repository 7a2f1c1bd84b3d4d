import { test as base, expect } from 'quorumlab/playwright';
import { startShop } from './shop.mjs';

const test = base.extend({
  // Starts the shop on the test's cluster. The fixture buys a ticket and resolves to the page's message.
  buy: async ({ cluster, page }, use) => {
    const shop = await startShop(cluster.sentinel);
    await page.goto(shop.url);
    await use(async () => {
      await page.getByRole('button', { name: 'Buy a ticket' }).click();
      await expect(page.getByRole('status')).not.toHaveText('Buying…', { timeout: 20_000 });
      return page.getByRole('status').textContent();
    });
    shop.stop();
  },
});

test('a customer buys a ticket', async ({ buy, quorumlab }) => {
  expect(await buy()).toBe('You have seat 1. Sold: 1.');
  expect(await quorumlab.run('exists seat:1 seat:2')).toBe('1');
});

test('a sold seat stays sold after a failover', async ({ buy, cluster }) => {
  await buy();
  await cluster.kill();
  expect(await buy()).toBe('You have seat 2. Sold: 2.');
});

test('a purchase whose reply is lost sells one ticket', async ({ buy, cluster }) => {
  const { killed } = await cluster.killAt('after-commit', { key: 'seat:1' });
  const message = await buy();
  await killed;
  expect(message).toBe('You have seat 1. Sold: 1.');
});
