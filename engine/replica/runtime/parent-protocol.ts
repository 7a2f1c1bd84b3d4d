// Executes the requests of a node's parent, and reports the node's status to it.

import type { Clock } from '../../platform/clock.ts';
import {
  CONTROL_VERSION,
  type NodeAction,
  type NodeMessage,
  type ParentMessage,
} from '../../protocol/control/control.ts';
import type { EntriesRead } from '../../protocol/control/entry-view.ts';
import type { NodeFaults } from '../../protocol/control/faults.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import type { NodeEvent, NodeStatus, OutsideClient } from '../../protocol/control/node-status.ts';
import { ActionRefused } from '../driver/node-actions.ts';
import type { StepMode } from '../steps/step-mode.ts';
import type { NodeExtension } from './node-extension.ts';
import type { NodeHost } from './running-node.ts';
import { carryOutStep, holdInParent } from './serve-steps.ts';
import { StatusTimer } from './status-timer.ts';

/** What is served: all that is refused is refused with an ActionRefused. */
export interface ServedNode {
  readonly config: NodeConfig;
  /** The process that the parent kills and pauses; this one when absent. */
  readonly pid?: number;
  readonly clientAddress: string;
  readonly peerAddress: string;
  /** It counts as dead already. */
  readonly hasFailed?: boolean;
  /** True while only heartbeats change the status. */
  readonly isIdle?: boolean;
  /** Absent when the node has no step mode. */
  readonly steps?: StepMode;
  readonly extension?: NodeExtension | undefined;
  /** Null while there is nothing new to say. */
  status(): NodeStatus | null;
  outsideClients?(): OutsideClient[] | undefined;
  setFaults(faults: NodeFaults): void;
  act(action: NodeAction): Promise<void>;
  readEntries(of: { from: number; count: number }): EntriesRead;
  stop(reason: string): Promise<void>;
}

/** A pause is not among these requests, because the platform executes it. */
export type ParentRequest = Exclude<ParentMessage, { type: 'pause' }>;

const FAST_HEARTBEAT_MS_MAX = 50;
/** The events that need no immediate status report. */
const ROUTINE_EVENTS: ReadonlySet<string> = new Set([
  'messages',
  'messageSent',
  'messageReceived',
  'writeAccepted',
  'requests',
]);

export class ParentProtocol {
  readonly #send: (message: NodeMessage) => void;
  readonly #statusTimer: StatusTimer;
  #node: ServedNode | null = null;

  constructor(send: (message: NodeMessage) => void, clock: Pick<Clock, 'after' | 'wallTime'>) {
    this.#send = send;
    // In slow mode, the window draws each heartbeat from the status.
    const isIdle = (): boolean =>
      this.#node?.isIdle === true && this.#node.config.heartbeatIntervalMs <= FAST_HEARTBEAT_MS_MAX;
    this.#statusTimer = new StatusTimer(() => this.#sendStatus(), isIdle, clock);
  }

  /** Returns the callbacks through which a node reports to its parent. */
  callbacks(isStepping: boolean): Pick<NodeHost, 'events' | 'onActive' | 'hold'> {
    return {
      events: (events: readonly NodeEvent[]) => {
        this.#send({ type: 'events', events });
        // After an election, a conflict or a snapshot, the previous status would contradict the events.
        if (events.some(({ event }) => !ROUTINE_EVENTS.has(event.type))) this.reportStatus();
      },
      onActive: () => this.reportStatus(),
      hold: isStepping ? holdInParent(this.#send) : undefined,
    };
  }

  /** Starts the status reports, and tells the parent that the node is ready. `ownPid` applies if the node names no other. */
  start(node: ServedNode, ownPid: number): void {
    this.#node = node;
    this.#statusTimer.set(node.config.statusIntervalMs);
    const { pid = ownPid, clientAddress, peerAddress } = node;
    const { nodeId } = node.config;
    this.#send({ type: 'ready', version: CONTROL_VERSION, nodeId, pid, clientAddress, peerAddress });
  }

  /** Reports the status immediately, unless reports are off. */
  reportStatus(): void {
    this.#statusTimer.reportNow();
  }

  /** Resolves when the reply is sent. After the reply to `stop`, the caller ends the process. Rejects on an internal error. */
  async handle(request: ParentRequest): Promise<void> {
    try {
      this.#send(await this.#execute(request));
    } catch (error) {
      if (!(error instanceof ActionRefused)) throw error;
      this.#send({ type: 'refused', requestId: request.requestId, message: error.message });
    }
  }

  async #execute(message: ParentRequest): Promise<NodeMessage> {
    const node = this.#node;
    if (node === null) throw new Error('a request was handled before the node started');
    const { requestId } = message;
    if (message.type === 'readEntries') return { type: 'entries', requestId, ...node.readEntries(message) };
    if (message.type === 'step') {
      if (node.steps === undefined) throw new ActionRefused('step mode needs Quorumlab nodes');
      const explanation = await carryOutStep(node.steps, message.request, this.#send);
      // A node whose disk has failed is about to exit, and its exit is the answer.
      if (node.hasFailed) await new Promise(() => {});
      this.#sendStatus();
      return { type: 'stepped', requestId, explanation };
    }
    if (
      message.type === 'armKill' ||
      message.type === 'armClientFaults' ||
      message.type === 'releaseRequest'
    ) {
      if (node.extension === undefined)
        throw new ActionRefused("kill points and the faults of a client's link need Quorumlab nodes");
      await node.extension.execute(message);
      return { type: 'done', requestId };
    }
    // The parent needs the final commit index to detect the entries that the power cut loses.
    if (message.type === 'act' && message.action.kind === 'powerCut') this.#sendStatus();
    if (message.type === 'setFaults') node.setFaults(message.faults);
    else if (message.type === 'act') await node.act(message.action);
    else if (message.type === 'setStatusInterval') this.#statusTimer.set(message.intervalMs);
    else await node.stop('requested by the parent process');
    // No event reports a compaction that needed no new snapshot.
    if (message.type === 'act' && message.action.kind === 'snapshot' && message.action.compact)
      this.#sendStatus();
    return { type: 'done', requestId };
  }

  #sendStatus(): NodeStatus | null {
    const status = this.#node === null || this.#node.hasFailed ? null : this.#node.status();
    if (status === null) return null;
    const outsideClients = this.#node?.outsideClients?.();
    this.#send({ type: 'status', status: outsideClients ? { ...status, outsideClients } : status });
    return status;
  }
}
