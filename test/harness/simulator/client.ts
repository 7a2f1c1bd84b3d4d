// A simulated client. Sends one operation at a time to the node that it takes for the leader, and repeats it with the same
// session and sequence until it is answered or gives up. Records what it saw.

import type { Random } from '../../../engine/platform/random.ts';
import type { Command, Proposal, SessionId } from '../../../engine/protocol/operations/command.ts';
import { ValueKind } from '../../../engine/protocol/operations/command.ts';
import { parseSessionName } from '../../../engine/protocol/operations/session-name.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { CounterChecker } from './checkers/counters.ts';
import type { HistoryRecorder, RecordedOperation } from './history.ts';
import { type ClientPlan, TIME_PER_TICK } from './plan.ts';
import type { ClientReply, ClientRequest, OnReply, Protocol, Wire, Written } from './wire.ts';

export interface ClientWorld {
  readonly now: () => number;
  readonly schedule: (delay: number, kind: string, run: () => void) => void;
  readonly connect: (protocol: Protocol) => Wire;
  /** Whether the connection breaks right after the request, and whether the request is sent twice. */
  readonly trouble: (request: ClientRequest) => { breaks: boolean; repeats: boolean };
  /** The ids of the members. */
  readonly nodeIds: () => readonly NodeId[];
  readonly history: HistoryRecorder;
  readonly counters: CounterChecker;
  readonly count: (what: string) => void;
}

interface Operation {
  request: ClientRequest;
  /** One for each key that it touches; empty for an increment. */
  records: RecordedOperation[];
  /** Of an increment. */
  counter: { key: string; call: number } | null;
  attempts: number;
  /** Since the client is to stop. */
  lastAttempts: number;
  /** May be sent again after an unknown outcome. */
  isRepeatable: boolean;
  /** A request was sent, and it is unknown whether it was applied. */
  isInDoubt: boolean;
  target: NodeId;
  isRead: boolean;
}

interface Drawn {
  command: Command;
  records: RecordedOperation[];
  counter: Operation['counter'];
}

const OPENING: Drawn = { command: { type: 'openSession' }, records: [], counter: null };
const ATTEMPTS_MAX = 12;
const REPEATED_TICKS_MAX = 60;

export class SimulatedClient {
  readonly id: number;
  readonly #world: ClientWorld;
  readonly #plan: ClientPlan;
  readonly #random: Random;
  readonly #hasSession: boolean;
  readonly #protocol: Protocol;
  readonly #wire: Wire;
  /** Null: one must be opened before the next write. */
  #session: SessionId | null = null;
  #sequence = 0;
  /** Of this session, the first write whose fate is not known: it may be repeated while others follow. */
  #doubtful: number | null = null;
  /** Rises when an operation ends without an answer: its process cannot go on in the history. */
  #incarnation = 0;
  #valueCount = 0;
  #leader: NodeId;
  /** What it saw last of each key. */
  readonly #seen = new Map<string, string | null>();
  #current: Operation | null = null;
  /** No new operations. */
  isStopping = false;

  constructor(world: ClientWorld, id: number, plan: ClientPlan, random: Random) {
    this.#world = world;
    this.id = id;
    this.#plan = plan;
    this.#random = random;
    this.#hasSession = random.chance(plan.sessions);
    this.#protocol = !this.#hasSession && random.chance(0.7) ? 'redis' : 'json';
    this.#wire = world.connect(this.#protocol);
    this.#leader = random.pick(world.nodeIds());
  }

  get isIdle(): boolean {
    return this.#current === null;
  }

  start(): void {
    this.#think();
  }

  /** Gives up the operation that is under way. */
  abandon(): void {
    const operation = this.#current;
    if (operation === null) return;
    operation.isInDoubt = true;
    this.#giveUp(operation);
  }

  #think(): void {
    const delay = this.#random.below(this.#plan.thinkTicksMax * TIME_PER_TICK);
    this.#world.schedule(delay, 'client', () => {
      if (!this.isStopping) this.#begin();
    });
  }

  #begin(): void {
    const needsSession = this.#hasSession && this.#session === null;
    const draw = this.#random.chance(this.#plan.reads) ? 'read' : needsSession ? 'open' : 'write';
    const operation =
      draw === 'read'
        ? this.#drawRead()
        : this.#writing(draw === 'open' ? OPENING : this.#drawCommand(), this.#nextWrite());
    this.#current = operation;
    this.#send(operation);
  }

  #drawKey(): string {
    return `k${this.#random.below(this.#plan.keys)}`;
  }

  #record(f: RecordedOperation['f'], key: string, value: RecordedOperation['value']): RecordedOperation {
    // Each key of a bulk write is an operation of its own, side by side with the others.
    const process = `c${this.id}.${this.#incarnation}/${key}`;
    return this.#world.history.invoke({ process, f, key, value });
  }

  #drawRead(): Operation {
    const key = this.#drawKey();
    const anywhere = this.#random.chance(this.#plan.followerReads);
    return {
      request: { type: 'read', key },
      records: [this.#record('read', key, null)],
      counter: null,
      attempts: 0,
      lastAttempts: 0,
      isRepeatable: true,
      isInDoubt: false,
      target: anywhere ? this.#random.pick(this.#world.nodeIds()) : this.#leader,
      isRead: true,
    };
  }

  #nextWrite(): Proposal['session'] {
    if (this.#session === null) return null;
    this.#sequence += 1;
    const pendingFrom = this.#doubtful ?? this.#sequence;
    return { session: this.#session, sequence: this.#sequence, pendingFrom };
  }

  #writing({ command, records, counter }: Drawn, session: Proposal['session']): Operation {
    const proposal: Proposal = { command, session };
    return {
      request: { type: 'write', proposal },
      records,
      counter,
      attempts: 0,
      lastAttempts: 0,
      isRepeatable: this.#hasSession,
      isInDoubt: false,
      target: this.#leader,
      isRead: false,
    };
  }

  #newValue(): string {
    this.#valueCount += 1;
    return `v${this.id}.${this.#valueCount}`;
  }

  #drawCommand(): Drawn {
    const random = this.#random;
    const key = this.#drawKey();
    const kind = ValueKind.bytes;
    const value = this.#newValue();
    // Redis has no single command that compares and sets.
    switch (random.below(this.#protocol === 'redis' ? 6 : 8)) {
      case 0:
        return {
          command: { type: 'delete', key },
          records: [this.#record('write', key, null)],
          counter: null,
        };
      case 1: {
        const items = random
          .shuffled(Array.from({ length: this.#plan.keys }, (_, at) => `k${at}`))
          .slice(0, 1 + random.below(3))
          .map((item) => ({ key: item, value, kind }));
        const records = items.map((item) => this.#record('write', item.key, value));
        return { command: { type: 'bulkSet', items }, records, counter: null };
      }
      case 6:
      case 7: {
        const seen = this.#seen.get(key) ?? null;
        const expected = seen === null ? null : { value: seen, kind };
        const record = this.#record('cas', key, [seen, value]);
        return { command: { type: 'cas', key, expected, value, kind }, records: [record], counter: null };
      }
      case 2:
      case 3: {
        const counter = `n${random.below(2)}`;
        const call = this.#world.counters.call(counter);
        return {
          command: { type: 'incr', key: counter, by: '1' },
          records: [],
          counter: { key: counter, call },
        };
      }
      default:
        return {
          command: { type: 'set', key, value, kind },
          records: [this.#record('write', key, value)],
          counter: null,
        };
    }
  }

  #ask(node: NodeId, request: ClientRequest, onReply: OnReply): void {
    const { breaks, repeats } = this.#world.trouble(request);
    if (repeats) this.#wire.ask(node, request, onReply);
    this.#wire.ask(node, request, onReply);
    if (breaks) this.#wire.break(node);
  }

  #send(operation: Operation): void {
    operation.attempts += 1;
    // A write with a session may be sent twice. When one copy is refused, the other may still be applied.
    if (!operation.isRead && operation.isRepeatable) operation.isInDoubt = true;
    const attempt = operation.attempts;
    this.#ask(operation.target, operation.request, (reply) => {
      // A late answer to an earlier attempt is as good as one to the last: it is the same operation.
      if (this.#current === operation) this.#take(operation, attempt, reply);
    });
    // At the end, clients wait longer with each attempt, so that they do not add to a backlog.
    if (this.isStopping) operation.lastAttempts += 1;
    const patience =
      this.#plan.patienceTicks * TIME_PER_TICK * Math.max(1, Math.min(8, operation.lastAttempts));
    this.#world.schedule(patience, 'client', () => {
      if (this.#current !== operation || operation.attempts !== attempt) return;
      operation.isInDoubt = true;
      this.#leader = this.#random.pick(this.#world.nodeIds());
      this.#retry(operation);
    });
  }

  #take(operation: Operation, attempt: number, reply: ClientReply): void {
    switch (reply.type) {
      case 'written':
        this.#leader = operation.target;
        this.#finishWrite(operation, reply.written);
        return;
      case 'value':
        this.#finishRead(operation, reply.value);
        return;
      case 'unknown':
        operation.isInDoubt = true;
        this.#leader = this.#random.pick(this.#world.nodeIds());
        break;
      case 'redirect':
        this.#leader = reply.leaderId === 0 ? this.#random.pick(this.#world.nodeIds()) : reply.leaderId;
        break;
      case 'refused':
        // The node may not be a member any more, and know of no leader.
        if (this.#random.chance(0.3)) this.#leader = this.#random.pick(this.#world.nodeIds());
        // Random choices can miss the leader until the run ends.
        if (operation.lastAttempts > 2 * ATTEMPTS_MAX) this.#leader = this.#nodeAfter(operation.target);
        break;
    }
    if (operation.attempts === attempt) this.#retry(operation);
  }

  #nodeAfter(node: NodeId): NodeId {
    const ids = this.#world.nodeIds();
    return ids[(ids.indexOf(node) + 1) % ids.length] ?? node;
  }

  #retry(operation: Operation): void {
    const mayRepeat = operation.isRepeatable || !operation.isInDoubt;
    if (!mayRepeat || (operation.attempts >= ATTEMPTS_MAX && !this.isStopping)) {
      this.#giveUp(operation);
      return;
    }
    operation.target = this.#leader;
    // Counted now, so that the timeout of the last attempt does not repeat it as well.
    operation.attempts += 1;
    const attempt = operation.attempts;
    const delay = 1 + this.#random.below(2 * TIME_PER_TICK);
    this.#world.schedule(delay, 'client', () => {
      if (this.#current === operation && operation.attempts === attempt) this.#send(operation);
    });
  }

  /** An operation that is not in doubt did not happen. */
  #giveUp(operation: Operation): void {
    const { history, counters, count } = this.#world;
    const isUnknown = operation.isInDoubt && !operation.isRead;
    for (const record of operation.records) history.finish(record, isUnknown ? 'info' : 'fail');
    if (operation.counter !== null) counters.unanswered(operation.counter, isUnknown);
    count(isUnknown ? 'operation unknown' : 'operation failed');
    if (isUnknown) this.#incarnation += 1;
    if (isUnknown && this.#session !== null) this.#remainInDoubt(operation.request);
    this.#end();
  }

  /** The write may still be applied. The client goes on in a new session or in this one, and may send the write again. */
  #remainInDoubt(request: ClientRequest): void {
    if (request.type !== 'write' || request.proposal.session === null) return;
    const random = this.#random;
    if (random.chance(0.3)) {
      this.#session = null;
      this.#doubtful = null;
    }
    if (this.#session === null || random.chance(0.3)) return;
    this.#doubtful ??= request.proposal.session.sequence;
    this.#world.schedule(random.below(REPEATED_TICKS_MAX * TIME_PER_TICK), 'client', () => {
      if (!this.isStopping) this.#ask(this.#leader, request, () => undefined);
      // The client gives up the answer here, so a copy that arrives later must be refused.
      this.#doubtful = null;
    });
  }

  #finishRead(operation: Operation, value: string | null): void {
    const record = operation.records[0];
    if (record === undefined || operation.request.type !== 'read')
      throw new Error('a value for what was no read');
    record.value = value;
    this.#seen.set(operation.request.key, value);
    this.#world.history.finish(record, 'ok');
    this.#world.count('operation ok');
    this.#end();
  }

  #finishWrite(operation: Operation, result: Written): void {
    const { history, counters, count } = this.#world;
    if (result.type === 'sessionOpened') {
      this.#session = parseSessionName(result.session);
      this.#sequence = 0;
      this.#doubtful = null;
      this.#end();
      return;
    }
    if (result.type === 'failed') {
      if (result.code === 'SESSION_UNKNOWN') this.#session = null;
      if (operation.counter === null && !result.isUnknown) throw new Error(`refused: ${result.message}`);
      operation.isInDoubt = true;
      this.#giveUp(operation);
      return;
    }
    if (operation.counter !== null && result.type === 'incr')
      counters.answered(operation.counter, result.value);
    const [record] = operation.records;
    if (result.type === 'cas' && record !== undefined) {
      this.#seen.set(record.key, result.current);
      if (!result.swapped) {
        record.f = 'read';
        record.value = result.current;
      }
    }
    for (const finished of operation.records) history.finish(finished, 'ok');
    count('operation ok');
    this.#end();
  }

  #end(): void {
    this.#current = null;
    this.#think();
  }
}
