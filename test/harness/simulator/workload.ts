// The load of a simulation: clients with their requests, many writes whose replies nobody waits for, and after the faults a
// few writes that must succeed.

import type { Keyspace } from '../../../engine/kv/keyspace.ts';
import type { Random } from '../../../engine/platform/random.ts';
import type { Command } from '../../../engine/protocol/operations/command.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { SimulatedStream } from '../../../src/sandbox/memory/stream.ts';
import type { KeyChange } from './checkers/changes.ts';
import type { CounterChecker } from './checkers/counters.ts';
import { SimulatedClient } from './client.ts';
import { drawEphemeral } from './ephemeral.ts';
import type { HistoryRecorder } from './history.ts';
import { KeptReplies } from './kept-replies.ts';
import type { Network } from './network.ts';
import type { SimulatedNode } from './node.ts';
import { OverLimits } from './over-limits.ts';
import { OwnWrites } from './own-writes.ts';
import { type SimulationPlan, TIME_PER_TICK } from './plan.ts';
import { Watcher } from './watcher.ts';
import { type ClientRequest, type OnReply, type Protocol, Wire } from './wire.ts';

export interface WorkloadWorld {
  readonly now: () => number;
  readonly schedule: (delay: number, kind: string, run: () => void) => void;
  readonly nodes: readonly SimulatedNode[];
  /** Those of them that the cluster has now. */
  readonly members: () => readonly SimulatedNode[];
  readonly network: Network;
  readonly history: HistoryRecorder;
  readonly counters: CounterChecker;
  readonly changes: readonly KeyChange[];
  /** A client connects to a node. */
  readonly dial: (node: NodeId) => SimulatedStream;
  readonly count: (what: string) => void;
}

/** Writes that must get through after the faults. */
const PROBES = 3;
const PROBE_TICKS = 4;
const PROBE_TICKS_MAX = 128;
const FLOOD_KEYS = 8;
/** Longest time between two writes of keys that end. */
const EPHEMERAL_TICKS = 40;
/** Longest time that a watch stays at one node. */
const WATCH_TICKS_MAX = 400;

export class Workload {
  readonly #world: WorkloadWorld;
  readonly #plan: SimulationPlan;
  readonly #random: Random;
  readonly #clients: readonly SimulatedClient[];
  readonly #ownWrites: readonly OwnWrites[];
  readonly #overLimits: readonly OverLimits[];
  readonly #keptReplies: readonly KeptReplies[];
  readonly #watcher: Watcher;
  /** For the writes that do not come from one of the clients. */
  readonly #wire: Wire;
  #probes = 0;
  #isFinishing = false;
  #isQuiet = false;

  constructor(world: WorkloadWorld, plan: SimulationPlan, random: Random) {
    this.#world = world;
    this.#plan = plan;
    this.#random = random;
    const clientWorld = {
      ...world,
      connect: (protocol: Protocol) =>
        new Wire({ dial: world.dial, protocol, forwards: protocol === 'redis' || random.chance(0.3) }),
      trouble: (request: ClientRequest) => this.#troubleOf(request),
      nodeIds: () => world.members().map((node) => node.id),
    };
    this.#wire = new Wire({ dial: world.dial, protocol: 'json', forwards: false });
    this.#watcher = new Watcher(clientWorld, random.fork('watcher'));
    this.#ownWrites = ['a', 'b'].map((name) => new OwnWrites(clientWorld, name, random.fork(`own ${name}`)));
    const { sizes, replies } = plan.limits;
    const lifeOf = (id: NodeId): number => world.nodes.find((node) => node.id === id && node.isUp)?.life ?? 0;
    this.#overLimits =
      sizes === null ? [] : [new OverLimits({ ...clientWorld, lifeOf }, sizes, random.fork('over limits'))];
    this.#keptReplies =
      replies === null
        ? []
        : [new KeptReplies(clientWorld, replies.sessionRepliesMax, random.fork('kept replies'))];
    this.#clients = Array.from(
      { length: plan.clients.count },
      (_, at) => new SimulatedClient(clientWorld, at + 1, plan.clients, random.fork(`client ${at + 1}`)),
    );
  }

  start(): void {
    const others = [...this.#ownWrites, ...this.#overLimits, ...this.#keptReplies];
    for (const client of [...this.#clients, ...others]) client.start();
    this.#watcher.start();
    this.#moveWatcher();
    if (this.#plan.clients.floodSize > 0) this.#flood();
    if (this.#plan.hasExpiringKeys) this.#writeEphemeral(1);
  }

  /**
   * No new operations; those under way get their answers, and some writes more must get through. `isQuiet`: what is
   * under way is given up, and nothing is written before `nodesAgree`.
   */
  finish({ isQuiet }: { isQuiet: boolean }): void {
    this.#isFinishing = true;
    this.#isQuiet = isQuiet;
    for (const client of this.#clients) {
      client.isStopping = true;
      if (isQuiet) client.abandon();
    }
    for (const client of [...this.#ownWrites, ...this.#overLimits, ...this.#keptReplies]) client.stop();
    // Writes that have not been sent yet are given up.
    for (const { id } of this.#world.nodes) this.#wire.break(id);
    this.#probe();
  }

  /** The nodes agree on everything: from here on there may be writes. */
  nodesAgree(): void {
    this.#isQuiet = false;
  }

  /** What is not done yet, or null. */
  whatIsMissing(): string | null {
    if (this.#probes < PROBES) return `${this.#probes} writes got through, and ${PROBES} must`;
    const waiting = this.#clients.find((client) => !client.isIdle);
    if (waiting !== undefined) return `client ${waiting.id} waits for an answer`;
    if (!this.#ownWrites.every((client) => client.isIdle)) return 'somebody waits for its own write';
    if (!this.#overLimits.every((client) => client.isIdle)) return 'somebody waits to be refused';
    if (!this.#keptReplies.every((client) => client.isIdle)) return 'somebody waits to be answered again';
    return this.#watcher.isLevel ? null : 'a watch has not told everything';
  }

  /** To be called at the end, with the state that all nodes have. */
  check(keyspace: Keyspace): void {
    for (const client of this.#overLimits) client.check(keyspace);
  }

  /** Requests of clients can be lost and repeated like other messages, but a partition does not affect them. */
  #troubleOf(request: ClientRequest): { breaks: boolean; repeats: boolean } {
    const { loss, duplicates } = this.#world.network.trouble;
    // Only a write in a session may be applied twice without harm.
    const mayRepeat = request.type === 'write' && request.proposal.session !== null;
    return { breaks: this.#random.chance(loss), repeats: mayRepeat && this.#random.chance(duplicates) };
  }

  #write(node: SimulatedNode, command: Command, onReply: OnReply = () => undefined): void {
    this.#wire.ask(node.id, { type: 'write', proposal: { command, session: null } }, onReply);
  }

  #moveWatcher(): void {
    this.#world.schedule(this.#random.below(WATCH_TICKS_MAX * TIME_PER_TICK), 'watcher', () => {
      this.#watcher.move();
      this.#moveWatcher();
    });
  }

  /** Sends many writes to a node that leads, or thinks so, and ignores the replies. So logs grow. */
  #flood(): void {
    const { floodSize, floodIntervalTicks } = this.#plan.clients;
    this.#world.schedule(1 + this.#random.below(floodIntervalTicks * 2 * TIME_PER_TICK), 'flood', () => {
      if (this.#isFinishing) return;
      this.#flood();
      const leaders = this.#world.nodes.filter((node) => node.isUp && node.raft.role === 'leader');
      if (leaders.length === 0) return;
      const leader = this.#random.pick(leaders);
      for (let left = 1 + this.#random.below(floodSize); left > 0; left--) {
        const value = 'x'.repeat(this.#random.pick([0, 10, 10, 300]));
        const command = { type: 'set', key: `f${this.#random.below(FLOOD_KEYS)}`, value, kind: 0 } as const;
        this.#write(leader, command);
      }
    });
  }

  /** Writes keys that expire, at a node that leads or thinks so. */
  #writeEphemeral(number: number): void {
    this.#world.schedule(1 + this.#random.below(EPHEMERAL_TICKS * TIME_PER_TICK), 'ephemeral', () => {
      if (this.#isFinishing) return;
      this.#writeEphemeral(number + 1);
      const leaders = this.#world.nodes.filter((node) => node.isUp && node.raft.role === 'leader');
      if (leaders.length === 0) return;
      const command = drawEphemeral(this.#random, number);
      const leader = this.#random.pick(leaders);
      this.#write(leader, command);
    });
  }

  /** Writes until enough writes were acknowledged and no node lacks entries. The pause grows after each write. */
  #probe(waitTicks = PROBE_TICKS): void {
    const { nodes, schedule, members } = this.#world;
    const isMissing = members().some((node) => !node.isUp || node.raft.isRefetching);
    // Goes on while a client waits for an answer. Without other writes its request would time out, which would hide an answer
    // that is never sent. [L7]
    const isWaiting = this.whatIsMissing() !== null;
    if (!isWaiting && !isMissing && !this.#isQuiet) return;
    if (this.#isQuiet) {
      schedule(PROBE_TICKS * TIME_PER_TICK, 'probe', () => this.#probe());
      return;
    }
    const leader = nodes.find((node) => node.isUp && node.raft.role === 'leader');
    const command = { type: 'set', key: 'probe', value: String(this.#probes), kind: 0 } as const;
    let isAnswered = leader === undefined;
    if (leader !== undefined) {
      this.#write(leader, command, (reply) => {
        isAnswered = true;
        if (reply.type === 'written') this.#probes += 1;
      });
    }
    // Otherwise not faster than a follower with the smallest window can keep up with.
    schedule(waitTicks * TIME_PER_TICK, 'probe', () => {
      const isUrgent = isAnswered && this.#probes < PROBES;
      this.#probe(isUrgent ? PROBE_TICKS : Math.min(waitTicks * 2, PROBE_TICKS_MAX));
    });
  }
}
