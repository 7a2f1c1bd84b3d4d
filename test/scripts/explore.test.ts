import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';

function selectedParts(args: string[]): string[] {
  const command = ['scripts/explore.mjs', '--list', ...args];
  return execFileSync(process.execPath, command, { encoding: 'utf8' }).trim().split('\n');
}

test('every part fails the nightly workflow, except window, election and why', () => {
  const { jobs } = parse(readFileSync('.github/workflows/explore.yml', 'utf8'));
  const selections = Object.values(jobs).map((job) => {
    const step = job.steps.find(({ run }) => run?.startsWith('npm run explore -- '));
    const isAdvisory = Boolean(job['continue-on-error'] || step['continue-on-error']);
    return { isAdvisory, parts: selectedParts(step.run.split(' ').slice(4)) };
  });
  const advisory = ['window', 'election', 'why'];
  expect(selections).toEqual([
    { isAdvisory: false, parts: selectedParts([]).filter((name) => !advisory.includes(name)) },
    { isAdvisory: true, parts: advisory },
  ]);
});
