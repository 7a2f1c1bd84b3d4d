// Describes a request of either protocol, for its report and for the armed faults.

import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import type { ArrivedWrite } from '../../protocol/control/sweep.ts';
import type { ReceivedJson } from '../../server/json-lines/requests.ts';
import type { ReceivedResp } from '../../server/redis/dispatcher.ts';
import { argvOf } from '../../server/redis/parser.ts';
import { operationOf, operationsOf } from '../sweep/write-operations.ts';
import * as json from './describe-json.ts';
import * as resp from './describe-resp.ts';
import type { DescribedRequest } from './request-reporter.ts';
import { fingerprintOf } from './request-text.ts';

export type Received = ReceivedJson | ReceivedResp;

/** A read or write of keys that the node is about to execute. A transaction is one request. */
export interface RequestDetails {
  description: DescribedRequest;
  /** All keys that it names, unabridged. */
  keys: readonly ByteString[];
  /** Valid only for a write, and until its execution. */
  describeWrite(): Pick<ArrivedWrite, 'operations' | 'content' | 'sequence'>;
}

export function isReported(received: Received): boolean {
  return received.protocol === 'resp'
    ? resp.isReported(received.bound, received.session)
    : json.isReported(received.request);
}

export function describe(received: Received, connectionName: string): DescribedRequest {
  return received.protocol === 'resp'
    ? resp.describeRequest({ bound: received.bound, argv: argvOf(received.args) }, received.session)
    : json.describeRequest(received.request, connectionName);
}

/** Returns null if no fault can strike the request, because it is only redirected, a WATCH or an aborted EXEC. */
export function detailsOf(received: Received, connectionName: string): RequestDetails | null {
  return received.protocol === 'resp' ? respDetails(received) : jsonDetails(received, connectionName);
}

function jsonDetails({ request, isRedirected }: ReceivedJson, connectionName: string): RequestDetails | null {
  if (isRedirected) return null;
  return {
    description: json.describeRequest(request, connectionName),
    keys: json.contentOf(request).keys,
    describeWrite() {
      if (request.type !== 'write') throw new TypeError(`a ${request.type} request is no write`);
      const { command, session, client } = request.proposal;
      const number = session === null ? client : { ...session.session, sequence: session.sequence };
      const sequence = number && JSON.stringify(number);
      return { operations: operationsOf(command), content: fingerprintOf(command), sequence };
    },
  };
}

function respDetails({ bound, args, session }: ReceivedResp): RequestDetails | null {
  const request = { bound, argv: argvOf(args) };
  const commands = resp.executedCommands(request, session);
  if (commands.length === 0) return null;
  const description = resp.describeRequest(request, session);
  return {
    description,
    keys: commands.flatMap(resp.keysOf),
    describeWrite() {
      const operations = commands.map((command) => {
        const { spec, body } = command.bound;
        const operation = body.kind === 'write' ? body.operation(command.argv, session) : '';
        return operationOf(
          spec.name,
          resp.keysOf(command),
          typeof operation === 'string' ? undefined : operation,
        );
      });
      if (session.transaction !== null) {
        const watched = session.watched?.guards.map(({ key }) => key);
        operations.unshift(...(watched ? [operationOf('watch', watched)] : []), operationOf('multi', []));
      }
      return { operations, content: fingerprintOf([description.fingerprint, operations]) };
    },
  };
}
