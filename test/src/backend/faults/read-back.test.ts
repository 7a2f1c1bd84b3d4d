import { expect, it } from 'vitest';
import { CommandChecksums } from '../../../../engine/kv/command-checksums.ts';
import { Random } from '../../../../engine/platform/random.ts';
import { KeyLedger } from '../../../../src/analysis/incident/key-ledger.ts';
import { WriteLedger } from '../../../../src/analysis/incident/write-ledger.ts';
import { performReadBack } from '../../../../src/backend/faults/read-back.ts';
import { SEED } from '../../../support/randomised.ts';

const readBack = async (ledger, source) =>
  ledger.endReadBack(await performReadBack(ledger.beginReadBack(), source));

/** A log whose entries have the given terms, beginning at `firstIndex`. */
function logOf(terms: number[], firstIndex = 1, termSpans = []) {
  const read = async (index: number) => {
    const term = terms[index - firstIndex];
    return { firstIndex, termSpans, entries: term === undefined ? [] : [{ index, term }] };
  };
  return { openLog: async () => read };
}

function ledgerOf(indexes: number[]): WriteLedger {
  const ledger = new WriteLedger();
  for (const index of indexes) ledger.add({ index, term: 1, at: 0, keys: [`k${index}`] });
  ledger.open();
  return ledger;
}

it.each([
  ['are all present', [1, 1, 1, 1, 1, 1, 2], 0],
  ['were replaced by a later term', [1, 1, 1, 2, 2, 2, 2], 2],
  ['lie beyond the end of the log', [1, 2], 4],
])('counts writes that were acknowledged out of order and %s', async (_, terms, lost) => {
  expect(await readBack(ledgerOf([3, 6, 2, 5, 5]), logOf(terms))).toMatchObject({ acknowledged: 4, lost });
});

it('does not mistake the entries of a second leader in the same term for the lost writes', async () => {
  const ledger = ledgerOf([2, 3, 4]);
  ledger.elected({ term: 1, firstIndex: 3, at: 1 });
  ledger.add({ index: 4, term: 1, at: 2, keys: [] });
  expect(await readBack(ledger, logOf([1, 1, 1, 1]))).toMatchObject({ acknowledged: 4, lost: 2 });
});

it('counts the same writes as lost wherever the log was compacted', async () => {
  const random = new Random(SEED);
  for (let run = 0; run < 300; run++) {
    // The leader of term 2 acknowledged writes from index 4 on, and its entries survive up to `keptIndex`.
    const written = [4, 5, 6, 7, 8, 9].filter((index) => index === 6 || random.chance(0.6));
    const keptIndex = random.within([2, 11]);
    const terms = Array.from({ length: random.within([keptIndex, 13]) }, (_, position) => {
      if (position < 2) return 1;
      return position < keptIndex ? 2 : 3;
    });
    const checksums = new CommandChecksums();
    for (const [position, term] of terms.entries()) {
      const isCommand = (term === 2 && written.includes(position + 1)) || random.chance(0.5);
      if (isCommand) checksums.add(position + 1, term, Uint8Array.of(1), 0, 1);
    }
    const ledger = new WriteLedger();
    for (const index of written) ledger.add({ index, term: 2, at: 0, keys: [`k${index}`] });
    const keys = written.filter((index) => terms[index - 1] !== 2).map((index) => `k${index}`);
    for (let compacted = 0; compacted <= terms.length; compacted++) {
      ledger.open();
      const count = await readBack(ledger, logOf(terms.slice(compacted), compacted + 1, checksums.termSpans));
      expect(count, JSON.stringify({ SEED, written, terms, compacted })).toEqual({
        acknowledged: written.length,
        lost: keys.length,
        keys,
      });
    }
  }
});

it('does not count the writes that precede the term spans as lost', async () => {
  const checksums = new CommandChecksums();
  checksums.restore(3, 0);
  const log = logOf([2], 9, checksums.termSpans);
  expect(await readBack(ledgerOf([2, 3]), log)).toMatchObject({ acknowledged: 0, lost: 0 });
  expect(await readBack(ledgerOf([2, 3, 4]), log)).toMatchObject({ acknowledged: 1, lost: 1 });
});

it('without term spans, counts compacted writes only if they were checked before or their term remains', async () => {
  expect(await readBack(ledgerOf([2, 3]), logOf([2], 9))).toMatchObject({ acknowledged: 0, lost: 0 });
  expect(await readBack(ledgerOf([2, 3]), logOf([1], 9))).toMatchObject({ acknowledged: 2, lost: 0 });
  const ledger = ledgerOf([2, 3]);
  await readBack(ledger, logOf([1, 1, 2]));
  expect(await readBack(ledger, logOf([2], 9))).toMatchObject({ acknowledged: 2, lost: 1 });
});

it('does not blame the next incident for a loss', async () => {
  const ledger = ledgerOf([2]);
  await readBack(ledger, logOf([1, 2]));
  ledger.close();
  ledger.open();
  expect(ledger.isEmpty).toBe(true);
});

it('names the keys of the lost writes, also after a load with many keys', async () => {
  const ledger = ledgerOf([2, 3]);
  for (let index = 4; index < 3000; index++)
    ledger.add({ index, term: 1, at: 0, keys: [`quorumlab:load:${index}`] });
  ledger.add({ index: 3000, term: 1, at: 0, keys: ['grade', 'name'] });
  const { keys } = await readBack(ledger, logOf([1, 1, 2]));
  expect(keys.filter((key) => !key.startsWith('quorumlab:'))).toEqual(['k3', 'grade', 'name']);
});

it.each([
  ['has the acknowledged revision', 7, 9, { acknowledged: 1, lost: 0, keys: [] }],
  ['has an older revision', 3, 9, { acknowledged: 1, lost: 1, keys: ['x'] }],
  ['is absent from an older store', null, 6, { acknowledged: 1, lost: 1, keys: ['x'] }],
  ['may have been deleted', null, 9, { acknowledged: 0, lost: 0, keys: [] }],
])('checks a key of etcd that %s', async (_, revision, index, counts) => {
  const ledger = new KeyLedger();
  for (const written of [3, 7]) ledger.add({ keys: ['x'], isSet: true, index: written, term: 1, at: 0 });
  expect(await readBack(ledger, { get: async () => ({ revision, receipt: { index } }) })).toEqual(counts);
});
