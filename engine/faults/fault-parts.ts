// What the striker provides to an armed kill or sweep, and what it needs of them.

import type { Strike } from '../protocol/control/client-fault.ts';
import type { FaultHost, KillPointReport } from '../protocol/control/kill-point.ts';
import type { LoopHook } from '../replica/driver/host-loop.ts';
import type { ExtendedNode } from '../replica/runtime/node-extension.ts';
import type { FollowedRequest } from './followed-request.ts';
import type { RequestDetails } from './reports/request-details.ts';

export interface FaultParts {
  node: ExtendedNode;
  host: FaultHost;
  /** Reports a strike to the parent. */
  onStrike(strike: Strike): void;
  /** Returns whether the memory limit allows holding the request. */
  canHold(request: FollowedRequest): boolean;
  /** Stops the node's work and ends its process. Returns false if the token is no longer valid. */
  kill(tokenPath: string, entry: Omit<KillPointReport, 'at'>): boolean;
}

/** A kill at the nth write, or a run of a sweep. */
export interface ArmedWrites {
  readonly loopHook: LoopHook | null;
  /** Executes a write, or strikes it. */
  take(request: FollowedRequest, details: RequestDetails): void;
  /** Notes a command that the node has rejected without executing it. */
  rejected?(command: string): void;
  stop?(): void;
}
