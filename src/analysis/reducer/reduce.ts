// ClusterView + ClusterBatch -> ClusterView: pure, bounded, and sharing whatever did not change, so that
// React can memo by reference. Live view, reconnection and replays all go through here.

import { nodeTimingOf } from '../../../engine/protocol/control/durations.ts';
import { profileOf } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { type ProcessView, WIPED } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId, Role } from '../../../engine/raft/types.ts';
import { type Action, onlyNodeOf } from '../model/action.ts';
import { pendingAfter } from '../model/client-fault.ts';
import type {
  ClusterBatch,
  ClusterItem,
  ClusterView,
  FailoverGap,
  FeedItem,
  MemberChangeView,
  NodeView,
  WorkloadStatus,
} from '../model/cluster-view.ts';
import { FAILOVERS_MAX, FEED_MAX, RECOVERY_NOTES_MAX, SAMPLES_MAX } from '../model/cluster-view.ts';
import { reconciled, withEntries, withTold } from '../model/log-progress.ts';
import { isUnresponsive } from '../model/process-state.ts';
import { withResult } from '../model/result-history.ts';
import { withWrite } from '../model/typed-write.ts';
import { accountFor, departureOf } from '../timeline/fault-account.ts';
import { BoundedList, NodeList } from './draft-lists.ts';
import { withOutageLengths } from './failover-outages.ts';
import { isReplayedChange } from './replayed-change.ts';
import { trimFeed } from './trim-feed.ts';

export const IDLE_WORKLOAD: WorkloadStatus = {
  running: false,
  ratePerSecond: 0,
  valueBytes: 0,
  clients: 0,
  writeRatio: 1,
  acknowledged: 0,
  failed: 0,
  unknown: 0,
};

/** The picture before the first item. */
export function initialView(options: {
  clusterId: string;
  at: number;
  processes: readonly ProcessView[];
}): ClusterView {
  return {
    sequence: 0,
    at: options.at,
    clusterId: options.clusterId,
    nodes: options.processes.map(nodeOf),
    changes: [],
    workload: IDLE_WORKLOAD,
    samples: [],
    feed: [],
    failovers: [],
    experiment: null,
    lesson: null,
    dropped: 0,
  };
}

/**
 * The next picture. A batch that the view already contains changes nothing; after a hole in the sequence the
 * caller asks for a whole view instead (see `follows`).
 */
export function reduceBatch(view: ClusterView, batch: ClusterBatch): ClusterView {
  if (batch.sequence <= view.sequence) return view;
  const last = batch.items.at(-1);
  if (last?.type === 'view') return { ...last.view, sequence: batch.sequence };
  const draft: Draft = {
    ...view,
    nodes: new NodeList(view.nodes),
    samples: new BoundedList(view.samples, SAMPLES_MAX),
    feed: new BoundedList(view.feed, FEED_MAX, trimFeed),
  };
  for (const item of batch.items) applyItem(draft, item);
  const lists = { failovers: draft.failovers, feed: draft.feed.done() };
  const hasNewLengths = draft.outages !== view.outages || draft.failovers !== view.failovers;
  return {
    sequence: batch.sequence,
    at: batch.at,
    clusterId: draft.clusterId,
    nodes: reconciled(draft.nodes.done()),
    changes: draft.changes,
    workload: draft.workload,
    samples: draft.samples.done(),
    ...(hasNewLengths ? withOutageLengths({ ...lists, outages: draft.outages }) : lists),
    experiment: draft.experiment,
    lesson: draft.lesson,
    ...(draft.faults !== undefined && { faults: draft.faults }),
    ...(draft.clientFaults?.length && { clientFaults: draft.clientFaults }),
    ...(draft.faultResult !== undefined && { faultResult: draft.faultResult }),
    ...(draft.results !== undefined && { results: draft.results }),
    ...(draft.outages !== undefined && { outages: draft.outages }),
    ...(draft.dataLoss !== undefined && { dataLoss: draft.dataLoss }),
    ...(draft.keyTtl !== undefined && { keyTtl: draft.keyTtl }),
    ...(draft.writes !== undefined && { writes: draft.writes }),
    ...(draft.namedRequests !== undefined && { namedRequests: draft.namedRequests }),
    ...(draft.judgement !== undefined && { judgement: draft.judgement }),
    ...(draft.step !== undefined && { step: draft.step }),
    ...(draft.cuts !== undefined && { cuts: draft.cuts }),
    ...(draft.isConcealed && { isConcealed: true }),
    dropped: (draft.clusterId === view.clusterId ? view.dropped : 0) + batch.dropped,
  };
}

/** Whether `batch` may be reduced into `view` without having missed one. */
export function follows(view: ClusterView, batch: ClusterBatch): boolean {
  return batch.sequence <= view.sequence + 1;
}

interface Draft extends Omit<ClusterView, 'nodes' | 'samples' | 'feed'> {
  nodes: NodeList;
  samples: BoundedList<ClusterView['samples'][number]>;
  feed: BoundedList<FeedItem>;
}

/** The items without a case are not part of the view. */
function applyItem(draft: Draft, item: ClusterItem): void {
  switch (item.type) {
    case 'process':
      applyProcess(draft, item.process);
      break;
    case 'status':
      beforeChange(draft, item.status.nodeId, item.status.raft.currentTerm, item.status.raft.role);
      changeNode(draft, item.status.nodeId, (node) => withStatus(node, item.status));
      break;
    case 'event':
      applyEvent(draft, item.event);
      break;
    case 'sample':
      draft.samples.push(item.sample);
      break;
    case 'workload':
      draft.workload = item.workload;
      break;
    case 'failover':
      applyFailover(draft, item.failover);
      break;
    case 'experiment':
      draft.experiment = item.experiment;
      break;
    case 'faultResult':
      draft.faultResult = item.faultResult ?? undefined;
      draft.results = withResult(draft.results ?? [], item.faultResult);
      break;
    case 'clusterAction':
      applyAction(draft, item.action);
      break;
    case 'outages':
      draft.outages = item.outages;
      break;
    case 'dataLoss':
      draft.dataLoss = item.dataLoss ?? undefined;
      break;
    case 'keyTtl':
      draft.keyTtl = item.keyTtl ?? undefined;
      break;
    case 'typedWrite':
      draft.writes = withWrite(draft.writes ?? [], item.write);
      break;
    case 'namedRequest':
      applyNamedRequest(draft, item.request.at);
      break;
    case 'lesson':
      draft.lesson = item.lesson;
      break;
    case 'judgement':
      draft.judgement = item.judgement;
      break;
    case 'step':
      draft.step = item.step ?? undefined;
      break;
    case 'cuts':
      draft.cuts = item.cuts;
      break;
    case 'memberChange':
      applyMemberChange(draft, item.change);
      break;
    case 'nodeGone':
      applyDeparture(draft, item.nodeId);
      break;
    case 'cluster':
      applyNewCluster(draft, item.clusterId);
      break;
    case 'userAction': {
      const { type: source, ...told } = item;
      feed(draft, { source, ...told });
      break;
    }
  }
}

function applyAction(draft: Draft, action: Action): void {
  draft.clientFaults = pendingAfter(draft.clientFaults ?? [], action);
  const { items } = draft.feed;
  const position = items.findLastIndex((item) => item.source === 'action' && item.action.id === action.id);
  const begun = items[position];
  if (action.outcome === 'running')
    feed(draft, { at: action.at, source: 'action', nodeId: onlyNodeOf(action), action });
  else if (begun?.source === 'action') draft.feed.replace(position, { ...begun, action });
}

function applyNamedRequest(draft: Draft, at: number): void {
  const { firstAt = at, lastAt = at } = draft.namedRequests ?? {};
  draft.namedRequests = { firstAt: Math.min(firstAt, at), lastAt: Math.max(lastAt, at) };
}

function applyDeparture(draft: Draft, nodeId: NodeId): void {
  const at = draft.feed.items.at(-1)?.at ?? draft.at;
  draft.nodes.set(nodeId, null);
  draft.changes = draft.changes.filter((change) => change.nodeId !== nodeId);
  for (const item of departureOf(draft.faults ?? [], nodeId, at)) feed(draft, item);
}

function applyMemberChange(draft: Draft, change: MemberChangeView): void {
  draft.changes = [
    ...draft.changes.filter(({ nodeId }) => nodeId !== change.nodeId),
    ...(change.stage === 'done' ? [] : [change]),
  ];
}

function applyNewCluster(draft: Draft, clusterId: string): void {
  draft.clusterId = clusterId;
  draft.changes = [];
  const { lastRequest } = draft.workload;
  draft.workload = lastRequest ? { ...IDLE_WORKLOAD, lastRequest } : IDLE_WORKLOAD;
  draft.failovers = [];
  draft.experiment = null;
  draft.faults = undefined;
  draft.clientFaults = undefined;
  draft.faultResult = undefined;
  draft.outages = undefined;
  draft.dataLoss = undefined;
  draft.writes = undefined;
  draft.keyTtl = undefined;
  draft.namedRequests = undefined;
  draft.lesson = null;
  draft.judgement = undefined;
  draft.samples.clear();
  // The last status of a stopped or restarting node belongs to the previous cluster.
  for (const node of draft.nodes.done())
    draft.nodes.set(
      node.process.nodeId,
      isAlive(node.process) ? { ...node, lastWords: null } : nodeOf(node.process),
    );
  // The last action explains why there is a new cluster.
  const actions = draft.feed.done().filter(({ source }) => source === 'action' || source === 'userAction');
  draft.feed.clear(actions.slice(-1).map(({ faults: _faults, ...action }) => action));
}

function applyEvent(draft: Draft, said: NodeEvent): void {
  const { at, nodeId, event } = said;
  if (event.type === 'writeAccepted' || event.type === 'requests') return;
  if (event.type === 'messages') {
    const told = event.entries === undefined ? [] : [event.entries];
    const when = { nodes: draft.nodes.done(), at: Number.POSITIVE_INFINITY };
    changeNode(draft, nodeId, (node) => withTold(node, told, when));
    return;
  }
  if ('term' in event)
    beforeChange(draft, nodeId, event.term, event.type === 'roleChanged' ? event.to : undefined);
  changeNode(draft, nodeId, (node) => withEvent(node, said));
  if (event.type === 'leaderElected')
    for (const voter of event.votes) changeNode(draft, voter, (node) => withCountedVote(node, event.term));
  if (event.type === 'messageSent' || event.type === 'messageReceived') return;
  const timing = nodeTimingOf(draft.nodes.get(nodeId)?.process);
  if (!isReplayedChange(said, { nodes: draft.nodes.done(), feed: draft.feed.items }))
    feed(draft, { at, source: 'node', nodeId, event, ...(timing && { timing }) });
}

function beforeChange(draft: Draft, nodeId: NodeId, term: number, role: Role | undefined): void {
  const raft = draft.nodes.get(nodeId)?.status?.raft;
  if (raft === undefined) return;
  const stepsDown = raft.role === 'leader' && role !== undefined && role !== 'leader';
  if (raft.currentTerm < term || stepsDown) draft.nodes.reconcile();
}

type Unnumbered<T> = T extends { id: number } ? Omit<T, 'id'> : never;

function feed(draft: Draft, item: Unnumbered<FeedItem>): void {
  const id = (draft.feed.items.at(-1)?.id ?? 0) + 1;
  const next = accountFor(draft.faults ?? [], { ...item, id });
  if (next.item.faults) draft.faults = next.faults;
  draft.feed.push(next.item);
}

function changeNode(draft: Draft, nodeId: NodeId, change: (node: NodeView) => NodeView): void {
  const node = draft.nodes.get(nodeId);
  if (node === undefined) return;
  const changed = change(node);
  if (changed !== node) draft.nodes.set(nodeId, changed);
}

function nodeOf(process: ProcessView): NodeView {
  const { diskFaults: disk = [], links = [] } = process;
  return { process, status: null, lastWords: null, disk, links, recovery: [] };
}

function isAlive(process: ProcessView): boolean {
  return process.state === 'starting' || process.state === 'running' || process.state === 'paused';
}

function applyProcess(draft: Draft, process: ProcessView): void {
  if (!isAlive(process)) {
    draft.nodes.reconcile();
    draft.clientFaults = draft.clientFaults?.filter(({ nodeIds }) => !nodeIds.includes(process.nodeId));
  }
  const known = draft.nodes.get(process.nodeId);
  draft.nodes.set(process.nodeId, known === undefined ? nodeOf(process) : withProcess(known, process));
  if (known?.process.state !== process.state || known.process.failedCommand !== process.failedCommand) {
    feed(draft, { at: process.at, source: 'process', nodeId: process.nodeId, process });
  } else if (isUnresponsive(known) !== isUnresponsive({ process })) {
    // A silence does not change `process.at`. It begins and ends with a report of the node.
    const { nodeId, silentSince = known.process.silentSince ?? 0 } = process;
    const event = draft.feed.items.findLast((item) => item.source === 'node' && item.nodeId === nodeId);
    const at = Math.max(silentSince, known.status?.at ?? 0, event?.at ?? 0);
    feed(draft, { at, source: 'process', nodeId, process });
  }
}

function withProcess(node: NodeView, process: ProcessView): NodeView {
  const lastWords = process.exit?.reason === WIPED ? null : (node.status ?? node.lastWords);
  if (!isAlive(process)) return { ...nodeOf(process), lastWords, recovery: node.recovery };
  if (node.process.pid === process.pid && isAlive(node.process)) return { ...node, process };
  // For a third-party node, the recording states what survives a restart.
  return lastWords && profileOf(lastWords).isPartial ? nodeOf(process) : { ...nodeOf(process), lastWords };
}

function withStatus(node: NodeView, status: NodeStatus): NodeView {
  // The tape of another program may tell more of a node after its death.
  if (!isAlive(node.process) && node.process.pid === 0 && profileOf(status).isPartial)
    return { ...node, lastWords: status };
  // A status that was under way when its process died, or that an event has overtaken, says nothing new.
  if (!isAlive(node.process) || status.process.pid !== node.process.pid) return node;
  if (node.status !== null && status.sequence < node.status.sequence) return node;
  return {
    ...node,
    status,
    lastWords: null,
    disk: sameJson(node.disk, status.faults.disk) ? node.disk : status.faults.disk,
    links: sameJson(node.links, status.faults.links) ? node.links : status.faults.links,
  };
}

/** Events come at once, statuses ten times a second: what an event says about role and faults need not wait. */
function withEvent(node: NodeView, { at, sequence, event }: NodeEvent): NodeView {
  if (!isAlive(node.process)) return node;
  if (event.type === 'faultsChanged') {
    return { ...node, disk: event.faults.disk, links: event.faults.links };
  }
  if (event.type === 'recovery') {
    const { type: _, ...note } = event;
    const recovery = [...node.recovery, { at, ...note }].slice(-RECOVERY_NOTES_MAX);
    return { ...node, recovery };
  }
  if (node.status === null) return node;
  const { raft } = node.status;
  const told = { ...node.status, sequence };
  // A vote is for one term.
  const votedFor = 'term' in event && event.term > raft.currentTerm ? 0 : raft.votedFor;
  if (event.type === 'roleChanged' && event.term >= raft.currentTerm) {
    const { to: role, term: currentTerm, leaderId } = event;
    const own = role === 'candidate' ? { votedFor: node.process.nodeId } : { votedFor };
    return withRaft(node, told, { role, currentTerm, leaderId, ...own });
  }
  if (event.type === 'leaderElected' && event.firstIndex !== undefined) {
    const { firstIndex, term } = event;
    return withRaft(node, told, withEntries(raft, firstIndex, [[firstIndex, term]]));
  }
  if (event.type === 'leaderChanged' && event.term >= raft.currentTerm) {
    const { term: currentTerm, leaderId } = event;
    return withRaft(node, told, { currentTerm, leaderId, votedFor });
  }
  if (event.type === 'voteCast' && event.granted && !event.preVote && event.term >= raft.currentTerm) {
    const { term: currentTerm, candidate } = event;
    return withRaft(node, told, { currentTerm, votedFor: candidate });
  }
  if (event.type === 'logTruncated' && sequence > node.status.sequence) {
    const { fromIndex } = event;
    const logTerms = raft.logTerms.filter(([first]) => first < fromIndex);
    const lastLogTerm = logTerms.at(-1)?.[1] ?? 0;
    const disk = { ...told.disk, syncedIndex: Math.min(told.disk.syncedIndex, fromIndex - 1) };
    // Entries that it has told of before are gone too.
    return withRaft(node, { ...told, at, disk }, { lastIndex: fromIndex - 1, logTerms, lastLogTerm });
  }
  return node;
}

/** A vote that was counted has left its node, and so it is on disk, whatever the last status said. [E3] */
function withCountedVote(node: NodeView, term: number): NodeView {
  const { status } = node;
  if (status?.raft.currentTerm !== term || status.raft.hardStateSynced) return node;
  return withRaft(node, status, { hardStateSynced: true });
}

function withRaft(node: NodeView, status: NodeStatus, changes: Partial<NodeStatus['raft']>): NodeView {
  const raft = { ...status.raft, ...changes };
  const isSame = raft.currentTerm === status.raft.currentTerm && raft.votedFor === status.raft.votedFor;
  return { ...node, status: { ...status, raft: isSame ? raft : { ...raft, hardStateSynced: null } } };
}

function applyFailover(draft: Draft, failover: FailoverGap): void {
  const position = draft.failovers.findIndex(({ id }) => id === failover.id);
  const failovers = position < 0 ? [...draft.failovers, failover] : draft.failovers.with(position, failover);
  draft.failovers = failovers.slice(-FAILOVERS_MAX);
  const at = failover.firstAcknowledgedAt ?? failover.lastAcknowledgedAt;
  feed(draft, { at, source: 'failover', nodeId: null, failover });
}

/** Compares by content. Each status brings new objects, most of them equal to the last ones. */
export function sameJson(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null)
    return Object.is(left, right);
  if (Array.isArray(left) && Array.isArray(right))
    return left.length === right.length && left.every((item, index) => sameJson(item, right[index]));
  if (Array.isArray(left) || Array.isArray(right)) return false;
  const first = left as Record<string, unknown>;
  const second = right as Record<string, unknown>;
  for (const key in first) if (!sameJson(first[key], second[key])) return false;
  for (const key in second) if (first[key] === undefined && second[key] !== undefined) return false;
  return true;
}
