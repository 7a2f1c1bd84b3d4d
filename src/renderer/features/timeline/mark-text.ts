// The marks of the timeline in a few words, and in the colours and shapes that tell them apart.

import type { NodeEvent } from '../../../../engine/protocol/control/node-status.ts';
import { isRecordedCut } from '../../../analysis/model/fault.ts';
import type { MarkKind, OutlineMark } from '../../../analysis/timeline/outline.ts';
import { actionText } from '../../../shared/action-text.ts';
import { alarmWords } from '../../model/text/alarms.ts';
import { isDown, nodeName, stateLabel } from '../../model/text/appearance.ts';

export interface MarkStyle {
  shape: 'diamond' | 'cross' | 'triangle' | 'square' | 'circle' | 'bar' | 'alert';
  /** A name of tokens.css. */
  colour: string;
  /** Where there is no room for all, the lowest keeps its words. */
  rank: number;
}

export function markStyle(mark: OutlineMark): MarkStyle {
  const isAlive = mark.source === 'process' && !isDown(mark);
  return isAlive ? { shape: 'circle', colour: '--paused', rank: 4 } : MARK_STYLES[mark.kind];
}

const MARK_STYLES: Record<MarkKind, MarkStyle> = {
  finding: { shape: 'alert', colour: '--bad', rank: -1 },
  process: { shape: 'cross', colour: '--dead', rank: 0 },
  election: { shape: 'diamond', colour: '--leader', rank: 1 },
  fault: { shape: 'triangle', colour: '--warn', rank: 2 },
  members: { shape: 'circle', colour: '--accent', rank: 3 },
  you: { shape: 'bar', colour: '--dim', rank: 4 },
  log: { shape: 'square', colour: '--faint', rank: 5 },
};

/** `n1 elected (term 5)` */
export function markWords(mark: OutlineMark): string {
  if (mark.source === 'userAction') return mark.text;
  if (mark.source === 'action') return actionText(mark.action);
  const name = nodeName(mark.nodeId);
  if (mark.source === 'process') return `${name} ${stateLabel(mark)}`;
  return eventWords(name, mark.event);
}

function eventWords(name: string, event: NodeEvent['event']): string {
  switch (event.type) {
    case 'leaderElected':
      return `${name} elected (term ${event.term})`;
    case 'electionStarted':
      return `${name} started an election`;
    case 'quorumLost':
      return `${name} lost its quorum`;
    case 'transferStarted':
      return `${name} transfers leadership to ${nodeName(event.target)}`;
    case 'faultsChanged':
      if (event.faults.links.some(isRecordedCut)) return `${name} partitioned`;
      return event.faults.disk.length + event.faults.links.length > 0
        ? `Fault injected on ${name}`
        : `No active faults on ${name}`;
    case 'alarmRaised':
      return `${name}: ${alarmWords(event.alarm)}`;
    case 'diskFailed':
      return `Disk failed on ${name}`;
    case 'snapshotFailed':
      return `Snapshot failed on ${name}`;
    case 'logTruncated':
      return `${name} truncated its log`;
    case 'recovery':
      return event.rule === 'W1'
        ? `${name} started with an empty data directory`
        : `${name} recovered its log`;
    case 'snapshotInstalled':
      return `${name} installed a snapshot`;
    case 'configurationChanged':
      return 'Membership changed';
    default:
      return name;
  }
}
