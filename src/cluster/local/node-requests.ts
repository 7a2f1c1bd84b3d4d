// The requests that a node's process has not answered yet.

import type { NodeMessage, ParentMessage } from '../../../engine/protocol/control/control.ts';
import type { ParentRequest } from './node-launcher.ts';

export const REPLY_MS_MAX = 5_000;

interface PendingRequest {
  resolve(reply: NodeMessage): void;
  reject(error: Error): void;
}

export class NodeRequests {
  readonly #name: string;
  readonly #send: (message: ParentMessage) => void;
  readonly #pending = new Map<number, PendingRequest>();
  #nextId = 1;

  /** `name` identifies the node in errors. */
  constructor(name: string, send: (message: ParentMessage) => void) {
    this.#name = name;
    this.#send = send;
  }

  /** Resolves to the reply. Rejects after `timeoutMs`. */
  send(request: ParentRequest, timeoutMs = REPLY_MS_MAX): Promise<NodeMessage> {
    const requestId = this.#nextId++;
    const what = request.type === 'act' ? request.action.kind : request.type;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#pending.delete(requestId);
        reject(new Error(`${this.#name} did not reply to ${what} within ${timeoutMs / 1000} s.`));
      }, timeoutMs);
      const settle = (): void => {
        clearTimeout(timer);
        this.#pending.delete(requestId);
      };
      this.#pending.set(requestId, {
        resolve: (reply) => {
          settle();
          resolve(reply);
        },
        reject: (error) => {
          settle();
          reject(error);
        },
      });
      this.#send({ ...request, requestId });
    });
  }

  receive(reply: Extract<NodeMessage, { requestId: number }>): void {
    const request = this.#pending.get(reply.requestId);
    if (reply.type !== 'refused') request?.resolve(reply);
    else if (reply.message.startsWith(`${this.#name} `)) request?.reject(new Error(reply.message));
    else request?.reject(new Error(`${this.#name}: ${reply.message}`));
  }

  /** Rejects all requests. `reason` describes the exit. */
  processExited(reason: string): void {
    for (const request of [...this.#pending.values()])
      request.reject(new Error(`${this.#name} exited before it replied: ${reason}.`));
  }
}
