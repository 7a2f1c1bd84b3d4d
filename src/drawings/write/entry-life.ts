// Combines what the nodes report about one entry.

import type { EntriesRead, EntryMoment, EntryView } from '../../../engine/protocol/control/entry-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { CLOCK_ERROR_MS_MAX } from '../../analysis/model/clock-error.ts';
import type { NodeLife } from '../../analysis/timeline/entry-timings.ts';

export interface LifeRow {
  nodeId: NodeId;
  /** By the leader. */
  sent?: EntryMoment | undefined;
  received?: EntryMoment | undefined;
  synced?: EntryMoment | undefined;
  /** The time from `received` to `synced` as the node measured it, before any correction for other clocks. */
  fsyncMs?: number | undefined;
  /** See `EntryLife`. */
  isSyncSkipped?: true | undefined;
  /** To the leader. */
  acknowledged?: EntryMoment | undefined;
  applied?: EntryMoment | undefined;
}

export interface EntryHistory {
  /** By node. */
  rows: readonly LifeRow[];
  committed?: EntryMoment | undefined;
  /** Who has it as committed and does not know since when. */
  forgetful: readonly NodeId[];
  /** When it was first sent or received, from which the others are counted. Null when that is not known any more. */
  firstAt: number | null;
  /** It is not committed yet, or not applied by every node. */
  isUnderWay: boolean;
}

export type KnownEntry = EntryHistory & Pick<EntryView, 'words' | 'sizeBytes'>;

export interface EntryAnswer {
  nodeId: NodeId;
  read: EntriesRead;
}

/** Null when none of the nodes that answered has the entry of this index and term. */
export function knownEntry(
  answers: readonly EntryAnswer[],
  { index, term }: { index: number; term: number },
): KnownEntry | null {
  const said = answers.flatMap(({ nodeId, read }) => {
    const entry = read.entries.find((other) => other.index === index && (term === 0 || other.term === term));
    return entry === undefined ? [] : { nodeId, entry, life: entry.life };
  });
  const [first] = said;
  if (first === undefined) return null;
  return { words: first.entry.words, sizeBytes: first.entry.sizeBytes, ...historyOf(said) };
}

/** What several nodes say of one entry. */
export function historyOf(said: readonly NodeLife[]): EntryHistory {
  // The clocks of two processes differ slightly, and recordings merge the times within one millisecond.
  const noLater = (moment: EntryMoment | undefined, next: EntryMoment | undefined) => {
    if (typeof moment !== 'number' || typeof next !== 'number') return moment;
    return Math.min(moment, next);
  };
  const followers = said.flatMap(({ life }) => life.followers);
  const ids = [
    ...new Set([...said, ...followers.map(({ id }) => ({ nodeId: id }))].map(({ nodeId }) => nodeId)),
  ];
  const told = ids
    .sort((left, right) => left - right)
    .map((nodeId): LifeRow => {
      const own = said.find((other) => other.nodeId === nodeId)?.life;
      // After a failover, two leaders tell of it.
      const heard = followers.filter(({ id }) => id === nodeId);
      const acknowledged = firstOf(heard.map((follower) => follower.acknowledged));
      const life = isSecondCopy(own?.received, acknowledged) ? UNTIMED : own;
      const synced = noLater(life?.synced, acknowledged);
      const received = noLater(life?.received, synced);
      const noted = firstOf(heard.map((follower) => follower.sent));
      // The leader records a probe as sent only when it is acknowledged, so its time is unknown.
      const sent = typeof noted === 'number' && noted === acknowledged ? null : noLater(noted, received);
      const fsyncMs = life?.received && life.synced ? life.synced - life.received : undefined;
      const isSyncSkipped = own?.isSyncSkipped;
      return { nodeId, sent, received, synced, fsyncMs, isSyncSkipped, acknowledged, applied: life?.applied };
    });
  const sent = firstOf(told.map((row) => row.sent));
  // A later leader tells of the former one as of a follower.
  const firstSent = firstOf(followers.map((follower) => follower.sent));
  const sender = said.find(({ life }) => life.followers.some((follower) => follower.sent === firstSent));
  const rows = told.map((row) => {
    // A new leader knows that the others have it, and not who sent it.
    if (typeof firstSent !== 'number' && row.sent === null)
      return { ...row, sent: undefined, acknowledged: undefined };
    // Only who sent it had it by then: when it was sent to one that came late may not be told.
    if (row.nodeId !== sender?.nodeId) return row;
    return { ...row, sent: undefined, received: noLater(row.received, sent) };
  });
  const earliest = firstOf(said.map(({ life }) => life.committed));
  // A follower whose clock is behind seems to learn of the commit before the leader.
  const byLeader = sender?.life.committed;
  const committed = byLeader && earliest && byLeader - earliest <= CLOCK_ERROR_MS_MAX ? byLeader : earliest;
  // Who came late knows when, although the others had it long before and have forgotten that.
  const isForgotten = said.some(
    ({ life }) => life.received === null && life.followers.some((follower) => follower.sent === null),
  );
  const firstAt = isForgotten ? null : firstOf(rows.flatMap((row) => [row.sent, row.received]));
  return {
    rows,
    committed,
    firstAt: firstAt ?? null,
    forgetful: said.flatMap(({ nodeId, life }) => (life.committed === null ? nodeId : [])),
    isUnderWay: committed === undefined || said.some(({ life }) => life.applied === undefined),
  };
}

/**
 * Whether `firstAt` is when the entry was proposed. `author`: who led its term; undefined where that is not known. Others have
 * got it later, and hear later of its commit. So has an author that lost it and got it again.
 */
function isFromBeginning({ rows, firstAt, committed }: EntryHistory, author: NodeId | undefined): boolean {
  // It came as committed, from somebody who had it before.
  if (typeof committed === 'number' && firstAt !== null && committed <= firstAt) return false;
  const own = rows.find(({ nodeId }) => nodeId === author);
  return author === undefined || (firstAt !== null && own?.received === firstAt && own.sent === undefined);
}

/** Returns the leader that appended the entry, or null if its times are unknown. */
export function timedLeader(history: EntryHistory, author: NodeId | undefined): NodeId | null {
  const { rows, firstAt, forgetful } = history;
  const first = rows.find(({ sent, received }) => sent === undefined && received === firstAt);
  const wasSent = rows.some(({ sent }) => typeof sent === 'number');
  const id = author ?? (wasSent ? first?.nodeId : undefined);
  return id !== undefined && isFromBeginning(history, id) && !forgetful.includes(id) ? id : null;
}

/** Milliseconds from its proposal to its commit; null unless its author has told. */
export function commitMs(history: EntryHistory, author: NodeId | undefined): number | null {
  const { committed, firstAt, forgetful } = history;
  const isTold = isFromBeginning(history, author) && !forgetful.includes(author ?? 0);
  return isTold && typeof committed === 'number' && firstAt !== null ? committed - firstAt : null;
}

/** What had become of it at a moment, in milliseconds since 1970. */
export function historyAt(history: EntryHistory, at: number): EntryHistory {
  const by = (moment: EntryMoment | undefined) =>
    typeof moment === 'number' && moment > at ? undefined : moment;
  const rows = history.rows.map(
    (row): LifeRow => ({
      ...row,
      sent: by(row.sent),
      received: by(row.received),
      synced: by(row.synced),
      acknowledged: by(row.acknowledged),
      applied: by(row.applied),
    }),
  );
  return { ...history, rows, committed: by(history.committed) };
}

/**
 * A step without a time is only a guess for a node that is none of `keepers`: a new leader supposes that all have what was
 * committed before it, and a node that got the entry later may have forgotten when.
 */
export function withoutGuesses<History extends EntryHistory>(
  history: History,
  keepers: readonly NodeId[],
): History {
  const rows = history.rows.map((row) =>
    keepers.includes(row.nodeId)
      ? row
      : (Object.fromEntries(Object.entries(row).filter(([, moment]) => moment !== null)) as LifeRow),
  );
  return { ...history, rows };
}

/** Longer than a turn of a node. */
const TURN_MS_MAX = 250;
const UNTIMED = { received: null, synced: null, applied: null };

/** It had acknowledged the entry long before it got it: it has lost the first copy, and the times of that. */
function isSecondCopy(received: EntryMoment | undefined, acknowledged: EntryMoment | undefined): boolean {
  return (
    typeof received === 'number' && typeof acknowledged === 'number' && received - acknowledged > TURN_MS_MAX
  );
}

/** Undefined when none of them has happened, null when no time is known. */
function firstOf(moments: readonly (EntryMoment | undefined)[]): EntryMoment | undefined {
  const known = moments.filter((moment) => typeof moment === 'number');
  return known.length > 0 ? Math.min(...known) : moments.find((moment) => moment === null);
}
