// Runs the core: once for everything that one turn of the event loop has brought, and carries out each Ready in the order
// that raft/ready.ts gives.

import type { Clock } from '../../platform/clock.ts';
import type { PeerTransport } from '../../platform/peers.ts';
import { withReasonText } from '../../protocol/control/reason-text.ts';
import type { Raft } from '../../raft/raft.ts';
import type { Ready, SoftState } from '../../raft/ready.ts';
import type { Entry, Message, RaftEvent } from '../../raft/types.ts';
import type { MemberRequests } from '../../server/json-lines/member-requests.ts';
import type { JsonRequests } from '../../server/json-lines/requests.ts';
import type { Watches } from '../../server/json-lines/watches.ts';
import type { RespServer } from '../../server/redis/server.ts';
import type { ClientCounters } from '../../server/requests/client-counters.ts';
import type { ClientPort } from '../../server/requests/client-port.ts';
import type { ClusterTime } from '../../server/requests/cluster-time.ts';
import type { RequestQueue } from '../../server/requests/request-queue.ts';
import type { LogStore } from '../../storage/types.ts';
import type { EntryTimes } from './entry-times.ts';
import type { EventRecorder } from './event-recorder.ts';
import type { HistoryCheck } from './history-check.ts';
import type { NodeMembers } from './node-members.ts';
import type { NodeSnapshots } from './node-snapshots.ts';
import { Pacer } from './pacer.ts';
import { PendingWrites } from './pending-writes.ts';
import type { RecoveryTracker } from './recovery-tracker.ts';
import type { Ticker } from './ticker.ts';

/** What the loop needs of the parts of a replica. */
export interface HostLoopParts {
  clock: Clock;
  raft: Raft;
  store: LogStore;
  ticker: Pick<Ticker, 'catchUp' | 'plan'>;
  queue: Pick<
    RequestQueue,
    'submit' | 'proposed' | 'apply' | 'confirmReads' | 'turnEnds' | 'hasPendingWrites'
  >;
  json: Pick<JsonRequests, 'goOn'> & { watches: Pick<Watches, 'applied'> };
  resp: Pick<RespServer, 'turnEnds'>;
  clients: Pick<ClientPort, 'expectFlush' | 'flush' | 'isAccepting'>;
  time: Pick<ClusterTime, 'turnBegins' | 'tell' | 'heard' | 'admit'>;
  history: Pick<HistoryCheck, 'tell' | 'heard' | 'compare'>;
  entryTimes: Pick<EntryTimes, 'note' | 'noteReplication' | 'noteSynced' | 'happened'>;
  events: Pick<EventRecorder, 'record' | 'recordSent' | 'recordReceived' | 'flush'>;
  members: Pick<NodeMembers, 'follow'> & {
    requests: Pick<MemberRequests, 'handleEvents' | 'leadershipLost'>;
  };
  snapshots: Pick<NodeSnapshots, 'carryOut' | 'answered'>;
  recovery?: Pick<RecoveryTracker, 'beforeStep' | 'afterStep' | 'afterApply'>;
  counters: Pick<ClientCounters, 'leaderChangesTotal'>;
}

/** How much one turn does at most. What is left out has its default. */
export interface TurnLimits {
  turnMsMax?: number;
  appliedAtOnceMax?: number;
  /** Of watches: see server/json-lines/watches.ts. */
  looksMax?: number;
}

/** The optional hook of the loop. Every message and every result leaves a node through a Ready. */
export interface LoopHook {
  /** Takes over a Ready, which it passes to `execute` unless it stops the node. */
  handle(ready: Ready, execute: (ready: Ready) => void): void;
  /** This leader has appended the entries of a follower's `Propose`. */
  appendedForwarded?(from: number, firstIndex: number, lastIndex: number): void;
}

/** After so long, the rest is left for the next turn, so that heartbeats and other clients are heard in between. */
const TURN_MS_MAX = 25;
/** Committed entries in one Ready. */
const APPLIED_AT_ONCE_MAX = 64;

export class HostLoop {
  hook: LoopHook | null = null;
  readonly #parts: HostLoopParts;
  #peers: Pick<PeerTransport, 'sendNow'> | null = null;
  #diverted: ((messages: readonly Message[]) => void) | null = null;
  readonly #pacer: Pacer;
  readonly #turnMsMax: number;
  readonly #appliedAtOnceMax: number;
  readonly #writes: PendingWrites;
  #turnScheduled = false;
  #stopped = false;
  readonly #turn = (): void => this.#runTurn();

  constructor(parts: HostLoopParts, limits: TurnLimits = {}) {
    this.#parts = parts;
    this.#pacer = new Pacer(parts.clock, parts.raft, () => this.wake());
    this.#writes = new PendingWrites(
      parts,
      (messages) => this.send(messages),
      () => this.#advanced(),
    );
    this.#turnMsMax = limits.turnMsMax ?? TURN_MS_MAX;
    this.#appliedAtOnceMax = limits.appliedAtOnceMax ?? APPLIED_AT_ONCE_MAX;
  }

  /** The core or a client has something to do: runs one turn for all of it, when everything readable has been read. */
  wake(): void {
    if (this.#turnScheduled || this.#stopped || this.#peers === null) return;
    this.#turnScheduled = true;
    this.#parts.clock.nextTurn(this.#turn);
  }

  /** The ports are open. Whatever has come before is dealt with now. */
  start(peers: Pick<PeerTransport, 'sendNow'>): void {
    this.#peers = peers;
    this.wake();
  }

  stop(): void {
    this.#stopped = true;
    this.#writes.stop();
  }

  /** Whether an iteration is scheduled. It ends by delivering the recorded events. */
  get isTurnDue(): boolean {
    return this.#turnScheduled && !this.#stopped;
  }

  /** A turn is due, or a batch is not durable yet. */
  get isBusy(): boolean {
    return this.#turnScheduled || !this.#writes.isEmpty;
  }

  /** Outgoing messages go to `take` instead of the peers; null ends that. */
  divert(take: ((messages: readonly Message[]) => void) | null): void {
    this.#diverted = take;
    this.#parts.raft.stopPacing();
  }

  send(messages: readonly Message[]): void {
    const { clock, time, history, events } = this.#parts;
    const sentAt = clock.now();
    time.tell(messages);
    history.tell(messages);
    // Before this node writes its own log: followers need longer, because the network adds to their disk time.
    if (this.#diverted === null) this.#peers?.sendNow(messages);
    else if (!this.#stopped) this.#diverted(messages);
    events.recordSent(messages, sentAt);
  }

  /** Hands messages of other nodes to the core, which answers them in the next turn. */
  readonly receive = (messages: readonly Message[]): void => {
    if (this.#stopped) return;
    const { raft, ticker, time, history, events, snapshots } = this.#parts;
    ticker.catchUp();
    events.recordReceived(messages);
    for (const message of messages) {
      time.heard(message);
      if (message.type === 'Propose') message.entries = time.admit(message.entries);
      this.#parts.recovery?.beforeStep(message);
      const { lastIndex } = raft.log;
      raft.step(message);
      if (message.type === 'Propose' && raft.log.lastIndex > lastIndex)
        this.hook?.appendedForwarded?.(message.from, lastIndex + 1, raft.log.lastIndex);
      this.#parts.recovery?.afterStep(message);
      if (message.type === 'Heartbeat') history.heard(message);
      if (message.type === 'InstallSnapshotResponse') snapshots.answered(message);
    }
    this.wake();
  };

  #runTurn(): void {
    // This comes first, because this turn also handles whatever the ticks cause.
    this.#parts.ticker.catchUp();
    this.#turnScheduled = false;
    if (this.#stopped) return;
    const { clock, raft, queue, json, resp, clients, time, entryTimes } = this.#parts;
    const startedAt = clock.now();
    if (clients.isAccepting(startedAt)) {
      this.wake();
      return;
    }
    clients.expectFlush();
    entryTimes.note();
    time.turnBegins();
    json.goOn();
    queue.submit();
    if (this.#diverted === null) this.#pacer.pace(startedAt);
    while (raft.hasReady() && !this.#stopped) {
      const ready = raft.ready(this.#appliedAtOnceMax);
      if (this.hook === null) this.#carryOut(ready);
      else this.hook.handle(ready, (given) => this.#carryOut(given));
      if (clock.now() - startedAt < this.#turnMsMax) continue;
      this.wake();
      break;
    }
    this.#writes.saveVoteIfFull();
    queue.turnEnds();
    resp.turnEnds(startedAt);
    entryTimes.note();
    clients.flush();
    this.#parts.ticker.plan();
    this.#parts.events.flush();
  }

  #carryOut(ready: Ready): void {
    const { queue, members, snapshots, entryTimes } = this.#parts;
    // Before any message to new members is sent. [M1]
    if (ready.configuration !== null) members.follow();
    if (ready.events.length > 0) this.#tell(ready.events.map(withReasonText));
    if (ready.messages.length > 0 || ready.entries.length > 0) entryTimes.noteReplication();
    if (ready.messages.length > 0) this.send(ready.messages);
    this.#writes.add(ready);
    if (ready.proposed !== null) queue.proposed(ready.proposed);
    if (ready.committed.length > 0) this.#apply(ready.committed);
    if (ready.reads.length > 0) queue.confirmReads(ready.reads);
    if (ready.snapshotsWanted.length > 0 || ready.snapshotChunks.length > 0) {
      snapshots.carryOut(ready.snapshotsWanted, ready.snapshotChunks);
    }
    // Last: a lost leadership fails the writes that still wait, and this Ready may have answered some of them.
    if (ready.softState !== null) this.#softStateChanged(ready.softState);
  }

  #tell(happened: readonly RaftEvent[]): void {
    const { events, entryTimes, members } = this.#parts;
    for (const event of happened) events.record(event);
    entryTimes.happened(happened);
    members.requests.handleEvents(happened);
  }

  #apply(entries: readonly Entry[]): void {
    const { clock, raft, store, queue, json, history } = this.#parts;
    const startedAt = clock.now();
    queue.apply(entries, startedAt + this.#turnMsMax);
    this.#parts.recovery?.afterApply(startedAt);
    store.noteCommitted(raft.lastApplied);
    json.watches.applied();
    history.compare();
  }

  #softStateChanged({ role, leaderId }: SoftState): void {
    const { members, counters } = this.#parts;
    if (leaderId !== 0) counters.leaderChangesTotal++;
    if (role !== 'leader') members.requests.leadershipLost();
  }

  #advanced(): void {
    const { raft, entryTimes, queue } = this.#parts;
    // Most writes of entries end with nothing else to do, and an empty iteration is not free.
    if (raft.hasReady() || queue.hasPendingWrites) this.wake();
    else entryTimes.note();
  }
}
