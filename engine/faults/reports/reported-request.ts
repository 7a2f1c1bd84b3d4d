// The report of one request, which changes until its reply has been sent.

import type { ClientFault } from '../../protocol/control/client-fault.ts';
import type { ReplySummary, RequestReport } from '../../protocol/control/request-report.ts';
import type { AppliedWrite, EntryPosition } from '../../server/requests/connection-hook.ts';
import type { Reply } from '../../server/requests/reply-ring.ts';
import { reportedKeys } from './request-text.ts';

/** The members of `RequestReporter` that a report uses. */
interface Reporter {
  wallTime(): number;
  commitTimeOf(index: number): number | undefined;
  changed(report: RequestReport): void;
}

export class ReportedRequest {
  readonly #report: RequestReport;
  readonly #summarizeReply: (reply: Reply) => ReplySummary;
  readonly #reporter: Reporter;
  #reply: ReplySummary | undefined;

  constructor(report: RequestReport, summarizeReply: (reply: Reply) => ReplySummary, reporter: Reporter) {
    this.#report = report;
    this.#summarizeReply = summarizeReply;
    this.#reporter = reporter;
    reporter.changed(report);
  }

  appended(entry: EntryPosition): void {
    this.#update({ entry });
  }

  applied({ resultIndex, changedKeys }: AppliedWrite): void {
    const reported = changedKeys === 'all' ? changedKeys : reportedKeys(changedKeys);
    this.#update({ applied: { resultIndex, changedKeys: reported } });
    this.#noteCommit(this.#report.entry);
  }

  served(read: EntryPosition): void {
    this.#update({ read });
    this.#noteCommit(read);
  }

  struck(kind: ClientFault): void {
    this.#update({ fault: { kind } });
  }

  released(): void {
    this.#update({ fault: { kind: 'hold-request', releasedAt: this.#reporter.wallTime() } });
  }

  /** The reply is ready, but may never be sent. */
  answered(reply: Reply): void {
    this.#reply = this.#summarizeReply(reply);
    const { fault } = this.#report;
    if (fault?.kind === 'lose-reply') this.#update({ fault: { ...fault, lostReply: this.#reply } });
  }

  sent(isAfterClose: boolean): void {
    if (this.#reply === undefined) return;
    const at = this.#reporter.wallTime();
    this.#update({ reply: { ...this.#reply, at, ...(isAfterClose && { isAfterClose }) } });
  }

  /** The client has closed its side, as it does when it stops waiting. */
  clientEnded(): void {
    if (this.#report.closedAt === undefined) this.#update({ clientEndedAt: this.#reporter.wallTime() });
  }

  closed(): void {
    if (this.#report.closedAt === undefined) this.#update({ closedAt: this.#reporter.wallTime() });
  }

  #noteCommit(entry: EntryPosition | undefined): void {
    const committedAt = entry && this.#reporter.commitTimeOf(entry.index);
    if (committedAt !== undefined) this.#report.committedAt = committedAt;
  }

  #update(changes: Partial<RequestReport>): void {
    this.#reporter.changed(Object.assign(this.#report, changes));
  }
}
