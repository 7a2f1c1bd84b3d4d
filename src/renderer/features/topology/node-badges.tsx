// The badges on the top edge of a node's card.

import { Play, X } from 'lucide-react';
import type { ReactNode } from 'react';
import { diskFaultWords } from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { NodeView } from '../../../analysis/model/cluster-view.ts';
import { faultName, linkFaultWords } from '../../../shared/action-text.ts';
import { Explained } from '../../components/term.tsx';
import { useActions, useRefusal, useView } from '../../hooks/panel-context.tsx';
import { useIsPresented } from '../../hooks/use-presentation.ts';
import { useToldFaults } from '../../hooks/use-told-faults.ts';
import { target } from '../../model/actions/action.ts';
import { alarmWords } from '../../model/text/alarms.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { describeDamage } from '../../model/text/damage.ts';
import type { CardContent, Tally } from './card-content.ts';

export interface NodeBadgesProps {
  node: NodeView;
  content: CardContent;
  /** The peers behind a partition wall. The wall already shows that the links to them are cut. */
  walledPeers: readonly NodeId[];
}

/** Shows the node's label in a lesson, its faults and its most important state. */
export function NodeBadges({ node, content, walledPeers }: NodeBadgesProps) {
  const { perform } = useActions();
  const { nodeId } = node.process;
  const resume = { type: 'resume', target: target(nodeId) } as const;
  const clear = { type: 'faultClear', target: target(nodeId) } as const;
  const canRemove = useRefusal(clear) === null;
  const canResume = useRefusal(resume) === null;
  const recorded = useToldFaults().flatMap((fault) => (fault.nodeId === nodeId ? fault.text : []));
  const label = useView(({ lesson }) => lesson?.labels?.[`n${nodeId}`]);
  const isPresented = useIsPresented();
  // A slowed link shows its own delay, which needs the room in a presented lesson.
  const links = node.links.filter(({ peer, effect }) =>
    effect.kind === 'delay' ? !isPresented : effect.kind !== 'cut' || !walledPeers.includes(peer),
  );
  const eachLink = links.map((fault) => faultName({ kind: 'link', links: [{ nodeId, fault }] }));
  const peerCount = new Set(links.map(({ peer }) => peer)).size;
  const isOneKind = peerCount > 1 && new Set(eachLink).size === 1;
  const linkNames = isOneKind ? [`${peerCount} ${eachLink[0]}s`] : eachLink;
  const names = [...recorded, ...node.disk.map((fault) => faultName({ kind: 'disk', fault })), ...linkNames];
  const details = [...recorded, ...node.disk.map(diskFaultWords), ...links.map(linkFaultWords)].join('; ');
  const remove = (): void => {
    for (const { id } of [...node.disk, ...links]) void perform({ ...clear, faultId: id });
  };
  return (
    <div className="node-badges">
      {typeof label === 'string' ? <span className="chip node-label">{label}</span> : null}
      {content.cause === null ? null : (
        <Badge tone="bad" text={content.cause} title={node.process.exit?.reason ?? content.cause} />
      )}
      {canResume ? (
        <button
          type="button"
          className="chip"
          data-tone="info"
          aria-label={`Resume ${nodeName(nodeId)}`}
          onClick={() => void perform(resume)}
        >
          <Play size={10} /> Resume
        </button>
      ) : (
        <StateBadge node={node} content={content} hasFault={names.length > 0} />
      )}
      {names.length === 0 ? null : (
        <Badge
          tone="warn"
          text={names.length === 1 ? (names[0] ?? '') : `${names.length} faults`}
          title={details}
        >
          {canRemove ? (
            <button
              type="button"
              className="badge-remove"
              aria-label={`Remove from ${nodeName(nodeId)}: ${details}`}
              onClick={remove}
            >
              <X size={11} strokeWidth={2.5} />
            </button>
          ) : null}
        </Badge>
      )}
    </div>
  );
}

function StateBadge({
  node,
  content,
  hasFault,
}: Omit<NodeBadgesProps, 'walledPeers'> & { hasFault: boolean }) {
  const { tally, isStaleLeader, failure, membership, disagreement } = content;
  const alarms = node.status?.alarms ?? [];
  // The badge of the injected fault already explains a disk alarm.
  const alarm = alarms.find(
    (each) => each !== 'noQuorum' && !(node.disk.length > 0 && (each === 'noSpace' || each === 'diskHung')),
  );
  if (failure !== null) return <Badge tone="bad" text="change failed" title={failure} />;
  if (isStaleLeader)
    return <Badge tone="bad" text="stale leader" title="Another node is the leader of a newer term." />;
  if (alarm === 'refetching' && !content.isFollowing)
    return <Badge tone="bad" text="lost entries" title="Only a leader can restore the entries." />;
  if (alarm !== undefined)
    return <Badge tone="bad" text={alarmWords(alarm)} title={alarms.map(alarmWords).join('; ')} />;
  if (content.damage !== undefined) {
    const { badge, detail } = describeDamage(content.damage, nodeName(node.process.nodeId));
    return <Badge tone="bad" text={badge} title={detail} />;
  }
  if (tally !== null) return <VoteTally {...tally} isBrief={hasFault} />;
  // In step mode, a node has no leader until the user runs an election.
  if (content.stepMetrics === null && alarms.includes('noQuorum') && node.status?.raft.leaderId === 0) {
    return <Badge tone="bad" text="no leader" title={alarmWords('noQuorum')} />;
  }
  if (membership !== null) return <Badge tone="info" text={membership} title={membership} />;
  if (disagreement === null) return null;
  return (
    <span className="node-disagrees">
      <Badge tone="warn" text={disagreement} title="This node does not follow the current leader." />
    </span>
  );
}

function Badge({
  tone,
  text,
  title,
  children,
}: {
  tone: 'bad' | 'warn' | 'info';
  text: string;
  title: string;
  children?: ReactNode;
}) {
  return (
    <span className="chip" data-tone={tone} title={title}>
      <span className="truncate">{text}</span>
      {children}
    </span>
  );
}

function VoteTally({ granted, voters, kind, isBrief }: Tally & { isBrief: boolean }) {
  const text = `${granted} of ${voters} ${kind === 'preVote' ? 'pre-votes' : 'votes'}`;
  return (
    <span className="chip node-tally" data-testid="vote-tally" data-kind={kind} title={text}>
      {isBrief ? null : (
        <span className="tally-dots" aria-hidden="true">
          {Array.from({ length: voters }, (_, seat) => seat).map((seat) => (
            <i key={seat} data-granted={seat < granted} />
          ))}
        </span>
      )}
      <span>
        <Explained text={isBrief ? `${granted}/${voters}` : text} isRepeated />
      </span>
    </span>
  );
}
