// Describes an action in words, for Events, the timeline and the captions of step mode.
import { describeTiming } from '../../engine/protocol/control/election-timing.ts';
import { diskFaultWords, linkEffectWords } from '../../engine/protocol/control/faults.ts';
import { messageDelayMs } from '../../engine/protocol/control/pace.ts';
import type { NodeId } from '../../engine/raft/types.ts';
import type { Action, PlacedLink } from '../analysis/model/action.ts';
import { describeOutlook } from '../analysis/model/covered-damage.ts';

type Of<Kind> = Action & { kind: Kind };

/** The subjects of "… failed". */
const LABELS: Record<Action['kind'], string> = {
  kill: 'The kill',
  killAt: 'The kill',
  pause: 'The pause',
  resume: 'Resuming',
  stop: 'The shutdown',
  restart: 'The start',
  wipe: 'The wipe',
  campaign: 'Starting an election',
  snapshot: 'The snapshot',
  stepDown: 'The leadership transfer',
  powerCut: 'The power cut',
  corrupt: 'Corrupting a record',
  disk: 'Injecting a disk fault',
  link: 'Injecting a link fault',
  partition: 'The partition',
  clear: 'Removing faults',
  heal: 'Heal all',
  repair: 'Repair',
  reset: 'The reset',
  timing: 'The change of timing',
};

export function actionText(action: Action): string {
  const names = namesOf(action.nodeIds);
  if (action.outcome === 'failed')
    return `${LABELS[action.kind]} failed${names && ` on ${names}`}: ${action.error?.replace(/\.$/, '')}`;
  const isDone = action.outcome === 'done';
  switch (action.kind) {
    case 'kill': {
      const pids = action.pids.filter((pid) => pid !== 0);
      if (action.isSimulated) return `Killed ${names} (simulated)`;
      return `SIGKILL sent to ${names}${pids.length === 0 ? '' : ` (PID ${pids.join(', ')})`}`;
    }
    case 'killAt':
      return `${names} reached the kill point ${action.point} at entry ${action.index}`;
    case 'pause':
      return `Paused ${names}${action.bySignal ? ' (SIGSTOP)' : ''}`;
    case 'resume':
      // An unresponsive node has resumed only when it reports again.
      return action.bySignal ? `SIGCONT sent to ${names}` : `Resumed ${names}`;
    case 'stop':
      return `Stopping ${names}`;
    case 'restart':
      return `${action.wasRunning ? 'Restarting' : 'Starting'} ${names}`;
    case 'wipe':
      return `${isDone ? 'Wiped' : 'Wiping'} the data directory of ${names}`;
    case 'campaign':
      return `Asked ${names} to start an election`;
    case 'snapshot':
      return `Asked ${names} to take a snapshot`;
    case 'stepDown':
      return `Asked ${names} to transfer leadership${action.successor ? ` to n${action.successor}` : ''}`;
    case 'powerCut': {
      const how = action.seed === null ? 'unsynced data is discarded' : `seed ${action.seed}`;
      return `Cut the power of ${names}${action.nodeIds.length > 1 ? ' simultaneously' : ''} (${how})`;
    }
    case 'corrupt':
      return corruptionText(action, names);
    case 'disk':
      return `Disk fault on ${names}: ${diskFaultWords(action.fault)}`;
    case 'link':
      return `${action.links.length === 1 ? 'Link' : 'Links'} ${action.links.map(linkText).join(', ')}`;
    case 'partition':
      return `Partitioned the network: ${action.groups.map(namesOf).join(' | ')}`;
    case 'clear': {
      const all = { all: 'all faults', disk: 'all disk faults', links: 'link faults' }[action.scope];
      return `Removed ${action.faultId === undefined ? all : `the fault ${action.faultId}`} from ${names}`;
    }
    case 'heal':
      return 'Heal all';
    case 'repair':
      return 'Repair: restarting all nodes';
    case 'reset':
      return 'Reset: deleting all data';
    case 'timing':
      return timingText(action);
    default:
      return `The action "${(action as Action).kind}", which this version does not support`;
  }
}

function namesOf(nodeIds: readonly NodeId[]): string {
  return nodeIds.map((nodeId) => `n${nodeId}`).join(', ');
}

function linkText({ nodeId, fault: { peer, direction, effect } }: PlacedLink): string {
  const arrow = { both: '–', outbound: '→', inbound: '←' }[direction];
  return `n${nodeId} ${arrow} n${peer} ${linkEffectWords(effect)}`;
}

function corruptionText({ record }: Of<'corrupt'>, name: string): string {
  if (record === undefined) return `Corrupting a record on ${name}'s disk`;
  const where = `bit ${record.bit} at offset ${record.offsetBytes} of ${record.file}`;
  const outlook = record.outlook && `. ${describeOutlook(record.outlook, name)}`;
  const when = outlook ?? (record.wasRunning ? '; the node will detect it at its next start' : '');
  return `Corrupted entry ${record.index} on ${name}'s disk (${where})${when}`;
}

function timingText({ pace, timeouts, election }: Of<'timing'>): string {
  const own = Object.entries(timeouts).map(([id, ms]) => `the election timeout of n${id} is ${ms * pace} ms`);
  const speed =
    pace === 1 ? 'in real time' : `${pace} times slower, with a message delay of ${messageDelayMs(pace)} ms`;
  return [
    `Restarting all nodes to run ${speed}`,
    ...(election ? [describeTiming(election)] : []),
    ...own,
  ].join('; ');
}
