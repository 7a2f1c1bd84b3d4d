// The table of all console commands, with their arguments and descriptions. The parser, completion, hints and `help` use it.
import { LINK_EFFECTS, NAMED_DISK_FAULTS } from '../../../engine/protocol/control/faults.ts';
import { type ArgumentHelp, type CommandHelp, findHelp } from './command-help.ts';
import { KEY_COMMANDS } from './key-commands.ts';
import { KILL_OPTIONS, LOAD_OPTIONS, optionArguments } from './options.ts';
import { STEP_COMMANDS } from './step-commands.ts';
import { TIMING_HELP } from './timing-options.ts';

export const FAULT_CHOICES = [...Object.keys(NAMED_DISK_FAULTS), 'clear'];

const targetOrAll: ArgumentHelp = { name: 'node|all', kind: 'targetOrAll' };
const target: ArgumentHelp = { name: 'node', kind: 'target' };
const node = (name: string): ArgumentHelp => ({ name, kind: 'node' });
const option = (name: string): ArgumentHelp => ({ name, kind: 'choice', choices: [name], optional: true });

/** One for each thing that a link can do to messages. */
const LINK_COMMANDS = Object.values(LINK_EFFECTS).map(
  ({ command, summary, examples, figures }): CommandHelp => ({
    name: command,
    aliases: [],
    group: 'faults',
    arguments: [
      { name: 'from', kind: 'target' },
      { name: 'to', kind: 'target' },
      ...figures.map(({ name, optional }) => ({
        name,
        kind: 'number' as const,
        ...(optional && { optional }),
      })),
      option('--one-way'),
    ],
    summary,
    examples,
  }),
);

export const COMMAND_HELP: readonly CommandHelp[] = [
  ...KEY_COMMANDS,
  {
    name: 'status',
    aliases: ['nodes'],
    group: 'cluster',
    arguments: [],
    summary: 'Show the role, term and log indexes of every node.',
    examples: ['status'],
  },
  {
    name: 'at',
    aliases: [],
    group: 'cluster',
    arguments: [target, { name: 'key command', kind: 'text', repeated: true }],
    summary: 'Send a key command to one node only, for example to see how a partitioned node replies.',
    examples: ['at n3 get greeting', 'at follower set greeting hello'],
  },
  {
    name: 'load',
    aliases: [],
    group: 'cluster',
    arguments: [
      { name: 'rate|stop', kind: 'choice', choices: ['stop', 'max', 'demo', '100', '500', '2000'] },
      ...optionArguments(LOAD_OPTIONS),
    ],
    summary:
      'Generate load at a rate in operations per second, or stop it. The rate max is unthrottled, and demo is the light demo load.',
    examples: ['load 500', 'load max --clients 64 --bytes 256 --writes 50', 'load demo', 'load stop'],
  },
  {
    name: 'member',
    aliases: ['members'],
    group: 'cluster',
    arguments: [
      {
        name: 'list|add|promote|remove|replace',
        kind: 'choice',
        choices: ['list', 'add', 'promote', 'remove', 'replace'],
      },
      { name: 'node', kind: 'target', optional: true },
      option('--delete'),
    ],
    summary:
      'List, add, promote or remove members. A new member joins as a learner and then becomes a voter. With --delete, remove also deletes the data directory. In a sandbox, a new member remains a learner, and replace exchanges a voter for a learner.',
    examples: [
      'member list',
      'member add',
      'member add n5',
      'member promote n4',
      'member remove n2',
      'member replace n1 n4',
    ],
  },
  {
    name: 'pace',
    aliases: [],
    group: 'cluster',
    arguments: [{ name: 'factor', kind: 'choice', choices: ['1', '5', '20', '50'] }],
    summary: 'Slow down timers and messages between nodes by a factor; 1 is normal speed. All nodes restart.',
    examples: ['pace 20', 'pace 1'],
  },
  TIMING_HELP,
  {
    name: 'reset',
    aliases: [],
    group: 'cluster',
    arguments: [option('--keep')],
    summary:
      'Delete all keys, data directories and the timeline, and start a new cluster. --keep saves a copy of the old files. The window asks for confirmation.',
    examples: ['reset', 'reset --keep'],
  },
  {
    name: 'help',
    aliases: ['?'],
    group: 'cluster',
    arguments: [{ name: 'command', kind: 'choice', optional: true }],
    summary: 'Show examples, or describe one command or all.',
    examples: ['help', 'help cas', 'help all'],
  },
  {
    name: 'kill',
    aliases: [],
    group: 'nodes',
    arguments: [targetOrAll, ...optionArguments(KILL_OPTIONS)],
    summary:
      'Kill the process of a node, or of all nodes. A real process receives SIGKILL. With --at, the leader is killed at that point of the next write, or of the nth.',
    examples: ['kill leader', 'kill n1', 'kill all', 'kill leader --at after-commit'],
  },
  {
    name: 'kill-leader',
    aliases: [],
    group: 'nodes',
    arguments: [
      { name: 'stop|repeat', kind: 'choice', choices: ['stop', 'repeat'], optional: true },
      { name: 'rounds', kind: 'number', optional: true },
    ],
    summary: 'Kill the leader during writes, then check the acknowledged writes.',
    examples: ['kill-leader', 'kill-leader repeat 10', 'kill-leader stop'],
  },
  {
    name: 'pause',
    aliases: [],
    group: 'nodes',
    arguments: [target],
    summary: 'Pause the process of a node. Its connections stay open, but it does not respond.',
    examples: ['pause leader'],
  },
  {
    name: 'resume',
    aliases: [],
    group: 'nodes',
    arguments: [target],
    summary: 'Resume a paused node.',
    examples: ['resume n1'],
  },
  {
    name: 'restart',
    aliases: [],
    group: 'nodes',
    arguments: [target],
    summary: 'Start a node from its data directory. A running node is first stopped gracefully.',
    examples: ['restart n2'],
  },
  {
    name: 'start',
    aliases: [],
    group: 'nodes',
    arguments: [target],
    summary: 'Start a node that is down.',
    examples: ['start n2'],
  },
  {
    name: 'stop',
    aliases: [],
    group: 'nodes',
    arguments: [target],
    summary: 'Stop a node gracefully. A leader first transfers its leadership.',
    examples: ['stop n3'],
  },
  {
    name: 'snapshot',
    aliases: [],
    group: 'nodes',
    arguments: [target, option('--compact')],
    summary:
      'Take a snapshot now. The node keeps its newest entries for followers that are behind; --compact discards all that the snapshot covers.',
    examples: ['snapshot n1', 'snapshot leader --compact'],
  },
  {
    name: 'step-down',
    aliases: ['stepdown'],
    group: 'nodes',
    arguments: [
      { ...target, optional: true },
      { ...node('successor'), optional: true },
    ],
    summary:
      'Transfer leadership from the leader to the successor (an ID), or to the most up-to-date follower.',
    examples: ['step-down', 'step-down leader n3'],
  },
  {
    name: 'campaign',
    aliases: ['lead'],
    group: 'nodes',
    arguments: [node('node')],
    summary:
      'Start an election on a node, beginning with a pre-vote. While a live cluster has a leader, use step-down.',
    examples: ['campaign n2'],
  },
  {
    name: 'partition',
    aliases: [],
    group: 'faults',
    arguments: [{ name: 'nodes | nodes', kind: 'target', repeated: true }],
    summary:
      'Partition the network between groups of nodes. A single group is isolated from all other nodes. --replace removes all other cuts.',
    examples: ['partition leader', 'partition n1 | n2 n3', 'partition n2 --replace'],
  },
  ...LINK_COMMANDS,
  {
    name: 'fault',
    aliases: [],
    group: 'faults',
    arguments: [
      targetOrAll,
      { name: 'fault', kind: 'choice', choices: FAULT_CHOICES },
      { name: 'ms', kind: 'number', optional: true },
    ],
    summary:
      'Inject a disk fault into a node or all running nodes, or clear all faults, the disk faults or the one with the given ID.',
    examples: [
      'fault n2 sync-fails',
      'fault leader sync-delay 200',
      'fault all sync-lies',
      'fault n2 clear',
      'fault n2 clear --disk',
      'fault n2 clear sync-fails',
    ],
  },
  {
    name: 'fill',
    aliases: [],
    group: 'faults',
    arguments: [target],
    summary: 'Simulate a full disk: every write fails with ENOSPC until the fault is cleared.',
    examples: ['fill n1', 'fill leader'],
  },
  {
    name: 'power-cut',
    aliases: ['powercut'],
    group: 'faults',
    arguments: [targetOrAll, { name: 'seed', kind: 'number', optional: true }, option('--discard')],
    summary:
      'Simulate a power failure on one node or all nodes. Writes that were not fsynced are kept, lost or torn at random; --discard loses all of them.',
    examples: ['power-cut n2', 'power-cut leader 8842', 'power-cut all', 'power-cut all --discard'],
  },
  {
    name: 'corrupt',
    aliases: [],
    group: 'faults',
    arguments: [target, { name: 'index', kind: 'number', optional: true }],
    summary:
      "Flip one bit of a log record on a node's disk. The node detects the corruption at its next start.",
    examples: ['corrupt n2', 'corrupt n2 41'],
  },
  {
    name: 'wipe',
    aliases: [],
    group: 'faults',
    arguments: [target],
    summary: 'Kill a node and erase its data directory. The node cannot vote until it has caught up.',
    examples: ['wipe n3'],
  },
  {
    name: 'heal',
    aliases: [],
    group: 'faults',
    arguments: [{ ...option('--repair|links|cuts|from to'), choices: ['--repair', 'links', 'cuts'] }],
    summary:
      'Clear all faults, resume paused nodes, and start nodes that are down. --repair also repairs damaged nodes one at a time. The other forms remove only link faults.',
    examples: ['heal', 'heal --repair', 'heal links', 'heal cuts', 'heal n1 n2'],
  },
  {
    name: 'repair',
    aliases: [],
    group: 'faults',
    arguments: [],
    summary:
      'Rebuild a cluster whose majority is damaged by merging its logs. Writes that cannot be recovered are lost. A copy of the old files is kept.',
    examples: ['repair'],
  },
  {
    name: 'dismiss',
    aliases: [],
    group: 'faults',
    arguments: [],
    summary: 'Dismiss the report of a data loss and the result of the last fault.',
    examples: ['dismiss'],
  },
  ...STEP_COMMANDS,
];

export function findCommand(name: string): CommandHelp | null {
  return findHelp(COMMAND_HELP, name);
}
