// What had become of an entry at a moment of the past. Nodes tell the times around elections and faults; otherwise only how far
// they had come is known.
import type {
  EntryBatch,
  EntryLife,
  EntryMoment,
  EntrySteps,
} from '../../../engine/protocol/control/entry-view.ts';
import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { NodeView } from '../model/cluster-view.ts';
import type { TimedItem } from '../model/recording-line.ts';

export interface NodeLife {
  nodeId: NodeId;
  life: EntryLife;
}

export interface PastEntry {
  index: number;
  /** Nodes in whose logs it was, as far as they had told. */
  holders: readonly NodeId[];
  /** Milliseconds since 1970. */
  at: number;
}

type Told = EntrySteps<readonly EntryBatch[]>;

/** Some clocks know whole milliseconds only. */
export const CLOCK_MS = 2;

/** `nodes`: as they were then. `items`: what happened around that time. */
export function entryLives(
  nodes: readonly NodeView[],
  items: readonly TimedItem[],
  { index, holders, at }: PastEntry,
): NodeLife[] {
  const lifeOf = (node: NodeView) => {
    const { nodeId } = node.process;
    return { nodeId, life: lifeIn(node, eventsOf(nodeId, items), { index, at }) };
  };
  const isHolder = ({ process }: NodeView) => holders.includes(process.nodeId);
  const lives = nodes.filter(isHolder).map(lifeOf);
  const followers = lives.flatMap(({ life }) => life.followers);
  // What a node says of its log is up to a quarter of a second old. Its leader may have heard more since.
  const hasAcknowledged = ({ process: { nodeId }, status }: NodeView) =>
    followers.some(({ id, acknowledged }) => id === nodeId && (acknowledged ?? 0) > (status?.at ?? at));
  return [...lives, ...nodes.filter((node) => !isHolder(node) && hasAcknowledged(node)).map(lifeOf)];
}

function eventsOf(nodeId: NodeId, items: readonly TimedItem[]): NodeEvent[] {
  return items.flatMap(({ item }) =>
    item.type === 'event' && item.event.nodeId === nodeId ? item.event : [],
  );
}

function lifeIn(
  { status, lastWords }: NodeView,
  events: readonly NodeEvent[],
  { index, at }: Pick<PastEntry, 'index' | 'at'>,
): EntryLife {
  const told = events.flatMap(({ event }) => (event.type === 'messages' ? (event.entries ?? []) : []));
  // A log may have had two entries at this index, one after the other: the later one is asked for.
  const cut = events.findLast(
    ({ at: cutAt, event }) => event.type === 'logTruncated' && event.fromIndex <= index && cutAt <= at,
  );
  const from = (cut?.at ?? 0) - CLOCK_MS;
  const isIt = ([first, last, time]: EntryBatch) =>
    first <= index && index <= last && from <= time && time <= at;
  const moment = (step: (steps: Told) => readonly EntryBatch[] | undefined): EntryMoment | undefined =>
    told.flatMap((steps) => step(steps) ?? []).findLast(isIt)?.[2];
  const { raft, disk, injectedPlaces } = status ?? lastWords ?? {};
  const { unwritten = [], cached = [] } = injectedPlaces ?? {};
  const isSyncSkipped = unwritten.concat(cached).some(({ first, last }) => first <= index && index <= last);
  const reached = (upTo = 0): EntryMoment | undefined => (index <= upTo ? null : undefined);
  const follower = (id: NodeId) => {
    const of = (steps: Told) => steps.followers.find((other) => other.id === id);
    return { id, sent: moment((it) => of(it)?.sent), acknowledged: moment((it) => of(it)?.acknowledged) };
  };
  const ids = new Set(told.flatMap(({ followers }) => followers.map(({ id }) => id)));
  return {
    received: moment(({ received }) => received) ?? null,
    synced: moment(({ synced }) => synced) ?? reached(disk?.syncedIndex),
    ...(isSyncSkipped && { isSyncSkipped }),
    committed: moment(({ committed }) => committed) ?? reached(raft?.commitIndex),
    applied: moment(({ applied }) => applied) ?? reached(raft?.lastApplied),
    followers: [...ids].map(follower),
  };
}
