// Keeps the last messages to and from other nodes, and reports those around an event that people want to look at. All
// others are only counted, in LinkStatus. Messages are kept as numbers in one array, so recording allocates nothing.

import type { Clock } from '../../platform/clock.ts';
import type { MessagesEvent } from '../../protocol/control/node-status.ts';
import {
  RECORDED_FIELDS,
  type RecordedField,
  type RecordedMessage,
} from '../../protocol/control/recorded-message.ts';
import { carriesClocks, type Message, type MessageType, type NodeId } from '../../raft/types.ts';
import { wallOffsetOf } from './wall-offset.ts';

const MESSAGES_MAX = 4096;
const TOLD_BEFORE_MS = 250;
const TOLD_AFTER_MS = 1000;
/** Extends the reporting window of a slowed cluster. At normal speed, no timing preset exceeds TOLD_AFTER_MS. */
const WINDOW_HEARTBEATS = 10;
const TOLD_PER_MS_MAX = 2;

/** Each of them is an event of its own, and they are the last to be left out here. */
export const ELECTION_MESSAGES: ReadonlySet<MessageType> = new Set([
  'PreVote',
  'PreVoteResponse',
  'RequestVote',
  'RequestVoteResponse',
  'TimeoutNow',
]);

const TYPES = Object.keys(RECORDED_FIELDS) as MessageType[];
const CODES = new Map(TYPES.map((type, code) => [type, code]));
const YES_OR_NO: ReadonlySet<RecordedField> = new Set<RecordedField>([
  'voteGranted',
  'leadershipTransfer',
  'success',
  'done',
  'installed',
]);

/** Columns of a row: monotonic time, type and flags, peer, term, then up to four fields of the type. */
const [AT, KIND, PEER, TERM, FIELDS, COLUMNS] = [0, 1, 2, 3, 4, 8];
/** `KIND` is the position in TYPES times CODE, plus these flags. */
const [RECEIVED, LOST, CODE] = [1, 2, 4];

export class MessageRecorder {
  readonly #nodeId: NodeId;
  readonly #clock: Clock;
  readonly #windowMs: number;
  /** A ring buffer. */
  readonly #rows = new Float64Array(MESSAGES_MAX * COLUMNS);
  /** Messages recorded since the start. */
  #recorded = 0;
  /** How many of them `take` has looked at. */
  #taken = 0;
  /** Dropped by the transport while it was sending. */
  #lost: Message[] = [];
  #tellFrom = 0;
  #tellUntil = Number.NEGATIVE_INFINITY;

  constructor(nodeId: NodeId, clock: Clock, heartbeatIntervalMs = 0) {
    this.#nodeId = nodeId;
    this.#clock = clock;
    this.#windowMs = Math.max(TOLD_AFTER_MS, WINDOW_HEARTBEATS * heartbeatIntervalMs);
  }

  /** To be called after the transport was given them, so that `lost` has been called for those that it dropped. */
  sent(messages: readonly Message[], sentAt: number): void {
    for (const message of messages) {
      const isLost = this.#lost.length > 0 && this.#lost.includes(message);
      this.#add(message, message.to, isLost ? LOST : 0, sentAt);
    }
    if (this.#lost.length > 0) this.#lost = [];
  }

  received(messages: readonly Message[]): void {
    const now = this.#clock.now();
    for (const message of messages) this.#add(message, message.from, RECEIVED, now);
  }

  /** The transport dropped a message from or to this node. */
  lost(message: Message): void {
    if (message.from === this.#nodeId) this.#lost.push(message);
    else this.#add(message, message.from, RECEIVED + LOST, this.#clock.now());
  }

  #add(message: Message, peer: NodeId, flags: number, now: number): void {
    const rows = this.#rows;
    const row = (this.#recorded++ % MESSAGES_MAX) * COLUMNS;
    rows[row + AT] = now;
    rows[row + KIND] = (CODES.get(message.type) as number) * CODE + flags;
    rows[row + PEER] = peer;
    rows[row + TERM] = message.term;
    // Every write causes the first two types, and a lookup by field name is slow.
    if (message.type === 'AppendEntries') {
      this.#setFields(
        row,
        message.prevLogIndex,
        message.prevLogTerm,
        message.entries.length,
        message.leaderCommit,
      );
    } else if (message.type === 'AppendEntriesResponse') {
      this.#setFields(
        row,
        message.success ? 1 : 0,
        message.matchIndex,
        message.prevLogIndex,
        message.conflictIndex,
      );
    } else {
      const fields = RECORDED_FIELDS[message.type];
      for (let at = 0; at < fields.length; at++) {
        rows[row + FIELDS + at] = numberOf(message, fields[at] as RecordedField);
      }
    }
  }

  /** Stores the fields of a message, in the order of RECORDED_FIELDS. */
  #setFields(row: number, first: number, second: number, third: number, fourth: number): void {
    const rows = this.#rows;
    rows[row + FIELDS] = first;
    rows[row + FIELDS + 1] = second;
    rows[row + FIELDS + 2] = third;
    rows[row + FIELDS + 3] = fourth;
  }

  /** `take` reports the messages from TOLD_BEFORE_MS before now until `#windowMs` after. */
  somethingHappened(): void {
    const now = this.#clock.now();
    if (!this.#isTelling) this.#tellFrom = now - TOLD_BEFORE_MS;
    this.#tellUntil = now + this.#windowMs;
  }

  /** The next `take` begins there, by the monotonic clock. */
  get tellsFrom(): number {
    return this.#tellFrom;
  }

  get #isTelling(): boolean {
    return this.#tellFrom <= this.#tellUntil;
  }

  /** The messages to report since the last call; null for none. To be called about twenty times a second. */
  take(): MessagesEvent | null {
    if (!this.#isTelling) return null;
    const now = this.#clock.now();
    const countMax = Math.ceil((now - this.#tellFrom) * TOLD_PER_MS_MAX);
    const rows: number[] = [];
    for (let at = Math.max(this.#taken, this.#recorded - MESSAGES_MAX); at < this.#recorded; at++) {
      const row = (at % MESSAGES_MAX) * COLUMNS;
      if (this.#numberAt(row + AT) >= this.#tellFrom) rows.push(row);
    }
    this.#taken = this.#recorded;
    this.#tellFrom = now;
    if (rows.length === 0) return null;
    const told = rows.length > countMax ? this.#mostTelling(rows, countMax) : rows;
    const wallOffset = wallOffsetOf(this.#clock);
    const messages = told.map((row) => this.#messageOf(row, wallOffset));
    return { type: 'messages', messages, dropped: rows.length - told.length };
  }

  /**
   * Elections and lost messages first, then an even selection of the rest. It depends on a message's own numbers, so that
   * both ends of a link choose the same ones.
   */
  #mostTelling(rows: readonly number[], countMax: number): number[] {
    const ranked = rows.map((row, position) => ({ row, position, rank: this.#rankOf(row) }));
    ranked.sort((a, b) => a.rank - b.rank);
    const chosen = ranked.slice(0, countMax).sort((a, b) => a.position - b.position);
    return chosen.map(({ row }) => row);
  }

  #rankOf(row: number): number {
    const kind = this.#numberAt(row + KIND);
    if ((kind & LOST) !== 0 || ELECTION_MESSAGES.has(typeOf(kind))) return 0;
    let sum = 0;
    for (const at of RECORDED_FIELDS[typeOf(kind)].keys()) sum += this.#numberAt(row + FIELDS + at);
    // The fractions of multiples of the golden ratio are spread evenly.
    return (sum * 0.6180339887498949) % 1;
  }

  #messageOf(row: number, wallOffset: number): RecordedMessage {
    const kind = this.#numberAt(row + KIND);
    const type = typeOf(kind);
    const fields: readonly RecordedField[] = RECORDED_FIELDS[type];
    const body = fields.map((field, at) => {
      const number = this.#numberAt(row + FIELDS + at);
      return [field, YES_OR_NO.has(field) ? number === 1 : number];
    });
    return {
      // To the microsecond.
      at: Math.round((this.#numberAt(row + AT) + wallOffset) * 1000) / 1000,
      direction: (kind & RECEIVED) === 0 ? 'sent' : 'received',
      peer: this.#numberAt(row + PEER),
      type,
      term: this.#numberAt(row + TERM),
      body: Object.fromEntries(body),
      lost: (kind & LOST) !== 0,
    };
  }

  #numberAt(place: number): number {
    return this.#rows[place] as number;
  }
}

function typeOf(kind: number): MessageType {
  return TYPES[Math.floor(kind / CODE)] as MessageType;
}

function numberOf(message: Message, field: RecordedField): number {
  if (field === 'wall') return (carriesClocks(message) && message.clocks?.wall) || 0;
  if (field === 'entries') return 'entries' in message ? message.entries.length : 0;
  return Number((message as Partial<Record<RecordedField, number | boolean>>)[field]);
}
