// Follows the requests of clients other than the app, from their arrival to their reply, and reports them to the node's
// parent. The report of a reply leaves before the reply does, so a client that kills the node cannot overtake it.

import type { Clock } from '../../platform/clock.ts';
import type { ClientFault } from '../../protocol/control/client-fault.ts';
import type {
  ReplySummary,
  RequestReport,
  RequestSummary,
  RequestsEvent,
} from '../../protocol/control/request-report.ts';

/** A node reports this many requests in a burst, and then this many per second. It only counts the others. */
const BURST_MAX = 100_000;
const PER_SECOND_MAX = 2000;

/** What a protocol knows about a request at its arrival. */
export interface DescribedRequest extends RequestSummary, Pick<RequestReport, 'clientName' | 'fingerprint'> {
  summarizeReply(reply: string | Uint8Array): ReplySummary;
}

export class RequestReporter {
  readonly clock: Clock;
  /** Returns the wall-clock time at which the node learned of an entry's commit, if it is known. */
  readonly commitTimeOf: (index: number) => number | undefined;
  readonly #send: (event: RequestsEvent) => void;
  readonly #changed = new Set<RequestReport>();
  #total = 0;
  #eventCount = 0;
  #isFlushDue = false;
  #allowance = BURST_MAX;
  #allowanceAt: number;

  constructor(
    clock: Clock,
    send: (event: RequestsEvent) => void,
    commitTimeOf: RequestReporter['commitTimeOf'],
  ) {
    this.clock = clock;
    this.commitTimeOf = commitTimeOf;
    this.#send = send;
    this.#allowanceAt = clock.now();
  }

  /** Counts a request. Returns its number, or null if it exceeds the rate. */
  admit(): number | null {
    const now = this.clock.now();
    const earned = ((now - this.#allowanceAt) * PER_SECOND_MAX) / 1000;
    this.#allowance = Math.min(BURST_MAX, this.#allowance + earned);
    this.#allowanceAt = now;
    this.#total++;
    this.#scheduleFlush();
    if (this.#allowance < 1) return null;
    this.#allowance--;
    return this.#total;
  }

  update(report: RequestReport, changes: Partial<RequestReport>): void {
    this.#changed.add(Object.assign(report, changes));
    this.#scheduleFlush();
  }

  flush(): void {
    if (!this.#isFlushDue) return;
    const reports = Array.from(this.#changed, (report) => ({ ...report }));
    this.#changed.clear();
    this.#isFlushDue = false;
    const at = this.clock.wallTime();
    this.#send({ type: 'requests', number: ++this.#eventCount, at, total: this.#total, reports });
  }

  #scheduleFlush(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.clock.nextTurn(() => this.flush());
  }
}

interface OpenRequest {
  report: RequestReport;
  summarizeReply: DescribedRequest['summarizeReply'];
  /** A reply that waits for that of an earlier request. */
  heldReply?: ReplySummary;
}

interface ReportedConnection {
  readonly id: number;
  readonly closed: boolean;
  readonly hasClientEnded: boolean;
  readonly isFromApp: boolean;
}

/** The reported requests of one connection that have no reply yet. */
export class ConnectionReports {
  readonly #reporter: RequestReporter;
  readonly #connection: ReportedConnection;
  /** By reply slot, in ascending order. */
  readonly #open = new Map<number, OpenRequest>();
  #expected: OpenRequest | null = null;
  /** By reply slot: the requests whose reply is reported, and not yet written to the connection. */
  readonly #unsent = new Map<number, OpenRequest>();
  #withheldFrom = Number.POSITIVE_INFINITY;

  constructor(reporter: RequestReporter, connection: ReportedConnection) {
    this.#reporter = reporter;
    this.#connection = connection;
  }

  /** Begins the report of a request, whose slot the next call of `reserved` names. */
  received(describe: () => DescribedRequest): void {
    const number = this.#reporter.admit();
    if (number === null) return;
    const { summarizeReply, ...content } = describe();
    const at = this.#reporter.clock.wallTime();
    const report: RequestReport = { ...content, number, at, connectionId: this.#connection.id };
    if (this.#connection.isFromApp) report.isFromConsole = true;
    this.#expected = { report, summarizeReply };
    this.#reporter.update(report, {});
  }

  reserved(slot: number): void {
    if (this.#expected !== null) this.#open.set(slot, this.#expected);
    this.#expected = null;
  }

  update(slot: number, changes: Pick<RequestReport, 'entry' | 'applied' | 'read'>): void {
    const report = this.#open.get(slot)?.report;
    if (report === undefined) return;
    const committed = changes.applied === undefined ? changes.read : report.entry;
    const committedAt = committed && this.#reporter.commitTimeOf(committed.index);
    this.#reporter.update(report, { ...changes, ...(committedAt !== undefined && { committedAt }) });
  }

  /** Marks the request that has arrived last. Its slot need not be reserved yet. */
  struck(slot: number, kind: ClientFault): void {
    const request = this.#expected ?? this.#open.get(slot);
    if (request !== undefined) this.#reporter.update(request.report, { fault: { kind } });
  }

  released(slot: number): void {
    const request = this.#expected ?? this.#open.get(slot);
    const releasedAt = this.#reporter.clock.wallTime();
    if (request !== undefined)
      this.#reporter.update(request.report, { fault: { kind: 'hold-request', releasedAt } });
  }

  /** Notes that no reply from this slot on leaves for now, including those that are ready. Replaces the earlier slot. */
  withhold(fromSlot: number): void {
    this.#withheldFrom = fromSlot;
    for (const [slot, request] of this.#unsent) {
      if (slot < fromSlot) continue;
      delete request.report.reply;
      this.#open.set(slot, request);
      this.#reporter.update(request.report, {});
    }
    if (!this.#connection.closed) this.#reportReplies();
  }

  /** Notes that the connection has written its replies. */
  flushed(): void {
    this.#unsent.clear();
  }

  /** Sends the pending reports of all connections. */
  flush(): void {
    this.#reporter.flush();
  }

  replied(slot: number, reply: string | Uint8Array): void {
    const request = this.#open.get(slot);
    if (request === undefined) return;
    if (this.#connection.closed) {
      this.#open.delete(slot);
      return;
    }
    request.heldReply = request.summarizeReply(reply);
    const { fault } = request.report;
    if (fault?.kind === 'lose-reply')
      this.#reporter.update(request.report, { fault: { ...fault, lostReply: request.heldReply } });
    this.#reportReplies();
  }

  /** Reports the replies that wait for no earlier one, and are not withheld. */
  #reportReplies(): void {
    const sent = {
      at: this.#reporter.clock.wallTime(),
      ...(this.#connection.hasClientEnded && { isAfterClose: true as const }),
    };
    for (const [first, oldest] of this.#open) {
      const { report, heldReply } = oldest;
      if (heldReply === undefined || first >= this.#withheldFrom) break;
      this.#open.delete(first);
      this.#unsent.set(first, oldest);
      this.#reporter.update(report, { reply: { ...heldReply, ...sent } });
    }
  }

  /** Notes that the client has closed its side, as it does when it stops waiting. */
  clientEnded(): void {
    this.#updateOpen({ clientEndedAt: this.#reporter.clock.wallTime() });
  }

  /** The open requests stay, because their writes can still be appended and applied. */
  closed(): void {
    this.#updateOpen({ closedAt: this.#reporter.clock.wallTime() });
  }

  #updateOpen(changes: Partial<RequestReport>): void {
    for (const request of [...this.#open.values(), this.#expected])
      if (request !== null) this.#reporter.update(request.report, changes);
  }
}
