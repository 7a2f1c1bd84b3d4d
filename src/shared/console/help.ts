// Writes the text of the console's `help` command.

import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import type { CommandHelp } from './command.ts';
import { COMMAND_HELP, signatureOf } from './commands.ts';
import { DIALECT_HELP, findAnyCommand } from './dialects.ts';
import { unknownCommand } from './unknown-command.ts';

export const GROUPS: Record<CommandHelp['group'], string> = {
  keys: 'Keys',
  cluster: 'Cluster',
  nodes: 'Nodes',
  faults: 'Faults',
  steps: 'Step mode and the sandbox',
};

/** A longer signature gets a row of its own, so that the description has room beside it in a narrow window. */
const SIGNATURE_CHARS_MAX = 32;

const DIALECT_NOTE: ConsoleLine = {
  tone: 'table',
  text: `${'help redis'.padEnd(SIGNATURE_CHARS_MAX)}  List the accepted Redis, etcdctl and JSON forms.`,
};
const DIALECT_EXAMPLES = [
  'set lock me NX EX 30',
  'mset a 1 b 2',
  'expire lock 30',
  'scan 0 MATCH user:*',
  'set user {"name": "Ada", "age": 36}',
  '{"command": "get", "key": "user"}',
];

/** All commands, or one with its examples. */
export function helpLines(topic: string | null, commands = COMMAND_HELP): ConsoleLine[] {
  const hasDialects = commands === COMMAND_HELP;
  if (hasDialects && /^(redis|etcd(ctl)?|json)$/i.test(topic ?? '')) return dialectLines();
  if (topic !== null) {
    const known = hasDialects ? [...commands, ...DIALECT_HELP] : commands;
    const help = known.find(({ name }) => name === findAnyCommand(topic)?.name);
    if (help === undefined) return [{ tone: 'error', text: unknownCommand(topic, commands) }];
    return [
      { tone: 'table', text: signatureOf(help) },
      { tone: 'note', text: help.summary },
      ...help.examples.map((text): ConsoleLine => ({ tone: 'value', text })),
    ];
  }
  return Object.entries(GROUPS).flatMap(([group, title]): ConsoleLine[] => [
    { tone: 'note', text: title },
    ...commands.filter((help) => help.group === group).flatMap(rowsOf),
    ...(hasDialects && group === 'keys' ? [DIALECT_NOTE] : []),
  ]);
}

function dialectLines(): ConsoleLine[] {
  return [
    { tone: 'note', text: 'Redis and etcdctl commands' },
    ...DIALECT_HELP.flatMap(rowsOf),
    { tone: 'note', text: 'Redis arguments, JSON values and JSON requests' },
    ...DIALECT_EXAMPLES.map((text): ConsoleLine => ({ tone: 'value', text })),
  ];
}

function rowsOf(help: CommandHelp): ConsoleLine[] {
  const signature = signatureOf(help);
  const isLong = signature.length > SIGNATURE_CHARS_MAX;
  const row = `${(isLong ? '' : signature).padEnd(SIGNATURE_CHARS_MAX)}  ${help.summary}`;
  return (isLong ? [signature, row] : [row]).map((text) => ({ tone: 'table', text }));
}
