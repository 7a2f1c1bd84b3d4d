// Numbers the actions on a cluster, and reports each of them when it begins and when it ends.
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action, ActionRequest } from '../../analysis/model/action.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';

/** The actions that pause or end the processes of their nodes. */
const STOPPING_KINDS: readonly Action['kind'][] = [
  'kill',
  'killAt',
  'pause',
  'stop',
  'restart',
  'powerCut',
  'wipe',
  'repair',
  'reset',
  'timing',
];

export class ActionLog {
  readonly #leaderId: () => NodeId | undefined;
  readonly #report: (action: Action) => void;
  readonly #lastStops = new Map<NodeId, number>();
  #lastId = 0;

  constructor(leaderId: () => NodeId | undefined, report: (action: Action) => void) {
    this.#leaderId = leaderId;
    this.#report = report;
  }

  /**
   * Calls `work` before it returns, so that actions begin in the order of their IDs. `complete` returns the request with
   * the parameters that only the result has.
   */
  async run<Result>(
    request: ActionRequest,
    work: (actionId: number) => Promise<Result>,
    complete?: (result: Result) => ActionRequest,
  ): Promise<Result> {
    const action = this.#begin(request);
    try {
      const result = await work(action.id);
      this.#report({ ...action, ...complete?.(result), outcome: 'done' });
      return result;
    } catch (error) {
      this.#report({ ...action, outcome: 'failed', error: (error as Error).message });
      throw error;
    }
  }

  /** Records an action that is complete as soon as it begins. */
  record(request: ActionRequest): void {
    this.#report({ ...this.#begin(request), outcome: 'done' });
  }

  /** Records the kill of a leader that has exited at a kill point. */
  recordKillPoint({ nodeId, state, exit }: ProcessView): void {
    if (state !== 'crashed' || exit?.killPoint === undefined) return;
    const { point, index } = exit.killPoint;
    this.record({ kind: 'killAt', nodeIds: [nodeId], leaderId: nodeId, point, index });
  }

  /** Adds the action that has paused or ended the process. `wasAsked`: the app has killed it or asked it to exit. */
  withCause(process: ProcessView, wasAsked: boolean): ProcessView {
    const { nodeId, state, exit } = process;
    const wasEnded =
      (state === 'crashed' || state === 'stopped') && (wasAsked || exit?.killPoint !== undefined);
    const actionId = this.#lastStops.get(nodeId);
    return actionId !== undefined && (state === 'paused' || wasEnded) ? { ...process, actionId } : process;
  }

  /** Returns the ID of the last action that has paused or ended the node's process, or 0. */
  lastStopOf(nodeId: NodeId): number {
    return this.#lastStops.get(nodeId) ?? 0;
  }

  #begin(request: ActionRequest): Action {
    const id = ++this.#lastId;
    const action: Action = {
      id,
      at: wallClockMs(),
      leaderId: this.#leaderId(),
      ...request,
      outcome: 'running',
    };
    if (STOPPING_KINDS.includes(action.kind))
      for (const nodeId of action.nodeIds) this.#lastStops.set(nodeId, id);
    this.#report(action);
    return action;
  }
}
