import { readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { replaceFile } from '../../../src/main/replace-file.ts';
import { temporaryDirectory } from '../../support/temporary-directory.ts';

test('a failed save leaves the earlier file, and removes only its own', async () => {
  const directory = temporaryDirectory();
  for (const name of ['backup (1).jsonl', 'backup.jsonl']) writeFileSync(join(directory, name), 'earlier');
  // Reading a directory fails after the copy has begun.
  await expect(replaceFile(directory, join(directory, 'backup.jsonl'), 0o600)).rejects.toThrow('EISDIR');
  expect(readdirSync(directory)).toEqual(['backup (1).jsonl', 'backup.jsonl']);
  expect(readFileSync(join(directory, 'backup.jsonl'), 'utf8')).toBe('earlier');
});

test('a save follows a link, and does not widen the permissions of the file', async () => {
  const directory = temporaryDirectory();
  const [source, target, link] = ['source', 'target', 'link'].map((name) => join(directory, name));
  writeFileSync(source, 'new');
  writeFileSync(target, 'old', { mode: 0o600 });
  symlinkSync(target, link);
  await replaceFile(source, link, 0o666);
  expect(readFileSync(target, 'utf8')).toBe('new');
  expect(statSync(target).mode & 0o777).toBe(0o600);
});
