// The fixture `quorumlab` with the option `quorumlabDesktop`.
import { Redis } from 'ioredis';
import { expect, test } from 'quorumlab/playwright';

test.use({ testIdAttribute: 'data-qa', colorScheme: 'dark', timezoneId: 'Asia/Tokyo' });

test("a program runs against the app's nodes, in a window with the test's options", async ({ quorumlab }) => {
  expect(quorumlab.addresses).toHaveLength(3);
  const tab = quorumlab.page.getByRole('tab', { name: 'Requests' });
  await expect(tab).toHaveCount(0);
  await quorumlab.run('kill leader --at after-commit --prefix job: --nth 2');
  const redis = new Redis(`redis://${quorumlab.addresses[0]}`, { retryStrategy: null });
  redis.on('error', () => {});
  expect(await redis.set('job:1', 'a')).toBe('OK');
  await expect(redis.set('job:2', 'b')).rejects.toThrow();
  redis.disconnect();
  await expect(quorumlab.result).toContainText('took over');
  expect(await quorumlab.run('get job:2')).toBe('"b"');
  await tab.click();
  const requests = quorumlab.page.getByRole('tabpanel', { name: 'Requests' });
  await expect(requests).toContainText('2 requests');
  await requests.getByLabel('Filter by key').fill('job:2');
  await expect(requests).toContainText('1 of 2 requests');
  await expect(requests.getByRole('row', { name: /set job:2 b/ })).toContainText('committed, ');
  await requests.getByRole('button', { name: /^Draw the write/ }).click();
  await expect(quorumlab.page.getByRole('tabpanel')).toContainText('set job:2 became entry');
  const emulated = await quorumlab.page.evaluate(() => [
    matchMedia('(prefers-color-scheme: dark)').matches,
    Intl.DateTimeFormat().resolvedOptions().timeZone,
  ]);
  expect(emulated).toEqual([true, 'Asia/Tokyo']);
});
