// The reads and writes of step mode, as the nodes' cards send them and the client's card shows them.

import type { ClientRequest, StepView } from '../../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { APP_PREFIX } from '../../../shared/app-prefix.ts';
import { forbiddenKind } from '../../../shared/console/allowed-moves.ts';
import type { ConsoleCommand } from '../../../shared/console/command.ts';
import { isStaleRead } from '../../../shared/console/command-table.ts';
import { parseConsoleLine } from '../../../shared/console/grammar.ts';
import { prefixesOf, withoutPrefixes } from '../../../shared/console/line.ts';
import { refusalOf } from '../../../shared/console/refusal.ts';
import { allowedMoves } from '../../../shared/console/state-obstacle.ts';
import type { Mode } from '../../../shared/mode.ts';
import { nodeName } from '../text/appearance.ts';
import { inlineCommand } from '../text/keys.ts';

export type RequestKind = 'write' | 'read' | 'retry';

/** `summary` replaces the usual text of the result. */
export type ShownRequest = ClientRequest & { summary?: string };

type Requests = Pick<StepView, 'finished' | 'requests'>;

/** The key of a card's buttons on the user's cluster, which may have a key named x. */
const OWN_CLUSTER_KEY = `${APP_PREFIX}x`;

export function commandOf(line: string): ConsoleCommand | null {
  const parsed = parseConsoleLine(line);
  return parsed.ok ? parsed.command : null;
}

/** Returns the operation of a line that has exactly one. */
function operationOf(line: string) {
  const outer = commandOf(line);
  const command = outer?.type === 'at' ? outer.command : outer;
  return command?.type === 'operations' && command.operations.length === 1
    ? command.operations[0]
    : undefined;
}

/** Returns why each step button of a node is disabled. They all need what a timeout needs, but a goal can allow only some. */
export function stepObstacles(
  nodeId: NodeId,
  mode: Mode,
  view: ClusterView,
): Record<RequestKind | 'timeout', string | undefined> {
  const timeout: ConsoleCommand = { type: 'timeout', target: { kind: 'node', nodeId } };
  const shared = refusalOf(timeout, mode, { ...view, lesson: null })?.reason;
  const of = (kind: string): string | undefined =>
    shared ?? forbiddenKind(kind, allowedMoves(view)) ?? undefined;
  return { write: of('write'), read: of('read'), retry: of('retry'), timeout: of('timeout') };
}

/** Returns the console line of a card's button. A write uses a number above those of the recent writes. */
export function requestLine(
  kind: RequestKind,
  nodeId: NodeId,
  { requests = [], finished = [] }: Requests,
  { cluster }: Mode,
): string {
  const key = cluster === 'own' ? OWN_CLUSTER_KEY : 'x';
  if (kind === 'read') return `at n${nodeId} get ${key}`;
  if (kind === 'retry') return `retry n${nodeId}`;
  const values = [...requests, ...finished]
    .map(({ line }) => operationOf(line))
    .map((operation) => (operation?.command === 'set' ? Number(operation.value) : 0))
    .filter((value) => Number.isSafeInteger(value));
  return `at n${nodeId} set ${key} ${Math.max(0, ...values) + 1}`;
}

/** Returns a request in the notation of the log entries, such as `x←3`. */
export function requestLabel(line: string): string {
  const { clientName } = prefixesOf(line);
  if (clientName !== undefined) return `${clientName}: ${requestLabel(withoutPrefixes(line))}`;
  // A retry is listed with the write that it repeats, as in `retry n2 (incr x)`.
  const repeated = /^retry n\d+ \((.*)\)$/s.exec(line)?.[1];
  if (repeated !== undefined) return `Retry ${requestLabel(repeated)}`;
  const [, condition, change] = /^txn if (.+) then (set \S+ \S+)$/.exec(line) ?? [];
  if (change !== undefined) return `If ${condition}: ${requestLabel(change)}`;
  const operation = operationOf(line);
  if (operation === undefined || !('key' in operation)) return withoutPrefixes(line);
  // The client's card has no room for the prefix, which its tooltip shows.
  const key = operation.key === OWN_CLUSTER_KEY ? '…:x' : String(operation.key);
  if (operation.command === 'set') return inlineCommand(`${key}←${operation.value}`);
  if (operation.command === 'incr') return `${inlineCommand(key)}+=${operation.by ?? 1}`;
  if (operation.command !== 'get') return withoutPrefixes(line);
  return `${isStaleRead(commandOf(line)) ? 'Stale read' : 'Read'} ${inlineCommand(key)}`;
}

/** A longer reply is shown only as a tooltip. */
const REPLY_CHARS_MAX = 16;

export function resultText({ nodeId, result }: ClientRequest): string {
  const name = nodeName(nodeId);
  switch (result.kind) {
    case 'pending':
      return `waiting for ${name}`;
    case 'lost':
      return `no reply from ${name}`;
    case 'unknown':
      return `${name}: outcome unknown`;
    case 'redirect':
      return result.leaderId === null
        ? `${name} knows no leader`
        : `${name} redirects to ${nodeName(result.leaderId)}`;
    case 'error':
      return `error from ${name}`;
    case 'ok':
      return `${result.text.length > REPLY_CHARS_MAX ? 'reply' : result.text} from ${name}`;
  }
}
