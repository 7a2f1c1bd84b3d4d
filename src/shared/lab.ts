// What the window and its backend share about the programs of `quorumlab lab`.

/** In operations per second. */
export const LAB_RATE_MAX = 1000;

export const RESTART_LOSES_DISK =
  'A restart counts as a loss of the disk: the node starts without its term, vote and log. Even a correct Raft can then lose writes.';
