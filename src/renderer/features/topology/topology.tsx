// The nodes with their links and messages, the clients and the quorum.
import { type ReactNode, useMemo } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { partitionSides } from '../../../analysis/model/partition.ts';
import { deferred } from '../../components/deferred.tsx';
import { useMode, useTape } from '../../hooks/panel-context.tsx';
import { useIsThirdParty } from '../../hooks/use-findings.ts';
import { useHiddenParts, useOpenLesson } from '../../hooks/use-open-lesson.ts';
import { useIsPresented } from '../../hooks/use-presentation.ts';
import { useSize } from '../../hooks/use-size.ts';
import { useStable } from '../../hooks/use-stable.ts';
import { useStageView } from '../../hooks/use-stage-view.ts';
import { useIsInChallenge } from '../../hooks/use-step.ts';
import { linkCondition, linkStates, notableLinks } from '../../model/cluster/links.ts';
import { withIsolatedTogether } from '../../model/cluster/partition-sides.ts';
import { layoutWithClient } from '../../model/cluster/step-layout.ts';
import { type CardKind, layoutTopology, pointAt } from '../../model/cluster/topology-layout.ts';
import { cardContent } from './card-content.ts';
import { useCardKey } from './card-key.ts';
import { Clients, OutsideClientsBox } from './clients.tsx';
import { ClusterFigures } from './cluster-figures.tsx';
import { FlightLayer } from './flight-layer.tsx';
import { lessonRequests } from './lesson-requests.ts';
import { Links } from './links.tsx';
import { NodeCard } from './node-card.tsx';
import { PartitionWalls } from './partition-walls.tsx';
import { PastMessages } from './past-messages.tsx';
import { StepClient } from './step-client.tsx';
import { useStageClients } from './use-stage-clients.ts';

const HeldLabels = deferred('HeldLabels');

const FAULT_LABEL = { width: 72, height: 24 };

/** `renderHead` draws the strip above the nodes from the same view as the nodes. */
export function Topology({ renderHead }: { renderHead: (view: ClusterView) => ReactNode }) {
  const view = useStageView();
  const hasApplies = useTape(({ recording }) => recording?.hasApplies);
  const { step } = view;
  const isPast = useMode().time === 'past';
  const { ref, size } = useSize<HTMLDivElement>();
  const links = linkStates(view.nodes);
  const shownNodes = useHiddenParts().includes('nodes') ? view.nodes.slice(0, 1) : view.nodes;
  const ids = useStable(shownNodes.map(({ process }) => process.nodeId));
  const isThirdParty = useIsThirdParty();
  const allSides = partitionSides(view);
  const sides = useStable(isThirdParty ? withIsolatedTogether(allSides) : allSides);
  const isStepping = step !== undefined;
  const lesson = useOpenLesson();
  const { kind, isQuiet, written } = useCards(view);
  const requests = step?.requests ?? lessonRequests(lesson);
  const hasClient = requests !== undefined;
  const { layout, client } = useMemo(
    () =>
      hasClient
        ? layoutWithClient(ids, size, sides, kind)
        : { layout: layoutTopology(ids, size, sides, kind), client: null },
    [ids, size, sides, kind, hasClient],
  );
  const clients = useStageClients(view, layout, size, client);
  const outsideClients = (isPlaced: boolean) =>
    clients.outside
      .filter(({ place }) => (place !== null) === isPlaced)
      .map((each) => <OutsideClientsBox key={each.clients.nodeId} {...each} />);
  const faultLabels = useStable(
    layout.links
      .filter(
        ({ a, b, crossesWall }) =>
          isStepping &&
          !crossesWall &&
          links.some((link) => link.a === a && link.b === b && linkCondition(link) !== 'whole'),
      )
      .map(({ path }) => ({ ...pointAt(path, 0.5), ...FAULT_LABEL })),
  );
  const reserved = useMemo(() => (client ? [...faultLabels, client] : faultLabels), [faultLabels, client]);
  const stepClient = requests && (
    <StepClient requests={requests} layout={layout} box={client} kind={isStepping ? kind : 'live'} />
  );
  const walledPeers = (id: NodeId) =>
    (isThirdParty && layout.columns.length === 0 ? [] : allSides).filter((side) => !side.includes(id)).flat();
  return (
    <section className="topology" data-region="topology" aria-label="Topology" data-past={isPast}>
      {renderHead(view)}
      <div ref={ref} className="topology-stage" data-cards={kind}>
        <PartitionWalls
          view={view}
          sides={sides}
          isolated={allSides.filter(({ length }) => length === 1).flat()}
          layout={layout}
        />
        <Links
          view={view}
          states={isThirdParty ? notableLinks(view, links, layout) : links}
          layout={layout}
          reserved={clients.boxes}
        />
        {clients.own && <Clients {...clients.own} />}
        {outsideClients(true)}
        {client === null ? null : stepClient}
        {step ? (
          <HeldLabels
            key={view.clusterId}
            held={step.held}
            layout={layout}
            stage={size}
            reserved={reserved}
          />
        ) : (
          <>
            <FlightLayer layout={layout} />
            <PastMessages layout={layout} />
          </>
        )}
        {view.nodes.map((node) => {
          const { nodeId } = node.process;
          const placed = layout.nodes.find(({ id }) => id === nodeId);
          return placed === undefined ? null : (
            <NodeCard
              key={nodeId}
              node={node}
              content={cardContent(view, node, hasApplies)}
              written={written}
              walledPeers={walledPeers(nodeId)}
              center={placed.center}
              card={layout.card}
              isQuiet={isQuiet}
            />
          );
        })}
      </div>
      <div className="topology-foot" data-client={hasClient}>
        {client === null ? stepClient : null}
        {outsideClients(false)}
        <ClusterFigures view={view} />
      </div>
    </section>
  );
}

/** Returns the kind of the cards, and the key that they show. A quiet card shows its values in place of its buttons. */
function useCards({ step, keyTtl }: ClusterView) {
  const hasLesson = useOpenLesson() !== null;
  const isPresented = useIsPresented();
  const isInChallenge = useIsInChallenge();
  const written = useCardKey(keyTtl, hasLesson && !isPresented);
  const isQuiet = isPresented || (step !== undefined && hasLesson && !isInChallenge);
  const liveKind = isPresented ? 'presented' : 'live';
  const kind: CardKind =
    step === undefined ? liveKind : step.logs === undefined || isQuiet ? 'step' : 'state';
  return { kind, isQuiet, written } as const;
}
