// Numbers the actions on a cluster, and reports each of them when it begins and when it ends.
import { ExitCode } from '../../../engine/protocol/control/control.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action, ActionRequest } from '../../analysis/model/action.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { throwFailures } from './error-text.ts';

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
  'removeMember',
];

class NodeFailure extends Error {
  readonly nodeIds: readonly NodeId[];

  constructor(message: string, nodeIds: readonly NodeId[]) {
    super(message);
    this.nodeIds = nodeIds;
  }
}

/** Starts `work` on all nodes before it waits for any, and rejects with all failures. */
export async function onEach(
  nodes: readonly ManagedNode[],
  work: (node: ManagedNode) => Promise<unknown>,
): Promise<void> {
  const outcomes = await Promise.allSettled(nodes.map(async (node) => work(node)));
  try {
    throwFailures(outcomes);
  } catch (error) {
    const failed = nodes.filter((_, position) => outcomes[position]?.status === 'rejected');
    throw new NodeFailure(
      (error as Error).message,
      failed.map(({ nodeId }) => nodeId),
    );
  }
}

export class ActionLog {
  readonly #leaderId: () => NodeId | undefined;
  readonly #report: (action: Action) => void;
  readonly #lastStops = new Map<NodeId, number>();
  readonly #running = new Set<Action>();
  /** The last report of each process, with the action that was stopping it then. */
  readonly #processes = new Map<NodeId, ProcessView>();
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
    this.#running.add(action);
    try {
      const result = await work(action.id);
      this.#report({ ...action, ...complete?.(result), outcome: 'done' });
      return result;
    } catch (error) {
      const failed: Action = { ...action, outcome: 'failed', error: (error as Error).message };
      this.#report(error instanceof NodeFailure ? { ...failed, failedNodeIds: error.nodeIds } : failed);
      throw error;
    } finally {
      this.#running.delete(action);
    }
  }

  /** Records an action that is complete as soon as it begins, and returns its ID. */
  record(request: ActionRequest): number {
    const action = this.#begin(request);
    this.#report({ ...action, outcome: 'done' });
    return action.id;
  }

  /**
   * Records a silence, a kill point, or an exit that no command or injected fault explains. Call this before the change is
   * reported, so that an incident begins while the view still shows the node before its fault.
   */
  observe(process: ProcessView, node: ManagedNode | undefined): void {
    const { nodeId, state, exit, silentSince } = process;
    const before = this.#processes.get(nodeId);
    const nodeIds = [nodeId];
    // The action ends after the caller has reported the process, because a fault on a node that seems to run is over.
    const recordFault = (request: ActionRequest): void => void this.run(request, async () => {});
    let actionId = state === before?.state ? before.actionId : undefined;
    const isStopped = state === 'paused' || ((state === 'crashed' || state === 'stopped') && node?.ending);
    const stops = (action: Action): boolean =>
      STOPPING_KINDS.includes(action.kind) && action.nodeIds.includes(nodeId);
    if (isStopped) actionId = [...this.#running].findLast(stops)?.id ?? actionId;
    if (silentSince !== undefined && before?.silentSince === undefined)
      recordFault({ kind: 'silence', nodeIds, since: silentSince });
    if (state === 'crashed' && before?.state !== 'crashed' && exit !== null) {
      const { code, signal, killPoint } = exit;
      // The command that starts a node reports a failed start.
      const mayFail = before?.state === 'starting' || node?.diskFailure?.isInjected;
      const isExplained = node?.ending || (mayFail && signal === null && code !== ExitCode.stopped);
      if (killPoint) {
        const { point, index, at } = killPoint;
        recordFault({ kind: 'killAt', nodeIds, leaderId: nodeId, point, index, since: at });
        actionId = this.lastStopOf(nodeId);
      } else if (node && !isExplained) recordFault({ kind: 'exit', nodeIds, code, signal });
    }
    this.#processes.set(nodeId, actionId === undefined ? process : { ...process, actionId });
  }

  /** Adds the ID of the action that has paused or ended the process, if one has. */
  withCause(process: ProcessView): ProcessView {
    const { state, actionId } = this.#processes.get(process.nodeId) ?? {};
    return actionId !== undefined && state === process.state ? { ...process, actionId } : process;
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
