// The commands about keys, as data. The command line has the operations among them too.
import { argumentsOf, isKeyOperation, OPERATIONS } from '../../../engine/protocol/operations/command.ts';
import { type ArgumentHelp, type CommandHelp, optionalWord } from './command-help.ts';
import {
  CAS_OPTIONS,
  optionArguments,
  SCAN_LIMIT_DEFAULT,
  SCAN_OPTIONS,
  SET_OPTIONS,
  WATCH_OPTIONS,
} from './options.ts';

const key: ArgumentHelp = { name: 'key', kind: 'text' };
const value: ArgumentHelp = { name: 'value', kind: 'text' };

/** Those that the catalogue has in words. One that takes nothing but a key takes several. */
const OF_ONE_KEY = Object.entries(OPERATIONS).flatMap(([name, entry]): CommandHelp[] => {
  if (!isKeyOperation(name) || !('summary' in entry)) return [];
  const { summary, example } = entry;
  const aliases = name === 'delete' ? ['del'] : [];
  const further = argumentsOf(name).map(
    (argument) =>
      ({ name: argument.type === 'duration' ? 'duration' : argument.name, kind: 'text' }) as const,
  );
  const all: ArgumentHelp[] = further.length === 0 ? [{ ...key, repeated: true }] : [key, ...further];
  return [{ name, aliases, group: 'keys', arguments: all, summary, examples: [example] }];
});

/** What can be done to keys, alone or inside a transaction. */
export const OPERATION_COMMANDS: readonly CommandHelp[] = [
  ...OF_ONE_KEY,
  {
    name: 'set',
    aliases: [],
    group: 'keys',
    arguments: [key, value, ...optionArguments(SET_OPTIONS)],
    summary: 'Set the value of a key. The write is acknowledged once a majority has it on disk.',
    examples: [
      "set greeting 'hello world'",
      'set session:7 ada --ttl 30m',
      'set lock me --only-if absent --ttl 10s',
      `set user:1 '{"name": "Ada"}'`,
    ],
  },
  {
    name: 'bulk-set',
    aliases: ['bulk_set', 'mset'],
    group: 'keys',
    arguments: [{ name: 'key=value', kind: 'text', repeated: true }],
    summary: 'Set several keys atomically, in one log entry.',
    examples: ['bulk-set a=1 b=2 c="three words here"', 'bulk-set a 1 b 2', 'bulk-set {"a": 1, "b": 2}'],
  },
  {
    name: 'incr',
    aliases: [],
    group: 'keys',
    arguments: [key, { name: 'by', kind: 'number', optional: true }],
    summary: 'Increment an integer value. The default increment is 1, and a missing key counts as 0.',
    examples: ['incr visits', 'incr visits 10', 'incr stock -1'],
  },
  {
    name: 'cas',
    aliases: [],
    group: 'keys',
    arguments: [
      key,
      { name: 'expected', kind: 'text', optional: true },
      { name: 'new', kind: 'text' },
      ...optionArguments(CAS_OPTIONS),
    ],
    summary:
      'Set a key if it has the expected value (compare-and-swap). With --absent, set it only if it does not exist. Like set, cas removes the TTL.',
    examples: ['cas lock me --absent', 'cas lock me you'],
  },
  {
    name: 'expire',
    aliases: [],
    group: 'keys',
    arguments: [key, { name: 'duration', kind: 'text' }],
    summary: 'Set the TTL of a key to a duration such as 500ms, 30s, 5m, 2h or 7d.',
    examples: ['expire session:7 30s'],
  },
];

const LISTED_FIRST = ['set', 'get', 'delete', 'incr', 'cas', 'bulk-set', 'expire', 'ttl', 'persist'];

/** Adds the option that `get` has only outside a transaction. */
function withStaleOption(help: CommandHelp): CommandHelp {
  if (help.name !== 'get') return help;
  return {
    ...help,
    arguments: [...help.arguments, optionalWord('--stale')],
    summary: `${help.summary} With --stale, a node reads its own copy of one key instead.`,
    examples: [...help.examples, 'get greeting --stale'],
  };
}

export const KEY_COMMANDS: readonly CommandHelp[] = [
  ...LISTED_FIRST.flatMap((first) => OPERATION_COMMANDS.filter(({ name }) => name === first)).map(
    withStaleOption,
  ),
  ...OPERATION_COMMANDS.filter(({ name }) => !LISTED_FIRST.includes(name)),
  {
    name: 'scan',
    aliases: [],
    group: 'keys',
    arguments: [{ name: 'prefix', kind: 'text', optional: true }, ...optionArguments(SCAN_OPTIONS)],
    summary: `List keys and values in byte order. The default limit is ${SCAN_LIMIT_DEFAULT}.`,
    examples: ['scan', 'scan user: --limit 10', 'scan --match user:*:name'],
  },
  {
    name: 'ping',
    aliases: [],
    group: 'keys',
    arguments: [],
    summary: 'Check that the cluster responds to clients.',
    examples: ['ping'],
  },
  {
    name: 'txn',
    aliases: ['transaction'],
    group: 'keys',
    arguments: [
      {
        name: 'if conditions then operations else operations',
        kind: 'text',
        repeated: true,
        syntax: '[if <conditions> then] <operations> [else <operations>]',
      },
    ],
    summary:
      'Run a transaction atomically. Join conditions with "and": k = v, k != v, k < v, k > v, k exists, k missing, k revision = 12. Separate operations with semicolons. Unquoted numbers are compared numerically. When pasting several lines, indent the continuation lines.',
    examples: [
      'txn if lock missing then set lock me --ttl 30s; incr holders else get lock',
      'txn if a = 1 and b exists then set a 2; delete b',
      'txn incr x; incr y',
    ],
  },
  {
    name: 'watch',
    aliases: [],
    group: 'keys',
    arguments: [{ name: 'prefix', kind: 'text', optional: true }, ...optionArguments(WATCH_OPTIONS)],
    summary:
      'Print changes to keys in commit order, until unwatch. Without a prefix, quorumlab: keys are hidden.',
    examples: ['watch', 'watch user:', 'watch greeting --key', 'watch user: --from 120'],
  },
  {
    name: 'unwatch',
    aliases: [],
    group: 'keys',
    arguments: [{ name: 'number', kind: 'number', optional: true }],
    summary: 'Cancel one watch, or all watches.',
    examples: ['unwatch', 'unwatch 2'],
  },
];
