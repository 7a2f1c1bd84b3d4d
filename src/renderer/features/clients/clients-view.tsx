// The Overview's drawing of the clients: one period of their operations, with a lane for each client.
import { useMemo, useState } from 'react';
import { type LaneLayout, layOutLanes, operationsMax } from '../../../drawings/clients/lane-layout.ts';
import { isInView, laneShapes } from '../../../drawings/clients/lane-shapes.ts';
import { RequestLanes } from '../../../drawings/clients/request-lanes.ts';
import { paintShapes, textWidth } from '../../components/paint-shapes.ts';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { useCluster, useView } from '../../hooks/panel-context.tsx';
import { useCanvas } from '../../hooks/use-canvas.ts';
import { useRequests } from '../../hooks/use-requests.ts';
import { useSize } from '../../hooks/use-size.ts';
import type { Size } from '../../model/cluster/topology-layout.ts';
import { armedLanes } from './armed-lanes.ts';
import { LaneBar } from './lane-bar.tsx';
import { LaneLegend } from './lane-legend.tsx';
import { laneMarkers } from './lane-markers.ts';
import { LaneName } from './lane-name.tsx';
import { usePeriodEnd } from './use-period-end.ts';
import { usePeriodInput } from './use-period-input.ts';

/** Fills its parent. */
export function ClientsView() {
  const { requests, dropped = 0 } = useRequests() ?? {};
  const namedFrom = useView(({ namedRequests }) => namedRequests?.firstAt ?? Infinity);
  const isArmed = useView(({ clientFaults }) => clientFaults !== undefined);
  const lanes = useMemo(() => requests && new RequestLanes(requests, namedFrom), [requests, namedFrom]);
  const hasBegun = useCluster(({ pastAt }) => (lanes?.firstAt ?? Infinity) < (pastAt ?? Infinity));
  if (lanes === undefined) return null;
  if (hasBegun || isArmed) return <ClientsDrawing lanes={lanes} dropped={dropped} />;
  return (
    <p className="grid h-full place-content-center px-4 text-center text-dim" data-testid="clients-view">
      The commands of named clients, such as “alice: set x 1”, appear here.
    </p>
  );
}

function ClientsDrawing({ lanes, dropped }: { lanes: RequestLanes; dropped: number }) {
  const { ref, size } = useSize<HTMLElement>();
  const { end, setEnd, showProof } = usePeriodEnd();
  const to = useCluster(({ pastAt }) => pastAt);
  const feed = useView((view) => view.feed);
  const faults = useView(({ clientFaults }) => clientFaults);
  const witnesses = useView(({ judgement }) => judgement?.witnesses);
  const notBefore = useView(({ lesson }) => lesson?.periodFrom);
  const layout = useMemo(() => {
    const fontSize = ref.current ? Number.parseFloat(getComputedStyle(ref.current).fontSize) : 0;
    if (size.width <= 0 || !(fontSize > 0)) return null;
    const frame = { ...size, fontSize, measure: textWidth };
    const excerpt = lanes.excerpt({ to, around: end?.at ?? null, count: operationsMax(frame), witnesses });
    const markers = [...laneMarkers(feed, lanes.firstAt ?? Infinity), ...excerpt.markers];
    return layOutLanes({ ...excerpt, markers, armed: armedLanes(faults) }, frame, { end, notBefore });
  }, [lanes, to, end, notBefore, feed, faults, witnesses, ref, size]);
  const { move, ...input } = usePeriodInput(ref, layout, setEnd);
  const [scrollTop, setScrollTop] = useState(0);
  return (
    <fieldset className="lanes-drawing" data-testid="clients-view" aria-label="Clients" translate="no">
      <LaneLegend
        layout={layout}
        hiddenLanes={layout?.lanes.filter(({ y }) => y > size.height).length ?? 0}
        dropped={dropped}
        onEarlier={() => move(-Math.max(1, layout?.operations.filter(({ enters }) => !enters).length ?? 0))}
        onLatest={() => setEnd(null)}
        onProof={showProof}
      />
      <ScrollRegion
        ref={ref}
        label="Lanes. The left and right arrow keys move the period"
        className="client-lanes"
        onScroll={({ currentTarget }) => setScrollTop(currentTarget.scrollTop)}
        {...input}
      >
        {layout === null ? null : <Lanes layout={layout} size={size} scrollTop={scrollTop} />}
      </ScrollRegion>
    </fieldset>
  );
}

/** Draws only the lanes that are in view. */
function Lanes({ layout, size, scrollTop }: { layout: LaneLayout; size: Size; scrollTop: number }) {
  const height = Math.max(size.height, Math.floor(layout.bottom));
  const top = Math.min(scrollTop, height - size.height);
  const viewport = { top, bottom: top + size.height };
  const canvas = useCanvas(size, (brush, colour) => {
    brush.translate(0, -top);
    paintShapes(brush, colour, laneShapes(layout, textWidth, viewport));
  });
  const bars = layout.operations.filter((placed) => isInView(placed, viewport));
  return (
    <div className="client-lanes-content" style={{ height: height > size.height ? height : '100%' }}>
      <canvas ref={canvas} style={size} />
      {layout.lanes
        .filter((lane) => isInView({ top: lane.rowsTop, bottom: lane.y }, viewport))
        .map((lane) => (
          <LaneName key={lane.client} lane={lane} size={layout.size} viewport={viewport} />
        ))}
      {bars
        .sort((left, right) => left.from - right.from)
        .map((placed) => (
          <LaneBar key={placed.operation.id} placed={placed} right={layout.right} />
        ))}
    </div>
  );
}
