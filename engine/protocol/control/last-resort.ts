/** What is left to do when no majority has its memory. Of all nodes: old copies beside a newer folder make it diverge. [L12] */
export const LAST_RESORT =
  'restore the data directories of all nodes from copies made at the same time, which loses all later writes';
