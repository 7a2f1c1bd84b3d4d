/** What is left to do when no majority has its memory. Of all nodes: old copies beside a newer folder make it diverge. [L12] */
export const LAST_RESORT =
  'replace the folders of all nodes with copies of one moment, which loses what came since';
