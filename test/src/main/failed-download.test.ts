import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { cleanUpDownload } from '../../../src/main/failed-download.ts';
import { temporaryDirectory } from '../../support/temporary-directory.ts';
import { waitUntil } from '../../support/wait-until.ts';

test.each([
  { before: [], written: 'a.backup.jsonl' },
  { before: ['a.backup (1).jsonl', 'a.backup.jsonl'], written: 'a.backup (2).jsonl' },
])('a failed download removes $written and keeps other files', async ({ before, written }) => {
  const directory = temporaryDirectory();
  for (const name of before) writeFileSync(join(directory, name), 'old');
  const startedAt = Date.now() + 100;
  await waitUntil('the download starts', () => Date.now() > startedAt);
  for (const name of [written, 'other.jsonl']) writeFileSync(join(directory, name), 'new');
  const cause = cleanUpDownload(join(directory, 'a.backup.jsonl'), 2 ** 60, startedAt);
  expect(cause).toBe('the disk has too little free space');
  expect(readdirSync(directory).sort()).toEqual([...before, 'other.jsonl']);
});

test('a file that was created while the save dialog was open is kept', async () => {
  const directory = temporaryDirectory();
  const startedAt = Date.now() - 1000;
  writeFileSync(join(directory, 'a.jsonl'), 'old');
  const chosenAt = Date.now() + 100;
  await waitUntil('the user chooses the file', () => Date.now() > chosenAt);
  writeFileSync(join(directory, 'a (1).jsonl'), 'new');
  cleanUpDownload(join(directory, 'a.jsonl'), 2 ** 60, startedAt);
  expect(readdirSync(directory)).toEqual(['a.jsonl']);
});

test('an earlier file whose time is in the future is kept', () => {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'a.jsonl'), 'old');
  vi.setSystemTime(Date.now() - 3_600_000);
  onTestFinished(() => vi.useRealTimers());
  cleanUpDownload(join(directory, 'a.jsonl'), 2 ** 60, Date.now());
  expect(readdirSync(directory)).toEqual(['a.jsonl']);
});

test('the cause is not guessed if the disk has room', () => {
  const directory = temporaryDirectory();
  expect(cleanUpDownload(join(directory, 'a'), 1, 0)).toBe('the cause is unknown');
  expect(cleanUpDownload(join(directory, 'missing', 'a'), 1, 0)).toContain('ENOENT');
});
