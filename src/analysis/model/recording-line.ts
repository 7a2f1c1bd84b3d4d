// The tape: everything that happened in a cluster, one JSON object a line. docs/reference/recording-format.md describes the format for
// those who write or read it elsewhere; this is its shape for our own code.
import type { EntryBatch } from '../../../engine/protocol/control/entry-view.ts';
import type { MessagesEvent, NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { RecordedMessage } from '../../../engine/protocol/control/recorded-message.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClientRequest, RequestList } from './client-request.ts';
import type { ClusterItem, ClusterView } from './cluster-view.ts';
import type { LogRun } from './log-runs.ts';

export const TAPE_VERSION = 1;

/** The first line. */
export interface TapeHeader {
  tape: typeof TAPE_VERSION;
  title?: string;
  /** What wrote it: `quorumlab`, `simulator` or any other name. */
  source?: string;
  /** The names that lines call nodes by. */
  nodes: readonly string[];
  /** Milliseconds since 1970: what `t` counts from. */
  startedAt: number;
  /** It begins in the middle: what clients had written before is not on it. */
  continues?: boolean;
  /** The tester's events that the recorder could see. Without an item here, missing lines of that kind prove nothing. */
  observed?: readonly Observed[];
  /** Of `quorumlab check`, on what clients saw. */
  verdict?: TapeVerdict;
}

export const OBSERVABLE = ['applies', 'starts', 'waits'] as const;
export type Observed = (typeof OBSERVABLE)[number];

export interface TapeVerdict {
  result: string;
  /** A sentence without a full stop. */
  reason: string;
  /** What to show first, as `t`. */
  shows?: { from: number; to: number };
  /** False: `t` tells the order and nothing more. */
  isTimed: boolean;
}

/** `wiped`: its disk has lost something, or all: nothing that it said before binds it. */
export const LIVES = ['starting', 'up', 'paused', 'dead', 'wiped'] as const;
export type Life = (typeof LIVES)[number];

/** What a node says of itself; only what has changed since its last line. */
export interface NodeState {
  role?: string;
  term?: number;
  /** Who has this node's vote in `term`; null: nobody. */
  vote?: string | null;
  commit?: number;
  applied?: number;
  /** Index of its last entry; without it, of the last one in `log`. */
  last?: number;
  /** Index of its first entry; what was before is in a snapshot. */
  first?: number;
  /** From the first entry on that changed. */
  log?: readonly LogRun[];
  /** Of everything that it holds after the entry `applied`: equal texts for equal contents. */
  state?: string;
  /** Names of all nodes that vote from now on. */
  voters?: readonly string[];
  life?: Life;
  /** Why it died. */
  reason?: string;
}

export interface SentMessage extends Pick<RecordedMessage, 'type' | 'term' | 'body' | 'sentAt'> {
  from: NodeId;
  to: NodeId;
  /** `received`: the request has arrived. `closed`: the reply has arrived, or the call was lost. */
  stage?: 'received' | 'closed';
  answer?: Pick<RecordedMessage, 'type' | 'term' | 'body' | 'sentAt'>;
}
export type UnderWay = readonly [id: string | number, message: SentMessage];

/** The persistent state that a node wrote. A field is absent if the recorder could not identify it. */
export interface SavedState {
  term?: number;
  vote?: string | null;
  /** The index of the last entry, counting the entries in a snapshot. */
  last?: number;
  /** The size of the saved snapshot. */
  snapshotBytes?: number;
}

/** The result of the test that a recording covers. */
export interface TestOutcome {
  result: 'passed' | 'failed' | 'unfinished';
  message?: string;
  /** The node that panicked, if that is known. */
  panicked?: string;
}

/** A message that the tester received on a node's apply channel. */
export interface AppliedEntry {
  /** For a snapshot, the last index that it includes. */
  index: number;
  /** The same short text as in `commands`. */
  command?: string;
  isSnapshot?: boolean;
  /** The size of a snapshot. */
  bytes?: number;
}

/** The command that the tester passed to `Start`, and what the call returned. */
export interface StartResult {
  command?: string;
  index: number;
  term: number;
  isLeader: boolean;
}

/** The tester begins to wait. */
export interface WaitBegin {
  id: string | number;
  /** `leader`: for exactly one leader. `agreement`: until `servers` nodes apply `command`. `commit`: until they apply `index`. */
  for: string;
  command?: string;
  index?: number;
  servers?: number;
}

export interface WaitEnd {
  id: string | number;
  over: true;
  isMet: boolean;
}

/** Every line but the first. Whatever else it has is kept. */
export interface TapeLine extends NodeState {
  /** Milliseconds since `startedAt`, with a fraction. */
  t: number;
  /** The node that it is about. */
  n?: string;
  /** The whole picture at this moment: a reader can begin here. */
  frame?: ClusterView;
  /** With a `frame`: what happened just before it is not on the tape, whatever stands there. */
  isCut?: boolean;
  /** With a `frame`: messages that were sent before it, and may arrive after it. */
  underWay?: readonly UnderWay[];
  /** What a status holds beyond NodeState, as far as it has changed. */
  status?: StatusChanges;
  event?: NodeEvent['event'];
  /** The number of the event. Each node counts its own. */
  sequence?: number;
  /** The event happened this long before `t`, which the writer or the parser has raised to keep the lines in order. */
  lateMs?: number;
  nodeProcess?: ProcessView;
  /** A client: the line is a call or a reply, as docs/reference/history-format.md has them. */
  process?: string | number;
  /** A message leaves `n` for `to`; the value is its id, which the other three name. */
  send?: string | number;
  recv?: string | number;
  reply?: string | number;
  lost?: string | number;
  /** The ID of a request that `n` answers here with `body`, whether or not the answer arrives. */
  answer?: string | number;
  to?: string;
  type?: string;
  /** The message as it is. */
  body?: object;
  /** The message under the program's own field names. */
  fields?: Readonly<Record<string, string | number | boolean | null>>;
  /** Short texts of the entries in a request, the first time that an index and term is sent. */
  commands?: readonly (readonly [index: number, text: string])[];
  /** Hashes of the contents of entries in a request. Equal contents have equal hashes. */
  entryHashes?: readonly (readonly [index: number, hash: string | number])[];
  /** What `n` has just written to stable storage. */
  saved?: SavedState;
  /** The node state on this line was inferred from messages, not reported or saved. */
  inferred?: boolean;
  /** All directed links that are cut from now on. */
  cut?: readonly (readonly [from: string, to: string])[];
  outcome?: TestOutcome;
  apply?: AppliedEntry;
  start?: StartResult;
  wait?: WaitBegin | WaitEnd;
  /** Of the fault that begins here, on `n` if it has one. */
  fault?: string;
  /** The fault ends here. */
  over?: boolean;
  /** What the writer's own checks have found. */
  violation?: string;
  /** What a person did. */
  action?: string;
  /** Events lists `action` in a row of its own. */
  notable?: boolean | undefined;
  /** Lines that were thrown away because they came too fast. */
  dropped?: number;
  /** The test process did not run for this many milliseconds before `t`. */
  stalledMs?: number;
  /** A part of the requests of other programs. */
  clientRequests?: RequestList;
  /** A request of a named client of the console, without its values. */
  namedRequest?: { request: ClientRequest };
}

/** Two levels deep: whole members of NodeStatus, or members of those that are objects. */
export type StatusChanges = { [Key in keyof NodeStatus]?: Partial<NodeStatus[Key]> };

export function withChanges(status: NodeStatus, changes: StatusChanges): NodeStatus {
  const next: Record<string, unknown> = { ...status };
  for (const [key, change] of Object.entries(changes)) {
    const old = next[key];
    const isWhole = typeof change !== 'object' || Array.isArray(change) || typeof old !== 'object';
    next[key] = isWhole ? change : { ...old, ...change };
  }
  return next as unknown as NodeStatus;
}

/** Items that stand on the tape as they are, under the name of their type; each with a member that it always has. */
const PLAIN_ITEMS = Object.entries({
  sample: 'sample',
  workload: 'workload',
  failover: 'failover',
  experiment: 'experiment',
  faultResult: 'faultResult',
  clusterAction: 'action',
  outages: 'outages',
  dataLoss: 'dataLoss',
  typedWrite: 'write',
  keyTtl: 'keyTtl',
  namedRequest: 'request',
  lesson: 'lesson',
  judgement: 'judgement',
  step: 'step',
  operations: 'operations',
  memberChange: 'change',
  nodeGone: 'nodeId',
  cluster: 'clusterId',
} satisfies { [Item in ClusterItem as Item['type']]?: keyof Item });

/** The item that stands on the line as it is. Without its member, or on lines about a node or a client, it is another program's. */
export function plainItemOf(line: TapeLine): ClusterItem | null {
  if (line.n !== undefined || line.process !== undefined) return null;
  const fields = line as unknown as Readonly<Record<string, Record<string, unknown> | undefined>>;
  const [type] = PLAIN_ITEMS.find(([name, member]) => fields[name]?.[member] !== undefined) ?? [];
  return type === undefined ? null : ({ ...fields[type], type } as ClusterItem);
}

/** When an item happened; when it arrived, if it does not say. Milliseconds since 1970. */
export function momentOf(item: ClusterItem, now: number): number {
  const said = saidMoment(item);
  // A clock that was not measured and differs by more is wrong.
  return measuredMoment(item, now) ?? (said === null || Math.abs(said - now) > CLOCKS_APART_MS ? now : said);
}

/** Returns the time of a report, at most `arrivedAt`, or null unless the clock of its node was measured. */
export function measuredMoment(item: ClusterItem | undefined, arrivedAt: number): number | null {
  const report = item?.type === 'event' ? item.event : item?.type === 'status' ? item.status : null;
  return report?.isClockMeasured ? Math.min(report.at, arrivedAt) : null;
}

/** The event by the clock of `now`. */
export function inTime(said: NodeEvent, now: number): NodeEvent {
  return movedTo(said, momentOf({ type: 'event', event: said }, now));
}

/** The event as if it had happened at `at`. All that it tells keeps its distance. */
export function movedTo(said: NodeEvent, at: number): NodeEvent {
  const lateMs = at - said.at;
  const { event } = said;
  if (lateMs === 0) return said;
  if (event.type !== 'messages') return { ...said, at };
  const { entries } = event;
  const messages = event.messages.map((message) => ({ ...message, at: message.at + lateMs }));
  return {
    ...said,
    at,
    event: { ...event, messages, ...(entries !== undefined && { entries: later(entries, lateMs) }) },
  };
}

function later(
  { received, synced, committed, applied, followers }: NonNullable<MessagesEvent['entries']>,
  ms: number,
): NonNullable<MessagesEvent['entries']> {
  const moved = (batches: readonly EntryBatch[] | undefined) =>
    batches?.map(([first, last, at]): EntryBatch => [first, last, at + ms]);
  return {
    ...{ received: moved(received), synced: moved(synced) },
    ...{ committed: moved(committed), applied: moved(applied) },
    followers: followers.map(({ id, sent, acknowledged }) => ({
      ...{ id, sent: moved(sent), acknowledged: moved(acknowledged) },
    })),
  };
}

/** The clocks of nodes may differ by so much. */
export const CLOCKS_APART_MS = 2000;

function saidMoment(item: ClusterItem): number | null {
  switch (item.type) {
    case 'status':
      return item.status.at;
    case 'event':
      return item.event.at;
    case 'process':
      return item.process.at;
    case 'userAction':
    case 'cluster':
      return item.at;
    case 'clusterAction':
      return item.action.outcome === 'running' ? item.action.at : null;
    case 'lesson':
      return item.lesson?.at ?? null;
    case 'operations':
      return item.operations.at(-1)?.to ?? null;
    default:
      return null;
  }
}

/** An item and when it happened, in milliseconds since 1970. */
export interface TimedItem {
  at: number;
  item: ClusterItem;
}
