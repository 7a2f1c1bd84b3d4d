// Translates items of the ClusterView into lines of the tape. Statuses come ten times a second and hardly differ, so only
// their changes are written.
import { profileOf, reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { type ProcessState, type ProcessView, WIPED } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem, ClusterView } from '../model/cluster-view.ts';
import { logChanges, TERM_RUNS_MAX, TERM_UNTOLD } from '../model/log-runs.ts';
import { isRecord } from '../model/message-body.ts';
import {
  CLOCKS_APART_MS,
  inTime,
  type Life,
  momentOf,
  type NodeState,
  type StatusChanges,
  type TapeLine,
} from '../model/recording-line.ts';
import { withoutValue } from '../model/typed-write.ts';
import { sameJson } from '../reducer/reduce.ts';
import {
  withoutLessonReplies,
  withoutReplies,
  withoutRestoredKeys,
  withoutValues,
} from './private-replies.ts';

const LIVES: Record<ProcessState, Life> = {
  starting: 'starting',
  running: 'up',
  paused: 'paused',
  crashed: 'dead',
  stopped: 'dead',
  // It may have been restarted before it is heard again.
  unreachable: 'dead',
};

/** The picture follows these at once. If a tape is cut there, the next status must say everything. */
const FOLLOWED_AT_ONCE: ReadonlySet<string> = new Set([
  ...['roleChanged', 'leaderChanged', 'voteCast', 'logTruncated'],
]);

export class TapeWriter {
  readonly #startedAt: number;
  readonly #statuses = new Map<NodeId, NodeStatus>();
  /** The last event that a node's last status knew of. */
  readonly #sequences = new Map<NodeId, number>();
  /** The last time written for each node: a node's lines keep their order. */
  readonly #times = new Map<NodeId, number>();

  /** `startedAt`: the header's. */
  constructor(startedAt: number) {
    this.#startedAt = startedAt;
  }

  /** The picture as a line of its own. What follows can be read without what came before. */
  frame(view: ClusterView): TapeLine {
    this.#statuses.clear();
    const frame = { ...view };
    if (view.writes) frame.writes = view.writes.map(withoutValue);
    if (view.lesson) frame.lesson = withoutLessonReplies(view.lesson);
    if (view.step) frame.step = withoutReplies(view.step);
    if (view.dataLoss) frame.dataLoss = withoutRestoredKeys(view.dataLoss);
    if (view.keyTtl?.isPrivate) delete frame.keyTtl;
    return { t: this.#time(view.at), frame };
  }

  /** Null for what is no part of the tape. `now`: when the item arrived, in milliseconds since 1970. */
  line(item: ClusterItem, now: number): TapeLine | null {
    const happenedAt = momentOf(item, now);
    // Readers rely on this bound. The added millisecond covers rounding.
    const at = Math.max(happenedAt, now - CLOCKS_APART_MS + 1);
    switch (item.type) {
      case 'status': {
        const { status } = item;
        const before = this.#statuses.get(status.nodeId);
        this.#statuses.set(status.nodeId, status);
        this.#sequences.set(status.nodeId, status.sequence);
        const state = stateChanges(before, status);
        return Object.assign(this.#about(status.nodeId, at), state, {
          status: statusChanges(before, status),
        });
      }
      case 'event': {
        const { nodeId, sequence, event, isClockMeasured } = inTime(item.event, now);
        // A status that was quicker may know of more than this event.
        const isOld = sequence <= (this.#sequences.get(nodeId) ?? 0);
        if (FOLLOWED_AT_ONCE.has(event.type)) this.#statuses.delete(nodeId);
        const line: TapeLine = this.#about(nodeId, at);
        const lateMs = Math.round((line.t - this.#time(happenedAt)) * 1000) / 1000;
        if (isClockMeasured && lateMs > 0) line.lateMs = lateMs;
        return Object.assign(line, isOld ? {} : stateIn(event), { event, sequence });
      }
      case 'process': {
        const { process } = item;
        // The next process counts from 1, and says everything first.
        if (process.state !== 'running' && process.state !== 'paused') {
          this.#sequences.delete(process.nodeId);
          this.#statuses.delete(process.nodeId);
        }
        return { ...this.#about(process.nodeId, at), ...lifeOf(process), nodeProcess: process };
      }
      case 'userAction':
        return { ...this.#about(item.nodeId, at), action: item.text, notable: item.isNotable };
      case 'typedWrite':
        return Object.assign(this.#about(null, at), { typedWrite: { write: withoutValue(item.write) } });
      case 'namedRequest':
        return Object.assign(this.#about(null, at), {
          namedRequest: { request: withoutValues(item.request) },
        });
      case 'lesson':
        return Object.assign(this.#about(null, at), {
          lesson: { lesson: item.lesson && withoutLessonReplies(item.lesson) },
        });
      case 'step':
        return Object.assign(this.#about(null, at), {
          step: { step: item.step && withoutReplies(item.step) },
        });
      case 'keyTtl':
        return Object.assign(this.#about(null, at), {
          keyTtl: { keyTtl: item.keyTtl?.isPrivate ? null : item.keyTtl },
        });
      case 'dataLoss':
        return Object.assign(this.#about(null, at), {
          dataLoss: { dataLoss: item.dataLoss && withoutRestoredKeys(item.dataLoss) },
        });
      case 'call':
      case 'cuts':
      case 'firstRequest':
      case 'view':
      case 'watch':
        return null;
      default: {
        const { type, ...rest } = item;
        return { t: this.#time(at), [type]: rest };
      }
    }
  }

  #about(nodeId: NodeId | null, at: number): Pick<TapeLine, 't' | 'n'> {
    if (nodeId === null) return { t: this.#time(at) };
    const t = Math.max(this.#time(at), this.#times.get(nodeId) ?? 0);
    this.#times.set(nodeId, t);
    return { t, n: String(nodeId) };
  }

  /** Never later than `at`: who goes to the moment of an event must see it. */
  #time(at: number): number {
    const micros = Math.round((at - this.#startedAt) * 1000);
    const isLater = this.#startedAt + micros / 1000 > at;
    return Math.max(0, (isLater ? micros - 1 : micros) / 1000);
  }
}

/**
 * What a picture tells for certain about Quorumlab's own nodes, as lines would have. It may have followed events whose term
 * and vote are not on disk yet, so only a leader tells its term; and its role after its log, as an event does.
 */
export function linesOfFrame({ nodes }: ClusterView, t: number): TapeLine[] {
  return nodes.flatMap(({ status }): TapeLine[] => {
    if (status === null || profileOf(status).isPartial) return [];
    const { role, term: _term, vote: _vote, ...log } = stateChanges(undefined, status);
    const line = { t, n: String(status.nodeId) };
    if (role !== 'leader') return [{ ...line, ...log }];
    return [
      { ...line, ...log, term: status.raft.currentTerm },
      { ...line, role, sequence: status.sequence },
    ];
  });
}

function lifeOf({ state, exit }: ProcessView): NodeState {
  const life = LIVES[state];
  if (life !== 'dead' || exit === null) return { life };
  return { life: exit.reason === WIPED ? 'wiped' : life, reason: exit.reason };
}

/** The rules of docs/internals/rules.md for a start that found more missing than a torn end: the node may contradict what it said before. */
const LOSSES: readonly string[] = ['W1', 'W8', 'S3', 'E14'];

/** What an event tells of its node's state, before the next status does. Only a leader certainly has its term on disk. */
function stateIn(event: NonNullable<TapeLine['event']>): NodeState {
  if (event.type === 'recovery' && LOSSES.includes(event.rule)) return { life: 'wiped' };
  if (event.type !== 'roleChanged') return {};
  return event.to === 'leader' ? { role: event.to, term: event.term } : { role: event.to };
}

function stateOf(status: NodeStatus): NodeState {
  const { raft } = status;
  const { role, currentTerm: term, commitIndex: commit, lastApplied: applied } = raft;
  // Nothing about its vote and its log, which the judges would believe.
  if (!reports(status, 'log')) return { role, term, commit, applied };
  const vote = raft.votedFor === 0 ? null : String(raft.votedFor);
  return {
    role: raft.role,
    ...(raft.hardStateSynced && { term: raft.currentTerm, vote }),
    commit: raft.commitIndex,
    applied: raft.lastApplied,
    first: raft.firstIndex,
    last: raft.lastIndex,
  };
}

function stateChanges(before: NodeStatus | undefined, status: NodeStatus): NodeState {
  const state = stateOf(status);
  const changes = before === undefined ? state : (changed(stateOf(before), state) ?? {});
  const { logTerms, firstIndex, lastIndex } = status.raft;
  const log = logChanges(before?.raft.logTerms ?? [], logTerms);
  const [first] = log;
  if (first === undefined) return changes;
  // A status has only the last terms. What was told earlier need not reach up to them.
  const isTail = logTerms.length === TERM_RUNS_MAX && first === logTerms[0] && first[0] > firstIndex;
  return { ...changes, last: lastIndex, log: isTail ? [[firstIndex, TERM_UNTOLD], ...log] : log };
}

/** Members that NodeState has already. */
const SAID: ReadonlySet<string> = new Set([
  'role',
  'commitIndex',
  'lastApplied',
  'firstIndex',
  'lastIndex',
  'logTerms',
]);
const HARD_STATE: ReadonlySet<string> = new Set(['currentTerm', 'votedFor']);

function statusChanges(before: NodeStatus | undefined, status: NodeStatus): StatusChanges {
  const changes: Record<string, unknown> = {};
  for (const key in status) {
    const value = status[key as keyof NodeStatus];
    const old = before?.[key as keyof NodeStatus];
    const change = isRecord(value)
      ? changed(isRecord(old) ? old : {}, value)
      : sameJson(old, value)
        ? null
        : value;
    if (change !== null) changes[key] = change;
  }
  if (isRecord(changes.raft)) {
    const isSaid = (key: string) => SAID.has(key) || (status.raft.hardStateSynced && HARD_STATE.has(key));
    changes.raft = Object.fromEntries(Object.entries(changes.raft).filter(([key]) => !isSaid(key)));
  }
  return changes;
}

/** The members of `now` that differ; null when none does. */
function changed<T extends object>(before: Partial<T>, now: T): Partial<T> | null {
  let changes: Partial<T> | null = null;
  for (const key in now) {
    if (sameJson(before[key], now[key])) continue;
    changes ??= {};
    changes[key] = now[key];
  }
  return changes;
}
