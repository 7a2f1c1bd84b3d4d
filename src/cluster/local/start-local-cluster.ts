// Starts a cluster for a program that needs one, not for a person who has chosen its place: on free ports, and in a temporary
// folder unless it is given one. Used by chaos runs, benchmarks, tests and `quorumlab/testing`.
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import { openClusterFolder } from './cluster-folder.ts';
import { LocalCluster, type LocalClusterOptions } from './local-cluster.ts';
import { choosePorts } from './node-ports.ts';
import { removeAfterExit } from './process-guard.ts';

export interface StartOptions
  extends Omit<LocalClusterOptions, 'folder' | 'ports' | 'choosePorts' | 'onClosed'> {
  nodes: number;
  /** Absent: our own nodes. */
  engine?: ClusterEngine;
  /** Absent: a temporary directory, which is deleted by `close` or when this process ends, as after Ctrl-C. */
  path?: string | undefined;
  /** The client port of n1. Absent: any free ports. */
  firstPort?: number;
}

/** Resolves when all nodes accept requests and one of them leads. */
export async function startLocalCluster(options: StartOptions): Promise<LocalCluster> {
  const { nodes, engine, path = null, firstPort } = options;
  const folder = await openClusterFolder({ path, nodes, engine, wayOut: 'TMPDIR=DIR' });
  const onClosed = folder.ephemeral ? removeAfterExit(folder.path).release : () => {};
  const wishes = { anyPorts: firstPort === undefined, firstPort };
  const choose = async () => (await choosePorts(folder, wishes)).ports;
  let cluster: LocalCluster | null = null;
  try {
    cluster = new LocalCluster({ ...options, folder, ports: await choose(), choosePorts: choose, onClosed });
    await cluster.startAll();
    await cluster.untilLeader();
    return cluster;
  } catch (error) {
    await cluster?.kill();
    await folder.close();
    onClosed();
    throw error;
  }
}
