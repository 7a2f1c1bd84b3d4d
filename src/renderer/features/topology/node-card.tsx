// The card of one node: its role, its metrics and the buttons that inject faults.

import type { MouseEvent } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { NodeView } from '../../../analysis/model/cluster-view.ts';
import { profileOfMode } from '../../../shared/mode.ts';
import { MenuArea } from '../../components/menu.tsx';
import { Explained, Term } from '../../components/term.tsx';
import { useInterface, useMode, usePanel } from '../../hooks/panel-context.tsx';
import { usePresentedText } from '../../hooks/use-presentation.ts';
import {
  type CardSize,
  LABELED_STEP_CARD_WIDTH_MIN,
  type Point,
} from '../../model/cluster/topology-layout.ts';
import {
  APPEARANCE_STYLES,
  appearanceOf,
  briefName,
  fittingName,
  isDown,
  nodeName,
} from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';
import { termOf } from '../../model/text/glossary.ts';
import type { CardContent } from './card-content.ts';
import type { CardKey } from './card-key.ts';
import { CountdownRing } from './countdown-ring.tsx';
import { KeyFigure } from './key-figure.tsx';
import { NodeBadges } from './node-badges.tsx';
import { NodeButtons, processTitle } from './node-buttons.tsx';
import { useNodeMenu } from './node-menu.tsx';
import { useNodeRequest } from './use-node-request.ts';

export interface NodeCardProps {
  node: NodeView;
  content: CardContent;
  /** The copies of the last key that the user wrote. Null if the cards show no key. */
  written: CardKey | null;
  walledPeers: readonly NodeId[];
  center: Point;
  card: CardSize;
  /** The buttons appear only on hover, focus or touch. */
  isQuiet: boolean;
}

/** A narrower card needs the room of the countdown ring for its role. */
const RING_CARD_WIDTH_MIN = 120;
/** Longer values need a smaller font and the room of their label. */
const STATE_CHARS_MAX = 20;

export function NodeCard({ node, content, written, walledPeers, center, card, isQuiet }: NodeCardProps) {
  const { ui } = usePanel();
  const { process, status } = node;
  const name = nodeName(process.nodeId);
  const selected = useInterface(({ selectedNode }) => selectedNode === process.nodeId);
  const appearance = appearanceOf(node);
  const { word, colour } = APPEARANCE_STYLES[appearance];
  const menu = useNodeMenu(node, useNodeRequest(process.nodeId));
  const isStepping = content.stepMetrics !== null;
  const isWide = card.width >= LABELED_STEP_CARD_WIDTH_MIN;
  const term = status?.raft.currentTerm ?? null;
  const lastTerm = term ?? node.lastWords?.raft.currentTerm ?? null;
  const { applied } = content;
  const sharesRow = applied !== null && (card.density === 'tiny' || !(isQuiet || card.hasStateRow));
  const state = usePresentedText(applied?.text ?? '');
  const isLong = applied !== null && applied.text.length > STATE_CHARS_MAX;
  const body = (
    <>
      <Body node={node} content={content} written={written} card={card} isNarrow={sharesRow && !isWide} />
      {applied === null ? null : (
        <p
          className="node-state"
          data-testid="node-state"
          data-values={applied.hasValues}
          data-long={isLong}
          title={`State machine of ${name}: ${applied.text}`}
        >
          <span className={sharesRow || isLong ? 'sr-only' : undefined}>State</span>{' '}
          <b className="truncate">{state}</b>
        </p>
      )}
    </>
  );
  const select = () => ui.setState({ selectedNode: process.nodeId, why: null });
  const selectByBody = ({ target, currentTarget }: MouseEvent): void => {
    // Clicks in the card's menus and dialogs also bubble here, through their portals.
    if (target instanceof Element && currentTarget.contains(target) && target.closest('button') === null)
      select();
  };
  return (
    <MenuArea label={`Actions and faults of ${name}`} entries={menu.entries}>
      {/* biome-ignore lint/a11y/useKeyWithClickEvents: the name is a button with the same action. */}
      <article
        className="node-card"
        data-region="node"
        aria-label={`${name}, ${word.toLowerCase()}${term === null ? '' : `, term ${term}`}`}
        data-testid={`node-${process.nodeId}`}
        data-role={appearance}
        data-term={term ?? ''}
        data-state={process.state}
        data-commit={status?.raft.commitIndex ?? ''}
        data-last={status?.raft.lastIndex ?? ''}
        data-selected={selected}
        data-stale={content.isStaleLeader}
        data-superseded={content.isSuperseded}
        data-labeled-steps={isStepping && isWide}
        data-narrow={card.width < RING_CARD_WIDTH_MIN}
        data-quiet={isQuiet}
        data-density={card.density}
        data-roomy={card.isRoomy}
        data-membership={content.membership ?? 'voter'}
        style={{
          width: card.width,
          height: card.height,
          left: Math.round(center.x - card.width / 2),
          top: Math.round(center.y - card.height / 2),
          ['--role' as string]: content.isSuperseded ? 'var(--paused)' : colour,
        }}
        onClick={selectByBody}
      >
        <header className="node-head">
          <CountdownRing nodeId={process.nodeId} appearance={appearance} />
          <button
            type="button"
            className="node-name"
            title={processTitle(process)}
            aria-pressed={selected}
            aria-label={`Inspect ${name}`}
            onClick={select}
          >
            {card.metricCount > 2 ? fittingName(process.nodeId) : briefName(process.nodeId)}
          </button>
          <Term term={termOf(word)} className="node-role">
            {word}
          </Term>
          {lastTerm === null ? null : (
            <Term term="term" isRepeated={appearance !== 'leader'} className="node-term">
              {`${isWide ? 'term ' : 'T'}${count(lastTerm)}`}
            </Term>
          )}
        </header>
        {sharesRow ? <div className="node-body">{body}</div> : body}
        <NodeButtons
          process={process}
          entries={menu.entries}
          diskEntries={menu.diskEntries}
          stepActions={isStepping ? menu.stepActions : null}
          hasLabels={isWide}
        />
        <NodeBadges node={node} content={content} walledPeers={walledPeers} />
      </article>
    </MenuArea>
  );
}

interface BodyProps extends Pick<NodeCardProps, 'node' | 'content' | 'written' | 'card'> {
  isNarrow: boolean;
}

function Body({ node, content, written, card: { density, metricCount }, isNarrow }: BodyProps) {
  const { catchUp, metrics, stepMetrics, stateMetrics } = content;
  const { state, exit } = node.process;
  const { label, needsQuorumToStart } = profileOfMode(useMode());
  const isJoining = needsQuorumToStart && state === 'running' && node.status === null;
  const reason = isJoining ? `${label} needs a quorum to start` : state === 'unreachable' && exit?.reason;
  if (reason) {
    return (
      <p className="node-reason" title={reason}>
        {reason}
      </p>
    );
  }
  if (catchUp !== null && stepMetrics === null) {
    return (
      <div className="node-catch-up">
        <span className="truncate">{catchUp.words}</span>
        <progress aria-label={`Catch-up of ${nodeName(node.process.nodeId)}`} max={1} value={catchUp.share} />
      </div>
    );
  }
  const [commit, lag] = metrics;
  const keyFigure = written && <KeyFigure process={node.process} written={written} />;
  // The key has the first claim on the room, and the lag the second.
  const room = metricCount - (written === null ? 0 : 1);
  const liveMetrics = room < metrics.length ? [lag] : metrics;
  const shown = (stepMetrics ?? stateMetrics ?? liveMetrics).slice(0, room);
  // A long commit index leaves no room for the full label of the vote.
  const isTight = isNarrow || density === 'tiny' || (density !== 'full' && commit.value.length > 3);
  return (
    <dl className="node-figures" title={isDown(node) ? exit?.reason : undefined}>
      {metricCount > 2 ? null : keyFigure}
      {shown.map(({ label, shortLabel = label, value, isBad }) => (
        <div key={label} data-metric={label}>
          <dt>
            <Explained text={isTight ? shortLabel : label} isRepeated={node.status?.raft.role !== 'leader'} />
          </dt>
          <dd data-tone={isBad ? 'bad' : undefined}>{value}</dd>
        </div>
      ))}
      {metricCount > 2 ? keyFigure : null}
    </dl>
  );
}
