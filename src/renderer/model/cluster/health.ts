// Turns the assessment into the text of the header.

import type { NodeId } from '../../../../engine/raft/types.ts';
import { assess, isRealDiskFull } from '../../../analysis/model/assessment.ts';
import { type ClusterView, type NodeView, outagesOf } from '../../../analysis/model/cluster-view.ts';
import { membersOf } from '../../../analysis/model/membership.ts';
import { alarmSentence, REAL_DISK_FULL } from '../text/alarms.ts';
import { nodeName } from '../text/appearance.ts';
import { describeDamage } from '../text/damage.ts';
import { count, listed } from '../text/format.ts';
import { describeObstacle } from '../text/obstacle.ts';
import { sidesWords } from '../text/partition.ts';
import type { LastingFault } from './active-faults.ts';
import { cutPairs, type LinkState, linkCondition, linkFaultsInWords, linkStates } from './links.ts';

export interface Health {
  level: 'good' | 'warn' | 'bad' | 'waiting' | 'stepping';
  words: string;
}

/** `recorded` are the active faults of a third-party recording. `isPast` is set in a replay or a recording. */
export function healthOf(view: ClusterView, recorded: readonly LastingFault[] = [], isPast = false): Health {
  if (view.step !== undefined) {
    const { length } = view.step.held;
    const messages = `${count(length)} ${length === 1 ? 'message' : 'messages'}`;
    const words = view.step.holds === undefined ? `Stepping: ${messages} in flight` : `Holding ${messages}`;
    return { level: 'stepping', words };
  }
  const { phase, loss } = assess(view);
  if (phase === 'starting') return { level: 'waiting', words: 'Starting…' };
  if (!isPast && loss === null && isRealDiskFull(view)) return { level: 'bad', words: REAL_DISK_FULL };
  const failure = rivalLeaders(view.nodes) ?? describeObstacle(view)?.words ?? (loss && 'Data loss');
  if (failure !== null) return { level: 'bad', words: failure };
  if (phase === 'electing') return { level: 'warn', words: 'Electing…' };
  const faults = [
    ...recorded.map(({ nodeId, text }) => (nodeId === null ? text : `${nodeName(nodeId)}: ${text}`)),
    ...describeProblems(view),
  ];
  if (faults.length > 0) return { level: 'warn', words: summaryOf(faults) };
  if (outagesOf(view).at(-1)?.to === null) return { level: 'warn', words: 'Waiting for a write to succeed' };
  const isJoint = membersOf(view).votersOutgoing.length > 0;
  return { level: 'good', words: isJoint ? 'Healthy: membership changing' : 'Healthy' };
}

/** The top bar has room for about this many characters. */
const SUMMARY_CHARS_MAX = 34;

const PARTITIONED = 'Partitioned: ';

/** Lists the faults if they fit, and otherwise names the worst and counts the rest. */
function summaryOf(faults: readonly string[]): string {
  const [worst = '', ...rest] = faults;
  const prefix = worst.startsWith(PARTITIONED) ? '' : 'Degraded: ';
  const all = `${prefix}${faults.join(', ').replace(`, ${PARTITIONED}`, ', partitioned ')}`;
  if (rest.length === 0 || all.length <= SUMMARY_CHARS_MAX) return all;
  return `${prefix}${worst}, ${rest.length} more ${rest.length === 1 ? 'fault' : 'faults'}`;
}

/** What Raft rules out, and a recording of another program may show. [E4] */
export function rivalLeaders(nodes: readonly NodeView[]): string | null {
  const leaders = new Map<number, string>();
  for (const { process, status } of nodes) {
    if (status?.raft.role !== 'leader' || status.raft.currentTerm === 0) continue;
    const [term, name] = [status.raft.currentTerm, nodeName(process.nodeId)];
    if (leaders.has(term)) return `Two leaders in term ${term}: ${leaders.get(term)}, ${name}`;
    leaders.set(term, name);
  }
  return null;
}

/** Returns a clause for each problem, the most serious first. Related problems share a clause. */
export function describeProblems(view: ClusterView): string[] {
  const { problems } = assess(view);
  const hasOn = (nodeId: NodeId, ...kinds: string[]): boolean =>
    problems.some(
      (other) => other.nodeId === nodeId && kinds.includes(other.kind === 'alarm' ? other.alarm : other.kind),
    );
  const clauses = problems.flatMap((problem) => {
    const name = nodeName(problem.nodeId);
    const alike = problems.filter(({ kind }) => kind === problem.kind);
    switch (problem.kind) {
      case 'linkFault':
        return problem === alike[0] ? describeLinks(view.nodes) : [];
      case 'alarm':
        return alarmSentence(problem.alarm, name);
      case 'diskFault': {
        const faulty = alike.filter(({ nodeId }) => !hasOn(nodeId, 'noSpace', 'diskHung'));
        const names = listed(faulty.map(({ nodeId }) => nodeName(nodeId)));
        return faulty.length === 0 ? [] : `disk ${faulty.length === 1 ? 'fault' : 'faults'} on ${names}`;
      }
      case 'damage':
        return hasOn(problem.nodeId, 'down', 'starting', 'diskFault', 'refetching')
          ? []
          : describeDamage(problem.damage, name).summary;
      case 'lag':
        return `${name} lags by ${count(problem.entries)}`;
      case 'staleLeader':
        return `${name} is a stale leader`;
      default:
        if (alike.length > 2) return `${alike.length} nodes are ${problem.kind}`;
        return `${listed(alike.map(({ nodeId }) => nodeName(nodeId)))} ${alike.length === 1 ? 'is' : 'are'} ${problem.kind}`;
    }
  });
  return [...new Set(clauses)];
}

/** All its links are cut, and so it is out of it alone: the others of a pair keep theirs. */
function isCutOff(nodeId: NodeId, links: readonly LinkState[]): boolean {
  const own = links.filter(({ a, b }) => a === nodeId || b === nodeId);
  return own.length > 1 && own.every((link) => linkCondition(link) === 'cut');
}

function describeLinks(nodes: readonly NodeView[]): string[] {
  const troubles: string[] = [];
  const links = linkStates(nodes);
  const isolated = new Set(
    nodes.filter(({ process }) => isCutOff(process.nodeId, links)).map(({ process }) => process.nodeId),
  );
  if (isolated.size > 0) troubles.push(`${PARTITIONED}${listed([...isolated].map(nodeName))} isolated`);
  const others = links.filter(({ a, b }) => !isolated.has(a) && !isolated.has(b));
  const sides = sidesWords(cutPairs(others));
  if (sides !== null) {
    const sizes = sides.split(' | ').map((side) => side.split(', ').length);
    troubles.push(`${PARTITIONED}${sizes.sort((left, right) => right - left).join(' | ')}`);
  }
  for (const link of others) {
    const condition = linkCondition(link);
    if (condition === 'whole' || (condition === 'cut' && sides !== null)) continue;
    troubles.push(`link ${nodeName(link.a)}–${nodeName(link.b)} ${linkWords(link)}`);
  }
  return troubles;
}

function linkWords(link: LinkState): string {
  switch (linkCondition(link)) {
    case 'cut':
      return 'is cut';
    case 'halfCut':
      return 'is cut one way';
    default:
      return linkFaultsInWords(link);
  }
}
