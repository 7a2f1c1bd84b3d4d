// Draws what clients asked for, below the nodes of the space-time diagram: a row for each client, a bar from call to answer.

import type { ClientOperation } from '../../analysis/model/cluster-view.ts';
import { addToGroup } from '../../checkers/linearizability/groups.ts';
import { rectangle, type Shape } from './drawing.ts';
import { LABEL_SIZE } from './message-labels.ts';
import { shortName } from './short-names.ts';
import {
  AXIS_PX,
  GUTTER_PX,
  RIGHT_PX,
  type SpaceTimeInput,
  spread,
  TOP_PX,
  xAt,
} from './space-time-scale.ts';

/** An operation and the middle of its bar. Pixels. */
export interface Bar {
  operation: ClientOperation;
  x1: number;
  y1: number;
  x2: number;
  y2: number;
  shapes: readonly Shape[];
}

export interface PlacedBars {
  bars: readonly Bar[];
  /** Names and words. */
  words: readonly Shape[];
  /** How many operations are left out, here and by who recorded them. */
  omitted: number;
  /** Pixels that the rows take above the axis. */
  height: number;
}

const ROW_PX_MIN = 18;
/** Nodes need the room more. */
const ROW_PX_MAX = { withNodes: 21, alone: 36 };
/** Of the height, beside nodes; more only for witnesses. */
const SHARES = { usual: 0.15, witnesses: 0.6 };
/** So much each node has before there is a second row of clients. */
const NODE_PX_MIN = 11;
/** Without nodes, faults are named above the rows. */
const HEAD_PX = 22;
/** More cannot be told apart. */
const BARS_MAX = 1000;
const COLOURS = { ok: 'good', failed: 'faint', unknown: 'warn' } as const;

export function placeBars(input: SpaceTimeInput): PlacedBars {
  const { from, to, nodes, height, operations } = input;
  const inside = operations.filter((operation) => operation.from <= to && (operation.to ?? to) >= from);
  const hasNodes = nodes.length > 0;
  const room = hasNodes
    ? roomBesideNodes(inside, nodes.length, height - TOP_PX - AXIS_PX)
    : height - HEAD_PX - AXIS_PX;
  const rows = rowsOf(inside, Math.max(1, Math.floor(room / ROW_PX_MIN)));
  const pitch = Math.min(hasNodes ? ROW_PX_MAX.withNodes : ROW_PX_MAX.alone, room / Math.max(1, rows.length));
  const top = !hasNodes ? HEAD_PX : height - AXIS_PX - rows.length * pitch;
  const isShown = chosen(rows.flat());
  const placed = rows.map((row, position) => {
    const y = top + (position + 0.5) * pitch;
    const shown = row.filter(isShown).sort((left, right) => left.from - right.from);
    const bars = shown.map((operation) => barOf(operation, input, y, pitch - 4));
    return { bars, words: [...namesOf(row, y), ...labelsOf(bars, input)] };
  });
  const bars = placed.flatMap((row) => row.bars);
  const untold = inside.reduce((sum, operation) => sum + operation.untold, 0);
  return {
    bars,
    words: placed.flatMap(({ words }) => words),
    omitted: inside.length - bars.length + Math.round(untold),
    height: rows.length * pitch,
  };
}

function roomBesideNodes(operations: readonly ClientOperation[], nodes: number, height: number): number {
  const witnesses = new Set(operations.flatMap(({ client, isWitness }) => (isWitness ? client : [])));
  const usual = Math.max(ROW_PX_MIN, Math.min(height * SHARES.usual, height - nodes * NODE_PX_MIN));
  const wanted = Math.max(usual, witnesses.size * ROW_PX_MIN);
  return Math.min(height * SHARES.witnesses, wanted);
}

/** As many clients as there is room for, those with witnesses first. One that begins after another has ended shares its row. */
function rowsOf(operations: readonly ClientOperation[], rowsMax: number): ClientOperation[][] {
  const byClient = new Map<string, ClientOperation[]>();
  for (const operation of operations) addToGroup(byClient, operation.client, operation);
  const clients = [...byClient.values()].map((own) => ({
    own,
    isWitness: own.some(({ isWitness }) => isWitness),
    from: own.reduce((first, { from }) => Math.min(first, from), Number.POSITIVE_INFINITY),
    to: own.reduce(
      (last, { to }) => Math.max(last, to ?? Number.POSITIVE_INFINITY),
      Number.NEGATIVE_INFINITY,
    ),
  }));
  clients.sort((left, right) => Number(right.isWitness) - Number(left.isWitness) || left.from - right.from);
  const rows: { all: ClientOperation[]; to: number }[] = [];
  for (const { own, from, to } of clients) {
    const free = rows.length < rowsMax ? undefined : rows.find((row) => row.to < from);
    if (free !== undefined) {
      free.all.push(...own);
      free.to = to;
    } else if (rows.length < rowsMax) rows.push({ all: own, to });
  }
  const nameOf = ([first]: readonly ClientOperation[]) => first?.client ?? '';
  return rows
    .map(({ all }) => all)
    .sort((left, right) => nameOf(left).localeCompare(nameOf(right), 'en', { numeric: true }));
}

/** Says of each operation whether it is drawn: all witnesses, and an even choice of the others. */
function chosen(operations: readonly ClientOperation[]): (operation: ClientOperation) => boolean {
  const share = BARS_MAX / operations.length;
  return ({ isWitness, from }) => isWitness || share >= 1 || spread(from) < share;
}

function barOf(operation: ClientOperation, input: SpaceTimeInput, y: number, thickness: number): Bar {
  const { outcome, isWitness, from, to } = operation;
  const right = input.width - RIGHT_PX;
  const x1 = Math.min(right - 3, Math.max(GUTTER_PX, xAt(from, input)));
  const x2 = Math.max(x1 + 3, to === null ? right : Math.min(right, xAt(to, input)));
  const [top, bottom] = [y - thickness / 2, y + thickness / 2];
  // Nobody knows the end of an unknown one: it is open.
  const edge = [x2, top, x1, top, x1, bottom, x2, bottom, ...(outcome === 'unknown' ? [] : [x2, top])];
  const colour = COLOURS[outcome];
  return {
    ...{ operation, x1, y1: y, x2, y2: y },
    shapes: [
      { kind: 'area', points: rectangle(x1, top, x2 - x1, thickness), colour, opacity: 0.22 },
      { kind: 'line', points: edge, colour: isWitness ? 'bad' : colour, width: isWitness ? 2 : 1 },
    ],
  };
}

function namesOf(row: readonly ClientOperation[], y: number): Shape[] {
  const names = new Set(row.map(({ client }) => client));
  return [...names]
    .slice(0, names.size === 1 ? 1 : 0)
    .map((name) => ({ kind: 'text', x: 12, y, text: shortName(name), colour: 'dim', size: 11 }));
}

/** The words of the witnesses, and of others where there is room. */
function labelsOf(bars: readonly Bar[], { measure, width }: SpaceTimeInput): Shape[] {
  const taken: { left: number; right: number }[] = [];
  const labels: Shape[] = [];
  const place = (among: readonly Bar[]) => {
    for (const [position, { operation, x1, x2, y1 }] of among.entries()) {
      // Beside a bar that is too short for any word.
      const x = x2 - x1 < 20 ? x2 + 3 : x1 + 5;
      const right = x + measure(operation.words, LABEL_SIZE) + 5;
      const end = among[position + 1]?.x1 ?? width - RIGHT_PX;
      if (right > end || taken.some((other) => x < other.right && other.left < right)) continue;
      taken.push({ left: x, right });
      labels.push({ kind: 'text', x, y: y1, text: operation.words, colour: 'text', size: LABEL_SIZE });
    }
  };
  place(bars.filter(({ operation }) => operation.isWitness));
  place(bars);
  return labels;
}
