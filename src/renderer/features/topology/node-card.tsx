// One node in the topology: its role, its figures, and the buttons to break it. A dead node is shown as dead at once, because the
// state of its process counts before its last status.

import { HardDrive, TriangleAlert } from 'lucide-react';
import { memo } from 'react';
import type { MemberChangeView, NodeView } from '../../../../engine/analysis/model/cluster-view.ts';
import { reportedFigures } from '../../../../engine/analysis/model/reported.ts';
import { sameJson } from '../../../../engine/analysis/reducer/reduce.ts';
import { profileOf, reports } from '../../../../engine/protocol/control/engine-profile.ts';
import { diskFaultName, diskFaultWords } from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { Hint } from '../../components/hint.tsx';
import { MenuArea } from '../../components/menu.tsx';
import { useNow } from '../../components/use-now.ts';
import { useToldFaults } from '../../components/use-told-faults.ts';
import type { CardSize, Point } from '../../model/cluster/topology-layout.ts';
import { alarmWords } from '../../model/text/alarms.ts';
import {
  APPEARANCE_STYLES,
  appearanceOf,
  briefName,
  fittingName,
  isDown,
  nodeName,
} from '../../model/text/appearance.ts';
import { linkFaultName, linkFaultWords } from '../../model/text/faults.ts';
import { count, duration, latency, toldCount, UNKNOWN } from '../../model/text/format.ts';
import { usePanel } from '../../store/panel-context.tsx';
import { CountdownRing } from './countdown-ring.tsx';
import { stageWords } from './member-text.ts';
import { NodeButtons } from './node-buttons.tsx';
import { useNodeMenu } from './node-menu.tsx';
import { NodeQuestion } from './node-question.tsx';

const SYNC_HANGS_MS = 100;
/** Short enough for the smallest card. */
const NO_LEADER = 'no leader';

export interface NodeCardProps {
  node: NodeView;
  name: string;
  peers: readonly number[];
  center: Point;
  card: CardSize;
  selected: boolean;
  /** Its membership in words; null for an ordinary voter. */
  badge: string | null;
  /** The leader that it believes in, when that is another than the cluster's; see otherLeaderOf. */
  otherLeader: NodeId | null;
  /** What is being done about its membership. */
  change: MemberChangeView | null;
  /** How far a learner has caught up, 0 to 1, and the same in words. */
  catchUpShare: number | null;
  catchUpWords: string | null;
}

export const NodeCard = memo(function NodeCard(props: NodeCardProps) {
  const { node, name, peers, center, card, selected, badge } = props;
  const { ui } = usePanel();
  const { process, status } = node;
  const appearance = appearanceOf(node);
  const { word, colour } = APPEARANCE_STYLES[appearance];
  const menu = useNodeMenu(node, peers);
  const term = status?.raft.currentTerm ?? null;
  const select = () => ui.setState({ selectedNode: process.nodeId, why: null });
  return (
    <>
      <MenuArea label={`Actions and faults of ${name}`} entries={menu.entries}>
        <article
          className="node-card"
          aria-label={`${name}, ${word.toLowerCase()}${term === null ? '' : `, term ${term}`}`}
          data-testid={`node-${process.nodeId}`}
          data-role={appearance}
          data-term={term ?? ''}
          data-state={process.state}
          data-commit={status?.raft.commitIndex ?? ''}
          data-last={status?.raft.lastIndex ?? ''}
          data-selected={selected}
          data-density={card.density}
          data-bare={card.isBare}
          data-membership={badge ?? 'voter'}
          style={{
            width: card.width,
            height: card.height,
            left: center.x - card.width / 2,
            top: center.y - card.height / 2,
            ['--role' as string]: colour,
          }}
          onPointerDown={select}
        >
          <header className="node-head">
            <CountdownRing nodeId={process.nodeId} appearance={appearance} />
            <div className="node-lines">
              <div className="node-title">
                <button
                  type="button"
                  className="node-name"
                  title={name}
                  aria-pressed={selected}
                  aria-label={`Inspect ${name}`}
                  onClick={select}
                >
                  {card.density === 'full' ? fittingName(process.nodeId) : briefName(process.nodeId)}
                </button>
                <span className="node-role">{word}</span>
              </div>
              <div className="node-subtitle">
                {term === null ? null : <span className="node-term">term {count(term)}</span>}
                <Note node={node} badge={badge} change={props.change} otherLeader={props.otherLeader} />
              </div>
            </div>
          </header>
          <Body {...props} />
          <NodeButtons process={process} entries={menu.entries} />
        </article>
      </MenuArea>
      <NodeQuestion nodeId={process.nodeId} question={menu.question} onClose={menu.closeQuestion} />
    </>
  );
}, isDrawnAlike);

/** Ten times a second a node says something of itself, and mostly nothing that its card shows or its menu needs. */
function isDrawnAlike({ node: before, ...old }: NodeCardProps, { node, ...others }: NodeCardProps): boolean {
  const names = Object.keys(others) as (keyof typeof others)[];
  if (names.some((name) => old[name] !== others[name])) return false;
  const drawn = drawnOf(node);
  return drawnOf(before).every((part, position) => sameJson(part, drawn[position]));
}

function drawnOf({ process, status, lastWords, disk, links }: NodeView) {
  if (status === null)
    return [process, disk, links, null, lastWords?.raft.firstIndex, lastWords?.raft.lastIndex];
  const { role, currentTerm, leaderId, configuration, ...raft } = status.raft;
  return [
    ...[process, disk, links, role, currentTerm, leaderId, configuration],
    ...[status.alarms, profileOf(status).label],
    ...[raft.firstIndex, raft.lastIndex, raft.commitIndex, raft.lastApplied],
    ...[status.disk.syncP50Ms, Math.max(SYNC_HANGS_MS, status.disk.syncInFlightMs)],
  ];
}

function Body({ node, change, catchUpShare, catchUpWords }: NodeCardProps) {
  if (change?.failure != null) {
    return (
      <p className="node-death" role="status" title={change.failure}>
        <span className="line-clamp-2 text-warn">{change.failure}</span>
      </p>
    );
  }
  if (isDown(node)) return <Death node={node} />;
  if (catchUpShare !== null && catchUpWords !== null) {
    return <CatchUp nodeId={node.process.nodeId} share={catchUpShare} words={catchUpWords} />;
  }
  return <Figures node={node} />;
}

function CatchUp({ nodeId, share, words }: { nodeId: number; share: number; words: string }) {
  return (
    <div className="node-catch-up">
      <span className="truncate">
        <span className="text-faint">Catching up:</span> {words}
      </span>
      <progress aria-label={`${nodeName(nodeId)} catches up`} max={1} value={share} />
    </div>
  );
}

type NoteProps = Pick<NodeCardProps, 'node' | 'badge' | 'change' | 'otherLeader'>;

function Note({ node, badge, change, otherLeader }: NoteProps) {
  const { process, status, disk, links } = node;
  const name = nodeName(process.nodeId);
  const told = useToldFaults().flatMap(({ nodeId, text }) => (nodeId === process.nodeId ? text : []));
  const alarms = status?.alarms.filter((each) => each !== 'noQuorum' || status.raft.leaderId === 0) ?? [];
  // `noQuorum` comes last, because the line above the topology says it as well.
  const alarm = alarms.find((each) => each !== 'noQuorum') ?? alarms[0];
  if (alarm !== undefined) {
    const words = alarm === 'noQuorum' ? NO_LEADER : alarm === 'refetching' ? alarm : alarmWords(alarm);
    return <Trouble tone="bad" words={words} hint={alarms.map(alarmWords).join('; ')} />;
  }
  const words = [...told, ...disk.map(diskFaultWords), ...links.map(linkFaultWords)];
  if (words.length > 0) {
    const [name = ''] = [...told, ...disk.map(diskFaultName), ...links.map(linkFaultName)];
    const brief = words.length === 1 ? name : `${words.length} faults`;
    return <Trouble tone="warn" words={brief} hint={words.join('; ')} />;
  }
  const member = change !== null && change.failure === null ? stageWords(change) : badge;
  if (member !== null) {
    return (
      <span className="chip max-w-full" data-tone="info">
        <span className="truncate">{member}</span>
      </span>
    );
  }
  if (otherLeader === null) {
    return (
      <div className="node-address">
        <span dir="ltr">{process.clientAddress || (name === briefName(process.nodeId) ? '' : name)}</span>
      </div>
    );
  }
  return (
    <div className="node-disagrees">
      <Trouble
        tone="warn"
        words={believesWords(otherLeader, process.nodeId)}
        hint="It sees another leader than the others"
      />
    </div>
  );
}

function believesWords(otherLeader: NodeId, nodeId: NodeId): string {
  if (otherLeader === nodeId) return 'thinks it leads';
  return otherLeader === 0 ? NO_LEADER : `follows ${briefName(otherLeader)}`;
}

function Trouble({ tone, words, hint }: { tone: 'bad' | 'warn'; words: string; hint: string }) {
  return (
    <Hint text={hint}>
      <span className="chip max-w-full" data-tone={tone}>
        <TriangleAlert size={11} className="shrink-0" />
        <span className="truncate">{words}</span>
      </span>
    </Hint>
  );
}

function Figures({ node }: { node: NodeView }) {
  const figures = node.status && reportedFigures(node.status);
  const disk = node.status?.disk;
  const hangs = disk !== undefined && disk.syncInFlightMs > Math.max(SYNC_HANGS_MS, disk.syncP50Ms);
  const hasLog = node.status === null || reports(node.status, 'log');
  return (
    <dl className="node-figures">
      <div>
        <dt>Commit</dt>
        <dd>{toldCount(figures?.commitIndex)}</dd>
      </div>
      <div>
        <dt>{hasLog ? 'Last entry' : 'Applied'}</dt>
        <dd>{toldCount(hasLog ? figures?.lastIndex : figures?.lastApplied)}</dd>
      </div>
      <div>
        <dt className="flex items-center gap-1">
          <HardDrive size={10} aria-hidden="true" /> Sync
        </dt>
        <dd data-tone={hangs ? 'bad' : undefined}>
          {disk === undefined ? UNKNOWN : latency(hangs ? disk.syncInFlightMs : disk.syncP50Ms)}
        </dd>
      </div>
    </dl>
  );
}

function Death({ node }: { node: NodeView }) {
  const now = useNow(1000);
  const { exit, at } = node.process;
  return (
    <p className="node-death">
      <span className="line-clamp-1 first-letter:uppercase">{exit === null ? 'stopped' : exit.reason}</span>
      <span className="text-faint">
        {duration(now - at)} ago
        {!node.lastWords?.raft.lastIndex ? '' : `, at index ${count(node.lastWords.raft.lastIndex)}`}
      </span>
    </p>
  );
}
