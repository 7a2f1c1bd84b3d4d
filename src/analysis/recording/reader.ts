// Translates the lines of a tape into items of the ClusterView. Quorumlab's own tapes have every detail; those of other
// programs may tell no more than who leads.
import { profileOf } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { type ProcessState, type ProcessView, WIPED } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId, Role } from '../../../engine/raft/types.ts';
import type { ClusterItem, ClusterView } from '../model/cluster-view.ts';
import { foreignProcess, foreignStatus } from '../model/external-nodes.ts';
import {
  type Life,
  plainItemOf,
  type TapeHeader,
  type TapeLine,
  type UnderWay,
} from '../model/recording-line.ts';
import { initialView } from '../reducer/reduce.ts';
import { summaryOf } from './call-lines.ts';
import { ExternalCuts, isDisconnection } from './external-cuts.ts';
import { ForeignVoters } from './external-voters.ts';
import { ForeignVotes, type ToldEvent } from './external-votes.ts';
import { MessageLines } from './message-lines.ts';
import { quoted } from './recording-error.ts';
import { statusAfter } from './state-lines.ts';
import { ItemUpgrade } from './upgrade.ts';

// biome-ignore lint/performance/noBarrelFile: callers use the parser and the reader together
export { type NumberedLine, readTape, startsRecording, type Tape, TapeParser } from './parser.ts';

const NUMBERED = /^n?([1-9]\d{0,5})$/;

/** The nodes' names, by their place in the header. Empty when all are numbers, such as `1` and `n1` for node 1. */
export function ownNames({ nodes }: TapeHeader): ReadonlyMap<NodeId, string> {
  if (nodes.every((name) => NUMBERED.test(name))) return new Map();
  return new Map(nodes.map((name, place) => [place + 1, name]));
}

/** Follows a tape line by line. */
export class TapeReader {
  readonly #header: TapeHeader;
  readonly #statuses = new Map<NodeId, NodeStatus>();
  readonly #processes = new Map<NodeId, ProcessView>();
  /** Of each term, as far as it is known. */
  readonly #leaders = new Map<number, NodeId>();
  /** Of another program's nodes. */
  readonly #voters: ForeignVoters;
  readonly #messages = new MessageLines();
  readonly #cuts = new ExternalCuts();
  readonly #upgrade = new ItemUpgrade();
  readonly #votes = new ForeignVotes((nodeId) =>
    this.#unsure.has(nodeId) ? undefined : this.#statuses.get(nodeId)?.raft,
  );
  /** Nodes that have dropped lines, and have not said since where their logs end. */
  readonly #unsure = new Set<NodeId>();
  /** By their names; empty where those are numbers. */
  readonly #ids: ReadonlyMap<string, NodeId>;

  constructor(header: TapeHeader) {
    this.#header = header;
    this.#ids = new Map([...ownNames(header)].map(([nodeId, name]) => [name, nodeId]));
    this.#voters = new ForeignVoters(header.nodes.map((name) => this.nodeId(name)));
  }

  /** The picture before the first line. */
  begin(): ClusterView {
    const at = this.#header.startedAt;
    const processes = this.#header.nodes.map((name) => this.#process(this.nodeId(name), at));
    return initialView({ clusterId: this.#header.title ?? 'recording', at, processes });
  }

  /** Milliseconds since 1970. */
  timeOf(line: TapeLine): number {
    return this.#header.startedAt + line.t;
  }

  /** Throws when no node has this name. */
  nodeId(name: string): NodeId {
    const nodeId = this.#ids.size > 0 ? this.#ids.get(name) : NUMBERED.exec(name)?.[1];
    if (nodeId === undefined) throw unlisted(name);
    return Number(nodeId);
  }

  /** Returns the line's items. For a `frame`, which is a whole view, these are only the upgrades of that view. */
  items(line: TapeLine): ClusterItem[] {
    const at = this.timeOf(line);
    if (line.frame !== undefined) {
      this.#continueFrom(line.frame);
      this.#messages.continueFrom(line.underWay ?? []);
      this.#votes.continueFrom(line.frame.feed);
      this.#cuts.continueFrom(line.frame);
      return this.#upgrade.continueFrom(line.frame);
    }
    // What clients did is no part of the picture.
    if (line.process !== undefined) return [];
    this.#upgrade.takeLine(line);
    const plain = plainItemOf(line);
    if (plain !== null) return this.#upgrade.take(plain, at);
    const nodeId = line.n === undefined ? null : this.nodeId(line.n);
    if (nodeId !== null && line.dropped !== undefined) this.#unsure.add(nodeId);
    if (nodeId !== null && line.last !== undefined) this.#unsure.delete(nodeId);
    if (line.voters !== undefined) this.#voters.set(line.voters.map((name) => this.nodeId(name)));
    const told = [...this.#told(line, nodeId, at), ...this.#voters.tell(this.#statuses, this.#processes, at)];
    const idOf = (name: string) => this.nodeId(name);
    const items = this.#cuts.apply(line, told, { at, processes: this.#processes, idOf });
    return line.dropped === undefined ? items : [missing(line.dropped, nodeId, at), ...items];
  }

  #told(line: TapeLine, nodeId: NodeId | null, at: number): ClusterItem[] {
    const messages = this.#messages.items(line, at, (name) => this.nodeId(name));
    const cause = isDisconnection(line) ? null : causeIn(line, nodeId, at);
    const items = cause === null ? messages : [...this.#upgrade.take(cause, at), ...messages];
    if (nodeId === null) return [...items, ...this.#votesIn(messages, at)];
    const isAtReceiver = line.recv !== undefined || line.answer !== undefined;
    const call = isAtReceiver ? messages.find((item) => item.type === 'call')?.call : undefined;
    if (call !== undefined && line.recv !== undefined) call.before = summaryOf(this.#statuses.get(nodeId));
    // One line may tell of a message or a fault, and of what it has changed.
    const isChanged = line.life !== undefined || RAFT_FIELDS.some((field) => line[field] !== undefined);
    // An answer may have made it leader, and it asks as what it has become.
    const isAnswer = line.send === undefined;
    const before = isAnswer ? this.#votesIn(messages, at) : [];
    const changes = items.length > 0 && !isChanged ? [] : this.#node(nodeId, line, at);
    if (call !== undefined && (isChanged || line.answer !== undefined))
      call.after = summaryOf(this.#statuses.get(nodeId));
    return [...items, ...before, ...changes, ...(isAnswer ? [] : this.#votesIn(messages, at))];
  }

  /** Quorumlab's own nodes, which have a process, tell of their votes themselves. */
  #votesIn(items: readonly ClusterItem[], at: number): ClusterItem[] {
    return items.flatMap((item) => {
      if (item.type !== 'event' || item.event.event.type !== 'messages') return [];
      const { nodeId, event } = item.event;
      const process = this.#processes.get(nodeId);
      if (process !== undefined && (process.pid !== 0 || process.isSimulated)) return [];
      return event.messages
        .flatMap((end) => this.#votes.message(nodeId, end))
        .map((told) => itemOf(told, at));
    });
  }

  #node(nodeId: NodeId, line: TapeLine, at: number): ClusterItem[] {
    if (line.nodeProcess !== undefined) return this.#upgrade.take(this.#keepProcess(line.nodeProcess), at);
    if (line.event !== undefined) {
      const lateMs = typeof line.lateMs === 'number' ? line.lateMs : 0;
      const event: NodeEvent = { nodeId, sequence: line.sequence ?? 0, at: at - lateMs, event: line.event };
      if (lateMs > 0) event.isClockMeasured = true;
      return this.#upgrade.take({ type: 'event', event }, at);
    }
    const known = this.#statuses.get(nodeId);
    const isOwn =
      line.status?.at !== undefined || (known !== undefined && !profileOf(known).isPartial && !line.life);
    return isOwn
      ? this.#upgrade.take(this.#status(nodeId, line, at), at)
      : this.#foreignNode(nodeId, line, at);
  }

  /** The messages that are under way after the last line. They are written into the line of a `frame`. */
  underWay(): readonly UnderWay[] {
    return this.#messages.underWay();
  }

  #continueFrom({ nodes }: ClusterView): void {
    this.#statuses.clear();
    this.#voters.forget();
    for (const { process, status, lastWords } of nodes) {
      this.#keepProcess(process);
      const said = status ?? lastWords;
      if (said === null) continue;
      this.#statuses.set(process.nodeId, said);
      this.#voters.continueFrom(said);
      if (said.raft.leaderId !== 0) this.#leaders.set(said.raft.currentTerm, said.raft.leaderId);
    }
    // Only after the loop, because a follower may still name a leader that has died.
    for (const { process, status } of nodes) if (status === null) this.#endLife(process.nodeId, false);
  }

  #keepProcess(process: ProcessView): ClusterItem {
    this.#processes.set(process.nodeId, process);
    return { type: 'process', process };
  }

  #process(nodeId: NodeId, at: number): ProcessView {
    const known = this.#processes.get(nodeId) ?? foreignProcess(nodeId, at);
    this.#processes.set(nodeId, known);
    return known;
  }

  #status(nodeId: NodeId, line: TapeLine, at: number): { type: 'status'; status: NodeStatus } {
    const before =
      this.#statuses.get(nodeId) ?? foreignStatus(nodeId, this.#process(nodeId, at), this.#voters.listed);
    const status = statusAfter(before, line, at, (name) => this.nodeId(name));
    this.#statuses.set(nodeId, status);
    return { type: 'status', status };
  }

  /** For a node of another program: whether its process is alive, and what it reports. */
  #foreignNode(nodeId: NodeId, line: TapeLine, at: number): ClusterItem[] {
    const items: ClusterItem[] = [];
    const isNew = !this.#processes.has(nodeId);
    // Without a list of nodes in the header, it is unknown who votes.
    if (isNew && this.#header.nodes.length === 0) throw unlisted(line.n ?? '');
    const process = this.#process(nodeId, at);
    // The picture has only nodes that were announced.
    if (isNew) items.push(this.#keepProcess(process));
    if (isNew && line.voters === undefined) this.#voters.add(nodeId);
    // Whatever it has said since its death, it has no role.
    if (process.state === 'crashed') this.#endLife(nodeId, false);
    const life = this.#life(process, line, at);
    items.push(...life.items);
    if (RAFT_FIELDS.every((field) => line[field] === undefined)) {
      // It leads no more, and has what is on its disk. The picture must have that too: a reader may go on from it.
      if (life.isNew && this.#statuses.has(nodeId)) items.push(this.#status(nodeId, line, at));
      return items;
    }
    // The vote in its first line is from before the tape.
    const isKnown = this.#statuses.has(nodeId);
    const before = this.#statuses.get(nodeId)?.raft ?? {
      currentTerm: 0,
      role: 'follower',
      leaderId: 0,
      votedFor: 0,
    };
    const { status } = this.#status(nodeId, line, at);
    const raft = { ...status.raft, lastLogTerm: status.raft.logTerms.at(-1)?.[1] ?? 0 };
    if (raft.currentTerm !== before.currentTerm) {
      // A leader leads one term only, and a vote is for one term.
      if (line.role === undefined && raft.role === 'leader') raft.role = 'follower';
      if (line.vote === undefined) raft.votedFor = raft.role === 'follower' ? 0 : nodeId;
    }
    if (raft.role === 'leader') this.#leaders.set(raft.currentTerm, nodeId);
    else if (this.#leaders.get(raft.currentTerm) === nodeId) this.#leaders.delete(raft.currentTerm);
    raft.leaderId = raft.role === 'leader' ? nodeId : (this.#leaders.get(raft.currentTerm) ?? 0);
    const hasWon =
      raft.role === 'leader' && (before.role !== 'leader' || raft.currentTerm !== before.currentTerm);
    // Whoever leads another term was a candidate in between.
    const from = hasWon && before.role === 'leader' ? 'candidate' : before.role;
    if (raft.role !== from)
      items.push(...this.#roleEvents(nodeId, raft, from).map((told) => itemOf(told, at)));
    const isNewVote = raft.votedFor !== before.votedFor || raft.currentTerm !== before.currentTerm;
    if (line.vote !== undefined && isNewVote && raft.leaderId === 0 && isKnown)
      items.push(...this.#votes.voted(nodeId, raft).map((told) => itemOf(told, at)));
    items.push(...this.#follow({ ...status, raft }, before.leaderId, at));
    if (hasWon) items.push(...this.#followers(raft, at));
    return items;
  }

  /** What the line's `life` tells. `isNew`: another process of the node has begun, whether or not a death was told before. */
  #life(process: ProcessView, line: TapeLine, at: number): { items: ClusterItem[]; isNew: boolean } {
    const { life, reason } = line;
    if (life === undefined) return { items: [], isNew: false };
    const { nodeId, state: before } = process;
    const state = STATES[life];
    const isDead = state === 'crashed';
    const isRestart =
      (life === 'starting' || life === 'up') &&
      (before === 'starting' || before === 'running') &&
      line.role === undefined;
    const isNews = state !== before || life === 'wiped';
    const isNew = !isDead && (isRestart || (isNews && (state === 'starting' || before === 'crashed')));
    if (isNew || (isDead && isNews)) this.#endLife(nodeId, life === 'wiped');
    if (!isNews) return { items: [], isNew };
    const exit = { code: null, signal: null, reason: life === 'wiped' ? WIPED : (reason ?? ''), at };
    const items = [this.#keepProcess({ ...process, state, exit: isDead ? exit : null, at })];
    if (life === 'wiped' && reason !== undefined)
      items.push({ type: 'userAction', at, nodeId, text: reason });
    return { items, isNew };
  }

  #roleEvents(nodeId: NodeId, raft: NodeStatus['raft'], from: Role): ToldEvent[] {
    const { role: to, currentTerm: term, leaderId } = raft;
    const changed = { type: 'roleChanged', term, from, to, leaderId, reason: '', rule: '' } as const;
    if (to !== 'leader') return [{ nodeId, event: changed }];
    const votes = this.#votes.votesFor(nodeId, term, this.#voters.count);
    const elected = { type: 'leaderElected', term, leaderId, votes, rule: '' } as const;
    return [changed, elected].map((event) => ({ nodeId, event }));
  }

  /** Keeps the status; tells whom the node follows now, when that is another leader than `before`. */
  #follow(status: NodeStatus, before: NodeId, at: number): ClusterItem[] {
    const { nodeId, sequence, raft } = status;
    this.#statuses.set(nodeId, status);
    const item: ClusterItem = { type: 'status', status };
    if (raft.role !== 'follower' || raft.leaderId === 0 || raft.leaderId === before) return [item];
    const { currentTerm: term, leaderId } = raft;
    const event = { type: 'leaderChanged', term, leaderId, rule: '' } as const;
    return [{ type: 'event', event: { nodeId, sequence, at, event } }, item];
  }

  /** Other programs do not say whom they follow: it is whoever leads their term. */
  #followers({ currentTerm, leaderId }: NodeStatus['raft'], at: number): ClusterItem[] {
    return [...this.#statuses.values()].flatMap((status) => {
      const { raft, nodeId } = status;
      const follows = raft.role === 'follower' && raft.currentTerm === currentTerm;
      if (!follows || this.#processes.get(nodeId)?.state !== 'running') return [];
      return this.#follow({ ...status, raft: { ...raft, leaderId } }, raft.leaderId, at);
    });
  }

  /** Its term, vote and log are on its disk; the rest begins anew with the next process. */
  #endLife(nodeId: NodeId, isWiped: boolean): void {
    const status = this.#statuses.get(nodeId);
    if (status === undefined) return;
    const { currentTerm } = status.raft;
    if (this.#leaders.get(currentTerm) === nodeId) this.#leaders.delete(currentTerm);
    const forgotten = { role: 'follower', leaderId: 0, commitIndex: 0, lastApplied: 0 } as const;
    if (isWiped) this.#statuses.delete(nodeId);
    else this.#statuses.set(nodeId, { ...status, raft: { ...status.raft, ...forgotten } });
  }
}

const RAFT_FIELDS = ['role', 'term', 'vote', 'commit', 'applied', 'first', 'last', 'log'] as const;

function causeIn(
  { action, notable, violation, fault, over }: TapeLine,
  nodeId: NodeId | null,
  at: number,
): ClusterItem | null {
  const told = { type: 'userAction', at, nodeId } as const;
  if (action !== undefined) return { ...told, text: action, ...(notable === true && { isNotable: true }) };
  if (violation !== undefined) return { ...told, text: `Violation: ${violation}` };
  if (fault === undefined) return null;
  return {
    ...told,
    isFault: true,
    ...(over === true ? { text: `${fault} ended`, ends: fault } : { text: fault }),
  };
}

function missing(lines: number, nodeId: NodeId | null, at: number): ClusterItem {
  const text =
    lines === 1 ? '1 line is missing here' : `${lines.toLocaleString('en-US')} lines are missing here`;
  return { type: 'userAction', at, text, nodeId };
}

function unlisted(name: string): Error {
  return new Error(`unknown node ${quoted(name)}; add it to "nodes" in the header`);
}

const STATES: Record<Life, ProcessState> = {
  ...{ starting: 'starting', up: 'running', paused: 'paused', dead: 'crashed', wiped: 'crashed' },
};

function itemOf({ nodeId, event }: ToldEvent, at: number): ClusterItem {
  return { type: 'event', event: { nodeId, sequence: 0, at, event } };
}
