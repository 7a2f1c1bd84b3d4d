// Lays out the drawing of a write: one lane for the client and one per node, on the election's causal axis.
import { isSyncSkipped, type WriteLane, type WriteProgress } from '../write/write-progress.ts';
import { CLIENT, isSlowFsync, type Stage } from '../write/write-stages.ts';
import { type Constraint, causalAxis } from './causal-axis.ts';
import type { Shape } from './drawing.ts';
import type { LaneFrame, PlacedCaption } from './election-diagram.ts';
import { arrowLabels, arrowOf, type LaneArrow, type LaneScale } from './lane-arrows.ts';

export interface WriteLabels {
  /** Returns the texts for a stage, the longest first. */
  stage(stage: Stage): readonly string[];
  role(lane: WriteLane): string;
  /** Returns the note at the end of a node's lane, or an empty string. */
  lane(lane: WriteLane): string;
  /** The note at the end of the client's lane. */
  client: string;
  commit: string;
}

interface WriteDiagram {
  shapes: readonly Shape[];
  arrows: readonly (LaneArrow & { stage: Stage })[];
  captions: readonly PlacedCaption[];
}

/** The least widths of stages and the expected width of a write, as multiples of the width of one arrow. */
const WIDTHS: Partial<Record<Stage['kind'], number>> = { session: 2.4, fsync: 2.2, apply: 1.4 };
const RESERVED = 9;
/** The room for the notes after the lanes, in font sizes. */
const NOTE_EM = 11.5;

export function drawWrite(progress: WriteProgress, labels: WriteLabels, frame: LaneFrame): WriteDiagram {
  const { stages, commit, isGrowing } = progress;
  const { fontSize, height, measure } = frame;
  const scale = scaleOf(progress, labels, frame);
  const top = 1.3 * fontSize;
  const bars = stages.flatMap((stage) =>
    stage.from === stage.to ? barOf(stage, progress, labels, scale) : [],
  );
  const arrows = stages.flatMap((stage) =>
    stage.from === stage.to ? [] : messageOf(stage, progress, labels, scale),
  );
  const lanes = laneShapes(progress, labels, frame, scale);
  lanes.push({
    kind: 'text',
    x: fontSize,
    y: top / 2,
    text: 'Not to scale',
    colour: 'dim',
    size: 0.85 * fontSize,
  });
  const captions: PlacedCaption[] = [];
  if (isGrowing)
    lanes.push({ kind: 'line', points: [scale.end, top, scale.end, height], colour: 'faint', width: 1 });
  if (commit !== null) {
    const [x, width] = [scale.xOf(commit.at), measure(labels.commit, fontSize) + 2 * fontSize];
    const box = { left: x - width / 2, top: 0, width, height: top };
    lanes.push({ kind: 'line', points: [x, top, x, height], colour: 'good', width: 1.5, dash: [4, 3] });
    captions.push({ label: labels.commit, value: '', at: commit.at, box });
  }
  // Each text appears once, and only if it fits between the bars of two lanes.
  const commitLine = captions.map(({ at }) => ({ x1: scale.xOf(at), y1: 0, x2: scale.xOf(at), y2: height }));
  const labelled = scale.pitch < 2.2 * scale.labelSize ? [] : arrows;
  const texts = arrowLabels(labelled, [...lanes, ...bars], scale, commitLine).filter(
    ({ text }, position, all) => all.findIndex((other) => other.text === text) === position,
  );
  // An arrow that passed behind a bar would seem to start there. Texts are painted last.
  const shapes = [...lanes, ...bars, ...arrows.flatMap((arrow) => arrow.shapes), ...texts];
  return {
    shapes: shapes.sort((a, b) => Number(a.kind === 'text') - Number(b.kind === 'text')),
    arrows,
    captions,
  };
}

function scaleOf(progress: WriteProgress, labels: WriteLabels, frame: LaneFrame): LaneScale {
  const { stages, commit, lanes, write, isGrowing } = progress;
  const { width, height, fontSize, measure } = frame;
  const ids = [...(write === null ? [] : [CLIENT]), ...lanes.map(({ nodeId }) => nodeId)];
  // Without a client, the first lane has bars, which must stay below the caption.
  const top = (write === null ? 3.6 : 1.9) * fontSize;
  const pitch = Math.min(5 * fontSize, Math.max(1, height - top - fontSize) / Math.max(1, ids.length - 1));
  const constraints = stages.flatMap(({ kind, startAt, endAt }): Constraint[] => [
    { at: startAt, gap: 0, after: startAt },
    { at: endAt ?? Number.MAX_VALUE, gap: WIDTHS[kind] ?? 1, after: startAt },
  ]);
  for (const stage of stages)
    if (stage.endAt !== null && isSlowFsync(stage, stages)) constraints.push({ at: stage.endAt, gap: 1 });
  // A late acknowledgement keeps its distance from the reply, or it would look like the reply's cause.
  for (const { kind, endAt } of stages)
    if (kind === 'ack' && commit && endAt && endAt > commit.at)
      constraints.push({ at: endAt, gap: 2.2, after: commit.at });
  if (commit !== null) constraints.push({ at: commit.at, gap: 0.1 });
  const labelSize = Math.min(fontSize, 0.76 * pitch);
  const roleWidths = lanes.map((lane) => measure(labels.role(lane), labelSize) + fontSize / 2);
  const left = roleLeft(lanes, frame) + Math.max(4.4 * fontSize, ...roleWidths);
  return {
    ...causalAxis(
      constraints,
      isGrowing || commit === null ? RESERVED : null,
      left,
      width - NOTE_EM * labelSize,
    ),
    yOf: (id) => top + ids.indexOf(id) * pitch,
    pitch,
    barHeight: Math.max(1.22 * labelSize, Math.min(1.5 * fontSize, pitch / 2)),
    labelSize,
    width,
    measure,
  };
}

function roleLeft(lanes: readonly WriteLane[], { fontSize, measure, nameOf }: LaneFrame): number {
  return 1.6 * fontSize + Math.max(0, ...lanes.map(({ nodeId }) => measure(nameOf(nodeId), fontSize)));
}

function laneShapes(
  { lanes, write }: WriteProgress,
  labels: WriteLabels,
  frame: LaneFrame,
  scale: LaneScale,
): Shape[] {
  const { xOf, yOf, end, labelSize: size } = scale;
  const left = xOf(0);
  const row = (y: number, name: string, note: string, colour: string): Shape[] => [
    { kind: 'line', points: [left, y, end, y], colour: 'line-strong', width: 1 },
    { kind: 'text', x: frame.fontSize, y, text: name, colour: 'text', size, isBold: true },
    { kind: 'text', x: end + size / 2, y, text: note, colour, size, isBold: colour === 'text' },
  ];
  const nodes = lanes.flatMap((lane): Shape[] => {
    const y = yOf(lane.nodeId);
    return [
      ...row(y, frame.nameOf(lane.nodeId), labels.lane(lane), lane.fault === null ? 'dim' : 'bad'),
      {
        kind: 'text',
        x: roleLeft(lanes, frame),
        y,
        text: labels.role(lane),
        colour: lane.role === 'leader' ? 'leader' : 'follower',
        size,
      },
    ];
  });
  if (write === null) return nodes;
  return [...row(yOf(CLIENT), 'Client', labels.client, write.outcome === null ? 'dim' : 'text'), ...nodes];
}

function barOf(stage: Stage, progress: WriteProgress, labels: WriteLabels, scale: LaneScale): Shape[] {
  const { entry, commit, stages } = progress;
  const { xOf, yOf, labelSize: size } = scale;
  const { kind, from, startAt, endAt } = stage;
  const [left, right, y] = [xOf(startAt), xOf(endAt ?? Infinity), yOf(from)];
  const colour = from === CLIENT ? 'dim' : from === entry?.leaderId ? 'leader' : 'follower';
  const isFaulty = isSlowFsync(stage, stages) || (kind === 'fsync' && isSyncSkipped(progress, from));
  const isFaint = endAt === null || (kind === 'fsync' && !isFaulty && commit?.disks.includes(from) === false);
  const background = isFaulty ? 'warn' : isFaint ? 'line' : colour;
  // A node can apply an entry during its own fsync, and then covers a part of that bar.
  const apply = stages.find((each) => kind === 'fsync' && each.kind === 'apply' && each.from === from);
  const room = Math.min(right, xOf(apply?.startAt ?? Infinity)) - left;
  const text = labels.stage(stage).find((each) => scale.measure(each, size) + 0.7 * size <= room) ?? '';
  return [
    { kind: 'line', points: [left, y, right, y], colour: background, width: scale.barHeight },
    {
      kind: 'text',
      x: left + 0.3 * size,
      y,
      text,
      size,
      background,
      colour: isFaint ? 'text' : 'surface',
      isBold: !isFaint,
    },
  ];
}

function messageOf(
  stage: Stage,
  progress: WriteProgress,
  labels: WriteLabels,
  scale: LaneScale,
): WriteDiagram['arrows'] {
  const { kind, from, to, startAt, endAt } = stage;
  const follower = progress.lanes.find(
    ({ nodeId }) => nodeId === (kind === 'send' ? to : kind === 'ack' && from),
  );
  const isLost = endAt === null && (follower?.fault === 'down' || follower?.fault === 'partitioned');
  // Once the write is decided, a message without an arrival may have been lost to a fault that has ended since.
  if (endAt === null && !isLost && kind !== 'request' && progress.state !== 'waiting') return [];
  const isFaint = follower !== undefined && progress.commit?.disks.includes(follower.nodeId) === false;
  const colour = isLost || kind === 'rejection' ? 'bad' : isFaint ? 'dim' : 'text';
  const unfinished = kind === 'request' ? 'unknown' : 'inFlight';
  const delivery = isLost ? 'lost' : endAt === null ? unfinished : 'delivered';
  const label = isLost ? 'not delivered' : (labels.stage(stage)[0] ?? '');
  const endsOnLine =
    kind !== 'ack' ||
    !progress.stages.some((bar) => bar.from === to && bar.to === to && overlaps(bar, endAt));
  const arrow = arrowOf(
    {
      from,
      to,
      startAt,
      endAt: endAt ?? startAt,
      delivery,
      colour,
      label,
      isFaint,
      startsOnLine: kind !== 'send',
      endsOnLine,
    },
    scale,
  );
  return [{ ...arrow, stage }];
}

function overlaps({ startAt, endAt }: Stage, at: number | null): boolean {
  return at !== null && startAt <= at && at <= (endAt ?? Infinity);
}
