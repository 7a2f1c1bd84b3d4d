// The fixture `quorumlab` of `quorumlab/playwright`.
import { expect, test } from 'quorumlab/playwright';

test('run() resolves to the reply of its own command, also beside a watch and after clear', async ({
  quorumlab,
}) => {
  await quorumlab.run('watch a');
  expect(await quorumlab.run('set a 1')).toBe('OK');
  await expect(quorumlab.page.getByTestId('console-output')).toContainText('Watch 1 continues');
  expect(await quorumlab.run('incr a')).toBe('2');
  expect(await quorumlab.run('clear')).toBe('');
  expect(await quorumlab.run('exists a')).toBe('1');
});
