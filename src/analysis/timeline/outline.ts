// A summary of the whole tape: the roles of all nodes over time, what happened, and when clients could not write. Small
// enough to be kept for hours and sent at once.

import { durationsOf, type NodeTiming, nodeTimingOf } from '../../../engine/protocol/control/durations.ts';
import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId, Role } from '../../../engine/raft/types.ts';
import { type Action, onlyNodeOf } from '../model/action.ts';
import type { ClientOperation, ClusterItem, ClusterView, FailoverGap } from '../model/cluster-view.ts';
import type { Outage } from '../model/fault-result.ts';
import type { FindingView } from '../model/finding-view.ts';
import { CLOCKS_APART_MS, measuredMoment } from '../model/recording-line.ts';

/** One node's role until its next span begins. */
export interface OutlineSpan {
  /** Milliseconds since 1970. */
  at: number;
  nodeId: NodeId;
  /** `gone`: it was removed, and its process has ended. */
  role: Role | 'starting' | 'paused' | 'dead' | 'gone';
  /** Set if the role is `paused` because the node stopped reporting. */
  isUnresponsive?: true;
  term: number;
  /** Absent for the default timing in real time. */
  timing?: NodeTiming;
}

/** Something worth going back to. */
export type OutlineMark = { at: number; kind: MarkKind } & (
  | { source: 'node'; nodeId: NodeId; event: NodeEvent['event'] }
  | { source: 'process'; nodeId: NodeId; process: ProcessView }
  | { source: 'action'; nodeId: NodeId | null; action: Action }
  | { source: 'userAction'; nodeId: NodeId | null; text: string; ends?: string }
);
export const MARK_KINDS = ['election', 'process', 'fault', 'log', 'members', 'you', 'finding'] as const;
export type MarkKind = (typeof MARK_KINDS)[number];

/** Clients could not write; `to` is null while they still cannot. */
export interface OutlineGap {
  from: number;
  to: number | null;
  /** As it was reported last. */
  failover: FailoverGap;
}

export interface Outline {
  /** Milliseconds since 1970: what can be gone back to. */
  from: number;
  to: number;
  /** Each in order of time. */
  spans: readonly OutlineSpan[];
  marks: readonly OutlineMark[];
  gaps: readonly OutlineGap[];
  /** Absent where only the failovers in `gaps` were measured. */
  outages?: readonly Outage[] | undefined;
  /** What the lines of clients on a recording tell. */
  operations?: readonly ClientOperation[];
  /** Set by a backend that has requests of other programs. */
  hasRequests?: boolean;
}

/** Where leaders were elected. One that wakes from a pause leads on for a while, and one behind a cut of the tape led before. */
export function wonElections(spans: readonly OutlineSpan[]): OutlineSpan[] {
  const before = new Map<NodeId, OutlineSpan>();
  return spans.filter((span) => {
    const was = before.get(span.nodeId)?.role;
    before.set(span.nodeId, span);
    return span.role === 'leader' && was !== 'paused' && was !== 'gone';
  });
}

/** When everybody had heard of the first leader, in milliseconds since 1970; null where nobody led. */
export function firstLedAt(spans: readonly OutlineSpan[]): number | null {
  const won = spans.find(({ role }) => role === 'leader');
  if (won === undefined) return null;
  const end = spans.find(({ nodeId, at }) => nodeId === won.nodeId && at > won.at)?.at;
  // A node that learns of the leader later than this was not running yet.
  const heardMsMax = 2 * durationsOf(won.timing).responseMs;
  const until = Math.min(end ?? Number.POSITIVE_INFINITY, won.at + heardMsMax);
  const heard = new Map<NodeId, number>();
  for (const { nodeId, term, at } of spans) {
    if (term === won.term && at < until && !heard.has(nodeId)) heard.set(nodeId, at);
  }
  return Math.max(won.at, ...heard.values());
}

/** The most entries of each list. The oldest are removed first. */
const ENTRIES_MAX = 20_000;

/** So long can a whole tape be without a line. */
const UNRECORDED_MS_MIN = 1000;

export class OutlineBuilder {
  #from: number;
  #to: number;
  #spans: OutlineSpan[];
  #marks: OutlineMark[];
  #gaps: OutlineGap[];
  #outages: Outline['outages'];
  #version = 0;
  /** The present span of each node. */
  readonly #now = new Map<NodeId, OutlineSpan>();
  readonly #timings = new Map<NodeId, NodeTiming | undefined>();

  constructor(outline: Outline) {
    this.#from = outline.from;
    this.#to = outline.to;
    this.#spans = [...outline.spans];
    this.#marks = [...outline.marks];
    this.#gaps = [...outline.gaps];
    this.#outages = outline.outages;
    for (const span of outline.spans) {
      this.#now.set(span.nodeId, span);
      this.#timings.set(span.nodeId, span.timing);
    }
  }

  static from(view: ClusterView, at = view.at): OutlineBuilder {
    const builder = new OutlineBuilder({ from: at, to: at, spans: [], marks: [], gaps: [] });
    builder.#outages = view.outages?.filter(({ to }) => to === null);
    for (const { process, status } of view.nodes) {
      builder.#process(process, at);
      if (status === null) continue;
      const { nodeId, raft, faults } = status;
      builder.#role(nodeId, raft.role, raft.currentTerm, at);
      // They were made before the tape begins, and still decide what becomes of messages.
      if (faults.links.length > 0)
        builder.#mark({
          at,
          kind: 'fault',
          source: 'node',
          nodeId,
          event: { type: 'faultsChanged', faults },
        });
    }
    return builder;
  }

  /** The tape goes on with this picture. Nothing is known of the time from `endedAt` to it. */
  afterCut(view: ClusterView, { endedAt, at }: { endedAt: number; at: number }): void {
    for (const [nodeId, { role }] of this.#now) if (role !== 'gone') this.#gone(nodeId, endedAt);
    for (const { process } of view.nodes) this.#timings.set(process.nodeId, nodeTimingOf(process));
    for (const span of OutlineBuilder.from(view, at).#now.values()) this.#span(span);
    this.#gaps = this.#gaps.map((gap) => {
      if (gap.to !== null) return gap;
      const failover = view.failovers.find((other) => isSameFailover(other, gap.failover));
      return failover === undefined ? { ...gap, to: endedAt } : gapOf(failover);
    });
    this.#endOutages(endedAt);
    if (view.outages !== undefined) this.#mergeOutages(view.outages);
    if (at - endedAt < UNRECORDED_MS_MIN) return;
    this.add({ type: 'userAction', at, nodeId: null, text: 'Earlier events were not recorded' }, at);
  }

  /** A copy of everything so far. */
  outline(): Outline {
    const [from, to, outages] = [this.#from, this.#to, this.#outages];
    return { from, to, spans: [...this.#spans], marks: [...this.#marks], gaps: [...this.#gaps], outages };
  }

  /** Rises with each change of spans, marks or gaps. */
  get version(): number {
    return this.#version;
  }

  /** `recordedAt`: milliseconds since 1970. */
  add(item: ClusterItem, recordedAt: number): void {
    this.#to = Math.max(this.#to, recordedAt);
    const at = Math.max(measuredMoment(item, recordedAt) ?? recordedAt, Math.min(this.#from, recordedAt));
    if (item.type === 'process') this.#process(item.process, at);
    else if (item.type === 'status') {
      const { role, currentTerm } = item.status.raft;
      this.#role(item.status.nodeId, role, currentTerm, at);
    } else if (item.type === 'event') {
      const { nodeId, event } = item.event;
      if (event.type === 'roleChanged') this.#role(nodeId, event.to, event.term, at);
      // A node starts as a follower, and can vote before its first status.
      const span = this.#now.get(nodeId);
      if (event.type === 'started' && span?.role === 'starting')
        this.#role(nodeId, 'follower', span.term, at);
      const kind = markKind(event);
      if (kind !== null && !this.#isTold(event)) this.#mark({ at, kind, source: 'node', nodeId, event });
    } else if (item.type === 'userAction') {
      this.#mark({
        at,
        kind: item.isFault ? 'fault' : 'you',
        source: 'userAction',
        nodeId: item.nodeId,
        text: item.text,
        ...(item.ends !== undefined && { ends: item.ends }),
      });
    } else if (item.type === 'clusterAction') this.#action(item.action, at);
    else if (item.type === 'nodeGone') this.#gone(item.nodeId, at);
    else if (item.type === 'failover') this.#gap(item.failover);
    else if (item.type === 'outages') this.#mergeOutages(item.outages);
    else if (item.type === 'judgement') this.addFindings(item.judgement.findings ?? []);
    // Nobody is going to tell that a gap of the former cluster has ended.
    else if (item.type === 'cluster') {
      this.#gaps = this.#gaps.map((gap) => ({ ...gap, to: gap.to ?? at - 1 }));
      this.#endOutages(at - 1);
    }
  }

  #action(action: Action, at: number): void {
    const position = this.#marks.findLastIndex(
      (mark) => mark.source === 'action' && mark.action.id === action.id,
    );
    const begun = this.#marks[position];
    if (action.outcome === 'running')
      this.#mark({ at, kind: 'you', source: 'action', nodeId: onlyNodeOf(action), action });
    else if (begun?.source === 'action') this.#marks[position] = { ...begun, action };
    this.#version += 1;
  }

  /** A view lists only the newest outages of the current cluster, so earlier ones are kept. */
  #mergeOutages(newest: readonly Outage[]): void {
    const since = newest[0]?.from ?? Number.POSITIVE_INFINITY;
    const earlier = this.#outages?.filter(({ to }) => to !== null && to < since) ?? [];
    this.#outages = [...earlier, ...newest].slice(-ENTRIES_MAX);
    this.#version += 1;
  }

  #endOutages(at: number): void {
    this.#outages = this.#outages?.map(({ from, to }) => ({ from, to: to ?? at }));
  }

  /** Adds a marker for each violation that does not have one yet. */
  addFindings(findings: readonly FindingView[]): void {
    for (const { at, nodeId, title, isHint } of findings) {
      if (isHint || this.#marks.some((mark) => mark.kind === 'finding' && mark.at === at)) continue;
      this.#mark({ at, kind: 'finding', source: 'userAction', nodeId, text: title });
    }
  }

  /** Another node has told of the same members, or of later ones. */
  #isTold(event: NodeEvent['event']): boolean {
    if (event.type !== 'configurationChanged') return false;
    return this.#marks.some(
      (mark) =>
        mark.source === 'node' &&
        mark.event.type === 'configurationChanged' &&
        mark.event.index >= event.index,
    );
  }

  /** What happened before cannot be gone back to any more. */
  forgetBefore(at: number): void {
    this.#from = Math.max(this.#from, at);
    this.#marks = this.#marks.filter((mark) => mark.at >= at);
    this.#gaps = this.#gaps.filter((gap) => (gap.to ?? at) >= at);
    const current = new Map<NodeId, OutlineSpan>();
    for (const span of this.#spans) if (span.at <= at) current.set(span.nodeId, span);
    this.#spans = this.#spans.filter((span) =>
      current.get(span.nodeId) === span ? span.role !== 'gone' : span.at >= at,
    );
  }

  #process(process: ProcessView, at: number): void {
    const { nodeId, state, silentSince } = process;
    this.#timings.set(nodeId, nodeTimingOf(process));
    const before = this.#now.get(nodeId);
    if (silentSince !== undefined) {
      // The node's role is unknown since its last report, like that of a paused node.
      const since = Math.max(silentSince, before?.at ?? at);
      if (before?.role !== 'paused')
        this.#span({ at: since, nodeId, role: 'paused', isUnresponsive: true, term: before?.term ?? 0 });
      return;
    }
    if (state === 'running') {
      // Its status tells its role soon. A node that was paused still has the role from before.
      const term = before?.term ?? 0;
      if (before === undefined || isEnded(before)) this.#span({ at, nodeId, role: 'starting', term });
      else if (before.role === 'paused') this.#span({ at, nodeId, role: this.#beforePause(nodeId), term });
      return;
    }
    const role = state === 'starting' || state === 'paused' ? state : 'dead';
    // A new node is reported as stopped before its first start, also one with the number of another.
    if (before?.role === role || (role === 'dead' && before?.role === 'gone')) return;
    this.#span({ at, nodeId, role, term: before?.term ?? 0 });
    if (before !== undefined) this.#mark({ at, kind: 'process', source: 'process', nodeId, process });
  }

  #gone(nodeId: NodeId, at: number): void {
    const before = this.#now.get(nodeId);
    if (before !== undefined) this.#span({ at, nodeId, role: 'gone', term: before.term });
  }

  #beforePause(nodeId: NodeId): OutlineSpan['role'] {
    const before = this.#spans.findLast((span) => span.nodeId === nodeId && span.role !== 'paused');
    return before?.role ?? 'starting';
  }

  #role(nodeId: NodeId, role: Role, term: number, at: number): void {
    const before = this.#now.get(nodeId);
    // A late message from before the node died or was paused.
    if (before !== undefined && (isEnded(before) || before.role === 'paused')) return;
    if (before?.role !== role || before.term !== term)
      this.#span({ at: Math.max(at, before?.at ?? at), nodeId, role, term });
  }

  #span(change: OutlineSpan): void {
    const timing = this.#timings.get(change.nodeId);
    const span = timing === undefined ? change : { ...change, timing };
    this.#version += 1;
    this.#now.set(span.nodeId, span);
    this.#spans.push(span);
    if (this.#spans.length <= ENTRIES_MAX) return;
    // A node whose role has not changed for all that time still has it.
    const oldest = this.#spans.findIndex((other) => this.#now.get(other.nodeId) !== other);
    this.#spans.splice(oldest, 1);
  }

  #mark(mark: OutlineMark): void {
    this.#version += 1;
    this.#marks.push(mark);
    if (this.#marks.length > ENTRIES_MAX) this.#marks.shift();
  }

  #gap(failover: FailoverGap): void {
    this.#version += 1;
    const gap = gapOf(failover);
    const position = this.#gaps.findLastIndex((known) => isSameFailover(known.failover, failover));
    if (position < 0) this.#gaps.push(gap);
    else this.#gaps[position] = gap;
  }
}

/** Each run of the panel numbers its own, and parts of several may stand on one tape. */
export function isSameFailover(one: FailoverGap, other: FailoverGap | undefined): boolean {
  if (one.id !== other?.id || one.fromTerm !== other.fromTerm) return false;
  const isOverBefore = (first: FailoverGap, second: FailoverGap) =>
    (first.firstAcknowledgedAt ?? Number.POSITIVE_INFINITY) + CLOCKS_APART_MS < second.lastAcknowledgedAt;
  return !isOverBefore(one, other) && !isOverBefore(other, one);
}

function gapOf(failover: FailoverGap): OutlineGap {
  return { from: failover.lastAcknowledgedAt, to: failover.firstAcknowledgedAt, failover };
}

function isEnded({ role }: OutlineSpan): boolean {
  return role === 'dead' || role === 'gone';
}

/** Null for events that happen all the time, or together with one that says more. */
function markKind(event: NodeEvent['event']): MarkKind | null {
  switch (event.type) {
    case 'leaderElected':
    case 'quorumLost':
    case 'transferStarted':
      return 'election';
    case 'electionStarted':
      return event.preVote ? null : 'election';
    case 'faultsChanged':
    case 'alarmRaised':
    case 'diskFailed':
    case 'snapshotFailed':
      return 'fault';
    case 'logTruncated':
    case 'recovery':
    case 'snapshotInstalled':
      return 'log';
    case 'configurationChanged':
      return event.index > 0 && event.committed ? 'members' : null;
    default:
      return null;
  }
}
