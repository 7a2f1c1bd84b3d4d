// Reads the feed in order of time and sorts it into episodes, by what begins and what ends one.

import { ExitCode } from '../../../engine/protocol/control/control.ts';
import { nodeTimingOf } from '../../../engine/protocol/control/durations.ts';
import type { NodeId, RaftEvent } from '../../../engine/raft/types.ts';
import { isMemberChange } from '../model/action.ts';
import type { FeedItem } from '../model/cluster-view.ts';
import { endOf, endsOf, type Fault, type FaultPart, involves } from '../model/fault.ts';
import { isSuspended } from '../model/process-state.ts';
import { disablingFault } from './disabling-fault.ts';
import { ElectionReader } from './election-reader.ts';
import {
  type Draft,
  draft,
  type ElectionDraft,
  type FaultDraft,
  hasDiskFault,
  isAboutDisk,
  isHandedOverFreely,
  isNear,
  isUndoing,
  type Leadership,
  lateOutage,
  nearestDraft,
  type OutageDraft,
  silenceDuring,
} from './episode-draft.ts';

/** Starts of nodes that are closer together belong to one episode. */
const STARTS_APART_MS = 5000;
/** Nodes that exit or pause without an action within this time of each other belong to one episode. */
const TOGETHER_MS = 500;
/** A node notices a broken connection within this time, because its probes remain unanswered. */
const NOTICED_MS_MAX = 5000;

type NodeItem = FeedItem & { source: 'node' };
type Event<Type extends RaftEvent['type']> = RaftEvent & { type: Type };

export class FeedReader {
  readonly #all: Draft[] = [];
  readonly #elections: ElectionReader;
  /** Nodes that have said so since their last start. */
  readonly #stopping = new Set<NodeId>();
  readonly #outages: OutageDraft[] = [];
  /** By the ID in the account, oldest first. */
  readonly #faultsById: ReadonlyMap<number, FaultDraft>;
  readonly #faults: readonly FaultDraft[];
  /** Nodes that start, and whether they follow a leader already: etcd may tell that before it is known to run. */
  readonly #starting = new Map<NodeId, boolean>();
  readonly #seen = new Set<NodeId>();
  /** What nodes have told themselves. */
  readonly #said: FeedItem[] = [];
  #members: Draft | null = null;
  /** Of the newest configuration that a node has told to be committed, and who is in it. */
  #configurationIndex = 0;
  #configured: ReadonlySet<NodeId> | null = null;
  /** Who had a vote before each change, in order of time. */
  readonly #votersBefore: { at: number; voters: readonly NodeId[] }[] = [];
  #voters: readonly NodeId[] | null = null;

  /** `leadership`: who led before the first item. `faults`: the latest state of each. */
  constructor(leadership: Leadership | null, faults: readonly Fault[]) {
    this.#faultsById = new Map(faults.map((fault) => [fault.id, faultDraft(fault)]));
    this.#faults = [...this.#faultsById.values()];
    this.#all.push(...this.#faults);
    this.#elections = new ElectionReader(leadership, (election) => this.#all.push(election));
  }

  /** False when the item neither begins nor ends an episode: then give it to `settle`. */
  take(item: FeedItem): boolean {
    if (item.nodeId !== null) this.#seen.add(item.nodeId);
    if (item.source === 'node') this.#said.push(item);
    if (this.#isOldNews(item)) return true;
    const { timing } = this.#elections;
    this.#elections.timing = item.source === 'process' ? nodeTimingOf(item.process) : (item.timing ?? timing);
    const home = this.#read(item);
    if (home !== null) home.timing = this.#elections.timing;
    home?.items.push(item);
    return home !== null;
  }

  /** A node that catches up passes through the configurations of long ago. */
  #isOldNews(item: FeedItem): boolean {
    if (item.source !== 'node' || item.event.type !== 'configurationChanged') return false;
    if (isUndoing(item.event) && this.#members?.to === null) return false;
    const { index } = item.event;
    const isNews = index > this.#configurationIndex || isNear(this.#members, item.at);
    return index < this.#configurationIndex || !isNews;
  }

  /** To be called after all items were taken. Finds the causes of the episodes, and puts the other items into them. */
  settle(loose: readonly FeedItem[]): readonly Draft[] {
    for (const outage of this.#outages) outage.cause = this.#brokenDisk(outage);
    for (const election of this.#elections.all) this.#explain(election, loose);
    for (const item of loose) {
      const election = item.source === 'failover' ? this.#elections.ofGap(item.failover, item.at) : null;
      const home =
        election ??
        this.#effectOf(item) ??
        this.#faultOfAlarm(item) ??
        this.#outageOfStart(item) ??
        this.#reconnectionOf(item) ??
        nearestDraft(item, this.#all) ??
        this.#disconnectionOf(item);
      (home ?? this.#ownEpisode(item)).items.push(item);
    }
    return this.#all.filter(({ items }) => items.length > 0);
  }

  #read(item: FeedItem): Draft | null {
    if (item.source === 'process') return this.#process(item);
    if (item.source === 'userAction' && item.faults !== undefined) return this.#faultOf(item);
    if (item.source !== 'node') return null;
    const { event, nodeId } = item;
    switch (event.type) {
      case 'roleChanged':
        return this.#role(item, event);
      case 'electionStarted':
        return this.#elections.ask(item, event.term);
      case 'voteCast':
        return this.#elections.vote(event);
      case 'leaderElected':
        return this.#won(item, event.term);
      case 'leaderChanged':
        return event.leaderId === 0 ? this.#elections.forTerm(event.term) : this.#follows(item);
      case 'quorumLost':
      case 'transferStarted':
        return this.#elections.isLeader(nodeId) ? this.#elections.end(item.at) : null;
      case 'stopping':
        this.#stopping.add(nodeId);
        return null;
      case 'transferEnded':
        return this.#elections.transferEnded(nodeId, event.completed || this.#stopping.has(nodeId), item.at);
      case 'faultsChanged':
        return this.#faultOf(item);
      case 'configurationChanged':
        return event.index === 0 && !isUndoing(event) ? null : this.#configuration(item, event);
      default:
        return null;
    }
  }

  #process({ at, nodeId, process }: FeedItem & { source: 'process' }): Draft | null {
    const { exit, isElsewhere = false } = process;
    const state = isSuspended({ process }) ? 'paused' : process.state;
    if (state === 'starting') this.#stopping.delete(nodeId);
    // A node that was just added is reported as stopped before its first start.
    const isNew = state === 'stopped' && exit === null;
    const isBack = state === 'starting' || state === 'running' || isNew;
    const begin = isBack ? 'start' : state === 'paused' ? 'pause' : 'end';
    if (!isBack) this.#endIfRunning(nodeId);
    const open = this.#outages.findLast(({ missing }) => missing.has(nodeId));
    // Nobody waits for a node that has left.
    if (begin === 'end' && this.#configured?.has(nodeId) === false) {
      if (open !== undefined) returned(open, nodeId, at);
      return null;
    }
    // One that has left while it was paused is woken only to be stopped.
    if (state === 'running' && open === undefined && this.#configured?.has(nodeId) === false) return null;
    const outage = open ?? this.#outage(begin, at, process.actionId);
    outage.nodes.add(nodeId);
    outage.missing.set(nodeId, state === 'running' ? 'runs' : 'down');
    outage.to = null;
    if (state === 'running' && this.#starting.get(nodeId) === true) returned(outage, nodeId, at);
    if (state === 'starting') this.#starting.set(nodeId, false);
    else this.#starting.delete(nodeId);
    // A node that was only paused or out of reach is back at once. One that was started is back when it follows a leader.
    if (state === 'running' && (outage.begin === 'pause' || isElsewhere)) {
      returned(outage, nodeId, at);
      this.#elections.resumed(outage, nodeId, at);
    }
    // A leader that does not answer here may lead on. Only the others can tell, by replacing it.
    if (isBack || state === 'unreachable') return outage;
    if (begin === 'end') this.#elections.exited(nodeId);
    const how = state === 'paused' ? 'pause' : state === 'stopped' ? 'stop' : 'death';
    if (this.#elections.isLeader(nodeId)) this.#elections.struck(outage, how, at);
    return outage;
  }

  /** A node that has run again ends its outage by failing, even if it has not found a leader. */
  #endIfRunning(nodeId: NodeId): void {
    const outage = this.#outages.findLast(({ missing }) => missing.get(nodeId) === 'runs');
    const ranAt = outage?.items.findLast(({ source }) => source === 'process')?.at;
    if (outage !== undefined && ranAt !== undefined) returned(outage, nodeId, ranAt);
  }

  #outage(begin: OutageDraft['begin'], at: number, actionId: number | undefined): OutageDraft {
    const last = this.#outages.findLast((outage) => actionId === undefined || outage.actionId === actionId);
    const isTogether = ({ from, to, grownAt }: OutageDraft) =>
      begin === 'start'
        ? at - from < STARTS_APART_MS
        : to === null && (actionId !== undefined || at - grownAt < TOGETHER_MS);
    if (last?.begin === begin && last.actionId === actionId && isTogether(last))
      return Object.assign(last, { grownAt: at });
    const outage = { ...draft('outage', at), begin, actionId, grownAt: at, missing: new Map() };
    this.#all.push(outage);
    this.#outages.push(outage);
    return outage;
  }

  #role(item: NodeItem, event: Event<'roleChanged'>): Draft | null {
    if (event.to === 'leader') return this.#won(item, event.term);
    const hasLed = event.from === 'leader' && this.#elections.isLeader(item.nodeId);
    if (event.to !== 'follower') {
      // Who is only asked from time to time may have stepped down in between.
      if (hasLed) this.#elections.end(item.at);
      return this.#elections.ask(item, event.to === 'preCandidate' ? event.term + 1 : event.term);
    }
    if (hasLed) return this.#elections.end(item.at);
    if (event.leaderId !== 0) return this.#follows(item);
    const election = this.#elections.of(item.nodeId);
    return isNear(election, item.at) ? election : null;
  }

  /** The node follows a leader now: its outage is over, and it no longer asks for votes. */
  #follows({ at, nodeId, event }: NodeItem): Draft | null {
    if ('leaderId' in event) {
      // Whoever is followed is back.
      this.#returned(event.leaderId, at);
      this.#elections.followed(event, at);
    }
    const outage = this.#returned(nodeId, at);
    this.#elections.follows(nodeId, at);
    const last = outage ?? this.#elections.all.at(-1);
    return isNear(last, at) ? last : null;
  }

  #returned(nodeId: NodeId, at: number): OutageDraft | undefined {
    if (this.#starting.has(nodeId)) this.#starting.set(nodeId, true);
    const outage = this.#outages.findLast(({ missing }) => missing.get(nodeId) === 'runs');
    if (outage !== undefined) returned(outage, nodeId, at);
    return outage;
  }

  #won({ at, nodeId }: NodeItem, term: number): Draft {
    this.#returned(nodeId, at);
    return this.#elections.won({ leaderId: nodeId, term }, at);
  }

  /** Returns the newest fault that the item has changed or, if it has changed none, that its node had then. */
  #faultOf({ faults, nodeId, at }: FeedItem): Draft | null {
    const changed = this.#faultsById.get(faults?.at(-1)?.id ?? 0);
    const isActive = ({ parts }: FaultDraft): boolean =>
      parts.some((part) => part.nodeId === nodeId && part.from <= at && at < (part.to ?? Infinity));
    return changed ?? this.#faults.findLast(isActive) ?? null;
  }

  /** The episode ends when the change is committed, and every learner has become a voter. */
  #configuration({ at }: NodeItem, event: Event<'configurationChanged'>): Draft {
    const { configuration, committed, index } = event;
    const { voters, votersOutgoing, learners } = configuration;
    const old = votersOutgoing.length > 0 ? votersOutgoing : voters;
    this.#votersBefore.push({ at, voters: this.#voters ?? old });
    this.#voters = voters;
    if (committed) this.#inForceSince(index, new Set([...voters, ...votersOutgoing, ...learners]), at);
    if (!isNear(this.#members, at)) {
      this.#members = draft('members', at);
      this.#all.push(this.#members);
    }
    for (const id of [...learners, ...voters, ...votersOutgoing]) this.#members.nodes.add(id);
    const isDone = (committed || isUndoing(event)) && votersOutgoing.length === 0 && learners.length === 0;
    this.#members.to = isDone ? at : null;
    return this.#members;
  }

  /** Nobody waits for a node that has left. */
  #inForceSince(index: number, members: ReadonlySet<NodeId>, at: number): void {
    this.#configurationIndex = index;
    this.#configured = members;
    for (const outage of this.#outages) {
      for (const id of outage.missing.keys()) if (!members.has(id)) returned(outage, id, at);
    }
  }

  /** The disk fault because of which the process ended. */
  #brokenDisk({ from, items }: OutageDraft): Draft | null {
    const isBroken = (item: FeedItem) =>
      item.source === 'process' && item.process.exit?.code === ExitCode.diskFailed;
    const nodeId = items.find(isBroken)?.nodeId ?? 0;
    return this.#faults.findLast((fault) => isNear(fault, from) && hasDiskFault(fault, nodeId)) ?? null;
  }

  /** Returns the episode that an action has begun, or else the fault that it has ended. */
  #effectOf(item: FeedItem): Draft | undefined {
    if (item.source !== 'action') return undefined;
    const { kind, nodeIds } = item.action;
    // A fault without a command is recorded just before the report of its process.
    const isReport = ({ source, nodeId, id }: FeedItem): boolean =>
      source === 'process' && nodeId === nodeIds[0] && id > item.id;
    if (kind === 'exit' || kind === 'silence') return this.#outages.find(({ items }) => items.some(isReport));
    if (isMemberChange(item.action) && item.action.outcome !== 'failed')
      return this.#all.find((each) => each.kind === 'members' && (each.to ?? Infinity) >= item.at);
    const isCaused = ({ actionId }: FaultDraft | OutageDraft): boolean => actionId === item.action.id;
    const caused = this.#faults.find(isCaused) ?? this.#outages.find(isCaused);
    return caused ?? this.#faultsById.get(item.faults?.at(-1)?.id ?? 0);
  }

  /** A connection belongs to the latest outage or link fault that had interrupted it, however long the node has waited to retry. */
  #reconnectionOf(item: FeedItem): Draft | undefined {
    if (item.source !== 'node' || item.event.type !== 'peerConnected') return undefined;
    const { at, nodeId } = item;
    const { peer } = item.event;
    const previous = this.#said.findLast(
      (other) =>
        other.source === 'node' &&
        other.at < at &&
        other.nodeId === nodeId &&
        'peer' in other.event &&
        other.event.peer === peer,
    );
    return this.#interruptionsOf(nodeId, peer).findLast(
      ({ from, to }) => from <= at && (previous?.at ?? from) <= (to ?? Infinity) + NOTICED_MS_MAX,
    );
  }

  /** A connection can close as soon as a node is asked to stop, and can be found broken after the node is back. */
  #disconnectionOf(item: FeedItem): Draft | undefined {
    if (item.source !== 'node' || item.event.type !== 'peerDisconnected') return undefined;
    return this.#interruptionsOf(item.nodeId, item.event.peer).findLast(
      ({ items, to }) =>
        items.some(({ at }) => at <= item.at) && item.at <= (to ?? Infinity) + NOTICED_MS_MAX,
    );
  }

  /** Returns the outages and link faults that have affected the link between two nodes, oldest first. */
  #interruptionsOf(nodeId: NodeId, peer: NodeId): Draft[] {
    const isOnLink = (part: FaultPart): boolean => involves(part, nodeId) && involves(part, peer);
    return [
      ...this.#outages.filter(({ nodes }) => nodes.has(nodeId) || nodes.has(peer)),
      ...this.#faults.filter(({ parts }) => parts.some(isOnLink)),
    ].sort((left, right) => left.from - right.from);
  }

  /** An alarm about a disk belongs to the fault on that disk, whatever else is nearer in time. */
  #faultOfAlarm(item: FeedItem): Draft | undefined {
    if (item.source !== 'node' || !isAboutDisk(item.event)) return undefined;
    const { at, nodeId } = item;
    const isOnIt = (fault: FaultDraft) =>
      hasDiskFault(fault, nodeId) && fault.from <= at && isNear(fault, at);
    return this.#faults.findLast(isOnIt);
  }

  /** A start belongs to the node's downtime, although a fault that has outlasted the process can be as near. */
  #outageOfStart(item: FeedItem): Draft | undefined {
    if (item.source !== 'node' || item.event.type !== 'started') return undefined;
    const isDowntime = (outage: OutageDraft): boolean =>
      outage.nodes.has(item.nodeId) && outage.from <= item.at && isNear(outage, item.at);
    return this.#outages.findLast(isDowntime);
  }

  #explain(election: ElectionDraft, loose: readonly FeedItem[]): void {
    const { from, before, candidates, winner, isLost } = election;
    if (election.cause !== null || isHandedOverFreely(election, loose)) return;
    if (winner !== null || isLost) {
      const known = { faults: this.#faults, outages: this.#outages, said: this.#said };
      const disabling = disablingFault(election, { ...known, votersAt: (at) => this.#votersAt(at) });
      // A fault can be older than the leadership that it ends.
      const wonAt = this.#elections.all.find((each) => each.winner === before)?.to;
      if (disabling !== undefined) election.causedAt = Math.max(disabling.at, wonAt ?? disabling.at);
      election.cause =
        disabling?.fault ??
        lateOutage(election, this.#outages, this.#said) ??
        silenceDuring(election, this.#outages);
      return;
    }
    // A node that is cut off asks for votes in vain until its links are back. That belongs to the fault.
    const fault = this.#faults.findLast(
      (other) =>
        other.from <= from && isNear(other, from) && [...candidates.keys()].some((id) => other.nodes.has(id)),
    );
    if (fault !== undefined) fault.items.push(...election.items.splice(0));
  }

  #votersAt(at: number): readonly NodeId[] {
    const next = this.#votersBefore.find((change) => change.at > at);
    return next?.voters ?? this.#voters ?? [...this.#seen];
  }

  /** Makes an episode for the item. If the last one is of the same kind, they share it. */
  #ownEpisode(item: FeedItem): Draft {
    const last = this.#all.findLast(({ kind }) => kind === 'other');
    const isSame =
      last?.items[0] !== undefined &&
      kindOf(last.items[0]) === kindOf(item) &&
      !this.#all.some(({ from }) => from > (last.to ?? last.from) && from < item.at);
    const home = isSame ? last : draft('other', item.at);
    if (!isSame) this.#all.push(home);
    home.to = item.at;
    if (item.nodeId !== null) home.nodes.add(item.nodeId);
    return home;
  }
}

function faultDraft(fault: Fault): FaultDraft {
  const { parts, actionId, endedBy } = fault;
  const nodes = new Set(
    parts.flatMap((part) => (part.kind === 'link' ? [part.nodeId, ...endsOf(part)] : part.nodeId)),
  );
  return {
    ...draft('fault', Math.min(...parts.map(({ from }) => from))),
    to: endOf(fault),
    nodes,
    parts,
    actionId,
    ...(endedBy !== undefined && { endedBy }),
  };
}

function returned(outage: OutageDraft, nodeId: NodeId, at: number): void {
  outage.missing.delete(nodeId);
  if (outage.missing.size === 0) outage.to = at;
}

function kindOf(item: FeedItem): string {
  if (item.source === 'action') return `action ${item.id}`;
  if (item.source === 'userAction') return item.text;
  return item.source === 'node' ? `${item.nodeId} ${item.event.type}` : item.source;
}
