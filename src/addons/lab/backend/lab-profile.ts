// What a user's programs can do, and the reasons why the other commands do not work on them.
import { THIRD_PARTY_PROFILE } from '../../../../engine/protocol/control/engine-profile.ts';
import type { AddonCluster } from '../../../shared/addon-cluster.ts';

/** In operations per second. */
export const LAB_RATE_MAX = 1000;

export const RESTART_LOSES_DISK =
  'A restart counts as a loss of the disk: the node starts without its term, vote and log. Even a correct Raft can then lose writes.';

export const TIMERS_KEEP_RUNNING = "The programs' timers cannot be stopped, slowed or fired from outside";

export const NEEDS_QUORUMLAB = 'This action needs Quorumlab nodes. Run "quorumlab panel" to use it.';

export const LAB_LIMITS = {
  keys: 'A lin-kv node accepts only "get KEY", "set KEY VALUE" and "cas KEY OLD NEW", without options.',
  disks: 'Maelstrom nodes keep nothing on disk. Run "restart" to start a node without its state.',
  members: 'Maelstrom nodes learn the members once, at their start. Use --nodes to choose their number.',
  sandbox: 'The sandbox needs Quorumlab nodes. Run "quorumlab panel" to use it.',
  pace: `${TIMERS_KEEP_RUNNING}. Replay the timeline slowly instead.`,
  settle: `${TIMERS_KEEP_RUNNING}, so the messages never end. Run "deliver all" or "step off".`,
  timeout: `${TIMERS_KEEP_RUNNING}. Cut the leader's link to a node, and wait for its timeout.`,
  reset: 'To start a new cluster, press Ctrl-C in the terminal and run the command again.',
  other: 'The Maelstrom protocol has no such request. Type help to list the available commands.',
};

const withoutFullStop = (text: string): string => text.slice(0, -1);

const PROFILE: AddonCluster['profile'] = {
  ...THIRD_PARTY_PROFILE,
  unsupported: {
    disks: withoutFullStop(LAB_LIMITS.disks),
    wipe: withoutFullStop(LAB_LIMITS.disks),
    members: withoutFullStop(LAB_LIMITS.members),
    timing: withoutFullStop(LAB_LIMITS.pace),
    keys: withoutFullStop(LAB_LIMITS.keys),
    persistence: withoutFullStop(RESTART_LOSES_DISK),
    failoverTest: withoutFullStop(LAB_LIMITS.other),
    otherClusters: withoutFullStop(NEEDS_QUORUMLAB),
  },
  relaysMessages: true,
  addon: 'lab',
};

const COMMANDS: AddonCluster['commands'] = [
  'operations',
  'at',
  'status',
  'help',
  'kill',
  'killLeader',
  'pause',
  'resume',
  'restart',
  'partition',
  'link',
  'faultClear',
  'healLinks',
  'heal',
  'load',
  'loadDemo',
  'loadStop',
  'step',
  'hold',
  'messages',
  'deliver',
  'drop',
  'duplicate',
];

const REFUSALS: AddonCluster['refusals'] = {
  txn: LAB_LIMITS.keys,
  redis: LAB_LIMITS.keys,
  scan: LAB_LIMITS.keys,
  ping: LAB_LIMITS.keys,
  watch: LAB_LIMITS.keys,
  unwatch: LAB_LIMITS.keys,
  memberList: LAB_LIMITS.members,
  reset: LAB_LIMITS.reset,
  pace: LAB_LIMITS.pace,
  settle: LAB_LIMITS.settle,
  timeout: LAB_LIMITS.timeout,
  rule: LAB_LIMITS.sandbox,
  ruleList: LAB_LIMITS.sandbox,
  retry: LAB_LIMITS.sandbox,
  logs: LAB_LIMITS.sandbox,
  sandboxOpen: LAB_LIMITS.sandbox,
  sandboxReset: LAB_LIMITS.sandbox,
  sandboxClose: LAB_LIMITS.sandbox,
  undo: LAB_LIMITS.sandbox,
  redo: LAB_LIMITS.sandbox,
  jump: LAB_LIMITS.sandbox,
  play: LAB_LIMITS.sandbox,
  default: LAB_LIMITS.other,
};

const EXAMPLES = [
  'set 0 3',
  'get 0',
  'cas 0 3 4',
  'status',
  'hold leader follower',
  'partition leader',
  'heal',
  'help',
];

export interface LabSettings {
  /** The command of the nodes, for display. */
  command: string;
  /** The rate of the demo load. */
  ratePerSecond: number;
}

export function describeLab({ command, ratePerSecond }: LabSettings): AddonCluster {
  return {
    profile: PROFILE,
    commands: COMMANDS,
    refusals: REFUSALS,
    examples: EXAMPLES,
    nodeCommand: command,
    load: {
      hint: 'Start clients that send read, write and cas requests',
      description:
        'Clients send the read, write and cas requests of the lin-kv workload. Their history is checked for linearizability.',
      ratePerSecond,
      ratePerSecondMax: LAB_RATE_MAX,
    },
  };
}
