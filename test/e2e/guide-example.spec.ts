import { execSync } from 'node:child_process';
import { _electron as electron, expect, test } from '@playwright/test';

test('a key survives the death of the leader', async () => {
  const executablePath = execSync('node scripts/electron-runtime.mjs').toString().trim();
  const env = { ...process.env, QUORUMLAB_PORTS: 'any' };
  const app = await electron.launch({ executablePath, args: ['.', '--ephemeral'], env });
  const page = await app.firstWindow();
  const prompt = page.getByTestId('console-input');
  await expect(page.getByTestId('health')).toHaveText('Healthy', { timeout: 60_000 });

  await prompt.fill('set color blue');
  await prompt.press('Enter');
  await expect(page.getByTestId('console-reply')).toContainText('OK');

  await page.getByRole('banner').getByRole('button', { name: 'Kill leader' }).click();
  await expect(page.getByTestId('experiment')).toContainText(/Acknowledged writes lost\s*0 of/);

  await prompt.fill('get color');
  await prompt.press('Enter');
  await expect(page.getByTestId('console-reply')).toContainText('"blue"');
  await app.close();
});
