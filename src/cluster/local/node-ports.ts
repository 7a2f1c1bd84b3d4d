// Chooses the ports of all nodes: the usual ones if they are free, others if not. Nodes keep them when they are restarted.

import { createSocket } from 'node:dgram';
import getPort, { clearLockedPorts } from 'get-port';
import type { NodeId } from '../../../engine/raft/types.ts';
import { engineNamed } from '../engines.ts';
import { type ClusterFolder, HOST, type NodePorts, type NodeRecord } from './cluster-host.ts';

export { HOST, type NodePorts };

/** The client port of n1. */
export const FIRST_PORT = 7001;
/** A node's peer port is its client port plus this. */
const PEER_OFFSET = 100;

export interface ChosenPorts {
  ports: readonly NodePorts[];
  /** One for each port that was taken: `Port 7001 is taken: n1 serves clients on 40123`. */
  notes: readonly string[];
  /** The ports that were taken. */
  taken: readonly number[];
  /** Nodes that could not get back the ports where others look for them. */
  moved: readonly NodePorts[];
}

export interface PortWishes {
  /** For tests: any free ports instead of the usual ones. */
  anyPorts?: boolean;
  /** The client port of n1. The other nodes get the ones after it. */
  firstPort?: number | undefined;
  /** Ports that nodes had before, where others look for them. They are preferred. */
  remembered?: readonly NodePorts[];
  /** Ports that must stay free, because a node that does not run now may need them. */
  reserved?: readonly NodePorts[];
}

/** Below the range of outgoing connections, one of which could otherwise take the port while the node is down. */
function somePorts(): number[] {
  return Array.from({ length: 20 }, () => 26_200 + Math.floor(Math.random() * 6_300));
}

/**
 * Keeps other clusters from choosing a port at random, until the returned function is called or the process exits.
 * The reservation is a UDP socket with the same number, so the TCP port still refuses connections while its node is down.
 * Resolves to null if the port is already reserved. Where UDP is unavailable, the reservation has no effect.
 */
export function reservePort(port: number): Promise<(() => void) | null> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4').unref();
    const release = (): void => void socket.close();
    socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      if (code === 'EADDRINUSE') socket.close(() => resolve(null));
      else resolve(release);
    });
    socket.bind({ address: HOST, port, exclusive: true }, () => resolve(release));
  });
}

/** Returns `wanted` if it is free, and otherwise a free port that is not reserved. */
async function freePort(wanted: number | null, taken: readonly number[]): Promise<number> {
  const exclude = [...taken];
  for (;;) {
    const wishes = wanted === null ? somePorts() : [wanted, ...somePorts()];
    const port = await getPort({ host: HOST, exclude, port: wishes });
    if (port === wanted) return port;
    const release = await reservePort(port);
    release?.();
    if (release !== null) return port;
    exclude.push(port);
  }
}

/** Usually n1 has 7001 for clients and 7101 for peers, n2 has 7002 and 7102, and so on. */
export async function chooseNodePorts(
  nodeIds: readonly NodeId[],
  { anyPorts = false, firstPort = FIRST_PORT, remembered = [], reserved = [] }: PortWishes,
): Promise<Omit<ChosenPorts, 'moved'>> {
  // getPort does not return the same port again for some seconds, but a node should get its old port back.
  clearLockedPorts();
  const ports: NodePorts[] = [];
  const notes: string[] = [];
  const replaced: number[] = [];
  const taken = reserved.flatMap(({ client, peer }) => [client, peer]);
  const choose = async (had: number | undefined, usual: number, purpose: string) => {
    const wanted = had || (anyPorts ? null : usual);
    const port = await freePort(wanted, taken);
    taken.push(port);
    if (wanted !== null && port !== wanted) {
      replaced.push(wanted);
      notes.push(`Port ${wanted} is in use, so ${purpose} on ${port}`);
    }
    return port;
  };
  for (const nodeId of nodeIds) {
    const had = remembered.find((node) => node.nodeId === nodeId);
    const usual = firstPort + nodeId - 1;
    const client = await choose(had?.client, usual, `n${nodeId} serves clients`);
    const peer = await choose(had?.peer, usual + PEER_OFFSET, `n${nodeId} listens for peers`);
    ports.push({ nodeId, client, peer });
  }
  return { ports, notes, taken: replaced };
}

/**
 * Where both usual ports of a node are taken, another cluster has them. Then it is left all of its own, also those of its dead nodes:
 * its clients look there.
 */
async function apartFromOthers(
  ids: readonly NodeId[],
  wishes: PortWishes,
): Promise<Omit<ChosenPorts, 'moved'>> {
  const usual = await chooseNodePorts(ids, wishes);
  const { taken } = usual;
  const theirs = taken.find((port) => taken.includes(port + PEER_OFFSET));
  if (theirs === undefined || wishes.anyPorts || taken.length === 2 * ids.length) return usual;
  const { ports } = await chooseNodePorts(ids, { ...wishes, anyPorts: true });
  const clients = ports.map(({ client }) => client).join(', ');
  return {
    ports,
    taken,
    notes: [
      `Port ${theirs} is in use, possibly by another cluster, so the nodes serve clients on ${clients}`,
    ],
  };
}

/** Chooses ports for all nodes of the folder. */
export async function choosePorts(
  folder: Pick<ClusterFolder, 'nodes' | 'engine'>,
  wishes: Pick<PortWishes, 'anyPorts' | 'firstPort'> = {},
): Promise<ChosenPorts> {
  const present = folder.nodes.filter((node) => node.present);
  const ids = present.map(({ nodeId }) => nodeId);
  // Founders are told the ports of all others at every start, so they can go back to the usual ones. Members of etcd are not.
  const isBound = ({ joined, peer }: NodeRecord) =>
    joined || (engineNamed(folder.engine).hasFixedPorts && peer !== 0);
  const remembered = wishes.anyPorts ? folder.nodes : folder.nodes.filter(isBound);
  const reserved = folder.nodes.filter((node) => !node.present);
  const chosen = await apartFromOthers(ids, { ...wishes, remembered, reserved });
  const moved = chosen.ports.filter(({ nodeId, client, peer }) =>
    present.some(
      (had) => had.nodeId === nodeId && isBound(had) && (had.client !== client || had.peer !== peer),
    ),
  );
  return { ...chosen, moved };
}
