// The console commands of step mode and the sandbox, as data.
import { MESSAGE_TYPES } from '../../../engine/protocol/control/message-choice.ts';
import { HOLDABLE_TYPES } from '../../../engine/protocol/control/stepping.ts';
import type { ArgumentHelp, CommandHelp } from './command-help.ts';
import { SANDBOX_RULES } from './sandbox-limits.ts';

const onOrOff: ArgumentHelp = { name: 'on|off', kind: 'choice', choices: ['on', 'off'] };
const messageName: readonly ArgumentHelp[] = [
  { name: 'to', kind: 'node', optional: true },
  { name: 'type', kind: 'choice', choices: MESSAGE_TYPES, optional: true },
  { name: 'position', kind: 'number', optional: true },
];
const messageChoice: readonly ArgumentHelp[] = [{ name: 'id|all|from', kind: 'nodeOrAll' }, ...messageName];

export const STEP_COMMANDS: readonly CommandHelp[] = [
  {
    name: 'step',
    aliases: [],
    group: 'steps',
    arguments: [onOrOff],
    summary: 'Stop Raft time and hold every message between nodes, or release the messages and continue.',
    examples: ['step on', 'step off'],
  },
  {
    name: 'messages',
    aliases: [],
    group: 'steps',
    arguments: [],
    summary: 'List the held messages with their IDs and fields.',
    examples: ['messages'],
  },
  {
    name: 'deliver',
    aliases: [],
    group: 'steps',
    arguments: messageChoice,
    summary:
      'Deliver a held message by its ID, the oldest (or nth) of a type from one node to another, or all that are held now.',
    examples: ['deliver 3', 'deliver n1 n2', 'deliver n1 n2 AppendEntries 2', 'deliver all'],
  },
  {
    name: 'drop',
    aliases: [],
    group: 'steps',
    arguments: messageChoice,
    summary: 'Discard held messages, chosen as for deliver.',
    examples: ['drop 3', 'drop n1 n2 RequestVote', 'drop all'],
  },
  {
    name: 'duplicate',
    aliases: [],
    group: 'steps',
    arguments: [{ name: 'id|from', kind: 'node' }, ...messageName],
    summary: 'Hold a second copy of a message.',
    examples: ['duplicate 3', 'duplicate n1 n2'],
  },
  {
    name: 'hold',
    aliases: [],
    group: 'steps',
    arguments: [
      { name: 'from|cancel', kind: 'target' },
      { name: 'to', kind: 'target', optional: true },
      { name: 'type', kind: 'choice', choices: HOLDABLE_TYPES, optional: true },
    ],
    summary:
      'In "quorumlab lab", hold the next message of a type from one node to another. The default type is AppendEntries.',
    examples: ['hold leader n2', 'hold n2 n1 RequestVoteResponse', 'hold cancel'],
  },
  {
    name: 'settle',
    aliases: [],
    group: 'steps',
    arguments: [],
    summary: 'Deliver messages and their replies until none is held.',
    examples: ['settle'],
  },
  {
    name: 'timeout',
    aliases: [],
    group: 'steps',
    arguments: [{ name: 'node', kind: 'target' }],
    summary: "Advance a node's clock: a leader sends a heartbeat, and any other node starts an election.",
    examples: ['timeout n3', 'timeout leader'],
  },
  {
    name: 'sandbox',
    aliases: [],
    group: 'steps',
    arguments: [
      {
        name: 'nodes|reset|close',
        kind: 'choice',
        choices: ['3', '5', '7', 'reset', 'close'],
        optional: true,
      },
    ],
    summary: 'Open a temporary cluster in step mode whose rules can be turned off, reset it, or close it.',
    examples: ['sandbox', 'sandbox 5', 'sandbox reset', 'sandbox close'],
  },
  {
    name: 'rule',
    aliases: ['rules'],
    group: 'steps',
    arguments: [
      { name: 'name', kind: 'choice', choices: SANDBOX_RULES, optional: true },
      { ...onOrOff, optional: true },
    ],
    summary: 'Turn a rule of Raft on or off in a sandbox, edit it with = "expression", or list the rules.',
    examples: [
      'rule one-vote off',
      'rule pre-vote on',
      'rule election-restriction = "lastLogIndex >= myLastIndex"',
      'rule',
    ],
  },
  {
    name: 'logs',
    aliases: [],
    group: 'steps',
    arguments: [
      {
        name: 'terms',
        kind: 'text',
        repeated: true,
        syntax: '<terms> | <terms> | … [--last-term <n>] [--discard]',
      },
    ],
    summary:
      'Start a sandbox again from the given logs: the terms of the entries of each node, or - for none.',
    examples: ['logs 1 1 2 | 1 1 | 1 3', 'logs 1 | 1 | - --last-term 3'],
  },
  {
    name: 'retry',
    aliases: [],
    group: 'steps',
    arguments: [{ name: 'node', kind: 'target', optional: true }],
    summary:
      'Send the last write of a sandbox again, with the same identity, to the leader or the given node.',
    examples: ['retry', 'retry n2'],
  },
  {
    name: 'undo',
    aliases: [],
    group: 'steps',
    arguments: [{ name: 'moves', kind: 'number', optional: true }],
    summary: 'Take back the last moves in a sandbox. The default is one move.',
    examples: ['undo', 'undo 10'],
  },
  {
    name: 'redo',
    aliases: [],
    group: 'steps',
    arguments: [{ name: 'moves', kind: 'number', optional: true }],
    summary: 'Repeat undone moves in a sandbox. The default is one move.',
    examples: ['redo', 'redo 10'],
  },
  {
    name: 'jump',
    aliases: [],
    group: 'steps',
    arguments: [{ name: 'move', kind: 'number' }],
    summary: 'Go to the state of a sandbox after the given move. Move 0 is the start.',
    examples: ['jump 12', 'jump 0'],
  },
  {
    name: 'play',
    aliases: [],
    group: 'steps',
    arguments: [{ name: 'moves', kind: 'number', optional: true }],
    summary: 'Make the next deliveries and timeouts that are due in a sandbox. The default is one move.',
    examples: ['play', 'play 20'],
  },
];
