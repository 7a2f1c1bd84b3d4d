import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { expect, test } from '@playwright/test';

const checkout = resolve('.'); // The path of your Quorumlab checkout
test.setTimeout(300_000);

test('the panel opens in a browser', async ({ page }) => {
  const flags = ['--ephemeral', '--port', '0', '--no-open', '--json'];
  const env = { ...process.env, QUORUMLAB_PORTS: 'any' };
  const panel = spawn(process.execPath, ['out/main/cli.js', 'panel', ...flags], { cwd: checkout, env });
  page.once('close', () => panel.kill());
  const [line] = await once(panel.stdout, 'data');
  await page.goto(JSON.parse(line).url);
  await expect(page.getByTestId('health')).toHaveText('Healthy', { timeout: 60_000 });
});
