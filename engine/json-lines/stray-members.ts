// Refuses the members that a write does not have. Passed over, a misspelt condition would let it overwrite, and a lock whose end is
// misspelt would be held for ever. Likewise for what reads many keys: it would give others than were asked for, or miss changes.
import { argumentsOf, isKeyOperation } from '../operations/command.ts';
import { type Body, invalid } from './body.ts';

/** Of any request. */
const OF_REQUESTS: ReadonlySet<string> = new Set([
  ...['id', 'command', 'type', 'session', 'seq', 'pending_from', 'forward', 'consistency'],
]);
/** Each says how another member is written. */
const ENCODED: Readonly<Record<string, string>> = {
  key_encoding: 'key',
  encoding: 'value',
  expected_encoding: 'expected',
};
const EXPIRY = ['ttl_ms', 'expires_at', 'keep_ttl'];
const SET_OPTIONS = [...EXPIRY, 'only_if', 'return_previous'];

/** Of the requests that have a parser of their own, and of their parts. An item may be one of a scan, with its revision. */
const MEMBERS: Readonly<Record<string, readonly string[]>> = {
  set: ['key', 'value', ...SET_OPTIONS],
  cas: ['key', 'expected', 'value'],
  incr: ['key', 'by'],
  expire: ['key', ...EXPIRY, 'only_if'],
  bulk_set: ['items', 'only_if'],
  item: ['key', 'value', ...EXPIRY, 'revision'],
  txn: ['compare', 'then', 'else', 'on_failure'],
  scan: ['prefix', 'start', 'end', 'match', 'limit', 'cursor', 'key_encoding'],
  watch: ['key', 'prefix', 'from_revision', 'watch'],
  backup: ['cursor'],
  condition: ['key', 'op', 'value', 'revision', 'exists'],
};
const NAME_CHARACTERS_MAX = 64;

function membersOf(name: string): readonly string[] {
  return (
    MEMBERS[name] ?? ['key', ...(isKeyOperation(name) ? argumentsOf(name) : []).map((each) => each.name)]
  );
}

/** Throws a Refusal. Null stands for no such member, except in `expected`, where it is a condition; so does false in an option of set. */
export function refuseStrayMembers(name: string, body: Body): void {
  const own = membersOf(name);
  const isRequest = name !== 'item' && name !== 'condition';
  for (const member in body) {
    if (own.includes(member) || (isRequest && OF_REQUESTS.has(member))) continue;
    // An operation of a transaction can serve as an item, if it does the same.
    if (name === 'item' && member === 'command' && body.command === 'set') continue;
    if (own.includes(ENCODED[member] ?? '')) continue;
    const value = body[member] ?? null;
    if (value === null ? member !== 'expected' : value === false && SET_OPTIONS.includes(member)) continue;
    const stray = JSON.stringify(member.slice(0, NAME_CHARACTERS_MAX));
    invalid(`${name} takes no ${stray}: ${wayOut(member, own)}`);
  }
}

function wayOut(member: string, own: readonly string[]): string {
  if (member === 'if') return 'conditions are the "compare" of a txn';
  const isOption = SET_OPTIONS.includes(member);
  if (isOption || member === 'expected') return `${isOption ? 'set' : 'cas'} does`;
  return `it has ${own.join(', ')}`;
}
