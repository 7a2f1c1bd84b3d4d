// Expectations about the symptoms that an operator sees. They count nodes and links, because any node can be the leader.
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { counted } from '../../analysis/model/counted.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { droppedOutbound } from '../../analysis/model/link-counts.ts';
import { isResponsive } from '../../analysis/model/process-state.ts';
import { typicalSyncMs } from '../../analysis/model/sync-time.ts';
import type { Condition } from './state-expectations.ts';

interface Seen {
  view: ClusterView;
  /** The highest term before the step's commands, and the nodes after them. */
  since: { term: number; nodes?: ClusterView['nodes'] };
}

export const SYMPTOM_EXPECTATIONS: readonly Condition<Seen>[] = [
  nodeCount('fsync over 100ms on 1 node', 'fsync', 'The fsync time', (view) =>
    statusesOf({ nodes: view.nodes.filter(isResponsive) }).map(typicalSyncMs),
  ),
  nodeCount('lag over 200ms on 1 node', 'lag', 'The lag', (view) =>
    (latestClaimant(view)?.status?.raft.progress ?? []).map(({ lagMs }) => lagMs),
  ),
  {
    example: 'write latency over 100ms',
    pattern: /^write latency (over|under) (\d+) ?ms$/,
    label: ([, side, ms]) => `The median write latency is ${side} ${ms} ms`,
    holds: ({ view }, [, side, bound]) => {
      const ms = writeLatencyMs(view);
      return ms > 0 && (side === 'over' ? ms > Number(bound) : ms < Number(bound));
    },
    instead: ({ view }) =>
      writeLatencyMs(view) > 0
        ? `the median write latency is ${Math.round(writeLatencyMs(view))} ms`
        : 'no leader reports a write',
  },
  {
    example: 'drops in 1 direction',
    pattern: /^drops in (\d+) directions?$/,
    label: ([, count]) =>
      count === '0'
        ? 'No message is dropped'
        : `Messages are dropped in ${counted(Number(count), 'direction')}`,
    holds: (seen, [, count]) => droppingDirections(seen).length === Number(count),
    instead: (seen) => {
      const directions = droppingDirections(seen);
      return directions.length === 0
        ? 'no message was dropped'
        : `messages were dropped ${directions.join(', ')}`;
    },
  },
  {
    example: 'term rises by 3',
    pattern: /^term rises by (\d+)$/,
    label: ([, count]) => `The term rises by at least ${count}`,
    holds: (seen, [, count]) => termIncrease(seen) >= Number(count),
    instead: (seen) => `the term rose by ${termIncrease(seen)}`,
  },
  {
    example: 'no alarm',
    pattern: /^no alarm$/,
    label: () => 'No alarm is active',
    holds: ({ view }) => statusesOf(view).every(({ alarms }) => alarms.length === 0),
    instead: ({ view }) => alarmWords(view),
  },
];

export function alarmWords(view: ClusterView): string {
  const active = statusesOf(view).flatMap(({ nodeId, alarms }) =>
    alarms.map((alarm) => `${alarm} on n${nodeId}`),
  );
  return active.length === 0 ? 'no alarm is active' : `active alarms: ${active.join(', ')}`;
}

/** Returns the expectation that a duration exceeds a bound on exactly so many nodes. */
function nodeCount(
  example: string,
  word: string,
  subject: string,
  durationsMs: (view: ClusterView) => number[],
): Condition<Seen> {
  const countIn = (view: ClusterView, bound = ''): number =>
    durationsMs(view).filter((ms) => ms > Number(bound)).length;
  return {
    example,
    pattern: new RegExp(`^${word} over (\\d+) ?ms on (\\d+) nodes?$`),
    label: ([, ms, count]) => `${subject} exceeds ${ms} ms on ${counted(Number(count), 'node')}`,
    holds: ({ view }, [, ms, count]) => countIn(view, ms) === Number(count),
    instead: ({ view }, [, ms]) => `it exceeds ${ms} ms on ${counted(countIn(view, ms), 'node')}`,
  };
}

function statusesOf({ nodes }: Pick<ClusterView, 'nodes'>): NodeStatus[] {
  return nodes.flatMap(({ status }) => status ?? []);
}

function writeLatencyMs(view: ClusterView): number {
  return latestClaimant(view)?.status?.clients.writeP50Ms ?? 0;
}

function termIncrease({ view, since }: Seen): number {
  return Math.max(since.term, ...statusesOf(view).map(({ raft }) => raft.currentTerm)) - since.term;
}

/** Returns the directions, such as `from n1 to n2`, in which a message was dropped after the step's commands. */
function droppingDirections({ view, since: { nodes = [] } }: Seen): string[] {
  const directions = statusesOf(view).flatMap(({ nodeId, links }) => {
    const before = statusesOf({ nodes }).find((status) => status.nodeId === nodeId);
    return links.flatMap((link) => {
      const earlier = before?.links.find(({ peer }) => peer === link.peer);
      const hasOutbound = droppedOutbound(link) > (earlier ? droppedOutbound(earlier) : 0);
      const hasInbound = (link.droppedInbound ?? 0) > (earlier?.droppedInbound ?? 0);
      return [
        ...(hasOutbound ? [`from n${nodeId} to n${link.peer}`] : []),
        ...(hasInbound ? [`from n${link.peer} to n${nodeId}`] : []),
      ];
    });
  });
  return [...new Set(directions)];
}
