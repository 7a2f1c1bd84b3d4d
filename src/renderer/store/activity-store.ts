// What the animations of the topology need, and the ClusterView does not keep: each node's last two statuses, when the newest one
// was sent, and the rates on its links.
import { createStore, type StoreApi } from 'zustand/vanilla';
import type { NodeTiming } from '../../../engine/protocol/control/durations.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem } from '../../analysis/model/cluster-view.ts';
import { momentOf } from '../../analysis/model/recording-line.ts';
import type { StatusPair } from '../model/cluster/countdown.ts';
import { type LaneTraffic, laneTraffic, SILENT } from '../model/cluster/traffic.ts';
import type { ClusterFeed } from './cluster-store.ts';

export interface NodeActivity extends StatusPair {
  /** By peer: what this node sends. */
  lanes: ReadonlyMap<NodeId, LaneTraffic>;
}

export type ActivityState = Readonly<Record<NodeId, NodeActivity>>;

export function laneOf(activity: ActivityState, from: NodeId, to: NodeId): LaneTraffic {
  return activity[from]?.lanes.get(to) ?? SILENT;
}

export function createActivityStore(
  cluster: Pick<ClusterFeed, 'onItems' | 'onJump' | 'shownTime' | 'store'>,
): StoreApi<ActivityState> {
  const store = createStore<ActivityState>(() => ({}));
  const take = (state: ActivityState, items: readonly ClusterItem[]) => {
    const timing = cluster.store.getState().view?.nodes[0]?.process;
    const next = nextActivity(state, items, cluster.shownTime(), timing);
    if (next !== store.getState()) store.setState(next, true);
  };
  cluster.onItems((items) => take(store.getState(), items));
  cluster.onJump((lately) => take({}, lately));
  return store;
}

/** `now`: on the clock of what is shown, in milliseconds since 1970. */
export function nextActivity(
  state: ActivityState,
  items: readonly ClusterItem[],
  now: number,
  timing?: NodeTiming,
): ActivityState {
  let next: Record<NodeId, NodeActivity> | null = null;
  for (const item of items) {
    if (item.type === 'status') {
      next ??= { ...state };
      const { status } = item;
      const before = next[status.nodeId];
      const previous = before?.latest.process.pid === status.process.pid ? before.latest : null;
      const lanes = laneTraffic(
        previous === null ? new Map() : (before?.lanes ?? new Map()),
        previous,
        status,
        timing,
      );
      next[status.nodeId] = { previous, latest: status, saidAt: momentOf(item, now), lanes };
    } else if (item.type === 'process' && item.process.state !== 'running' && state[item.process.nodeId]) {
      next ??= { ...state };
      delete next[item.process.nodeId];
    }
  }
  return next ?? state;
}
