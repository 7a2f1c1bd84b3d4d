// Translates times and nodes into pixels of the space-time diagram.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClientOperation } from '../../analysis/model/cluster-view.ts';
import type { TapeMessage } from '../../analysis/timeline/messages.ts';
import type { Outline, OutlineGap, OutlineSpan } from '../../analysis/timeline/outline.ts';

export interface SpaceTimeInput {
  /** In order of time. */
  messages: readonly TapeMessage[];
  /** Who was what, what happened, and when clients could not write. */
  outline: Pick<Outline, 'spans' | 'marks' | 'outages'> & {
    gaps: readonly Pick<OutlineGap, 'from' | 'to'>[];
  };
  operations: readonly ClientOperation[];
  nodes: readonly NodeId[];
  /** `n2`, or the node's name on the tape. */
  nameOf: (nodeId: NodeId) => string;
  /** Milliseconds since 1970, at the left and at the right edge. */
  from: number;
  to: number;
  /** What the times below count from. */
  origin: number;
  /** The time of the newest data. */
  end: number;
  /** Pixels. */
  width: number;
  height: number;
  /** False: distances tell the order and nothing more. */
  isTimed?: boolean;
  /** Width of a text in pixels. */
  measure: (text: string, size: number) => number;
}

/** Left of the lines stand the nodes' names, below them the times. */
export const GUTTER_PX = 46;
export const RIGHT_PX = 10;
export const TOP_PX = 6;
export const AXIS_PX = 17;

export interface Scale {
  xOf(at: number): number;
  yOf(nodeId: NodeId): number;
  /** The distance between two lines. */
  pitch: number;
  /** Where the part of the nodes ends. */
  bottom: number;
}

type Across = Pick<SpaceTimeInput, 'from' | 'to' | 'width'>;

export function xAt(at: number, { from, to, width }: Across): number {
  return GUTTER_PX + ((at - from) / (to - from)) * Math.max(1, width - GUTTER_PX - RIGHT_PX);
}

/** From 0 at the left edge of the lines to 1 at the right one. */
export function shareAt(x: number, width: number): number {
  return Math.min(1, Math.max(0, (x - GUTTER_PX) / Math.max(1, width - GUTTER_PX - RIGHT_PX)));
}

/** `belowPx`: what clients take between the nodes and the axis. */
export function scaleOf(input: SpaceTimeInput, belowPx: number): Scale {
  const { height, nodes } = input;
  const bottom = height - AXIS_PX - belowPx;
  const pitch = (bottom - TOP_PX) / Math.max(1, nodes.length);
  return {
    ...{ pitch, bottom },
    xOf: (at) => xAt(at, input),
    yOf: (nodeId) => TOP_PX + (nodes.indexOf(nodeId) + 0.5) * pitch,
  };
}

/**
 * From 0 to 1, and evenly, as the fractions of multiples of the golden ratio are. What is chosen by its own time stays chosen
 * while the diagram is moved.
 */
export function spread(at: number): number {
  const part = (at * 0.6180339887498949) % 1;
  // Times before 1970 are those of histories that count from 0, east of Greenwich.
  return part < 0 ? part + 1 : part;
}

/** The role that a node had then. */
export function roleAt(spans: readonly OutlineSpan[], nodeId: NodeId, at: number): OutlineSpan['role'] {
  return spans.findLast((span) => span.nodeId === nodeId && span.at <= at)?.role ?? 'starting';
}

export const ROLE_COLOURS: Record<OutlineSpan['role'], string> = {
  leader: 'leader',
  follower: 'follower',
  candidate: 'candidate',
  preCandidate: 'pre-candidate',
  starting: 'paused',
  paused: 'paused',
  dead: 'dead',
  gone: 'dead',
};
