// Step mode in one replica: no ticks reach the core, and peer messages go to a holder instead of the network.

import { type Clock, wait } from '../../platform/clock.ts';
import { diskFaultCost, type NodeFaults } from '../../protocol/control/faults.ts';
import type { NodeEvent } from '../../protocol/control/node-status.ts';
import type { Explanation } from '../../protocol/control/step-request.ts';
import type { RuleDecision } from '../../protocol/control/stepping.ts';
import type { Raft } from '../../raft/raft.ts';
import type { Message, NodeId } from '../../raft/types.ts';
import type { EventRecorder } from '../driver/event-recorder.ts';
import type { HostLoop } from '../driver/host-loop.ts';
import type { NodeSnapshots } from '../driver/node-snapshots.ts';
import type { Watchdog } from '../driver/watchdog.ts';
import { effectOf } from './step-effect.ts';
import { explainDelivery, explainTimeout } from './step-explanation.ts';
import type { StepFacts } from './step-facts.ts';

export type HoldMessages = (messages: readonly Message[]) => void;

export interface StepModeParts {
  clock: Clock;
  raft: Raft;
  loop: HostLoop;
  events: EventRecorder;
  snapshots: NodeSnapshots;
  watchdog: Watchdog;
  requestTimeoutMs: number;
  faults(): NodeFaults;
  isConnecting(peer: NodeId): boolean;
}

/** How long a step waits for the disk. Messages that become ready later are still held. */
const DISK_MS_MAX = 20_000;
/** The same while an injected fault blocks the disk. */
const BLOCKED_DISK_MS_MAX = 50;
const CONNECT_MS_MAX = 1000;

export class StepMode {
  readonly #parts: StepModeParts;
  #hold: HoldMessages | null = null;
  #timeoutsFrom = Number.NEGATIVE_INFINITY;
  /** What the step in progress has caused. */
  #observed: { events: NodeEvent['event'][]; sent: Message[]; decisions: RuleDecision[] } | null = null;

  constructor(parts: StepModeParts) {
    this.#parts = parts;
  }

  get isOn(): boolean {
    return this.#hold !== null;
  }

  /** No request times out before this time of `clock.now()`. */
  get timeoutsFrom(): number {
    return this.#timeoutsFrom;
  }

  enter(hold: HoldMessages): void {
    const { raft, loop } = this.#parts;
    this.#hold = hold;
    this.#timeoutsFrom = Number.POSITIVE_INFINITY;
    raft.suspendLease(true);
    loop.divert(this.hold);
  }

  /** `released`: the held messages for this node. Waiting requests get a full timeout from now on. */
  leave(released: readonly Message[]): void {
    const { clock, raft, loop, requestTimeoutMs } = this.#parts;
    if (this.isOn) this.#timeoutsFrom = clock.now() + requestTimeoutMs;
    this.#hold = null;
    raft.suspendLease(false);
    loop.divert(null);
    loop.receive(released);
  }

  /** Takes outgoing messages, and incoming ones that were on the network when step mode began. */
  readonly hold: HoldMessages = (messages) => {
    this.#parts.events.watchMessages();
    this.#observed?.sent.push(...messages);
    this.#hold?.(messages);
  };

  observe(events: readonly NodeEvent[]): void {
    this.#observed?.events.push(...events.map(({ event }) => event));
  }

  observeDecision(decision: RuleDecision): void {
    this.#observed?.decisions.push(decision);
  }

  async deliver(message: Message): Promise<Explanation> {
    const facts = await this.#step(() => this.#parts.loop.receive([message]));
    return { ...explainDelivery(message, facts), ...effectOf(facts) };
  }

  async timeout(): Promise<Explanation> {
    const { raft, snapshots } = this.#parts;
    const facts = await this.#step(() => {
      raft.fireTimer();
      // Every unanswered snapshot chunk counts as late.
      snapshots.watch(Number.POSITIVE_INFINITY);
    });
    return { ...explainTimeout(facts), ...effectOf(facts) };
  }

  async connected(peer: NodeId): Promise<void> {
    const { clock, raft, isConnecting } = this.#parts;
    const deadline = clock.now() + CONNECT_MS_MAX;
    while (isConnecting(peer) && clock.now() < deadline) await wait(clock, 1);
    raft.peerConnected(peer);
  }

  disconnected(peer: NodeId): void {
    this.#parts.raft.peerLost(peer);
  }

  /** Resolves when the replica has nothing left to process, sync or report. */
  async quiesce(): Promise<void> {
    const { clock, loop, events, snapshots, watchdog, faults } = this.#parts;
    const startedAt = clock.now();
    const isBlocked = () => faults().disk.some((fault) => diskFaultCost(fault) === 'service');
    const mayWait = () => clock.now() - startedAt < (isBlocked() ? BLOCKED_DISK_MS_MAX : DISK_MS_MAX);
    loop.wake();
    await new Promise<void>((resolve) => clock.nextTurn(resolve));
    while (this.isOn && (loop.isBusy || snapshots.isTransferBusy) && mayWait()) await wait(clock, 1);
    watchdog.watch(0);
    events.flush();
  }

  async #step(act: () => void): Promise<StepFacts> {
    const { raft, loop, events } = this.#parts;
    await this.quiesce();
    const before = raft.status();
    const observed = { events: [], sent: [], decisions: [] };
    this.#observed = observed;
    events.watchMessages();
    act();
    await this.quiesce();
    this.#observed = null;
    return { nodeId: raft.id, before, after: raft.status(), isWaitingForDisk: loop.isBusy, ...observed };
  }
}
