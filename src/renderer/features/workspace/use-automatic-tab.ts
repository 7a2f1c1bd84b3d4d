// Opens the tab that shows the effect of a new fault, unless the user has chosen a tab.
import { useEffect, useRef } from 'react';
import type { DiskAnchor } from '../../../../engine/protocol/control/disk-page.ts';
import type { InjectedFault } from '../../../analysis/model/fault-result.ts';
import { hasDiskFiles } from '../../../shared/mode.ts';
import { DEFAULT_TAB, type InterfaceStore } from '../../store/interface-store.ts';
import { useMode, usePanel, useView } from '../../store/panel-context.tsx';

const DISK_FAULTS: readonly InjectedFault['kind'][] = ['disk', 'corrupt', 'powerCut', 'wipe'];

export function useAutomaticTab(): void {
  const { ui } = usePanel();
  const mode = useMode();
  const fault = useView(({ faultResult }) => faultResult?.faults.at(-1));
  // The place of a disk fault may become known after its injection.
  const key = JSON.stringify([fault?.at, fault?.place]);
  const handled = useRef(key);
  useEffect(() => {
    if (mode.time === 'past' || fault === undefined || key === handled.current) return;
    handled.current = key;
    if (hasDiskFiles(mode)) showFault(ui, fault);
  }, [ui, mode, fault, key]);
  // A sandbox starts with its logs in view.
  const isSandbox = mode.cluster === 'sandbox';
  useEffect(() => {
    if (isSandbox) ui.setState(DEFAULT_TAB);
  }, [ui, isSandbox]);
}

export function showFault(ui: InterfaceStore, { kind, nodeId, place }: InjectedFault): void {
  const { isTabChosen, isComparing } = ui.getState();
  if (isTabChosen || isComparing) return;
  const anchor: DiskAnchor = place ? { kind: 'around', place } : { kind: 'newest' };
  ui.setState(
    DISK_FAULTS.includes(kind) ? { tab: 'disk', diskRequest: { nodeId, anchor } } : { tab: 'overview' },
  );
}
