// The nodes, the links and the messages between them, laid out in the space that there is.
import { useCallback, useMemo, useRef, useState } from 'react';
import { otherLeaderOf } from '../../../../engine/analysis/model/disagreement.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { useSize } from '../../components/use-size.ts';
import { currentLeader } from '../../model/cluster/health.ts';
import {
  cutPairs,
  type LinkState,
  linkCondition,
  linkStates,
  reuseLinks,
} from '../../model/cluster/links.ts';
import { layoutTopology, type TopologyLayout } from '../../model/cluster/topology-layout.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { sidesWords } from '../../model/text/partition.ts';
import { useInterface, useTape, useView } from '../../store/panel-context.tsx';
import { FlightLayer } from './flight-layer.tsx';
import { LaneFlow } from './lane-flow.tsx';
import { LinkLines } from './link-lines.tsx';
import { LinkMenu } from './link-menu.tsx';
import { badgeOf, catchUpOf } from './member-text.ts';
import { NodeCard } from './node-card.tsx';
import { PastMessages, useShowsMessages } from './past-messages.tsx';
import { TopologyHead } from './topology-head.tsx';

export function Topology() {
  const ids = useView((view) => view.nodes.map(({ process }) => process.nodeId).join(' '));
  const { ref, size } = useSize<HTMLDivElement>();
  const nodeIds = useMemo(() => (ids === '' ? [] : ids.split(' ').map(Number)), [ids]);
  const layout = useMemo(() => layoutTopology(nodeIds, size), [nodeIds, size]);
  return (
    <section className="topology" aria-label="Topology">
      <TopologyHead />
      <div ref={ref} className="topology-stage">
        <Links layout={layout} width={size.width} height={size.height} />
        <FlightLayer layout={layout} />
        <PastMessages layout={layout} />
        <Nodes layout={layout} nodeIds={nodeIds} />
      </div>
    </section>
  );
}

/** Each other round trip makes the browser draw the window again: all of them change together. */
const ROUND_TRIPS_MS = 1000;

function useLinkStates(): readonly LinkState[] {
  const view = useView((current) => current);
  const previous = useRef<readonly LinkState[]>([]);
  const changedAt = useRef(0);
  return useMemo(() => {
    const isSoon = Math.abs(view.at - changedAt.current) < ROUND_TRIPS_MS;
    if (!isSoon) changedAt.current = view.at;
    previous.current = reuseLinks(previous.current, linkStates(view.nodes), isSoon);
    return previous.current;
  }, [view]);
}

function Links({ layout, width, height }: { layout: TopologyLayout; width: number; height: number }) {
  const states = useLinkStates();
  const showsMessages = useShowsMessages();
  const isStill = useTape(({ at, plays }) => at !== null && !plays);
  const leaderId = useView((view) => currentLeader(view)?.process.nodeId ?? 0);
  const [open, setOpen] = useState<string | null>(null);
  const onOpenChange = useCallback((key: string, next: boolean) => setOpen(next ? key : null), []);
  const placed = layout.links.flatMap((place) => {
    const link = states.find(({ a, b }) => a === place.a && b === place.b);
    return link === undefined ? [] : [{ key: `${place.a}-${place.b}`, place, link }];
  });
  const isCrowded = layout.links.some((link) => link.isCrowded);
  // The cuts of a partition cross everything that still works: they are drawn faintly, and without labels.
  const isSplit = isCrowded && sidesWords(cutPairs(states)) !== null;
  const isFaint = (link: LinkState) => isSplit && linkCondition(link) === 'cut';
  return (
    <>
      <svg className="topology-links" width={width} height={height} aria-hidden="true">
        {placed.map(({ key, place, link }) => (
          <LinkLines key={key} link={link} placed={place} isFaint={isFaint(link)} onPick={setOpen} />
        ))}
      </svg>
      <div className="topology-layer" data-still={isStill}>
        {placed
          .filter(({ link }) => link.runs.a && link.runs.b)
          .flatMap(({ key, place, link }) => [
            <LaneFlow key={`${key} forward`} lane={link.forward} path={place.forward} />,
            <LaneFlow key={`${key} backward`} lane={link.backward} path={place.backward} />,
          ])}
      </div>
      {placed.map(({ key, place, link }) => (
        <LinkMenu
          key={key}
          link={link}
          middle={place.middle}
          brief={layout.card.density !== 'full'}
          crowded={isCrowded}
          unseen={isFaint(link)}
          quiet={
            showsMessages ||
            isCrowded ||
            (layout.nodes.length > 3 && place.a !== leaderId && place.b !== leaderId)
          }
          open={open === key}
          onOpenChange={onOpenChange}
        />
      ))}
    </>
  );
}

function Nodes({ layout, nodeIds }: { layout: TopologyLayout; nodeIds: readonly NodeId[] }) {
  const selected = useInterface((state) => state.selectedNode);
  const peers = useMemo(
    () => new Map(nodeIds.map((id) => [id, nodeIds.filter((other) => other !== id)])),
    [nodeIds],
  );
  const view = useView((current) => current);
  return layout.nodes.map(({ id, center }) => {
    const node = view.nodes.find(({ process }) => process.nodeId === id);
    if (node === undefined) return null;
    const change = view.changes.find(({ nodeId }) => nodeId === id) ?? null;
    const catchUp = catchUpOf(view, id);
    return (
      <NodeCard
        key={id}
        node={node}
        name={nodeName(id)}
        peers={peers.get(id) ?? []}
        center={center}
        card={layout.card}
        selected={selected === id}
        badge={badgeOf(view, node)}
        otherLeader={otherLeaderOf(view, node)}
        change={change}
        catchUpShare={catchUp?.share ?? null}
        catchUpWords={catchUp?.words ?? null}
      />
    );
  });
}
