// The fixture `quorumlab` with the option `quorumlabDesktop`.
import { Redis } from 'ioredis';
import { expect, test } from 'quorumlab/playwright';

test.use({ testIdAttribute: 'data-qa', colorScheme: 'dark', timezoneId: 'Asia/Tokyo' });

test("a program runs against the app's nodes, in a window with the test's options", async ({ quorumlab }) => {
  expect(quorumlab.addresses).toHaveLength(3);
  await quorumlab.run('kill leader --at after-commit --prefix job: --nth 2');
  const redis = new Redis(`redis://${quorumlab.addresses[0]}`, { retryStrategy: null });
  redis.on('error', () => {});
  expect(await redis.set('job:1', 'a')).toBe('OK');
  await expect(redis.set('job:2', 'b')).rejects.toThrow();
  redis.disconnect();
  await expect(quorumlab.result).toContainText('took over');
  expect(await quorumlab.run('get job:2')).toBe('"b"');
  const emulated = await quorumlab.page.evaluate(() => [
    matchMedia('(prefers-color-scheme: dark)').matches,
    Intl.DateTimeFormat().resolvedOptions().timeZone,
  ]);
  expect(emulated).toEqual([true, 'Asia/Tokyo']);
});
