import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from '@playwright/test';

test('the panel opens in a browser', async ({ page }) => {
  const flags = ['--ephemeral', '--port', '0', '--no-open', '--json'];
  const env = { ...process.env, QUORUMLAB_PORTS: 'any' };
  const panel = spawn(process.execPath, ['out/main/cli.js', 'panel', ...flags], { env });
  page.once('close', () => panel.kill());
  const [line] = await once(panel.stdout, 'data');
  await page.goto(JSON.parse(line).url);
  await expect(page.getByTestId('health')).toHaveText('Healthy', { timeout: 60_000 });
});
