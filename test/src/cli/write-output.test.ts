import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeOutput } from '../../../src/cli/recordings/write-output.ts';
import { temporaryDirectory } from '../../support/temporary-directory.ts';

test.skipIf(process.platform === 'win32')('only its owner can read the export of a recording', async () => {
  const directory = temporaryDirectory();
  const page = join(directory, 'run.html');
  await writeOutput(join(directory, 'run.tape.jsonl'), page, '<!doctype html>');
  expect(statSync(page).mode & 0o777).toBe(0o600);
});

test.skipIf(process.platform === 'win32')(
  'an export that replaces a readable file is private too',
  async () => {
    const directory = temporaryDirectory();
    const page = join(directory, 'run.html');
    writeFileSync(page, 'a longer, earlier file', { mode: 0o644 });
    await writeOutput(join(directory, 'run.tape.jsonl'), page, 'new');
    expect([statSync(page).mode & 0o777, readFileSync(page, 'utf8')]).toEqual([0o600, 'new']);
  },
);
