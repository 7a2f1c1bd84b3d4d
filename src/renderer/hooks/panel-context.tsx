// The React binding: stores and actions in one context, read through selectors.
import { createContext, type ReactNode, useContext } from 'react';
import { useStore } from 'zustand';
import { useShallow } from 'zustand/react/shallow';
import type { StoreApi } from 'zustand/vanilla';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { type Refusal, refusalOf } from '../../shared/console/refusal.ts';
import type { AttachedTo } from '../../shared/contract.ts';
import { type Mode, modeOf } from '../../shared/mode.ts';
import type { Actions } from '../actions/actions.ts';
import type { Panel } from '../actions/panel.ts';
import type { ClusterState } from '../store/cluster-store.ts';
import type { InterfaceState } from '../store/interface-store.ts';
import type { StateDefinition } from '../store/stores.ts';
import type { TapeState } from '../store/tape-cursor.ts';

const PanelContext = createContext<Panel | null>(null);

export function PanelProvider({ panel, children }: { panel: Panel; children: ReactNode }) {
  return <PanelContext value={panel}>{children}</PanelContext>;
}

export function usePanel(): Panel {
  const panel = useContext(PanelContext);
  if (panel === null) throw new Error('usePanel outside of PanelProvider');
  return panel;
}

export function useActions(): Actions {
  return usePanel().actions;
}

export function useCluster<T>(select: (state: ClusterState) => T): T {
  return useStore(usePanel().cluster.store, select);
}

/** For parts that are drawn only once there is a picture. */
export function useView<T>(select: (view: ClusterView) => T): T {
  return useCluster(({ view }) => {
    if (view === null) throw new Error('useView before the first picture');
    return select(view);
  });
}

/** The time follows the view that is displayed, which lags the cursor while a part of the recording loads. */
export function useMode(): Mode {
  const cursor = useTape(useShallow(({ recording, hasLive }) => ({ recording, hasLive })));
  return useCluster(useShallow(({ info, view, pastAt }) => modeOf(info, view, { ...cursor, at: pastAt })));
}

/** Returns null if the command can run now. */
export function useRefusal(command: ConsoleCommand): Refusal | null {
  const mode = useMode();
  return useView(useShallow((view) => refusalOf(command, mode, view)));
}

/** Whether the cluster that is shown is a sandbox, live or recorded. */
export function useIsSandbox(): boolean {
  const { cluster } = useMode();
  return useCluster(({ view }) => cluster === 'sandbox' || view?.step?.rules != null);
}

/** Whether the processes, disks and network of the nodes that are shown are simulated. */
export function useIsSimulated(): boolean {
  return useCluster(({ view }) => view?.nodes.some(({ process }) => process.isSimulated) === true);
}

/** Null when the panel has started the cluster that is live. */
export function useAttached(): AttachedTo | null {
  return useCluster(({ info }) => info?.attached ?? null);
}

export function useInterface<T>(select: (state: InterfaceState) => T): T {
  return useStore(usePanel().ui, select);
}

export function useStoreOf<State extends object>(definition: StateDefinition<State>): StoreApi<State> {
  return usePanel().stores.of(definition);
}

export function useStateOf<State extends object, T>(
  definition: StateDefinition<State>,
  select: (state: State) => T,
): T {
  return useStore(useStoreOf(definition), select);
}

export function useTape<T>(select: (state: TapeState) => T): T {
  return useStore(usePanel().tape.store, select);
}
