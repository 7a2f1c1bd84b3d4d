// Which data directory the desktop app opens. Each test has its own home directory, and thus its own default directory.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { launchPlainApp } from '../../scripts/lib/plain-app.mjs';
import { test } from './fixtures.ts';

// biome-ignore lint/suspicious/noSkippedTests: XDG_DATA_HOME moves the default directory only on Linux.
test.skip(process.platform !== 'linux', "These tests would open the user's default directory.");

const DRIVER = '--remote-debugging-port=0';

/** Launches the app, runs a console command, and quits. */
async function run(home: string, args: string[], line: string, variable = '') {
  const env = { XDG_DATA_HOME: home, QUORUMLAB_DATA_DIR: variable };
  const app = await launchPlainApp('.', env, { args: ['--disable-gpu', ...args] });
  try {
    await app.awaitLeader();
    const { lines } = await app.execute(line);
    return { reply: lines[0].text, notices: app.errors().match(/.*--user-data-dir.*/g) };
  } finally {
    app.child.kill();
    await app.exited;
  }
}

function noticeOf(dataDir: string): string[] {
  return [`Quorumlab ignores --user-data-dir and uses ${dataDir}. To choose a directory, use --data-dir.`];
}

test('a test does not reach the keys that a person sees, with or without --user-data-dir', async ({
  dataDir: home,
  launch,
}) => {
  const profile = join(home, 'profile');
  const flag = `--user-data-dir=${profile}`;
  expect((await run(home, [flag], 'set color blue')).notices).toEqual(noticeOf(join(home, 'quorumlab')));

  const { app, window } = await launch({
    args: [flag],
    env: { XDG_DATA_HOME: home, QUORUMLAB_DATA_DIR: '' },
  });
  await expect(window.getByTestId('health')).toHaveText('Healthy');
  await window.getByTestId('console-input').fill('set color red');
  await window.getByTestId('console-input').press('Enter');
  await expect(window.getByTestId('console-reply')).toContainText('OK');
  await app.close();

  await run(home, [DRIVER], 'set color green');
  expect(existsSync(join(home, 'quorumlab-test/cluster'))).toBe(true);

  expect((await run(home, [], 'get color')).reply).toBe('"blue"');
  expect(await run(home, [DRIVER, '--user-data-dir', profile], 'get color')).toEqual({
    reply: '"red"',
    notices: null,
  });
});

test("--data-dir, the variable and --ephemeral take precedence over a test's --user-data-dir", async ({
  dataDir: home,
}) => {
  const driven = [DRIVER, `--user-data-dir=${join(home, 'profile')}`];
  const chosen = join(home, 'chosen');
  await run(home, [...driven, '--data-dir', chosen], 'set color blue');
  expect(await run(home, driven, 'get color', chosen)).toEqual({
    reply: '"blue"',
    notices: noticeOf(chosen),
  });
  const { notices } = await run(home, [...driven, '--ephemeral'], 'set color red');
  expect(notices).toEqual(noticeOf('a temporary directory'));
  expect(existsSync(join(home, 'profile/cluster'))).toBe(false);
});

test('a test with a misspelled --user-data-dir opens no cluster', async ({ dataDir: home }) => {
  await expect(run(home, [DRIVER, `--userDataDir=${home}`], 'get color')).rejects.toThrow(
    /exited with 2.*Did you mean --user-data-dir\?/s,
  );
  expect(existsSync(join(home, 'quorumlab'))).toBe(false);
});
