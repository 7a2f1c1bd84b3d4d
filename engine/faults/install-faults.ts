// Installs the faults of clients' links, the kill points, the sweeps and the reports of requests on a node with a parent.

import type { NodeMessage } from '../protocol/control/control.ts';
import type { FaultHost } from '../protocol/control/kill-point.ts';
import type { ExtendedNode, NodeExtension } from '../replica/runtime/node-extension.ts';
import { DeferredMemory } from './deferred-memory.ts';
import { FaultyConnection } from './faulty-connection.ts';
import { RequestReporter } from './reports/request-reporter.ts';
import { Striker } from './striker.ts';

export interface FaultOptions {
  host: FaultHost;
  /** Sends a message to the parent. */
  send(message: NodeMessage): void;
  /** Whether the node's events include the requests of clients other than the app. */
  reportsRequests: boolean;
}

export function installFaults(
  node: ExtendedNode,
  { host, send, reportsRequests }: FaultOptions,
): NodeExtension {
  const { clock, replica, raft, keyspace } = node;
  const reporter = reportsRequests ? new RequestReporter(clock, replica) : null;
  // Only a leader's own entries count, because a restart applies the earlier ones again.
  if (reporter !== null && keyspace.history !== null)
    keyspace.history.onExpiry = (key, index) => {
      if (raft.role === 'leader' && raft.log.entryAt(index)?.term === raft.currentTerm)
        reporter.expired(key, index);
    };
  const memory = new DeferredMemory(replica.clients);
  const striker = new Striker({
    node,
    host,
    onStrike: (strike) => send({ type: 'struck', strike }),
    canHold: (request) => memory.hasRoomFor(request.uncountedBytes),
    kill(tokenPath, entry) {
      if (!host.kill(tokenPath, { ...entry, at: clock.wallTime() })) return false;
      silence(node);
      reporter?.flush();
      return true;
    },
  });
  replica.clients.createHook = (connection, socket) =>
    new FaultyConnection(connection, socket, { reporter, memory, striker });
  return {
    async execute(request) {
      if (request.type === 'armKill') striker.armWrites(request.trigger);
      else if (request.type === 'armClientFaults') striker.armClientFaults(request.triggers);
      else await striker.release(request.triggerId);
      for (const hook of hooksOf(node)) hook.releaseDueReplies();
      reporter?.flush();
    },
  };
}

function hooksOf({ replica }: ExtendedNode): FaultyConnection[] {
  return [...replica.clients.connections].flatMap(({ hook }) =>
    hook instanceof FaultyConnection ? hook : [],
  );
}

/** Stops the work of a node that is about to be killed. Its ports stay open, so clients and peers see only the kill. */
function silence(node: ExtendedNode): void {
  node.replica.silence();
  for (const hook of hooksOf(node)) hook.discardFrom(hook.connection.nextSlot);
  node.clock.soon(node.reportStatus);
}
