// Ctrl-C during `npm run chaos`. Like a terminal, these tests signal the whole process group.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { trySignal } from '../../../src/cluster/local/process-guard.ts';
import { livePids } from '../../e2e/live-processes.ts';
import { verifyLog } from '../../harness/chaos/final-checks.ts';
import { temporaryDirectory } from '../../support/temporary-directory.ts';
import { eventually, waitUntil } from '../../support/wait-until.ts';
import { program } from './harness.ts';

/** Starts a run that is longer than the test's timeout, and resolves after its first fault. */
async function startChaos() {
  const options = '--minutes 10 --seed 1 --clients 2 --faults sync-delay --verbose --json'.split(' ');
  const programs = dirname(await program('engine-node.js'));
  const env = { ...process.env, NO_COLOR: '1', QUORUMLAB_OUT: programs, TMPDIR: temporaryDirectory() };
  const args = ['--import', 'tsx', 'scripts/chaos.ts', ...options];
  const chaos = spawn(process.execPath, args, { detached: true, env });
  const closed = once(chaos, 'close');
  onTestFinished(() => void chaos.kill('SIGKILL'));
  const output = { stdout: '', stderr: '' };
  chaos.stdout.on('data', (text) => (output.stdout += text));
  chaos.stderr.on('data', (text) => (output.stderr += text));
  await waitUntil('the first fault', () => /\d s {2}sync-delay/.test(output.stderr));
  const children = execFileSync('pgrep', ['-P', String(chaos.pid), '-f', 'engine-node'], {
    encoding: 'utf8',
  });
  const nodePids = children.trim().split('\n').map(Number);
  expect(nodePids).toHaveLength(3);
  return { chaos, closed, output, nodePids, pressCtrlC: () => trySignal(-chaos.pid, 'SIGINT') };
}

test('Ctrl-C ends the faults, and the checks pass', async () => {
  const { closed, output, nodePids, pressCtrlC } = await startChaos();
  pressCtrlC();
  const [code] = await closed;
  const report = JSON.parse(output.stdout);
  expect(report).toMatchObject({ verdict: 'ok', reasons: [], lost: 0 });
  expect(report.keys).toBeGreaterThan(0);
  expect(code).toBe(0);
  expect(livePids(nodePids)).toEqual([]);
});

test('a second Ctrl-C aborts the run, and its nodes exit', async () => {
  const { chaos, closed, output, nodePids, pressCtrlC } = await startChaos();
  // The run cannot finish while a node is stopped.
  trySignal(nodePids[0], 'SIGSTOP');
  try {
    // The script ignores a Ctrl-C that closely follows the first, so the test repeats it.
    await eventually('the run ends', () => {
      if (chaos.exitCode !== null || chaos.signalCode !== null) return true;
      pressCtrlC();
      return false;
    });
  } finally {
    trySignal(nodePids[0], 'SIGCONT');
  }
  expect(await closed).toEqual([null, 'SIGINT']);
  expect(output.stderr).toContain('Press Ctrl-C again to abort.');
  expect(output.stdout).toBe('');
  await expect.poll(() => livePids(nodePids)).toEqual([]);
});

test('the verification of a log is repeated if Ctrl-C interrupts it', async () => {
  const directory = temporaryDirectory();
  const cli = join(directory, 'interrupted-once.cjs');
  writeFileSync(
    cli,
    `const fs = require('node:fs');
    if (fs.existsSync(__filename + '.ran')) console.log('{"verdict":"sound","missing":null,"lastIndex":5}');
    else {
      fs.writeFileSync(__filename + '.ran', '');
      process.kill(process.pid, 'SIGINT');
    }`,
  );
  expect(await verifyLog(cli, directory, { wasDamaged: false, lastIndex: 5 })).toBeNull();
});
