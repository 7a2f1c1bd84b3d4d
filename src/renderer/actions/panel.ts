// The stores and the actions of the window for one cluster.
import type { StoreApi } from 'zustand/vanilla';
import type { ActivityState } from '../store/activity-store.ts';
import type { ClusterFeed } from '../store/cluster-store.ts';
import type { InterfaceStore } from '../store/interface-store.ts';
import type { Stores } from '../store/stores.ts';
import type { TapeCursor } from '../store/tape-cursor.ts';
import type { Actions } from './actions.ts';

export interface Panel {
  cluster: ClusterFeed;
  activity: StoreApi<ActivityState>;
  stores: Stores;
  /** The store of `INTERFACE_STATE`. */
  ui: InterfaceStore;
  tape: TapeCursor;
  actions: Actions;
}
