// Draws the window, or a part of it, in jsdom over a bridge in memory.
import { act, cleanup, render } from '@testing-library/react';
import { Tooltip } from 'radix-ui';
import type { ReactNode } from 'react';
import type { ClusterItem } from '../../../src/analysis/model/cluster-view.ts';
import { createActions } from '../../../src/renderer/actions/actions.ts';
import { PanelProvider } from '../../../src/renderer/hooks/panel-context.tsx';
import { nameNodes } from '../../../src/renderer/model/text/appearance.ts';
import { createActivityStore } from '../../../src/renderer/store/activity-store.ts';
import { ClusterFeed } from '../../../src/renderer/store/cluster-store.ts';
import { INTERFACE_STATE } from '../../../src/renderer/store/interface-store.ts';
import { Stores } from '../../../src/renderer/store/stores.ts';
import { hostTape, TapeCursor } from '../../../src/renderer/store/tape-cursor.ts';
import { HandTurnedHost, settled } from './hand-turned-host.ts';
import { MemoryBridge } from './memory-bridge.ts';
import { viewAfter } from './sample-view.ts';

/** What the actions told the person, as one line each. */
export const notices: string[] = [];
const open: ClusterFeed[] = [];

export function closePanels(): void {
  cleanup();
  for (const feed of open.splice(0)) feed.dispose();
  notices.length = 0;
  nameNodes(new Map());
}

export async function openPanel(
  part: ReactNode,
  bridge = new MemoryBridge(viewAfter()),
  stores = new Stores(),
) {
  const host = new HandTurnedHost();
  bridge.now = () => host.now();
  const cluster = new ClusterFeed(bridge, host);
  open.push(cluster);
  const tape = new TapeCursor(hostTape(bridge), cluster, {
    now: () => host.now(),
    requestFrame: (callback) => host.requestFrame(callback),
  });
  const notify = (title: string, description: string) => void notices.push(`${title}: ${description}`);
  const actions = createActions({ bridge, stores, tape, notify, cluster });
  const ui = stores.of(INTERFACE_STATE);
  const panel = { cluster, stores, ui, actions, tape, activity: createActivityStore(cluster) };
  render(
    <PanelProvider panel={panel}>
      <Tooltip.Provider>{part}</Tooltip.Provider>
    </PanelProvider>,
  );
  await act(settled);
  const happen = (...items: ClusterItem[]) =>
    act(() => {
      bridge.push(...items);
      host.frame();
    });
  return { actions, bridge, host, stores, ui, tape, cluster, happen };
}
