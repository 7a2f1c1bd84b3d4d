import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runHere } from '../../integration/cluster/run-here.ts';
import { temporaryDirectory } from '../../support/temporary-directory.ts';

test("playground does not replace the user's playground.html", async () => {
  const cwd = temporaryDirectory();
  writeFileSync(join(cwd, 'playground.html'), 'mine');
  expect(await runHere(['playground'], { cwd })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('pass -o playground.html to replace it'),
  });
  expect(readFileSync(join(cwd, 'playground.html'), 'utf8')).toBe('mine');
});
