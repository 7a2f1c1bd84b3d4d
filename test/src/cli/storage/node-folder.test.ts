import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { withNodeFolder } from '../../../../src/cli/storage/node-folder.ts';

test('a lock that names no process is reported with its own cause', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'node-folder-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'segment-000000000001.log'), '');
  writeFileSync(join(directory, 'lock'), 'notes of another program');
  await expect(withNodeFolder(directory, async () => {})).rejects.toThrow(
    /^\S+ is blocked by \S+, which belongs to another application; move that file$/,
  );
});
