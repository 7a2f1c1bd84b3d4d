// What the window and its backend share about the programs of `quorumlab lab`.

/** In operations per second. */
export const LAB_RATE_MAX = 1000;

export const RESTART_LOSES_DISK =
  'A restart counts as a loss of the disk: the node starts without its term, vote and log. Even a correct Raft can then lose writes.';

export const TIMERS_KEEP_RUNNING = "The programs' timers cannot be stopped, slowed or fired from outside";

/** The reasons why commands do not work on these programs. */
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
