import { crc32 } from 'node:zlib';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { CommandChecksums } from '../../../engine/kv/command-checksums.ts';
import { property } from '../../support/property.ts';

const commands = fc.array(
  fc.tuple(fc.oneof(fc.constant(1), fc.integer({ min: 1, max: 1500 })), fc.uint8Array({ minLength: 1 })),
);

it('[L12] returns the checksum of all commands up to any index since the snapshot or the compaction', () =>
  property(fc.tuple(fc.nat(3000), commands, fc.nat(5000)), ([snapshotIndex, added, compacted]) => {
    const checksums = new CommandChecksums();
    checksums.restore(snapshotIndex, 7);
    const known = [{ index: snapshotIndex, checksum: 7 }];
    let last = { index: snapshotIndex, checksum: 7 };
    for (const [gap, data] of added) {
      last = { index: last.index + gap, checksum: crc32(Buffer.from(data), last.checksum) };
      checksums.add(last.index, 1, data, 0, data.length);
      known.push(last);
    }
    checksums.compact(compacted);
    const indexes = known.flatMap(({ index }) => [index - 1, index, index + 1]);
    const first = known.findLast(({ index }) => index <= compacted)?.index ?? snapshotIndex;
    expect(indexes.map((index) => checksums.at(index))).toEqual(
      indexes.map((index) => (index < first ? null : known.findLast((each) => each.index <= index).checksum)),
    );
  }));
