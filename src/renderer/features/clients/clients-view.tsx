// The Overview's drawing of the clients: a lane for each, with their latest operations.
import { useMemo } from 'react';
import { layOutLanes } from '../../../drawings/clients/lane-layout.ts';
import type { LaneHistory, LaneOperation } from '../../../drawings/clients/lane-model.ts';
import { laneShapes } from '../../../drawings/clients/lane-shapes.ts';
import { requestLanes } from '../../../drawings/clients/request-lanes.ts';
import { paintShapes, textWidth } from '../../components/paint-shapes.ts';
import { useCluster, useIsSimulated, useView } from '../../hooks/panel-context.tsx';
import { useCanvas } from '../../hooks/use-canvas.ts';
import { useRequests } from '../../hooks/use-requests.ts';
import { useSize } from '../../hooks/use-size.ts';
import { count } from '../../model/text/format.ts';
import { laneMarkers } from './lane-markers.ts';
import { LaneName } from './lane-name.tsx';

function useHistory(): LaneHistory | null {
  const requests = useRequests()?.requests;
  const to = useCluster(({ pastAt }) => pastAt);
  const namedFrom = useView(({ namedRequests }) => namedRequests?.firstAt ?? Infinity);
  const feed = useView((view) => view.feed);
  const witnesses = useView(({ judgement }) => judgement?.witnesses);
  return useMemo(() => {
    if (requests === undefined) return null;
    const lanes = requestLanes(requests, { namedFrom, to }, witnesses);
    const firstAt = lanes.operations[0]?.from;
    return { ...lanes, markers: firstAt === undefined ? [] : laneMarkers(feed, firstAt) };
  }, [requests, namedFrom, to, feed, witnesses]);
}

/** Fills its parent. */
export function ClientsView() {
  const history = useHistory();
  if (history === null) return null;
  if (history.operations.length > 0) return <ClientsDrawing history={history} />;
  return (
    <p className="grid h-full place-content-center px-4 text-center text-dim" data-testid="clients-view">
      The commands of named clients, such as “alice: set x 1”, appear here.
    </p>
  );
}

function ClientsDrawing({ history }: { history: LaneHistory }) {
  const { ref, size } = useSize<HTMLDivElement>();
  const layout = useMemo(() => {
    const fontSize = ref.current ? Number.parseFloat(getComputedStyle(ref.current).fontSize) : 0;
    return size.width > 0 && fontSize > 0
      ? layOutLanes(history, { ...size, fontSize, measure: textWidth })
      : null;
  }, [history, ref, size]);
  const canvas = useCanvas(size, (brush, colour) => {
    if (layout !== null) paintShapes(brush, colour, laneShapes(layout, textWidth, false));
  });
  const shown = layout?.operations.toSorted((left, right) => left.from - right.from) ?? [];
  return (
    <fieldset className="lanes-drawing" data-testid="clients-view" aria-label="Clients" translate="no">
      <Legend
        operations={shown.map(({ operation }) => operation)}
        hiddenClients={layout === null ? 0 : history.clients.length - layout.lanes.length}
        hasEarlier={shown.length < history.operations.length}
      />
      <div ref={ref} className="client-lanes">
        <canvas ref={canvas} style={size} />
        {layout?.lanes.map(({ client, label, top, y }) => (
          <LaneName
            key={client}
            client={client}
            label={label}
            style={{ left: 0.65 * layout.size, top, height: y - top, fontSize: layout.size }}
          />
        ))}
        {shown.map(({ operation, from, to = layout?.right ?? from, top, bottom }) => (
          <div
            key={`${operation.client} ${operation.from} ${from}`}
            role="img"
            aria-label={summaryOf(operation)}
            title={`${operation.description}\n${summaryOf(operation)}`}
            data-testid="client-operation"
            style={{ left: from, top, width: to - from, height: bottom - top }}
          />
        ))}
      </div>
    </fieldset>
  );
}

function summaryOf({ client, words, note, detail, missed }: LaneOperation): string {
  const notes = [note, detail, missed && `missed ${missed.client}: ${missed.words}`];
  return `${client}: ${words} (${notes.filter(Boolean).join('; ')})`;
}

interface LegendProps {
  operations: readonly LaneOperation[];
  hiddenClients: number;
  hasEarlier: boolean;
}

/** It has one line, because its height decides what the lanes below it show. */
function Legend({ operations, hiddenClients, hasEarlier }: LegendProps) {
  const isSimulated = useIsSimulated();
  const scope = [
    hiddenClients > 0 && `${count(hiddenClients)} more ${hiddenClients === 1 ? 'client' : 'clients'}`,
    hasEarlier && 'latest operations',
    isSimulated && 'simulated',
    'not to scale',
  ];
  return (
    <p className="lanes-legend">
      {operations.some(({ isWitness }) => isWitness) ? <b className="text-bad">Not linearizable</b> : null}
      <span>◆ takes effect</span>
      {operations.some(({ missed }) => missed) ? <span className="text-warn">← missed write</span> : null}
      <span className="ml-auto truncate text-faint">{scope.filter(Boolean).join(' · ')}</span>
    </p>
  );
}
