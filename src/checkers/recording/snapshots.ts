// Checks the snapshots that each node receives, saves and delivers to the tester (§7).
// The service may reject a snapshot, and a program may renumber or wrap one. A delivery that only looks wrong is
// therefore reported after a later apply or the tester's error has confirmed it.
import { integerIn } from '../../analysis/model/message-body.ts';
import type { AppliedEntry, TapeLine } from '../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { secondsOf } from '../messages/sentences.ts';
import { type Finding, nameOf, type Rule } from './rules.ts';

export interface Place {
  node: string;
  line: number;
  t: number;
}

type Delivery = AppliedEntry & Place;

interface Request {
  from: string;
  index: number;
  bytes: number | undefined;
}

type Receipt = Request & Place;

interface Incarnation {
  crash?: Place;
  receipts: Receipt[];
  /** The latest deliveries of entries and snapshots, in order. */
  deliveries: Delivery[];
  /** A received snapshot that replaced the saved log, if the node has delivered nothing since the receipt. */
  pending?: { receipt: Receipt; answers: number } | undefined;
}

const REMEMBERED_MAX = 1000;
/** A node that answers this many requests over this time has had the chance to deliver a snapshot. */
const PENDING_ANSWERS = 10;
const PENDING_MS = 2000;
const ORDER_ERROR = /server (\d+) apply out of order(?:, expected index (\d+), got)? (\d+)/;
const INDEX_ERROR = /server (\d+) snapshot doesn't match/;

export class SnapshotRules {
  readonly #requests = new Map<string | number, Request>();
  readonly #nodes = new Map<string, Incarnation>();
  /** The highest index that each node has delivered, in any incarnation. */
  readonly #highest = new Map<string, number>();
  /** The latest save of each node, if it had a snapshot. */
  readonly #saved = new Map<string, Place & { bytes: number }>();
  /** The lines of the applies that a finding already explains. */
  readonly #explained = new Set<number>();

  /** `isOutOfOrder`: the line is an apply that violates `applyOutOfOrder`. */
  check({ number, line }: NumberedLine, isOutOfOrder: boolean): Finding | null {
    const { n: node, t, life, outcome, apply } = line;
    if (line.dropped !== undefined) this.#nodes.clear();
    if (outcome?.result === 'failed') return this.#checkError(outcome.message ?? '') ?? this.#checkPending(t);
    if (node === undefined) return null;
    const place = { node, line: number, t };
    if (life === 'wiped') this.#saved.delete(node);
    if (life === 'dead' || life === 'wiped')
      this.#nodes.set(node, { crash: place, receipts: [], deliveries: [] });
    const state = this.#nodes.get(node) ?? { receipts: [], deliveries: [] };
    this.#nodes.set(node, state);
    this.#readCall(state, line, place);
    if (line.saved !== undefined) return this.#checkSave(state, line, place);
    return apply === undefined ? null : this.#checkDelivery(state, { ...apply, ...place }, isOutOfOrder);
  }

  #readCall(state: Incarnation, line: TapeLine, place: Place): void {
    if (line.answer !== undefined && state.pending !== undefined) state.pending.answers += 1;
    if (line.send !== undefined) {
      const index = line.type === 'InstallSnapshot' ? integerIn(line.body, 'lastIncludedIndex') : undefined;
      this.#requests.delete(line.send);
      if (index !== undefined)
        this.#requests.set(line.send, { from: place.node, index, bytes: sizeIn(line) });
      if (this.#requests.size > REMEMBERED_MAX)
        this.#requests.delete(this.#requests.keys().next().value ?? '');
    }
    const request = line.recv === undefined ? undefined : this.#requests.get(line.recv);
    if (request !== undefined) remember(state.receipts, { ...request, ...place });
  }

  #checkSave(state: Incarnation, { saved, first = 0 }: TapeLine, place: Place): Finding | null {
    const { node } = place;
    const receipt = state.receipts.at(-1);
    const highest = this.#highest.get(node) ?? Number.POSITIVE_INFINITY;
    const isUndelivered = receipt !== undefined && receipt.line > (state.deliveries.at(-1)?.line ?? 0);
    if (isUndelivered && first > receipt.index && receipt.index > highest + 1)
      state.pending ??= { receipt, answers: 0 };

    const bytes = saved?.snapshotBytes;
    const before = this.#saved.get(node);
    if (bytes) this.#saved.set(node, { ...place, bytes });
    else this.#saved.delete(node);
    if (bytes !== 0 || before === undefined) return null;
    const details = [`Its previous save, at ${secondsOf(before)}, had a snapshot of ${before.bytes} bytes.`];
    if (state.crash !== undefined && state.crash.line > before.line)
      details.push(`It crashed at ${secondsOf(state.crash)}, and this is its first save since the restart.`);
    const text = `erased its snapshot by saving an empty one at ${secondsOf(place)}`;
    return breach('snapshotErased', place, before, text, details);
  }

  #checkDelivery(state: Incarnation, delivery: Delivery, isOutOfOrder: boolean): Finding | null {
    const { node, index } = delivery;
    const previous = state.deliveries.at(-1);
    const highest = this.#highest.get(node) ?? 0;
    this.#highest.set(node, Math.max(highest, index));
    remember(state.deliveries, delivery);
    state.pending = undefined;
    let found: Finding | null = null;
    if (delivery.isSnapshot) found = isUnrelated(state, delivery, highest) ? differs(state, delivery) : null;
    else if (isOutOfOrder) found = skipped(state, delivery);
    else if (previous?.isSnapshot && previous.index === index - 1) {
      // The node resumes from the snapshot, so the service has installed it.
      const entry = state.deliveries.findLast((other) => other !== delivery && !other.isSnapshot);
      found = goesBack(previous, entry, `It then applied index ${index} again.`);
    }
    if (found !== null && this.#explained.size < REMEMBERED_MAX) this.#explained.add(delivery.line);
    return found;
  }

  #checkError(message: string): Finding | null {
    const [, server, expected, got] = ORDER_ERROR.exec(message) ?? INDEX_ERROR.exec(message) ?? [];
    const state = this.#nodes.get(`S${server}`);
    const rejected = state?.deliveries.at(-1);
    if (state === undefined || rejected === undefined || this.#explained.has(rejected.line)) return null;
    if (got === undefined) return rejected.isSnapshot ? differs(state, rejected) : null;
    if (rejected.isSnapshot || rejected.index !== Number(got)) return null;
    const previous = state.deliveries.at(-2);
    if (!previous?.isSnapshot) return Number(expected) > rejected.index ? null : skipped(state, rejected);
    if (expected !== undefined && Number(expected) !== previous.index + 1) return null;
    const before = state.deliveries.findLast(({ index }) => index === rejected.index - 1);
    return goesBack(previous, before, `The tester installed the snapshot and then rejected index ${got}.`);
  }

  #checkPending(end: number): Finding | null {
    for (const { pending } of this.#nodes.values()) {
      if (pending === undefined || pending.answers < PENDING_ANSWERS || end - pending.receipt.t < PENDING_MS)
        continue;
      const { receipt, answers } = pending;
      return breach(
        'snapshotNotDelivered',
        receipt,
        null,
        `received ${described(receipt)} and never delivered it`,
        [
          arrivalOf(receipt),
          `The node compacted its saved log and answered ${answers} requests, but delivered nothing more.`,
        ],
      );
    }
    return null;
  }
}

function remember<Item>(items: Item[], item: Item): void {
  if (items.push(item) > 2 * REMEMBERED_MAX) items.splice(0, REMEMBERED_MAX);
}

/** Returns the size of the snapshot in a request, unless it is ambiguous or the request is a later chunk. */
export function sizeIn({ fields = {} }: Pick<TapeLine, 'fields'>): number | undefined {
  if (Object.entries(fields).some(([name, value]) => /offset/i.test(name) && value !== 0)) return undefined;
  const sizes = Object.values(fields).flatMap((value) => /^(\d+) bytes$/.exec(String(value))?.[1] ?? []);
  return sizes.length === 1 ? Number(sizes[0]) : undefined;
}

/** Whether a delivered snapshot can be neither one that the node received nor its own. */
function isUnrelated(
  { receipts, crash, deliveries }: Incarnation,
  { index, bytes }: Delivery,
  highest: number,
): boolean {
  // The first delivery may be whatever the node read from its disk.
  if (deliveries.length === 1 && (crash !== undefined || index < 1)) return false;
  if (index < 1 || bytes === 0)
    return receipts.every((receipt) => receipt.index > 1 && Boolean(receipt.bytes));
  if (index <= highest || bytes === undefined || crash !== undefined) return false;
  return receipts.every((receipt) => Math.abs(receipt.index - index) > 1 && (receipt.bytes ?? bytes) < bytes);
}

function differs({ receipts }: Incarnation, delivery: Delivery): Finding | null {
  const { index, bytes } = delivery;
  const sameIndex = receipts.filter((receipt) => receipt.index === index);
  if (sameIndex.some((receipt) => bytes === undefined || (receipt.bytes ?? bytes) === bytes)) return null;
  const receipt = sameIndex.at(-1) ?? receipts.at(-1);
  return receipt === undefined ? null : mismatch(receipt, delivery);
}

function mismatch(receipt: Receipt, delivery: Delivery): Finding {
  const text =
    receipt.index === delivery.index
      ? `received ${described(receipt)} with ${receipt.bytes} bytes and delivered it with ${delivery.bytes} bytes`
      : `received ${described(receipt)} and delivered ${described(delivery)}`;
  return breach('snapshotDiffers', delivery, receipt, text, [arrivalOf(receipt)]);
}

/** Explains a gap before an entry by the received snapshot that ends just before that entry. */
function skipped({ receipts, deliveries }: Incarnation, entry: Delivery): Finding | null {
  const receipt = receipts.find(({ index }) => index === entry.index - 1);
  if (receipt === undefined || deliveries.some((other) => other !== entry && other.index >= receipt.index))
    return null;
  const previous = deliveries.at(-2);
  // A snapshot that was received but not yet delivered is late, not wrong.
  const countAt = (items: readonly { index: number }[]): number =>
    items.filter(({ index }) => index === previous?.index).length;
  const snapshots = deliveries.filter(({ isSnapshot }) => isSnapshot);
  if (previous?.isSnapshot && previous.line > receipt.line && countAt(snapshots) > countAt(receipts))
    return mismatch(receipt, previous);
  const text = `received ${described(receipt)} and had not delivered it when it applied index ${entry.index}`;
  return breach('snapshotNotDelivered', receipt, null, text, [
    arrivalOf(receipt),
    `The tester received index ${entry.index} at ${secondsOf(entry)}.`,
  ]);
}

function goesBack(snapshot: Delivery, before: Delivery | undefined, effect: string): Finding | null {
  if (before === undefined || before.index <= snapshot.index) return null;
  const text = `delivered ${described(snapshot)} after ${before.isSnapshot ? described(before) : `index ${before.index}`}`;
  return breach('snapshotGoesBack', snapshot, before, text, [
    `The tester received them at ${secondsOf(before)} and ${secondsOf(snapshot)}.`,
    effect,
  ]);
}

function described({ index }: { index: number }): string {
  return `a snapshot up to index ${index}`;
}

function arrivalOf(receipt: Receipt): string {
  return `The InstallSnapshot from ${nameOf(receipt.from)} arrived at ${secondsOf(receipt)}.`;
}

function breach(
  rule: Rule,
  { node, index, line, t }: Place & { index?: number },
  before: Place | null,
  text: string,
  details: readonly string[],
): Finding {
  const witnesses = before === null ? [line] : [before.line, line];
  return {
    rule,
    node,
    ...(index !== undefined && { index }),
    at: t,
    count: 1,
    witnesses,
    message: `${nameOf(node)} ${text}`,
    details,
  };
}
