// The right column: everything the selected node said about itself.

import { Radio, X } from 'lucide-react';
import type { ComponentType } from 'react';
import { useRef } from 'react';
import { profileOf, reports } from '../../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { NodeView } from '../../../analysis/model/cluster-view.ts';
import { IconButton } from '../../components/button.tsx';
import { EmptyState } from '../../components/empty-state.tsx';
import { RoleGlyph } from '../../components/role-glyph.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { WhyCard } from '../../components/why-card.tsx';
import { useCluster, useInterface, usePanel, useView } from '../../hooks/panel-context.tsx';
import { useAddonParts } from '../../hooks/use-addon-parts.ts';
import {
  APPEARANCE_STYLES,
  appearanceOf,
  briefName,
  isAppearance,
  isDown,
  nodeName,
} from '../../model/text/appearance.ts';
import { closeInspector } from '../../store/interface-store.ts';
import { AlarmsSection, LogSection, RecoverySection, SnapshotsSection } from './disk-sections.tsx';
import { DownNote, FaultsSection, LinksSection, ProcessSection } from './node-sections.tsx';
import {
  MembershipSection,
  PersistentStateSection,
  ProgressSection,
  VolatileStateSection,
} from './raft-sections.tsx';

/** Figures that change all the time are updated once a second, so that an idle window is not drawn again and again. */
const FIGURES_MS = 1000;

function useNode(selected: NodeId | null): NodeView | undefined {
  const last = useRef<{ node: NodeView; at: number; news: string } | null>(null);
  return useCluster(({ view, pastAt }) => {
    const node = view?.nodes.find(({ process }) => process.nodeId === selected) ?? view?.nodes[0];
    if (node === undefined || view === null || pastAt !== null) return node;
    const { process, status, disk, links } = node;
    const { role, currentTerm, votedFor, leaderId, lastIndex, commitIndex } = status?.raft ?? {};
    const raft = [role, currentTerm, votedFor, leaderId, lastIndex, commitIndex];
    const news = JSON.stringify([process, raft, status?.alarms, disk, links]);
    if (last.current?.news === news && view.at - last.current.at < FIGURES_MS) return last.current.node;
    last.current = { node, at: view.at, news };
    return node;
  });
}

interface InspectorProps {
  /** Draws the charts of a node. */
  Metrics: ComponentType<{ nodeId: NodeId; isLeader: boolean }>;
}

export function Inspector({ Metrics }: InspectorProps) {
  const selected = useInterface((state) => state.selectedNode);
  const { ui } = usePanel();
  const why = useInterface((state) => state.why);
  const node = useNode(selected);
  return (
    <aside className="flex h-full min-w-0 flex-col bg-surface" aria-label="Inspector" data-testid="inspector">
      <header className="flex shrink-0 items-center justify-between border-b border-line px-2">
        <NodePicker selected={why === null ? (node?.process.nodeId ?? 0) : 0} />
        <IconButton name="Close the inspector" icon={<X size={14} />} onClick={() => closeInspector(ui)} />
      </header>
      <ScrollRegion
        // Another answer is read from its top.
        key={`${why?.episode.id} ${why?.item?.id}`}
        label={why === null ? 'Details of the selected node' : 'Explanation'}
        className="min-h-0 flex-1 overflow-y-auto"
      >
        {why !== null ? (
          <WhyCard asked={why} />
        ) : node === undefined ? (
          <EmptyState icon={<Radio size={20} />} title="No nodes yet" />
        ) : (
          <NodeDetails Metrics={Metrics} key={node.process.nodeId} node={node} />
        )}
      </ScrollRegion>
    </aside>
  );
}

function NodePicker({ selected }: { selected: NodeId }) {
  const { ui } = usePanel();
  // As text, so that the picker is drawn when a sign changes and not with every status.
  const signs = useView((view) =>
    view.nodes.map((node) => `${node.process.nodeId}:${appearanceOf(node)}`).join(' '),
  );
  const { length } = signs.split(' ');
  const spacing = length > 6 ? 'gap-0.5 px-0.5' : length > 4 ? 'gap-1 px-1' : 'gap-1.5 px-2.5';
  return (
    <fieldset aria-label="Node to inspect" className="min-w-0">
      <div className="flex flex-wrap">
        {signs.split(' ').map((sign) => {
          const [id = '', appearance] = sign.split(':');
          if (!isAppearance(appearance)) return null;
          const nodeId = Number(id);
          const current = nodeId === selected;
          return (
            <button
              key={nodeId}
              type="button"
              aria-pressed={current}
              aria-label={`Inspect ${nodeName(nodeId)}, ${APPEARANCE_STYLES[appearance].word.toLowerCase()}`}
              title={nodeName(nodeId)}
              className={`flex h-[35px] items-center border-b-2 font-medium whitespace-nowrap ${spacing} ${current ? 'border-accent text-text' : 'border-transparent text-dim hover:text-text'}`}
              onClick={() => ui.setState({ selectedNode: nodeId, why: null })}
            >
              <RoleGlyph appearance={appearance} size={14} />
              {briefName(nodeId)}
            </button>
          );
        })}
      </div>
    </fieldset>
  );
}

function NodeDetails({ node, Metrics }: InspectorProps & { node: NodeView }) {
  const status = isDown(node) ? (node.status ?? node.lastWords) : node.status;
  if (status === null) {
    return (
      <>
        <EmptyState
          icon={<Radio size={20} />}
          title={`${nodeName(node.process.nodeId)} has not reported its status yet`}
        >
          A node reports its status ten times per second after it has read its log.
        </EmptyState>
        <ProcessSection process={node.process} status={null} />
      </>
    );
  }
  const { isPartial } = profileOf(status);
  return (
    <>
      {isDown(node) ? <DownNote process={node.process} /> : null}
      <AlarmsSection node={node} />
      {isPartial ? null : <FaultsSection node={node} />}
      {isPartial ? null : <MembershipSection raft={status.raft} />}
      <StateSections node={node} status={status} />
      {node.process.isSimulated ? null : (
        <Metrics nodeId={node.process.nodeId} isLeader={node.status?.raft.role === 'leader'} />
      )}
      {isPartial ? <FaultsSection node={node} /> : null}
      <ProcessSection process={node.process} status={node.status} />
    </>
  );
}

function StateSections({ node, status }: { node: NodeView; status: NodeStatus }) {
  const parts = useAddonParts(profileOf(status));
  if (parts === null) return null;
  if (parts.NodeSections) return <parts.NodeSections status={status} process={node.process} />;
  return (
    <>
      <PersistentStateSection status={status} />
      <VolatileStateSection status={status} />
      {node.status === null || !reports(status, 'progress') ? null : <ProgressSection raft={status.raft} />}
      <RecoverySection node={node} />
      {reports(status, 'disk') ? (
        <>
          <LogSection disk={status.disk} keyspace={status.keyspace} />
          <SnapshotsSection nodeId={node.process.nodeId} disk={status.disk} />
        </>
      ) : null}
      {reports(status, 'links') ? <LinksSection links={status.links} isDown={isDown(node)} /> : null}
    </>
  );
}
