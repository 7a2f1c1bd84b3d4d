import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { transformSync } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';

const SOURCE = resolve(import.meta.dirname, '../../../../src/cluster/local/process-guard.ts');
const guardCode = transformSync(readFileSync(SOURCE, 'utf8'), { loader: 'ts' }).code;

/** Each script starts guarded processes that inherit the standard output, and prints `ready` when they run. */
const GUARDED = {
  'a child': `
    const script = 'trap "echo TERM; exit" TERM; echo ready; for i in $(seq 1200); do sleep 0.05; done; echo survived';
    endWithThisProcess(spawn('/bin/sh', ['-c', script], { stdio: ['ignore', 1, 'ignore'] }));`,
  'a process group': `
    const script = '(sleep 60; echo survived) & echo ready; wait';
    guardGroup(spawn('/bin/sh', ['-c', script], { detached: true, stdio: ['ignore', 1, 'ignore'] }), 'unused');`,
};

test.each([
  ['a child', 'exits', 'ready\nTERM\n'],
  ['a child', 'is killed', 'ready\nTERM\n'],
  ['a process group', 'exits', 'ready\n'],
  ['a process group', 'is killed', 'ready\n'],
] as const)('%s ends when its parent %s', async (guarded, end, expected) => {
  const script = `${guardCode}${GUARDED[guarded]}
    console.error('guarded');
    process.stdin.on('end', () => process.exit()).resume();`;
  const parent = spawn(process.execPath, ['--input-type=module', '-e', script]);
  onTestFinished(() => void parent.kill('SIGKILL'));
  let output = '';
  parent.stdout.on('data', (chunk) => {
    output += chunk;
  });
  await Promise.all([once(parent.stdout, 'data'), once(parent.stderr, 'data')]);
  if (end === 'exits') parent.stdin.end();
  else parent.kill('SIGKILL');
  // The output closes when every process that inherited it has ended.
  await once(parent, 'close');
  expect(output).toBe(expected);
});
