// Joins the nodes' reports of requests with the fate of their entries and the exits of the nodes. Those of the console's
// named clients are recorded. Those of other programs stay in memory, unless `requestLines` adds them to a recording.

import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type {
  KeyExpiry,
  RequestReport,
  RequestsEvent,
} from '../../../engine/protocol/control/request-report.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import {
  type ClientRequest,
  isStillHeld,
  REQUESTS_MAX,
  type ReportGap,
  type RequestChanges,
} from '../../analysis/model/client-request.ts';
import type { ClusterItem } from '../../analysis/model/cluster-view.ts';
import { type ExitCause, exitCause } from '../../analysis/model/exit-cause.ts';
import type { AcknowledgedWrites } from '../clients/acknowledged-writes.ts';
import type { EntryPosition, EntryTracker } from './entry-tracker.ts';
import { type RepeatCandidate, RepeatFinder, type ReportedConnection } from './repeats.ts';

const GAPS_MAX = 1000;
/** Of one request. A key that the app keeps writing can expire many times. */
const EXPIRIES_MAX = 32;
const PAGE_REQUESTS_MAX = 5000;
const EXIT_TEXTS: Partial<Record<ExitCause, string>> = {
  killed: 'was killed',
  stopped: 'stopped',
  powerCut: 'lost power',
  diskError: 'exited after a disk error',
};

/** What is known about the reports of one process. */
interface Reporter {
  eventCount: number;
  total: number;
  /** The highest request number so far. */
  lastNumber: number;
  /** By request number: the requests that have no reply. */
  open: Map<number, Row>;
  /** By the node's connection ID. */
  connections: Map<number, ReportedConnection>;
}

interface Row extends RepeatCandidate {
  /** The version of the log at the request's last change. */
  version: number;
  reporter: Reporter;
  number: number;
  /** Ends the following of the request's entry. Set when that begins. */
  unfollow?: () => void;
  /** Of a stale read: the index of the latest acknowledged write of its keys when its arrival was reported. */
  writtenIndex: number;
}

interface RequestLogOptions {
  entries: EntryTracker;
  acknowledged: Pick<AcknowledgedWrites, 'indexOf'>;
  record: (item: ClusterItem) => void;
  requestsMax?: number;
}

export class RequestLog {
  readonly #entries: EntryTracker;
  readonly #acknowledged: RequestLogOptions['acknowledged'];
  readonly #record: (item: ClusterItem) => void;
  readonly #requestsMax: number;
  readonly #reporters = new Map<NodeId, Reporter>();
  /** By ID, in ascending order. */
  readonly #rows = new Map<number, Row>();
  /** The changed rows of named clients that are not recorded yet. */
  readonly #unrecorded = new Set<Row>();
  /** The latest request that names each key, and that of each client name. */
  readonly #latestByKey = new Map<string, Row>();
  readonly #latestByName = new Map<string, Row>();
  #repeats = new RepeatFinder<Row>();
  #isEmpty = true;
  #gaps: readonly ReportGap[] = [];
  #total = 0;
  #firstId = 1;
  #nextId = 1;
  #connectionCount = 0;
  #version = 0;

  constructor({ entries, acknowledged, record, requestsMax = REQUESTS_MAX }: RequestLogOptions) {
    this.#acknowledged = acknowledged;
    this.#entries = entries;
    this.#record = record;
    this.#requestsMax = requestsMax;
  }

  /** Whether no other program has sent a request. */
  get isEmpty(): boolean {
    return this.#isEmpty;
  }

  /** The names of the clients that have a request in the list. */
  get clientNames(): Iterable<string> {
    return this.#latestByName.keys();
  }

  takeEvents(events: readonly NodeEvent[]): void {
    const wasEmpty = this.isEmpty;
    for (const { nodeId, at, event } of events) if (event.type === 'requests') this.#take(nodeId, at, event);
    if (wasEmpty && !this.isEmpty) this.#record({ type: 'firstRequest' });
    this.#recordChanges();
  }

  takeProcess({ nodeId, state, exit }: ProcessView): void {
    if (state === 'starting') this.#reporterOf(nodeId);
    if (exit === null || (state !== 'crashed' && state !== 'stopped') || !this.#reporters.has(nodeId)) return;
    const reason = `n${nodeId} ${EXIT_TEXTS[exitCause(exit)] ?? 'exited'}`;
    // At a kill point, a node stops replying and sends its reports before it exits.
    const { at, killPoint } = exit;
    const where = killPoint ? ` at the point ${killPoint.point} of entry ${killPoint.index}` : '';
    this.#interrupt({ at, node: nodeId, reason: `${reason}${where}` }, reason, killPoint !== undefined);
    for (const row of this.#reporterOf(nodeId).open.values())
      if (isStillHeld(row.request)) this.#change(row, { ...row.request, discardedAt: at });
    this.#reporters.delete(nodeId);
    if (killPoint?.point === 'after-commit') this.#takeLastCommit(killPoint, killPoint.at);
    this.#recordChanges();
  }

  /** Returns the oldest changes after a version. All requests have changed after version 0. */
  changesSince(version: number): RequestChanges {
    const changed = (version === this.#version ? [] : [...this.#rows.values()]).filter(
      (row) => row.version > version,
    );
    const page = changed.sort((left, right) => left.version - right.version).slice(0, PAGE_REQUESTS_MAX);
    const next = changed[page.length];
    return {
      requests: page.map(({ request }) => request),
      dropped: this.#total - this.#rows.size,
      gaps: this.#gaps,
      version: next === undefined ? this.#version : next.version - 1,
      firstId: this.#firstId,
      hasMore: next !== undefined,
    };
  }

  /** Call this after a reset, when no node is running. IDs and versions keep rising. */
  clear(): void {
    for (const row of this.#rows.values()) row.unfollow?.();
    this.#rows.clear();
    this.#latestByKey.clear();
    this.#latestByName.clear();
    this.#repeats = new RepeatFinder();
    this.#isEmpty = true;
    this.#gaps = [];
    this.#total = 0;
    this.#firstId = this.#nextId;
  }

  #reporterOf(nodeId: NodeId): Reporter {
    const reporter = this.#reporters.get(nodeId) ?? {
      eventCount: 0,
      total: 0,
      lastNumber: 0,
      open: new Map(),
      connections: new Map(),
    };
    this.#reporters.set(nodeId, reporter);
    return reporter;
  }

  #take(node: NodeId, at: number, event: RequestsEvent): void {
    const reporter = this.#reporterOf(node);
    if (event.number > reporter.eventCount + 1)
      this.#interrupt({ at, node, reason: `reports of n${node} were lost` }, 'reports were lost', false);
    reporter.eventCount = event.number;
    this.#total += event.total - reporter.total;
    reporter.total = event.total;
    for (const report of event.reports.toSorted((left, right) => left.number - right.number)) {
      // A request that is neither open nor new has been dropped.
      const row = reporter.open.get(report.number) ?? this.#add(node, reporter, report, at - event.at);
      if (row === null) continue;
      const request = withReport(row.request, report, at - event.at);
      if (row.writtenIndex > (request.read?.index ?? Infinity)) request.missedIndex = row.writtenIndex;
      this.#change(row, request);
      this.#repeats.noteChange(row);
      this.#follow(row);
      if (report.reply !== undefined) reporter.open.delete(report.number);
    }
    for (const expiry of event.expiries ?? []) this.#takeExpiry({ ...expiry, at: expiry.at + at - event.at });
    for (; this.#rows.size > this.#requestsMax; this.#firstId++) this.#drop(this.#firstId);
  }

  #add(node: NodeId, reporter: Reporter, report: RequestReport, leadMs: number): Row | null {
    const { number, connectionId, clientName, fingerprint, command, text, keys, isWrite } = report;
    if (number <= reporter.lastNumber) return null;
    reporter.lastNumber = number;
    const at = report.at + leadMs;
    const connection = reporter.connections.get(connectionId) ?? {
      number: ++this.#connectionCount,
      firstAt: at,
    };
    if (reporter.connections.size >= this.#requestsMax) reporter.connections.clear();
    reporter.connections.set(connectionId, connection);
    const request = {
      id: this.#nextId++,
      at,
      node,
      connection: clientName || `#${connection.number}`,
      command,
      text,
      keys,
      isWrite,
      ...(report.isStale && { isStale: report.isStale }),
      ...(report.isFromConsole && { isFromConsole: report.isFromConsole }),
    };
    const writtenIndex = report.isStale
      ? Math.max(0, ...keys.map((key) => this.#acknowledged.indexOf(key)))
      : 0;
    const row = { request, fingerprint, clientName, connection, version: 0, reporter, number, writtenIndex };
    for (const key of keys) this.#latestByKey.set(key, row);
    if (clientName !== '') this.#latestByName.set(clientName, row);
    this.#rows.set(request.id, row);
    this.#repeats.add(row);
    this.#isEmpty &&= report.isFromConsole === true;
    reporter.open.set(number, row);
    return row;
  }

  /** Keeps an expiry with a request that names its key, so that a recording has the key only with that request. */
  #takeExpiry(expiry: KeyExpiry): void {
    const row = this.#latestByKey.get(expiry.key);
    const earlier = row?.request.expiries ?? [];
    if (row !== undefined && earlier.length < EXPIRIES_MAX)
      this.#change(row, { ...row.request, expiries: [...earlier, expiry] });
  }

  #drop(id: number): void {
    const row = this.#rows.get(id);
    if (row === undefined) return;
    this.#rows.delete(id);
    this.#repeats.remove(row);
    for (const key of row.request.keys) if (this.#latestByKey.get(key) === row) this.#latestByKey.delete(key);
    if (this.#latestByName.get(row.clientName) === row) this.#latestByName.delete(row.clientName);
    row.unfollow?.();
    row.reporter.open.delete(row.number);
  }

  #change(row: Row, request: ClientRequest): void {
    row.request = request;
    row.version = ++this.#version;
    if (request.isFromConsole) this.#unrecorded.add(row);
  }

  #recordChanges(): void {
    this.#markRepeats();
    const rows = [...this.#unrecorded];
    this.#unrecorded.clear();
    for (const { request } of rows) this.#record({ type: 'namedRequest', request });
  }

  /** Follows the request's entry until it is replaced, or a leader has committed it. A follower learns of a commit late. */
  #follow(row: Row): void {
    const { entry, read, isStale } = row.request;
    const position = entry ?? (isStale ? undefined : read);
    if (position === undefined || row.unfollow !== undefined) return;
    row.unfollow = this.#entries.follow(position, (fate, { nodeId, raft, at: reportedAt }) => {
      if (fate === undefined) return;
      const { request } = row;
      if (request.entry !== undefined && request.entry.fate === undefined)
        this.#change(row, { ...request, entry: { ...request.entry, fate } });
      this.#recordChanges();
      if (fate === 'committed' && raft.role !== 'leader') return;
      row.unfollow?.();
      if (fate === 'committed' && (nodeId !== request.node || request.committedAt === undefined))
        // A restarted leader has no times of its earlier entries, so its status is the first report of a write's commit.
        void this.#entries
          .commitTimeOn(nodeId, position)
          .then((at) => this.#takeCommitTime(row, at ?? (entry && reportedAt)));
    });
  }

  /** Takes the commit of a leader that was killed before it could apply the entry. */
  #takeLastCommit({ index, term }: EntryPosition, at: number): void {
    for (const row of this.#rows.values()) {
      const { entry } = row.request;
      if (entry?.term === term && entry.index <= index && row.request.committedAt === undefined)
        this.#takeCommitTime(row, at);
    }
  }

  #takeCommitTime(row: Row, committedAt: number | undefined): void {
    const { request } = row;
    if (committedAt === undefined || committedAt >= (request.committedAt ?? Infinity)) return;
    if (this.#rows.has(request.id)) this.#change(row, { ...request, committedAt });
    this.#recordChanges();
  }

  #interrupt(gap: ReportGap, reason: string, isCertain: boolean): void {
    this.#gaps = [...this.#gaps, gap].slice(-GAPS_MAX);
    for (const row of this.#reporterOf(gap.node).open.values()) {
      const { request } = row;
      const noReply = { at: Math.max(gap.at, request.at), reason, isCertain };
      if (request.noReply !== undefined) continue;
      this.#change(row, { ...request, noReply });
      this.#repeats.noteChange(row);
    }
  }

  #markRepeats(): void {
    for (const [row, repeatOf] of this.#repeats.update()) {
      const marked = row.request.repeatOf;
      // A mark stays when its first attempt has been dropped.
      if (repeatOf === marked || (marked !== undefined && marked < this.#firstId)) continue;
      const { repeatOf: _, ...request } = row.request;
      this.#change(row, repeatOf === undefined ? request : { ...request, repeatOf });
    }
  }
}

/** `leadMs` converts the report's times to this process's clock. */
function withReport(known: ClientRequest, report: RequestReport, leadMs: number): ClientRequest {
  const { entry, applied, read, committedAt, reply, closedAt, fault } = report;
  const { noReply: _, ...request } = known;
  const changed: ClientRequest = request;
  if (entry !== undefined)
    changed.entry = { ...known.entry, ...entry, ...(applied && { fate: 'committed' }) };
  if (applied !== undefined && applied.resultIndex !== entry?.index) changed.appliedAs = applied.resultIndex;
  else if (applied !== undefined) changed.changedKeys = applied.changedKeys;
  if (changed.changedKeys?.length === 0) changed.isUnchanged = true;
  if (read !== undefined) changed.read = read;
  if (report.clientEndedAt !== undefined) changed.clientEndedAt ??= report.clientEndedAt + leadMs;
  if (committedAt !== undefined)
    changed.committedAt = Math.min(known.committedAt ?? Infinity, committedAt + leadMs);
  if (fault !== undefined)
    changed.fault = { ...fault, ...(fault.releasedAt && { releasedAt: fault.releasedAt + leadMs }) };
  if (reply !== undefined) changed.reply = { ...reply, at: reply.at + leadMs };
  else if (closedAt !== undefined)
    changed.noReply = { at: closedAt + leadMs, reason: 'the connection closed', isCertain: true };
  return changed;
}
