// Groups the operations of a period into the lanes of their clients, and orders and labels these.
import type { LaneAxis, OperationPlace } from './lane-axis.ts';
import type { ArmedLane, LaneOperation } from './lane-model.ts';
import type { Span } from './lane-moments.ts';

const NAME_CHARS_MAX = 16;
const NAME_END_CHARS = 7;

export interface ClientRows {
  client: string;
  /** Operations that overlap, as those of several connections do, have different rows. There is at least one row. */
  rows: [Span, OperationPlace][][];
  activeAt: number;
}

const byName = new Intl.Collator('en', { numeric: true }).compare;

/** Returns a lane for each client that has an operation on the axis or an armed fault. `endAt` ends the period. */
export function clientRows(axis: LaneAxis, armed: readonly ArmedLane[], endAt: number): ClientRows[] {
  const entries = groupBy(axis.operations, ([{ operation }]) => operation.client);
  const armedAt = new Map(armed.map(({ client, at }) => [client, at]));
  return [...new Set([...entries.keys(), ...armedAt.keys()])].map((client) => {
    const own = entries.get(client) ?? [];
    const activeAt = own.reduce(
      (latest, [{ operation }]) => Math.max(latest, lastActivity(operation, endAt)),
      armedAt.get(client) ?? -Infinity,
    );
    return { client, rows: rowsOf(own), activeAt };
  });
}

/** The proof of a violation counts as the latest activity. */
function lastActivity({ from, to, effectAt, isWitness }: LaneOperation, endAt: number): number {
  if (isWitness) return Number.MAX_SAFE_INTEGER;
  return Math.max(from, ...[to ?? from, effectAt ?? from].filter((at) => at <= endAt));
}

function rowsOf(entries: readonly [Span, OperationPlace][]): ClientRows['rows'] {
  const rows: ClientRows['rows'] = [];
  /** The rows whose last bar ends within the period. */
  const unfilled = new Set<ClientRows['rows'][number]>();
  for (const entry of entries) {
    const row = [...unfilled].find((each) => each.every(([, place]) => !overlaps(place, entry[1]))) ?? [];
    if (row.length === 0) rows.push(row);
    row.push(entry);
    if (entry[1].to === undefined) unfilled.delete(row);
    else unfilled.add(row);
  }
  return rows.length === 0 ? [[]] : rows;
}

function overlaps(left: OperationPlace, right: OperationPlace): boolean {
  const others = stretchesOf(right);
  return stretchesOf(left).some(([from, to]) => others.some(([start, end]) => from <= end && start <= to));
}

/** Returns the ranges that a bar and the label of its mark cover. */
function stretchesOf({ from, to = Infinity, effect = 0, labelEnd }: OperationPlace): [number, number][] {
  const bar: [number, number] = [from, to];
  return labelEnd === undefined ? [bar] : [bar, [effect, labelEnd]];
}

/** The most recently active lanes that fit into `rowsMax` rows come first, by name. The others follow by their activity. */
export function inViewOrder(lanes: readonly ClientRows[], rowsMax: number): ClientRows[] {
  const recent = lanes.toSorted((a, b) => b.activeAt - a.activeAt || byName(a.client, b.client));
  let rowCount = 0;
  const inView = recent.filter(({ rows }) => {
    rowCount += rows.length;
    return rowCount <= rowsMax;
  });
  return [...inView.sort((a, b) => byName(a.client, b.client)), ...recent.slice(inView.length)];
}

/** Shortens long names in the middle, and numbers those that become equal. */
export function laneLabels(clients: Iterable<string>): Map<string, string> {
  const labels = new Map<string, string>();
  for (const [label, equal] of groupBy(new Set(clients), withoutMiddle))
    for (const [position, client] of equal.sort(byName).entries())
      labels.set(client, equal.length === 1 ? label : `${label} (${position + 1})`);
  return labels;
}

function withoutMiddle(name: string): string {
  const characters = [...name];
  if (characters.length <= NAME_CHARS_MAX) return name;
  const start = characters.slice(0, NAME_CHARS_MAX - NAME_END_CHARS - 1);
  return [...start, '…', ...characters.slice(-NAME_END_CHARS)].join('');
}

function groupBy<Item>(items: Iterable<Item>, keyOf: (item: Item) => string): Map<string, Item[]> {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item)) ?? [];
    groups.set(keyOf(item), group);
    group.push(item);
  }
  return groups;
}
