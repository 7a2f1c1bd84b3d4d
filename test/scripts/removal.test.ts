import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { filesBelow } from '../../scripts/lib/hashing.mjs';

test('no script that runs on Windows calls rmSync, which can skip non-ASCII paths there', () => {
  const callers = filesBelow('scripts').filter((file) => readFileSync(file, 'utf8').includes('rmSync('));
  // This one starts Wine on Linux.
  expect(callers.map((file) => basename(file))).toEqual(['try-windows.mjs']);
});
