import { linkEffectWords } from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { profileOfMode } from '../../../shared/mode.ts';
import { Button } from '../../components/button.tsx';
import { InInspector } from '../../components/inspector-slot.tsx';
import type { MenuEntry } from '../../components/menu.tsx';
import { useActionMenu } from '../../components/use-action-menu.tsx';
import { useMode, usePanel, useView } from '../../hooks/panel-context.tsx';
import { linkActions } from '../../model/actions/link-actions.ts';
import { type LinkState, linkCondition } from '../../model/cluster/links.ts';
import { dropsOf, type LaneTraffic } from '../../model/cluster/traffic.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { count, milliseconds } from '../../model/text/format.ts';
import { laneOf } from '../../store/activity-store.ts';

const RATES: readonly (readonly [string, keyof LaneTraffic])[] = [
  ['AppendEntries/s', 'appendsPerSecond'],
  ['Acks/s', 'acknowledgementsPerSecond'],
  ['Heartbeats/s', 'heartbeatsPerSecond'],
  ['Entries/s', 'entriesPerSecond'],
  ['Bytes/s', 'bytesPerSecond'],
];

export function LinkDetails({ link, onClose }: { link: LinkState; onClose: () => void }) {
  const { activity } = usePanel();
  const hasRates = profileOfMode(useMode()).reports.includes('links');
  const isConcealed = useView((view) => view.isConcealed === true);
  const lanes = [link.forward, link.backward];
  const traffic = (from: NodeId, to: NodeId): LaneTraffic => laneOf(activity.getState(), from, to);
  const entries = useActionMenu(() => linkActions(link));
  const roundTrip = link.roundTripMs === null ? '' : `, round-trip time ${milliseconds(link.roundTripMs)}`;
  return (
    <InInspector title={`Link ${nodeName(link.a)}–${nodeName(link.b)}`} onClose={onClose}>
      <div className="grid gap-2.5">
        <p className="text-dim">
          {linkCondition(link) === 'cut'
            ? 'Cut in both directions'
            : link.connected
              ? `Connected${roundTrip}`
              : 'Not connected'}
        </p>
        <Buttons entries={entries} />
        {entries.map((entry) =>
          entry.kind === 'sub' ? (
            <fieldset key={entry.label}>
              <legend className="eyebrow">{entry.label}</legend>
              <Buttons entries={entry.entries} />
            </fieldset>
          ) : null,
        )}
        <table className="link-rates" hidden={!hasRates}>
          <thead>
            <tr>
              <th>Direction</th>
              {lanes.map(({ from, to }) => (
                <th key={from}>{`${nodeName(from)} → ${nodeName(to)}`}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            <tr hidden={isConcealed}>
              <th>Faults</th>
              {lanes.map(({ from, effects }) => (
                <td key={from}>{effects.map(linkEffectWords).join(', ') || 'none'}</td>
              ))}
            </tr>
            {RATES.map(([label, field]) => (
              <tr key={field}>
                <th>{label}</th>
                {lanes.map(({ from, to }) => (
                  <td key={from}>{count(traffic(from, to)[field])}</td>
                ))}
              </tr>
            ))}
            <tr>
              <th>Dropped/s</th>
              {lanes.map(({ from, to }) => (
                <td key={from}>{count(dropsOf(traffic(from, to), traffic(to, from)).perSecond)}</td>
              ))}
            </tr>
          </tbody>
        </table>
      </div>
    </InInspector>
  );
}

function Buttons({ entries }: { entries: readonly MenuEntry[] }) {
  return (
    <div className="flex flex-wrap gap-1.5">
      {entries.map((entry) =>
        entry.kind === 'item' ? (
          <Button
            key={entry.label}
            size="small"
            kind={entry.tone ?? 'plain'}
            disabled={entry.disabled}
            title={entry.obstacle}
            onClick={entry.onSelect}
          >
            {entry.label}
          </Button>
        ) : null,
      )}
    </div>
  );
}
