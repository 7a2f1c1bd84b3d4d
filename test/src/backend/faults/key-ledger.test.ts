import { expect, it } from 'vitest';
import { KeyLedger } from '../../../../src/backend/faults/key-ledger.ts';

it.each([
  ['has the acknowledged revision', 7, 9, { acknowledged: 1, lost: 0 }],
  ['has an older revision', 3, 9, { acknowledged: 1, lost: 1 }],
  ['is absent from an older store', null, 6, { acknowledged: 1, lost: 1 }],
  ['may have been deleted', null, 9, { acknowledged: 0, lost: 0 }],
])('checks a key that %s', async (_, revision, index, counts) => {
  const ledger = new KeyLedger(async () => ({ revision, receipt: { index } }));
  for (const written of [3, 7]) ledger.add({ key: 'x', index: written, term: 1, at: 0 });
  expect(await ledger.readBack()).toEqual(counts);
});
