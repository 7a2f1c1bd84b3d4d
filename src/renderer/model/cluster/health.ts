// Turns the assessment into the text of the header.

import type { NodeId } from '../../../../engine/raft/types.ts';
import { assess, isRealDiskFull, type Problem } from '../../../analysis/model/assessment.ts';
import { type ClusterView, type NodeView, outagesOf } from '../../../analysis/model/cluster-view.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { membersOf } from '../../../analysis/model/membership.ts';
import { faultStatus, stateClause } from '../../../shared/action-text.ts';
import { alarmSentence, REAL_DISK_FULL } from '../text/alarms.ts';
import { nodeName } from '../text/appearance.ts';
import { describeDamage } from '../text/damage.ts';
import { count } from '../text/format.ts';
import { describeObstacle } from '../text/obstacle.ts';
import { sidesOf } from '../text/partition.ts';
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
    ...recorded.map(({ nodeId, text }) => ({
      text: nodeId === null ? text : `${nodeName(nodeId)}: ${text}`,
      faults: 1,
    })),
    ...clausesOf(view, assess(view).problems),
  ];
  if (faults.length > 0) return { level: 'warn', words: summaryOf(faults) };
  if (outagesOf(view).at(-1)?.to === null) return { level: 'warn', words: 'Waiting for a write to succeed' };
  const isJoint = membersOf(view).votersOutgoing.length > 0;
  return { level: 'good', words: isJoint ? 'Healthy: membership changing' : 'Healthy' };
}

/** The top bar has room for about this many characters. */
const SUMMARY_CHARS_MAX = 34;

const PARTITIONED = 'Partitioned: ';

interface Clause {
  text: string;
  /** The number of faults that it covers. A symptom, such as a lag, is no fault. */
  faults: number;
}

/** Lists the clauses if they fit, and otherwise names the worst and counts the remaining faults. */
function summaryOf(clauses: readonly Clause[]): string {
  const [worst = '', ...rest] = clauses.map(({ text }) => text);
  const prefix = worst.startsWith(PARTITIONED) ? '' : 'Degraded: ';
  const all = `${prefix}${[worst, ...rest].join(', ').replace(`, ${PARTITIONED}`, ', partitioned ')}`;
  if (all.length <= SUMMARY_CHARS_MAX) return all;
  const more = clauses.slice(1).reduce((sum, { faults }) => sum + faults, 0);
  return `${prefix}${worst}${more === 0 ? '' : `, ${counted(more, 'more fault')}`}`;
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
export function describeProblems(view: ClusterView, omitted: readonly Problem['kind'][] = []): string[] {
  const problems = assess(view).problems.filter(({ kind }) => !omitted.includes(kind));
  return clausesOf(view, problems).map(({ text }) => text);
}

function clausesOf(view: ClusterView, problems: readonly Problem[]): Clause[] {
  const hasOn = (nodeId: NodeId, ...kinds: string[]): boolean =>
    problems.some(
      (other) => other.nodeId === nodeId && kinds.includes(other.kind === 'alarm' ? other.alarm : other.kind),
    );
  const diskFaultsOn = (nodeIds: readonly NodeId[]): number =>
    view.nodes.flatMap(({ process, disk }) => (nodeIds.includes(process.nodeId) ? disk : [])).length;
  const clauses = problems.flatMap((problem): Clause | Clause[] => {
    const { kind, nodeId } = problem;
    const name = nodeName(nodeId);
    const alike = problems.flatMap((other) => (other.kind === kind ? other.nodeId : []));
    switch (kind) {
      case 'linkFault':
        return nodeId === alike[0] ? describeLinks(view.nodes) : [];
      case 'alarm':
        return { text: alarmSentence(problem.alarm, name), faults: Number(problem.alarm !== 'noQuorum') };
      case 'diskFault': {
        const faulty = alike.filter((id) => !hasOn(id, 'noSpace', 'diskHung'));
        return faulty.length === 0 ? [] : { text: faultStatus('disk', faulty), faults: diskFaultsOn(faulty) };
      }
      case 'damage':
        return hasOn(nodeId, 'down', 'starting', 'diskFault', 'refetching')
          ? []
          : { text: describeDamage(problem.damage, name).summary, faults: 1 };
      case 'lag':
        return { text: `${name} lags by ${count(problem.entries)}`, faults: 0 };
      case 'staleLeader':
        return { text: `${name} is a stale leader`, faults: 0 };
      case 'paused':
      case 'unresponsive':
        return { text: faultStatus(kind === 'paused' ? 'pause' : 'silence', alike), faults: alike.length };
      default:
        return { text: stateClause(alike, kind), faults: kind === 'rejoining' ? 0 : alike.length };
    }
  });
  return [...new Map(clauses.map((clause) => [clause.text, clause])).values()];
}

/** All its links are cut, and so it is out of it alone: the others of a pair keep theirs. */
function isCutOff(nodeId: NodeId, links: readonly LinkState[]): boolean {
  const own = links.filter(({ a, b }) => a === nodeId || b === nodeId);
  return own.length > 1 && own.every((link) => linkCondition(link) === 'cut');
}

function describeLinks(nodes: readonly NodeView[]): Clause[] {
  const troubles: string[] = [];
  const links = linkStates(nodes);
  const isolated = new Set(
    nodes.filter(({ process }) => isCutOff(process.nodeId, links)).map(({ process }) => process.nodeId),
  );
  if (isolated.size > 0) troubles.push(faultStatus('partition', [...isolated]));
  const others = links.filter(({ a, b }) => !isolated.has(a) && !isolated.has(b));
  const sides = sidesOf(cutPairs(others));
  if (sides !== null) {
    const sizes = sides.map(({ length }) => length);
    troubles.push(`${PARTITIONED}${sizes.sort((left, right) => right - left).join(' | ')}`);
  }
  for (const link of others) {
    const condition = linkCondition(link);
    if (condition === 'whole' || (condition === 'cut' && sides !== null)) continue;
    troubles.push(`link ${nodeName(link.a)}–${nodeName(link.b)} ${linkWords(link)}`);
  }
  return troubles.map((text) => ({ text, faults: 1 }));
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
