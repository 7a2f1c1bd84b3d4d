// Sends the console's key commands in step mode. In a sandbox, it also retries the last write.

import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { isStaleRead, readsOnly } from '../../shared/console/command-table.ts';
import { prefixesOf, withoutPrefixes } from '../../shared/console/line.ts';
import type { NodeTarget } from '../../shared/console/node-target.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import { keyReply, nodeOf } from '../console/console.ts';
import type { KeyClient, KeyCommand } from '../console/console-keys.ts';
import type { StaleGetOptions } from '../console/stale-get.ts';
import type { WriteTracker } from '../console/write-tracker.ts';
import type { PendingRequests } from './pending-requests.ts';
import type { StepMode } from './step-mode.ts';

export interface StepRequestsOptions extends StaleGetOptions {
  steps: StepMode;
  requests: PendingRequests;
  writes: WriteTracker | undefined;
  /** Returns a client whose replies the checkers see. */
  observe: (client: KeyClient, isRetry: boolean, name?: string) => KeyClient;
}

interface Attempt {
  command: KeyCommand;
  line: string;
  /** Identifies the writes of the line. Null if they carry no identity. */
  identity: number | null;
  isRetry: boolean;
}

export class StepRequests {
  readonly #options: StepRequestsOptions;
  #lastWrite: Attempt | null = null;
  #writeCount = 0;

  constructor(options: StepRequestsOptions) {
    this.#options = options;
  }

  /** Without a target, the request goes to the leader with the highest term. */
  async send(
    command: KeyCommand,
    line: string,
    target: NodeTarget | null,
    requestId?: number,
  ): Promise<ConsoleReply> {
    const { steps, view } = this.#options;
    const isRetriable = steps.moves !== null && !readsOnly(command);
    const identity = isRetriable && steps.rules().sessions ? this.#writeCount + 1 : null;
    const attempt = { command, line, identity, isRetry: false };
    const logsBefore = lastIndexesOf(view());
    const reply = await this.#attempt(attempt, target, requestId);
    // A replay would not know a write that is not a move.
    if (isRetriable && (reply.ok || this.#listsRejections() || lastIndexesOf(view()) !== logsBefore)) {
      this.#lastWrite = attempt;
      this.#writeCount += 1;
    }
    return reply;
  }

  async retry(target: NodeTarget | null, requestId?: number): Promise<ConsoleReply> {
    const { steps, view } = this.#options;
    const write = this.#lastWrite;
    if (write === null) throw new Error('There is no write to retry. Send one first, for example "incr x".');
    const nodeId = target === null ? leaderIdOf(view()) : nodeOf(view(), target);
    const { clientName } = prefixesOf(write.line);
    const client = clientName === undefined ? '' : `${clientName}: `;
    const line = `retry n${nodeId} (${client}${withoutPrefixes(write.line)})`;
    const identity = steps.rules().sessions ? write.identity : null;
    return this.#attempt({ ...write, line, identity, isRetry: true }, { kind: 'node', nodeId }, requestId);
  }

  /** Call this when a new cluster begins. */
  forget(): void {
    this.#lastWrite = null;
    this.#writeCount = 0;
  }

  /** A sandbox that forwards requests neither lists nor retries a rejected request, and its links and lessons depend on that. */
  #listsRejections(): boolean {
    const { steps } = this.#options;
    return steps.moves === null || !steps.rules().forwarding;
  }

  async #attempt(
    { command, line, identity, isRetry }: Attempt,
    target: NodeTarget | null,
    requestId?: number,
  ): Promise<ConsoleReply> {
    const { steps, requests, view, observe, writes, acknowledged } = this.#options;
    const request = await steps.inTurn(() => {
      const nodeId = target === null ? defaultNode(view(), command) : nodeOf(view(), target);
      return requests.send(
        nodeId,
        line,
        (connection) => {
          if (identity !== null) connection.identifyWrites(identity);
          return keyReply(observe(connection, isRetry, prefixesOf(line).clientName), command, {
            view,
            writes,
            acknowledged,
            isStepping: true,
          });
        },
        this.#listsRejections(),
      );
    });
    return requests.replyTo(request, requestId);
  }
}

/** Returns the leader with the highest term. Throws if there is none. */
export function leaderIdOf(view: ClusterView): NodeId {
  const leader = latestClaimant(view);
  if (leader !== null) return leader.process.nodeId;
  throw new Error('The cluster has no leader. Elect one first, for example with "timeout n1" and "settle".');
}

function defaultNode(view: ClusterView, command: KeyCommand): NodeId {
  const acceptsFollower = (command.type === 'ping' || isStaleRead(command)) && latestClaimant(view) === null;
  return acceptsFollower ? nodeOf(view, { kind: 'follower' }) : leaderIdOf(view);
}

function lastIndexesOf({ nodes }: ClusterView): string {
  return nodes.map(({ status }) => status?.raft.lastIndex).join();
}
