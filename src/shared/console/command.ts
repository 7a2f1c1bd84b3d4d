// Parsed console commands. The types of the cluster commands are inferred from their definitions in commands/.

import type {
  TransactionOperation,
  TransactionRequest,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import type { RequestSelection } from '../../analysis/model/client-fault-request.ts';
import type { DefinedCommand } from './commands.ts';
import type { FaultLifetime } from './fault-lifetime.ts';
import type { NodeTarget } from './node-target.ts';

/** A command of step mode or the sandbox. */
export type SteppingCommand = DefinedCommand<'steps'>;

type NodeFaultType = { type: 'partition' | 'link' | 'fault' };
type ClientFaultType = { type: 'clientFault' };

/** `clientName` is set on the outermost command of a line such as `alice: get x`. */
type Named = { clientName?: string };

export type ConsoleCommand =
  | Exclude<DefinedCommand, NodeFaultType | ClientFaultType>
  | (Extract<DefinedCommand, ClientFaultType> & Pick<RequestSelection, 'isClientPrivate'>)
  /** `lifetime` is set on a line of a lesson. */
  | (Extract<DefinedCommand, NodeFaultType> & { lifetime?: FaultLifetime | undefined })
  /** Several operations are one transaction, or with `isSeparate` one request each. `isStale` marks one `get --stale`. */
  | ({
      type: 'operations';
      operations: readonly TransactionOperation[];
      isSeparate?: true;
      isStale?: true;
    } & Named)
  /** Runs on a node's Redis API. `argv` starts with the name in lower case. */
  | ({ type: 'redis'; argv: readonly [string, ...string[]]; target?: NodeTarget } & Named)
  | ({ type: 'txn'; request: TransactionRequest } & Named)
  /** Watches all keys when both `prefix` and `key` are null. `fromRevision` null: from now on. */
  | { type: 'watch'; prefix: string | null; key: string | null; fromRevision: number | null }
  /** `watchId` null: all of them. */
  | { type: 'unwatch'; watchId: number | null }
  | ({ type: 'scan'; prefix: string; limit: number; match?: string; start?: string; end?: string } & Named)
  | ({ type: 'ping' } & Named)
  /** Carries out a command on keys by a client that uses only this node. */
  | ({ type: 'at'; target: NodeTarget; command: ConsoleCommand } & Named);
