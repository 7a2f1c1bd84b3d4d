// Alarms in plain words: short ones for chips, and whole sentences about a node.
import { DAMAGED_MAJORITY } from '../../../../engine/protocol/control/last-resort.ts';
import type { Alarm } from '../../../../engine/protocol/control/node-status.ts';

const SHORT: Record<Alarm, string> = {
  noSpace: 'disk full',
  storeFull: 'store full',
  dataDiffers: 'data mismatch',
  diskHung: 'disk stalled',
  refetching: 'repairing log',
  diverged: 'log diverged',
  noQuorum: 'no leader',
};

export function alarmWords(alarm: Alarm): string {
  return SHORT[alarm];
}

/** What is so again when the alarm is over. */
export const ALARMS_OVER: Record<Alarm, string> = {
  noSpace: 'the disk has free space',
  storeFull: 'the store is below its size limit',
  dataDiffers: 'the members’ data matches',
  diskHung: 'the disk is responding',
  refetching: 'the log is repaired',
  diverged: 'the node follows a leader again',
  noQuorum: 'the node has a leader again',
};

export const REAL_DISK_FULL = "This computer's disk is full";

/** `n2's disk is stalled` */
export function alarmSentence(alarm: Alarm, name: string): string {
  switch (alarm) {
    case 'noSpace':
      return `${name}'s disk is full`;
    case 'storeFull':
      return `${name}'s store is full`;
    case 'dataDiffers':
      return `${name} reports a data mismatch`;
    case 'diskHung':
      return `${name}'s disk is stalled`;
    case 'refetching':
      return `${name} is repairing its log`;
    case 'diverged':
      return `${name}'s log has diverged`;
    case 'noQuorum':
      return `${name} has no leader`;
  }
}

const NO_QUORUM_CAUSES =
  'There are three possible causes. The node cannot reach a majority: start or reconnect another node. The nodes that it reaches deny their votes, because they have a leader or a more up-to-date log. Or slow links or disks delay the votes past the election timeout.';

/** The advice for simulated nodes, to which no command-line tool applies. */
const SIMULATED_ADVICE: Partial<Record<Alarm, string>> = {
  storeFull: 'The store has reached its size limit and rejects writes that need more space. Delete keys.',
  refetching:
    'The node cannot vote until a leader has restored every entry that it may have acknowledged. If a majority has lost entries, no leader can be elected. In that case, choose Repair or Start over above the nodes.',
  noQuorum: NO_QUORUM_CAUSES,
};

/** What follows from it, and how it ends. */
export function alarmAdvice(alarm: Alarm, isSimulated = false): string {
  const simulated = isSimulated ? SIMULATED_ADVICE[alarm] : undefined;
  if (simulated !== undefined) return simulated;
  switch (alarm) {
    case 'noSpace':
      return 'The node acknowledges no entries, and does not lead if another node can. It resumes automatically when space is available.';
    case 'storeFull':
      return 'The store has reached its size limit and rejects writes that need more space. Delete keys or raise the setting keyspaceBytesMax. With etcd: compact old revisions, defragment each member, and disarm the alarm (etcdctl compact, defrag, alarm disarm).';
    case 'dataDiffers':
      return 'etcd found a member whose data differs from the others, so the cluster rejects all writes. Identify the member with etcdctl endpoint hashkv --cluster, remove it and add it again, then run etcdctl alarm disarm.';
    case 'diskHung':
      return 'An fsync call has not returned. While it is stalled, a leader transfers leadership if the other nodes can commit without it.';
    case 'refetching':
      return `The node cannot vote until a leader has restored every entry that it may have acknowledged. If a majority has lost entries, no leader can be elected. In that case, choose Repair or Start over above the nodes. On an attached cluster, ${DAMAGED_MAJORITY}.`;
    case 'diverged':
      return 'The node’s history differs from a leader’s, and either one can be wrong. Raft prevents this unless a disk loses fsynced data or files are restored from another time or cluster. The node serves no requests until a leader has the same history, and it may hold the last copy of acknowledged writes. Once the other nodes are working without it, wipe it so that it fetches the leader’s log.';
    case 'noQuorum':
      return `${NO_QUORUM_CAUSES} Only if a majority of a Quorumlab cluster is permanently lost, quorumlab recover creates a new cluster from a survivor’s data.`;
  }
}
