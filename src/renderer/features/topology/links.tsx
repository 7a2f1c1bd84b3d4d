// The links between the nodes. Each has one label, which shrinks to a dot if it would cover anything. One that gives a
// delay or a loss moves beside its link instead.
import { ArrowRight, Scissors } from 'lucide-react';
import { memo, useState } from 'react';
import { durationsOf } from '../../../../engine/protocol/control/durations.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { usePanel } from '../../hooks/panel-context.tsx';
import { useIsFirstScreen } from '../../hooks/use-first-screen.ts';
import { type LinkCondition, type LinkState, linkCondition } from '../../model/cluster/links.ts';
import {
  type Box,
  type PlacedLink,
  type Point,
  placeLabel,
  placeLabelBeside,
  pointAt,
  type TopologyLayout,
} from '../../model/cluster/topology-layout.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { LinkDetails } from './link-details.tsx';
import { type LinkSummary, summarizeLink } from './link-summary.ts';
import { signSize } from './sign.ts';

const PRIORITY: readonly LinkSummary['kind'][] = ['fault', 'entries', 'heartbeat', 'idle'];
const ICON_WIDTH = 14;
/** With more slow or lossy links, all have their shortest labels. */
const LONG_FAULT_LABELS_MAX = 3;
const DOT = { width: 24, height: 24 };
/** With more nodes, the lines between followers would hide those of the leader. */
const NODES_WITH_ALL_LINES_MAX = 3;

interface DrawnLink {
  id: string;
  link: LinkState;
  place: PlacedLink;
  summary: LinkSummary;
}

interface PlacedLabel extends Box {
  /** Null draws a dot. */
  text: string | null;
  /** The point of the link to which a label beside it is joined. */
  anchor?: Point;
}

export function Links({
  view,
  states,
  layout,
  reserved,
}: {
  view: ClusterView;
  states: readonly LinkState[];
  layout: TopologyLayout;
  /** Areas that no label may cover. */
  reserved: readonly Box[];
}) {
  const panel = usePanel();
  // Rates are meaningless in step mode, which shows each message.
  const activity = view.step === undefined ? panel.activity.getState() : {};
  const isFirstScreen = useIsFirstScreen();
  const [selected, select] = useState<string | null>(null);
  const leaders = view.nodes.flatMap(({ process, status }) =>
    status?.raft.role === 'leader' ? process.nodeId : [],
  );
  const { roundTripMs } = durationsOf(view.nodes[0]?.process);
  const drawn = states.flatMap((link): DrawnLink[] => {
    const place = layout.links.find(({ a, b }) => a === link.a && b === link.b);
    if (place === undefined) return [];
    const summary = summarizeLink(link, leaders, activity, roundTripMs);
    return [{ id: `${link.a}-${link.b}`, link, place, summary }];
  });
  const labels = placeLabels(drawn, layout, reserved);
  const active = view.nodes.flatMap(({ process, status }) =>
    status === null || status.raft.role === 'follower' ? [] : process.nodeId,
  );
  const isQuiet = ({ id, link }: DrawnLink) =>
    view.nodes.length > NODES_WITH_ALL_LINES_MAX &&
    active.length > 0 &&
    id !== selected &&
    linkCondition(link) === 'whole' &&
    !active.includes(link.a) &&
    !active.includes(link.b);
  const inspected = drawn.find(({ id }) => id === selected)?.link;
  return (
    <>
      {drawn.map((each) =>
        each.place.crossesWall ? null : (
          <Line
            key={each.id}
            {...each}
            isSelected={each.id === selected}
            isQuiet={isQuiet(each)}
            label={labels.get(each.id)}
            onSelect={select}
          />
        ),
      )}
      {drawn.map(({ id, link, place, summary }) => {
        if (isFirstScreen && (summary.kind !== 'fault' || summary.isMeasured)) return null;
        const { start, end } = place.path;
        const angle = Math.atan2(end.y - start.y, end.x - start.x) + (summary.from === link.b ? Math.PI : 0);
        const { x, y, text } = labels.get(id) ?? { ...pointAt(place.path, 0.5), text: null };
        return (
          <Label
            key={id}
            id={id}
            name={`Link ${nodeName(link.a)}–${nodeName(link.b)}: ${summary.texts[0]}`}
            text={text}
            kind={summary.kind}
            condition={linkCondition(link)}
            isHidden={place.crossesWall}
            isOnMainSide={place.isOnMainSide}
            angle={summary.from === null ? null : angle}
            x={Math.round(x)}
            y={Math.round(y)}
            onSelect={select}
          />
        );
      })}
      {inspected === undefined ? null : <LinkDetails link={inspected} onClose={() => select(null)} />}
    </>
  );
}

function placeLabels(
  links: readonly DrawnLink[],
  layout: TopologyLayout,
  reserved: readonly Box[],
): Map<string, PlacedLabel> {
  const labels = new Map<string, PlacedLabel>();
  const rank = ({ summary }: DrawnLink) => PRIORITY.indexOf(summary.kind);
  const visible = links.filter(({ place }) => !place.crossesWall);
  const isFaulty = ({ link }: DrawnLink): boolean => linkCondition(link) === 'faulty';
  const isCrowded = visible.filter(isFaulty).length > LONG_FAULT_LABELS_MAX;
  for (const each of visible.sort((left, right) => rank(left) - rank(right))) {
    const { id, place, summary } = each;
    const shortest = isFaulty(each) ? (summary.texts.at(-1) ?? null) : null;
    const texts = summary.kind === 'idle' || (isCrowded && isFaulty(each)) ? [] : summary.texts;
    const sizeOf = (text: string | null) =>
      text === null ? DOT : { width: signSize(text).width + (isFaulty(each) ? 0 : ICON_WIDTH), height: 24 };
    const taken = [...reserved, ...labels.values()];
    const [placed] = [...texts, shortest].flatMap((text) => {
      const box = placeLabel(layout, place.path, sizeOf(text), taken);
      return box === null ? [] : { ...box, text };
    });
    if (placed !== undefined) labels.set(id, placed);
    else if (shortest !== null) {
      const [anchor, size] = [pointAt(place.path, 0.5), sizeOf(shortest)];
      const box = placeLabelBeside(layout, place.path, size, taken) ?? { ...anchor, ...size };
      labels.set(id, { ...box, text: shortest, anchor });
    }
  }
  return labels;
}

interface LineProps extends DrawnLink {
  isSelected: boolean;
  /** The line appears only under the pointer. */
  isQuiet: boolean;
  label: PlacedLabel | undefined;
  onSelect: (id: string) => void;
}

function Line({ id, link, place, summary, isSelected, isQuiet, label, onSelect }: LineProps) {
  const { start, bend, end } = place.path;
  const points = [start, ...(bend === undefined ? [] : [bend]), end].map(({ x, y }) => `${x},${y}`).join(' ');
  const { stroke, width, dash } = strokeOf(link, summary);
  return (
    <svg
      className={isQuiet ? 'topology-layer link opacity-0 hover:opacity-100' : 'topology-layer link'}
      width="100%"
      height="100%"
      aria-hidden="true"
      data-selected={isSelected}
    >
      {/* biome-ignore lint/a11y/noStaticElementInteractions: this widens the pointer target; the label is the button. */}
      <polyline className="link-target" points={points} fill="none" onClick={() => onSelect(id)} />
      <polyline points={points} fill="none" stroke={stroke} strokeWidth={width} strokeDasharray={dash} />
      {label?.anchor && (
        <line x1={label.anchor.x} y1={label.anchor.y} x2={label.x} y2={label.y} stroke={stroke} />
      )}
    </svg>
  );
}

function strokeOf(link: LinkState, { kind }: LinkSummary): { stroke: string; width: number; dash?: string } {
  const condition = linkCondition(link);
  if (condition === 'faulty') return { stroke: 'var(--warn)', width: 1.5, dash: '8 4' };
  if (condition !== 'whole') return { stroke: 'var(--bad)', width: 1.5, dash: '5 6' };
  if (!link.runs.a || !link.runs.b || !link.connected)
    return { stroke: 'var(--line-strong)', width: 1.25, dash: '2 6' };
  if (kind === 'idle') return { stroke: 'color-mix(in srgb, var(--line-strong) 70%, transparent)', width: 1 };
  return { stroke: 'var(--dim)', width: kind === 'entries' ? 1.75 : 1 };
}

interface LabelProps {
  id: string;
  name: string;
  /** Null draws a dot. */
  text: string | null;
  kind: LinkSummary['kind'];
  condition: LinkCondition;
  /** The label appears only when it has the keyboard focus. */
  isHidden: boolean;
  isOnMainSide: boolean;
  /** The direction of the messages, in radians. */
  angle: number | null;
  x: number;
  y: number;
  onSelect: (id: string) => void;
}

const Label = memo(function Label({
  id,
  name,
  text,
  kind,
  condition,
  isHidden,
  isOnMainSide,
  angle,
  x,
  y,
  onSelect,
}: LabelProps) {
  return (
    <button
      type="button"
      className="link-label"
      aria-label={name}
      title={name}
      data-testid={`link-${id}`}
      data-kind={kind}
      data-condition={condition}
      data-hidden={isHidden}
      data-main={isOnMainSide}
      style={{ left: x, top: y }}
      onClick={() => onSelect(id)}
      onContextMenu={() => onSelect(id)}
    >
      {text !== null && (condition === 'cut' || condition === 'halfCut') ? <Scissors size={11} /> : null}
      {text}
      {text === null || angle === null ? null : (
        <ArrowRight size={11} strokeWidth={2.5} style={{ rotate: `${angle}rad` }} />
      )}
    </button>
  );
});
