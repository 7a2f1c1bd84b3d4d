// How clients' writes get into the log. A leader appends them; a follower passes them on to its leader and is told where
// they stand. A follower has one such message under way at a time, so that its writes stay in order. [L11]
import type { Core } from './core.ts';
import { entryBytes } from './log.ts';
import { isSkippingIndexes } from './lost-indexes.ts';
import { appendAsLeader } from './replication.ts';
import type { Entry, Propose } from './types.ts';

export type ProposeRefusal = 'notLeader' | 'transferring' | 'skippingIndexes' | 'tooMuchUncommitted';
export type ProposeResult =
  | { accepted: true; firstIndex: number; term: number }
  | { accepted: false; why: ProposeRefusal };

/** Leader: why the entries cannot be appended now; null when they can. */
export function refusalOf(core: Core, entries: readonly Entry[]): ProposeRefusal | null {
  if (core.role !== 'leader') return 'notLeader';
  if (core.transfer.target !== 0) return 'transferring';
  if (isSkippingIndexes(core)) return 'skippingIndexes';
  let bytes = 0;
  for (const entry of entries) bytes += entryBytes(entry);
  // When nothing is uncommitted, any size is taken: a proposal above the limit could never be made otherwise. [L7]
  const isTooMuch =
    core.leader.uncommittedBytes > 0 &&
    core.leader.uncommittedBytes + bytes > core.options.uncommittedBytesMax;
  return isTooMuch ? 'tooMuchUncommitted' : null;
}

/**
 * A request id is `life * REQUEST_IDS_PER_LIFE + count`. `life` is drawn when a node has started, so that the leader can
 * tell a restarted follower's first message from a late one of before.
 */
const REQUEST_IDS_PER_LIFE = 2 ** 24;

/** Follower: sends the entries to the leader. False if forwarding is off, no leader is known or this node was removed. */
export function passOn(core: Core, entries: readonly Entry[]): boolean {
  if (!core.options.extensions.forwarding || !core.hasLeader || core.role !== 'follower') return false;
  if (core.forwarding.proposalId === 0) {
    core.forwarding.proposalId =
      Math.floor(core.options.random() * REQUEST_IDS_PER_LIFE) * REQUEST_IDS_PER_LIFE;
  }
  core.forwarding.proposalId += 1;
  ask(core, core.forwarding.proposalId, entries);
  // An answer that is still here is to an earlier message, which the host has given up.
  core.outbox.proposed = null;
  return true;
}

function ask(core: Core, requestId: number, entries: readonly Entry[]): void {
  core.forwarding.pending = { requestId, askedAtTick: core.tickCount };
  core.send({ type: 'Propose', to: core.leaderId, requestId, entries });
}

/**
 * Follower: asks again when no answer has come, for the message or its answer may be lost. It asks without the entries,
 * which may be large: a leader that has not got them by now answers that it did not take them, and never will.
 */
export function tickPassedOn(core: Core): void {
  const { leaderId } = core;
  const { pending } = core.forwarding;
  if (pending === null || leaderId === 0) return;
  if (core.tickCount - pending.askedAtTick < core.options.electionTimeoutTicks[0]) return;
  ask(core, pending.requestId, []);
}

export function handlePropose(core: Core, { from, requestId, entries }: Propose): void {
  const progress = core.leader.progress.get(from);
  // This node does not lead. The sender will hear who does.
  if (progress === undefined) return;
  const life = Math.floor(requestId / REQUEST_IDS_PER_LIFE);
  const last = progress.proposals.get(life);
  if (last !== undefined && requestId < last.requestId) return;
  // Each message counts once, refused or not: the follower passes on what was refused again with a new id.
  const isNews = last?.requestId !== requestId;
  // A leader whose disk takes nothing is about to hand over: the next one shall take the entries.
  const isTaken = isNews && entries.length > 0 && core.disk.isWritable && refusalOf(core, entries) === null;
  const place = isNews ? { requestId, firstIndex: isTaken ? core.log.lastIndex + 1 : 0 } : last;
  progress.proposals.set(life, place);
  if (isTaken) {
    progress.placed = place;
    // Its clients are waiting for these entries. [L13]
    progress.isDeferred = false;
    progress.proposedIndex = core.log.lastIndex + entries.length;
    appendAsLeader(core, entries);
  } else {
    core.send({ type: 'ProposeResponse', to: from, ...place });
  }
}
