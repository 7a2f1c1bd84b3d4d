import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, onTestFinished, test } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import { startCluster } from './in-process-cluster.ts';

/** Returns a list that receives every connection that a server in this process accepts during the test. */
function collectAcceptedSockets() {
  const sockets = [];
  const collect = ({ socket }) => sockets.push(socket);
  subscribe('net.server.socket', collect);
  onTestFinished(() => void unsubscribe('net.server.socket', collect));
  return sockets;
}

test("[E9] without a preVote setting, a reset of a living leader's connections causes no election", async () => {
  const sockets = collectAcceptedSockets();
  // With the longest timeouts that a node accepts, only a closed connection can start an election.
  const cluster = await startCluster(3, { electionTimeoutMs: [60_000, 120_000] });
  onTestFinished(() => cluster.close());
  const leader = await cluster.elected();
  const isConnected = ({ node }) => node.status().links.every(({ connected }) => connected);
  await waitUntil('all nodes are connected', () => cluster.nodes.every(isConnected));
  const term = leader.node.status().raft.currentTerm;
  for (const { events } of cluster.nodes) events.length = 0;

  // The cluster has no clients, so these are its peer connections.
  for (const socket of sockets.filter(({ destroyed }) => !destroyed)) socket.resetAndDestroy();

  const eventsOf = ({ events }, type) => events.filter(({ event }) => event.type === type);
  await waitUntil('every node has reconnected to both peers', () =>
    cluster.nodes.every((node) => eventsOf(node, 'peerConnected').length >= 2 && isConnected(node)),
  );
  expect(cluster.nodes.flatMap((node) => eventsOf(node, 'electionStarted'))).toEqual([]);
  for (const { node } of cluster.nodes)
    expect(node.status().raft).toMatchObject({ leaderId: leader.id, currentTerm: term });
});
