// Alarms in plain words: short ones for chips, and whole sentences about a node.
import { LAST_RESORT } from '../../../../engine/protocol/control/last-resort.ts';
import type { Alarm } from '../../../../engine/protocol/control/node-status.ts';

const SHORT: Record<Alarm, string> = {
  noSpace: 'disk full',
  storeFull: 'store full',
  dataDiffers: 'members differ',
  diskHung: 'disk hangs',
  refetching: 'refetching its log',
  diverged: 'log has diverged',
  noQuorum: 'hears no leader',
};

export function alarmWords(alarm: Alarm): string {
  return SHORT[alarm];
}

/** What is so again when the alarm is over. */
export const ALARMS_OVER: Record<Alarm, string> = {
  noSpace: 'its disk has room again',
  storeFull: 'its store has room again',
  dataDiffers: 'members no longer differ',
  diskHung: 'its disk no longer hangs',
  refetching: 'it has refetched its log',
  diverged: 'it follows a leader again',
  noQuorum: 'knows who leads again',
};

/** `n2's disk hangs` */
export function alarmSentence(alarm: Alarm, name: string): string {
  switch (alarm) {
    case 'noSpace':
      return `${name}'s disk is full`;
    case 'storeFull':
      return `${name}'s store is full`;
    case 'dataDiffers':
      return `${name} refuses writes because members differ in their data`;
    case 'diskHung':
      return `${name}'s disk hangs`;
    case 'refetching':
      return `${name} is refetching its log`;
    case 'diverged':
      return `${name}'s log has diverged`;
    case 'noQuorum':
      return `${name} hears no leader`;
  }
}

/** What follows from it, and how it ends. */
export function alarmAdvice(alarm: Alarm): string {
  switch (alarm) {
    case 'noSpace':
      return 'It acknowledges nothing and does not lead while another can. It goes on by itself once there is room.';
    case 'storeFull':
      return 'Its keys have reached their limit, and it refuses writes that need room. Delete some keys, or raise the setting keyspaceBytesMax. With etcd: compact old revisions, defragment each member, and disarm the alarm (etcdctl compact, defrag, alarm disarm).';
    case 'dataDiffers':
      return 'etcd has found a member whose data is not that of the others, and the whole cluster refuses writes. Find it with etcdctl endpoint hashkv --cluster, remove it and add it anew, then etcdctl alarm disarm.';
    case 'diskHung':
      return 'A sync does not return. Until one does, it hands leadership over if the others can write without it.';
    case 'refetching':
      return `It has no vote until a leader has brought back everything that it may have acknowledged. When a majority has lost entries, nobody can lead. If another node is whole and the log of this one is damaged, stop it, let it vote without what it lost (quorumlab wal repair on its folder), and start it again. Else ${LAST_RESORT}, or delete all data and begin anew.`;
    case 'diverged':
      return 'What it has committed is not what the leader has. Raft rules that out, unless disks lose what they have synced, or files are put back from another time or cluster. It follows no further and answers no client, and may have the last copy of acknowledged writes. Once the others go on without it, wipe it, and it fetches the leader’s log.';
    case 'noQuorum':
      return 'Either it reaches no majority: start or reconnect another node. Or those that it reaches refuse it their votes, since they have a leader or know more than it does. Or links or disks are so slow that their votes come too late.';
  }
}
