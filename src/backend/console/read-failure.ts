// Explains a linearizable read that failed, and names the stale read that needs no majority.

import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { isStaleRead, readsOnly } from '../../shared/console/command-table.ts';
import { findTarget } from '../../shared/console/node-target.ts';
import type { ConsoleReply } from '../../shared/contract.ts';

const UNSERVED_CODES: readonly (string | undefined)[] = ['UNAVAILABLE', 'TIMEOUT', 'NOT_LEADER'];
const STALE_READ =
  'A stale read needs no majority. Use "get <key> --stale", or see each node’s copy in the Keys tab.';

/** Returns any other reply unchanged. */
export function explainFailedRead(
  reply: ConsoleReply,
  command: ConsoleCommand,
  view: ClusterView,
): ConsoleReply {
  const read = command.type === 'at' ? command.command : command;
  const isRead =
    (read.type === 'operations' || read.type === 'scan') && readsOnly(read) && !isStaleRead(read);
  if (!isRead || !UNSERVED_CODES.includes(reply.code) || view.step !== undefined) return reply;
  const nodes = command.type === 'at' ? [findTarget(view, command.target)] : view.nodes;
  const running = nodes.flatMap((node) => (node?.process.state === 'running' ? (node.status ?? []) : []));
  const [first] = running;
  if (first === undefined || running.some(({ raft }) => raft.leaderId !== 0)) return reply;
  const subject = command.type === 'at' ? `n${first.nodeId}` : 'The cluster';
  const text = `${reply.code}: ${subject} has no leader that can reach a majority, so it cannot serve a linearizable read.`;
  return {
    ...reply,
    lines: [
      { tone: 'error', text },
      { tone: 'note', text: STALE_READ },
    ],
  };
}
