// What the program of a node has in common with that of an etcd member: it takes its settings from its arguments, carries out the
// messages of its parent process, and reports to it.
import {
  CONTROL_VERSION,
  ExitCode,
  type NodeAction,
  type NodeMessage,
  type ParentMessage,
} from '../../protocol/control/control.ts';
import type { EntriesRead } from '../../protocol/control/entry-view.ts';
import type { NodeFaults } from '../../protocol/control/faults.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import type { NodeStatus } from '../../protocol/control/node-status.ts';
import { ActionRefused } from '../../replica/driver/node-actions.ts';
import type { StepMode } from '../../replica/driver/step-mode.ts';
import { blockEventLoop } from './block-event-loop.ts';
import type { ControlChannel } from './control-channel.ts';
import { carryOutStep } from './serve-steps.ts';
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
  /** Null while there is nothing new to say. */
  status(): NodeStatus | null;
  setFaults(faults: NodeFaults): void;
  act(action: NodeAction): Promise<void>;
  readEntries(of: { from: number; count: number }): EntriesRead;
  stop(reason: string): Promise<void>;
}

/** Time for the last messages to reach the parent before the process exits. */
const EXIT_GRACE_MS = 20;
const FAST_HEARTBEAT_MS_MAX = 50;

/** The settings, not checked yet. */
export function readConfig(): unknown {
  const flag = process.argv.indexOf('--config');
  const text = flag === -1 ? process.env.QUORUMLAB_NODE_CONFIG : process.argv[flag + 1];
  if (text === undefined)
    throw new Error('the configuration is missing. Pass --config JSON or set QUORUMLAB_NODE_CONFIG');
  return JSON.parse(text);
}

export function say(level: 'info' | 'warn', fields: object, message: string): void {
  process.stderr.write(`${JSON.stringify({ at: new Date().toISOString(), level, message, ...fields })}\n`);
}

/** Ends the process with this code of ExitCode. The parent shows the message. */
export function fail(code: number, message: string): void {
  say('warn', {}, message);
  process.exitCode = code;
  setTimeout(() => process.exit(code), EXIT_GRACE_MS);
}

/**
 * Also stops on SIGTERM and SIGINT. `end` is called once the node has stopped, and ends the process. Returns a function that tells
 * the status at once, if it is told at all.
 */
export function serveNode(node: ServedNode, channel: ControlChannel | null, end: () => void): () => void {
  const tellStatus = channel === null ? () => {} : serveParent(node, channel, end);
  const stop = (signal: NodeJS.Signals): void => {
    node.stop(signal).then(end, (error: unknown) => fail(ExitCode.programmerError, String(error)));
  };
  process.once('SIGTERM', stop);
  process.once('SIGINT', stop);
  // Ctrl-Break, which exists only on Windows.
  process.once('SIGBREAK', stop);
  // It reaches the parent too, which decides what it means.
  if (channel !== null) process.on('SIGHUP', () => {});
  return tellStatus;
}

function serveParent(node: ServedNode, channel: ControlChannel, end: () => void): () => void {
  const tellStatus = (): NodeStatus | null => {
    const status = node.hasFailed ? null : node.status();
    if (status !== null) channel.send({ type: 'status', status });
    return status;
  };
  const statusTimer = new StatusTimer(
    tellStatus,
    // In slow mode, the window draws each heartbeat from the status.
    () => node.isIdle === true && node.config.heartbeatIntervalMs <= FAST_HEARTBEAT_MS_MAX,
  );
  const carryOut = async (message: Exclude<ParentMessage, { type: 'pause' }>): Promise<NodeMessage> => {
    const { requestId } = message;
    if (message.type === 'readEntries') return { type: 'entries', requestId, ...node.readEntries(message) };
    if (message.type === 'step') {
      if (node.steps === undefined) throw new ActionRefused('step mode needs Quorumlab nodes');
      const explanation = await carryOutStep(node.steps, message.request, channel);
      // A node whose disk has failed is about to exit, and its exit is the answer.
      if (node.hasFailed) await new Promise(() => {});
      tellStatus();
      return { type: 'stepped', requestId, explanation };
    }
    if (message.type === 'setFaults') node.setFaults(message.faults);
    else if (message.type === 'act') await node.act(message.action);
    else if (message.type === 'setStatusInterval') statusTimer.set(message.intervalMs);
    else await node.stop('requested by the parent process');
    return { type: 'done', requestId };
  };
  channel.onMessage((message) => {
    if (message.type === 'pause') {
      // Both steps are synchronous, so the node does no work after its reply.
      channel.send({ type: 'done', requestId: message.requestId });
      blockEventLoop(message);
      return;
    }
    carryOut(message).then(
      (answer) => {
        channel.send(answer);
        if (message.type === 'stop') setTimeout(end, EXIT_GRACE_MS);
      },
      (error: unknown) => {
        if (!(error instanceof ActionRefused)) throw error;
        channel.send({ type: 'refused', requestId: message.requestId, message: error.message });
      },
    );
  });
  statusTimer.set(node.config.statusIntervalMs);
  const { pid = process.pid, clientAddress, peerAddress } = node;
  const { nodeId } = node.config;
  channel.send({ type: 'ready', version: CONTROL_VERSION, nodeId, pid, clientAddress, peerAddress });
  return () => statusTimer.reportNow();
}
