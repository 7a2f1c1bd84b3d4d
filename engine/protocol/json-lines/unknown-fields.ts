// Rejects near misses of real fields in requests, items and conditions. Other unknown fields are ignored.
import { argumentsOf, isKeyOperation } from '../operations/command.ts';
import { type Body, invalid } from './body.ts';
import type { OwnCommandName } from './client-operation.ts';
import { type FieldOwner, findNearMiss, intendedField } from './near-miss.ts';

/** The fields that any request may have. */
const ENVELOPE = ['command', 'id', 'session', 'client', 'seq', 'pending_from', 'forward', 'consistency'];
const EXPIRY = ['ttl_ms', 'expires_at', 'keep_ttl'];
const SET_OPTIONS = [...EXPIRY, 'only_if', 'return_previous'];

/** Of the requests that have a parser of their own, and of their parts. An item may be one of a scan, with its revision. */
const MEMBERS: Readonly<Record<string, readonly string[]> & Record<OwnCommandName, readonly string[]>> = {
  set: ['key', 'value', ...SET_OPTIONS],
  cas: ['key', 'expected', 'value', 'or_json', 'by_text', 'keep_json'],
  incr: ['key', 'by'],
  expire: ['key', ...EXPIRY, 'only_if'],
  bulk_set: ['items', 'only_if'],
  bulk_load: ['items', 'base_revision'],
  item: ['key', 'value', ...EXPIRY, 'revision'],
  txn: ['compare', 'then', 'else', 'on_failure'],
  scan: [
    'prefix',
    'start',
    'end',
    'match',
    'limit',
    'cursor',
    'key_encoding',
    'value_bytes_max',
    'known_digest',
    'lines',
  ],
  watch: ['key', 'prefix', 'from_revision', 'watch'],
  backup: ['cursor', 'lines'],
  condition: ['key', 'op', 'value', 'revision', 'exists', 'or_json', 'by_text', 'bytes_fallback'],
};
/** The field that names the encoding of another field. */
const ENCODINGS: Readonly<Record<string, string>> = {
  key: 'key_encoding',
  value: 'encoding',
  expected: 'expected_encoding',
};
const OWNERS: readonly FieldOwner[] = ['incr', 'bulk_set', 'txn', 'condition', 'scan', 'watch', 'backup'];
const knownFields = new Map<string, readonly string[]>();

function membersOf(name: string): readonly string[] {
  if (!isKeyOperation(name)) return MEMBERS[name] ?? ['key'];
  return ['key', ...argumentsOf(name).flatMap((each) => (each.type === 'duration' ? EXPIRY : each.name))];
}

function knownFieldsOf(name: string): readonly string[] {
  let known = knownFields.get(name);
  if (known === undefined) {
    const own = membersOf(name);
    // A set may be built from an item of a scan, which has a revision.
    known = [
      ...own,
      ...own.flatMap((field) => ENCODINGS[field] ?? []),
      ...(name === 'set' ? ['revision'] : []),
    ];
    knownFields.set(name, known);
  }
  return known;
}

/** Returns whether an item of `bulk_set` can have the field. */
export function isItemField(name: string): boolean {
  return name === 'command' || knownFieldsOf('item').includes(name);
}

/** Throws a Refusal if `body` has a near miss of a real field. */
export function refuseStrayMembers(name: string, body: Body): void {
  if (name === 'item' && (body.command ?? 'set') !== 'set')
    invalid('the "command" of a bulk_set item must be "set"; use a txn for other commands');
  const owner = OWNERS.find((each) => each === name) ?? 'write';
  const field = findNearMiss(body, knownFieldsOf(name), owner, ENVELOPE);
  if (field !== undefined)
    invalid(`unknown field ${JSON.stringify(field)} in ${name}; ${adviceFor(field, name)}`);
}

function adviceFor(field: string, name: string): string {
  const intended = intendedField(field, knownFieldsOf(name));
  if (intended !== undefined) return `did you mean "${intended}"?`;
  if (field === 'if') return 'put conditions in the "compare" field of a txn';
  const isOption = SET_OPTIONS.includes(field);
  if (isOption || field === 'expected') return `it is a field of ${isOption ? 'set' : 'cas'}`;
  return `the valid fields are ${membersOf(name).join(', ')}`;
}
