// The name of a lane, with its armed faults and the menu of the faults of its client's link.
import { ChevronDown } from 'lucide-react';
import { useCallback } from 'react';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { EM, type PlacedLane } from '../../../drawings/clients/lane-layout.ts';
import type { LaneViewport } from '../../../drawings/clients/lane-shapes.ts';
import { MenuButton } from '../../components/menu.tsx';
import { useActionMenu } from '../../components/use-action-menu.tsx';
import { useMode } from '../../hooks/panel-context.tsx';
import { clientActions } from '../../model/actions/client-actions.ts';

interface LaneNameProps {
  lane: PlacedLane;
  /** The size of the text, in pixels. */
  size: number;
  viewport: LaneViewport;
}

export function LaneName({ lane: { client, label, armed, rowsTop, top, y }, size, viewport }: LaneNameProps) {
  const { time } = useMode();
  const entries = useActionMenu(
    useCallback((_: unknown, view: ClusterView) => clientActions(client, view), [client]),
  );
  const hasMenu = entries.length > 0 && time !== 'past';
  const height = y - top;
  // The name of a lane with many rows stays in view.
  const nameTop = Math.max(rowsTop, Math.min(top, viewport.bottom - height));
  const style = { left: 0.65 * size, top: nameTop, height, fontSize: size };
  const content = (
    <>
      <span>
        {label}
        {hasMenu ? <ChevronDown size="0.8em" className="text-faint" aria-hidden="true" /> : null}
      </span>
      {armed === undefined ? null : <small style={{ fontSize: EM.armed * size }}>{armed}</small>}
    </>
  );
  if (!hasMenu)
    return (
      <span className="client-lane-name" style={style} title={client}>
        {content}
      </span>
    );
  const name = `Link of ${client}${armed === undefined ? '' : `: ${armed}`}`;
  return (
    <MenuButton label={`Link of ${client}`} entries={entries}>
      <button type="button" className="client-lane-name" style={style} title={client} aria-label={name}>
        {content}
      </button>
    </MenuButton>
  );
}
