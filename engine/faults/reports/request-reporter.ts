// Sends the reports of requests to the node's parent. The report of a reply leaves before the reply does, so a client that
// kills the node cannot overtake it.

import type { Clock } from '../../platform/clock.ts';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import type {
  KeyExpiry,
  ReplySummary,
  RequestReport,
  RequestSummary,
} from '../../protocol/control/request-report.ts';
import type { Replica } from '../../replica/replica.ts';
import type { ClientConnection } from '../../server/requests/client-connection.ts';
import type { Reply } from '../../server/requests/reply-ring.ts';
import { Allowance } from './allowance.ts';
import { ReportedRequest } from './reported-request.ts';
import { reportedName } from './request-text.ts';

/** What a protocol knows about a request at its arrival. */
export interface DescribedRequest extends RequestSummary, Pick<RequestReport, 'clientName' | 'fingerprint'> {
  summarizeReply(reply: Reply): ReplySummary;
}

export class RequestReporter {
  readonly #clock: Clock;
  readonly #replica: Pick<Replica, 'recordNow' | 'commitTimeOf'>;
  readonly #changed = new Set<RequestReport>();
  #total = 0;
  #eventCount = 0;
  #isFlushDue = false;
  readonly #requestAllowance: Allowance;
  readonly #expiryAllowance: Allowance;
  readonly #expiries: KeyExpiry[] = [];

  constructor(clock: Clock, replica: Pick<Replica, 'recordNow' | 'commitTimeOf'>) {
    this.#clock = clock;
    this.#replica = replica;
    this.#requestAllowance = new Allowance(clock);
    this.#expiryAllowance = new Allowance(clock);
  }

  /** Counts a request. Returns its number, or null if it exceeds the rate. */
  admit(): number | null {
    this.#total++;
    this.#scheduleFlush();
    return this.#requestAllowance.take() ? this.#total : null;
  }

  /** Reports a key that the entry `index` has expired. */
  expired(key: ByteString, index: number): void {
    if (!this.#expiryAllowance.take()) return;
    this.#expiries.push({ key: reportedName(key), at: this.commitTimeOf(index) ?? this.wallTime() });
    this.#scheduleFlush();
  }

  /** Begins the report of an admitted request. */
  begin(number: number, description: DescribedRequest, connection: ClientConnection): ReportedRequest {
    const { summarizeReply, ...content } = description;
    const report: RequestReport = { ...content, number, at: this.wallTime(), connectionId: connection.id };
    if (connection.isFromApp) report.isFromConsole = true;
    return new ReportedRequest(report, summarizeReply, this);
  }

  wallTime(): number {
    return this.#clock.wallTime();
  }

  commitTimeOf(index: number): number | undefined {
    return this.#replica.commitTimeOf(index);
  }

  changed(report: RequestReport): void {
    this.#changed.add(report);
    this.#scheduleFlush();
  }

  flush(): void {
    if (!this.#isFlushDue) return;
    const reports = Array.from(this.#changed, (report) => ({ ...report }));
    this.#changed.clear();
    this.#isFlushDue = false;
    const at = this.#clock.wallTime();
    this.#replica.recordNow({
      type: 'requests',
      number: ++this.#eventCount,
      at,
      total: this.#total,
      reports,
      ...(this.#expiries.length > 0 && { expiries: this.#expiries.splice(0) }),
    });
  }

  #scheduleFlush(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#clock.nextTurn(() => this.flush());
  }
}
