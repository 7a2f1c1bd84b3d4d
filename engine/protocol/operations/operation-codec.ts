// The bytes of what the catalogue describes, for the commands that command-codec.ts does not write out by hand: behind
// their code, the fields in the order given there. Codes and orders stand in logs and never change.
//
// A key, value or number as text is a varint length (LEB128) and its bytes; a kind or a choice is a u8; an
// optional value is a u8 0 or 1 before it; an expiry is a u8 (none, keep, after, at) and for the last two a u48
// of milliseconds; a list is a varint count and its items.
import { type Command, type Guard, OPERATIONS, type Operation, operand } from './command.ts';
import { byteString, choice, flag, list, u48, union } from './field-codec.ts';

const relation = choice(['=', '!=', '<', '>']);

const guard = union<Guard>('a condition', {
  value: { code: 1, layout: { key: byteString, relation, value: operand } },
  revision: { code: 2, layout: { key: byteString, relation, revision: u48 } },
  exists: { code: 3, layout: { key: byteString, exists: flag } },
  order: { code: 4, layout: { key: byteString, relation: choice(['<', '>']), value: operand } },
  missingSince: { code: 5, layout: { key: byteString, revision: u48 } },
});

const operations = list(union<Operation>('an operation', OPERATIONS), 1);

export const TXN_CODE = 28;

export const commandCodec = union<Command>('a command', {
  ...OPERATIONS,
  txn: {
    code: TXN_CODE,
    layout: {
      onFailure: choice(['abort', 'continue']),
      compare: list(guard, 2),
      success: operations,
      failure: operations,
    },
  },
  advanceTime: { code: 29, layout: {} },
  openSession: { code: 30, layout: {} },
});
