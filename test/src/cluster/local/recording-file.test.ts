import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { TapeFile } from '../../../../src/cluster/local/recording-file.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.ts';
import { waitUntilPasses } from '../../../support/wait-until.ts';

test.skipIf(process.platform === 'win32')(
  'a recording that replaces a readable file is private',
  async () => {
    const path = join(temporaryDirectory(), 'run.tape.jsonl');
    writeFileSync(path, 'earlier'.repeat(1000), { mode: 0o644 });
    const tape = await TapeFile.create({ path, title: '', startedAt: 0, nodeIds: [1] });
    await tape.close();
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(readFileSync(path, 'utf8')).not.toContain('earlier');
  },
);

test.skipIf(process.platform !== 'linux')('a full disk is told when it is met, not at the end', async () => {
  const onFailure = vi.fn();
  const tape = await TapeFile.create({ path: '/dev/full', title: '', startedAt: 0, nodeIds: [1], onFailure });
  await waitUntilPasses(() => expect(onFailure).toHaveBeenCalled());
  tape.append([{ t: 1 }]);
  await expect(tape.close()).rejects.toThrow('ENOSPC');
  expect(onFailure).toHaveBeenCalledOnce();
});
