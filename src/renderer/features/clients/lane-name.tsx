// The name of a lane, with the menu of the faults of its client's link.
import { ChevronDown } from 'lucide-react';
import { type CSSProperties, useCallback } from 'react';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { MenuButton } from '../../components/menu.tsx';
import { useActionMenu } from '../../components/use-action-menu.tsx';
import { useMode } from '../../hooks/panel-context.tsx';
import { clientActions } from '../../model/actions/client-actions.ts';

interface LaneNameProps {
  client: string;
  label: string;
  style: CSSProperties;
}

export function LaneName({ client, label, style }: LaneNameProps) {
  const { time } = useMode();
  const entries = useActionMenu(
    useCallback((_: unknown, view: ClusterView) => clientActions(client, view), [client]),
  );
  if (entries.length === 0 || time === 'past')
    return (
      <span className="client-lane-name" style={style} title={client}>
        {label}
      </span>
    );
  return (
    <MenuButton label={`Link of ${client}`} entries={entries}>
      <button type="button" className="client-lane-name" style={style} aria-label={`Link of ${client}`}>
        {label}
        <ChevronDown size="0.8em" className="text-faint" aria-hidden="true" />
      </button>
    </MenuButton>
  );
}
