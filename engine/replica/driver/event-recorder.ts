// Numbers and dates the events of this process, and delivers them once a turn. Of more than EVENTS_MAX in one turn, the
// oldest are dropped, which shows as a gap in the numbers.

import type { Clock } from '../../platform/clock.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import type { NodeEvent } from '../../protocol/control/node-status.ts';
import type { Message, NodeId } from '../../raft/types.ts';
import type { EntryTimes } from './entry-times.ts';
import { ELECTION_MESSAGES, MessageRecorder } from './message-recorder.ts';

const EVENTS_MAX = 1000;

/** Events around which people want to see every message. */
const LOOKED_AT: ReadonlySet<NodeEvent['event']['type']> = new Set<NodeEvent['event']['type']>([
  'roleChanged',
  'electionStarted',
  'voteCast',
  'leaderChanged',
  'peerDisconnected',
  'quorumLost',
  'faultsChanged',
  'alarmRaised',
  'logTruncated',
  'snapshotInstalled',
  'diskFailed',
]);

export class EventRecorder {
  readonly #nodeId: NodeId;
  readonly #clock: Clock;
  readonly #messages: MessageRecorder;
  readonly #deliver: (events: readonly NodeEvent[]) => void;
  readonly #isTurnDue: () => boolean;
  #events: NodeEvent[] = [];
  #sequence = 0;
  #scheduled = false;

  /** While `isTurnDue` returns true, the events wait for the `flush` with which that event-loop iteration ends. */
  constructor(
    config: NodeConfig,
    clock: Clock,
    deliver: (events: readonly NodeEvent[]) => void,
    isTurnDue: () => boolean = () => false,
  ) {
    this.#isTurnDue = isTurnDue;
    this.#nodeId = config.nodeId;
    this.#clock = clock;
    this.#messages = new MessageRecorder(config.nodeId, clock, config.heartbeatIntervalMs);
    this.#deliver = deliver;
  }

  /** The number of the last event. */
  get sequence(): number {
    return this.#sequence;
  }

  record(event: NodeEvent['event']): void {
    if (LOOKED_AT.has(event.type)) this.#messages.somethingHappened();
    this.#sequence += 1;
    this.#events.push({ nodeId: this.#nodeId, sequence: this.#sequence, at: this.#clock.wallTime(), event });
    if (this.#events.length > EVENTS_MAX) this.#events.shift();
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#clock.soon(() => {
      this.#scheduled = false;
      // A report takes a millisecond or more, which would delay the node's response at each step of an election.
      if (!this.#isTurnDue()) this.flush();
    });
  }

  /** To be called after the transport was given them, with the monotonic time before: the other end may have them already. */
  recordSent(messages: readonly Message[], sentAt: number): void {
    this.#messages.sent(messages, sentAt);
    for (const message of messages) {
      if (!ELECTION_MESSAGES.has(message.type)) continue;
      this.record({ type: 'messageSent', message: message.type, peer: message.to, term: message.term });
    }
  }

  recordReceived(messages: readonly Message[]): void {
    this.#messages.received(messages);
    for (const message of messages) {
      if (!ELECTION_MESSAGES.has(message.type)) continue;
      const granted = 'voteGranted' in message ? message.voteGranted : null;
      this.record({
        type: 'messageReceived',
        message: message.type,
        peer: message.from,
        term: message.term,
        granted,
      });
    }
  }

  /** Reports the messages around this moment, as after an election event. */
  watchMessages(): void {
    this.#messages.somethingHappened();
  }

  /** The transport dropped it. */
  recordLost(message: Message): void {
    this.#messages.lost(message);
  }

  /** Records the messages around recent events, and how far entries came. To be called about twenty times a second. */
  tellMessages(entries: EntryTimes): void {
    const from = this.#messages.tellsFrom;
    const event = this.#messages.take();
    if (event !== null) this.record({ ...event, entries: entries.since(from) });
  }

  flush(): void {
    this.#scheduled = false;
    if (this.#events.length === 0) return;
    const events = this.#events;
    this.#events = [];
    this.#deliver(events);
  }
}
