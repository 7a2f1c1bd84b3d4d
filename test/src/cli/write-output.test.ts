import { statSync } from 'node:fs';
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
