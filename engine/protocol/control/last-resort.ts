// Recovery advice for a cluster whose majority has lost its data. [W15]

/** Completes a sentence such as "Otherwise, …". */
export const LAST_RESORT =
  'stop all nodes and create a new cluster from the remaining data with "quorumlab recover" (only after a permanent loss)';

export const PERMANENT_LOSS = `Restart or reconnect the missing nodes if you can. Only if a majority is permanently lost, stop a surviving node and
create a new cluster from its data, which can lose recent writes: quorumlab recover DIR --to NEW_DIR`;

/** The advice for a majority with damaged logs. The merge comes first, because it keeps the entries that any disk holds. */
export const DAMAGED_MAJORITY =
  'stop all nodes and merge their directories with "quorumlab recover". Alternatively, "quorumlab wal repair" lets a stopped node vote again, but discards entries';
