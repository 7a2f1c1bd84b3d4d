// Values that come from outside: how much of them is read.
import { expect, test } from 'vitest';
import { readWhole } from '../../../../src/cli/common/values.ts';

test('an input without an end is given up before memory is full', async () => {
  const chunk = new Uint8Array(64 * 1024 * 1024);
  async function* endless() {
    for (;;) yield chunk;
  }
  await expect(readWhole(endless(), 'the value')).rejects.toThrow(
    'the value exceeds the input limit of 256 MiB',
  );
});
