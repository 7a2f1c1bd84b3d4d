// What the window shows of a test cluster: the user's own clients, and a kill at a point of a write.
import { Redis } from 'ioredis';
import { expect, test } from 'quorumlab/playwright';

test("the stage shows the user's clients by name, and the throughput has their writes", async ({
  cluster,
  quorumlab,
}) => {
  const { page } = quorumlab;
  const clients = page.getByTestId('outside-clients');
  await quorumlab.run('set a 1');
  await expect(clients).toHaveCount(0);
  const [host, port] = cluster.addressOf(2).split(':');
  const redis = new Redis({ host, port: Number(port), connectionName: '<b>shop</b>' });
  await expect(clients).toContainText('<b>shop</b>');
  await expect(clients).toHaveAttribute('data-node', '2');
  await expect(async () => {
    await Promise.all(Array.from({ length: 50 }, () => redis.incr('visits')));
    await expect(page.getByTestId('operations')).toHaveText(/^[1-9][\d.]/, { timeout: 100 });
  }).toPass({ intervals: [50], timeout: 30_000 });
  redis.disconnect();
  await expect(clients).toHaveCount(0);
  await cluster.client({ name: 'courier' }).get('a');
  await expect(clients.first()).toContainText('courier');
});

test('the result, Why? and the drawing of a write show where the leader was killed', async ({
  quorumlab,
}) => {
  const { page, result } = quorumlab;
  expect(await quorumlab.run('kill leader --at after-commit')).toContain('after it commits your next write');
  expect(await quorumlab.run('incr sold')).toBe('1');
  const moment = /n\d was killed after it committed entry \d+, before any reply/;
  await expect(result).toContainText(moment);
  await page.getByTestId('write-link').click();
  await expect(page.getByRole('tabpanel', { name: 'Overview' })).toContainText(moment);
  await result.getByRole('button', { name: 'Why?' }).click();
  await expect(page.getByText(/the leader of term \d+, was killed after it committed entry/)).toBeVisible();
});
