// The help for the console commands that work on a user's programs.
import type { CommandHelp } from '../../../shared/console/command-help.ts';
import { COMMAND_HELP } from '../../../shared/console/commands.ts';
import { RESTART_LOSES_DISK, TIMERS_KEEP_RUNNING } from './lab-profile.ts';

/** Each command has what differs from its help for Quorumlab nodes. `argumentCount` omits the options. */
const DIFFERENCES: Readonly<Record<string, Partial<CommandHelp> & { argumentCount?: number }>> = {
  get: { summary: 'Send a read request. An integer is sent as a JSON number.', examples: ['get 0'] },
  set: { summary: 'Send a write request.', examples: ['set 0 3'], argumentCount: 2 },
  cas: { summary: 'Send a cas request.', examples: ['cas 0 3 4'], argumentCount: 3 },
  status: {},
  at: { examples: ['at n3 get 0'] },
  load: {
    summary: 'Send lin-kv operations at a rate per second, or stop.',
    examples: ['load 20', 'load stop'],
    argumentCount: 1,
  },
  help: {},
  kill: {},
  pause: {},
  resume: {},
  restart: { summary: RESTART_LOSES_DISK },
  start: { summary: RESTART_LOSES_DISK },
  partition: {},
  cut: {},
  slow: { examples: ['slow n1 n2 50'] },
  lose: {},
  heal: {
    summary:
      'Restore all links, resume paused nodes and release held messages. Nodes that are down stay down.',
  },
  step: {
    summary: `Hold the messages between nodes, up to a limit, or release them. ${TIMERS_KEEP_RUNNING}.`,
  },
  hold: {
    summary: 'Hold the next message of a type from one node to another. The default type is AppendEntries.',
  },
  messages: {},
  deliver: {},
  drop: {},
  duplicate: {},
};

export const LAB_COMMANDS: readonly CommandHelp[] = COMMAND_HELP.flatMap((help) => {
  const difference = DIFFERENCES[help.name];
  if (difference === undefined) return [];
  const { argumentCount, ...changes } = difference;
  return { ...help, ...changes, arguments: help.arguments.slice(0, argumentCount) };
});
