import { expect, test, vi } from 'vitest';
import { TapeFile } from '../../../../src/cluster/local/recording-file.ts';
import { waitUntilPasses } from '../../../support/wait-until.ts';

test.skipIf(process.platform !== 'linux')('a full disk is told when it is met, not at the end', async () => {
  const onFailure = vi.fn();
  const tape = await TapeFile.create({ path: '/dev/full', title: '', startedAt: 0, nodeIds: [1], onFailure });
  await waitUntilPasses(() => expect(onFailure).toHaveBeenCalled());
  tape.append([{ t: 1 }]);
  await expect(tape.close()).rejects.toThrow('ENOSPC');
  expect(onFailure).toHaveBeenCalledOnce();
});
