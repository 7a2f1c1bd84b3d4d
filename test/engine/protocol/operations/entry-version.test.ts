// Pins the entries that the decoder accepts to the versions that keep them away from earlier releases.
import { expect, it } from 'vitest';
import { ByteReader } from '../../../../engine/protocol/bytes/byte-reader.ts';
import { OPERATIONS, operand } from '../../../../engine/protocol/operations/command.ts';
import { decodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import { ENTRY_VERSION } from '../../../../engine/protocol/operations/entry-version.ts';
import { byteString, type FieldCodec } from '../../../../engine/protocol/operations/field-codec.ts';
import { TXN_CODE } from '../../../../engine/protocol/operations/operation-codec.ts';
import { PEER_VERSION } from '../../../../engine/protocol/peer/handshake.ts';
import { EntryKind } from '../../../../engine/raft/types.ts';
import { LOG_FORMAT_VERSION, REQUIRED_RELEASE } from '../../../../engine/storage/log/segment-format.ts';

const ADVICE =
  'If an earlier release cannot decode the new entries, raise ENTRY_VERSION and PEER_VERSION, and set REQUIRED_RELEASE to this release';

/** Counts the values of a byte below 128 that `read` does not reject with the `error`. Zeros follow the byte. */
function countAccepted(read: (bytes: Uint8Array) => unknown, before: number[] = [], error = /./): number {
  const isAccepted = (byte: number): boolean => {
    try {
      read(Uint8Array.of(...before, byte, ...new Uint8Array(1024)));
      return true;
    } catch (thrown) {
      return !error.test(thrown.message);
    }
  };
  return Array.from({ length: 128 }, (_, byte) => byte).filter(isAccepted).length;
}

function countForms(codec: FieldCodec<unknown>): number {
  return countAccepted((bytes) => codec.read(new ByteReader(bytes, 0, bytes.length)));
}

/** Returns the code and the fields of an operation, with the number of forms of each field that has only a few. */
function describeOperation([name, { code, layout }]): string {
  const textForms = countForms(byteString);
  const fields = Object.entries<FieldCodec<unknown>>(layout).map(([field, codec]) =>
    countForms(codec) === textForms ? field : `${field}:${countForms(codec)}`,
  );
  return `${code} ${name}(${fields.join(' ')})`;
}

it('[K12] new entries need a new entry version and a new peer version', () => {
  const accepted = {
    versions: { entry: ENTRY_VERSION, peer: PEER_VERSION, log: LOG_FORMAT_VERSION },
    requiredRelease: REQUIRED_RELEASE.join('.'),
    entryKinds: Object.keys(EntryKind).length,
    proposalVersions: countAccepted(decodeProposal, [], /unknown version/),
    commandCodes: countAccepted(decodeProposal, [1], /unknown code/),
    failureModes: countAccepted(decodeProposal, [1, TXN_CODE], /choices/),
    conditionCodes: countAccepted(decodeProposal, [1, TXN_CODE, 0, 1], /unknown code/),
    relations: countAccepted(decodeProposal, [1, TXN_CODE, 0, 1, 1, 0], /choices/),
    operandForms: countForms(operand),
    operations: Object.entries(OPERATIONS).map(describeOperation),
  };
  expect(accepted, ADVICE).toEqual({
    versions: { entry: 1, peer: 10, log: 3 },
    requiredRelease: '0.15.0',
    entryKinds: 3,
    proposalVersions: 8,
    commandCodes: 31,
    failureModes: 2,
    conditionCodes: 5,
    relations: 4,
    operandForms: 6,
    operations: [
      '1 set(kind:2 key value)',
      '2 delete(key)',
      '3 bulkSet(items)',
      '4 incr(key by)',
      '5 cas(key expected:6 kind:2 value)',
      '6 setWith(kind:2 key value when:3 expiry:4 returnsPrevious:2)',
      '7 bulkSetWith(ifAllAbsent:2 items)',
      '8 deleteMany(keys)',
      '9 incrbyfloat(key by)',
      '10 append(key value)',
      '11 setrange(key offset value)',
      '12 getdel(key)',
      '13 getex(key expiry:4)',
      '14 expire(key expiry:4 when:6)',
      '15 persist(key)',
      '16 rename(from to ifAbsent:2)',
      '17 copy(from to replace:2)',
      '18 flush()',
      '19 get(key)',
      '20 getMany(keys)',
      '21 getrange(key start:1 end:1)',
      '22 strlen(key)',
      '23 exists(keys)',
      '24 ttl(key)',
      '25 count()',
      '26 keys(range)',
      '27 randomKey(seed)',
      '31 bulkLoad(baseRevision items)',
    ],
  });
});
