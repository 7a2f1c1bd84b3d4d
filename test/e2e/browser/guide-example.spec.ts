import { expect, test } from 'quorumlab/playwright';

test('a key survives the death of the leader', async ({ cluster, quorumlab }) => {
  await quorumlab.run('set color blue');
  const killed = await cluster.kill();
  await expect(quorumlab.node(killed)).toHaveAttribute('data-state', 'crashed');
  expect(await quorumlab.run('get color')).toBe('"blue"');
});
