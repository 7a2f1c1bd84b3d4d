// The process host: opens the directory of the backend's cluster, and chooses the ports of its nodes.

import type { ClusterEngine, EngineProfile } from '../../../engine/protocol/control/engine-profile.ts';
import type { Secrets } from '../../../engine/protocol/control/secrets.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { CLUSTER_ENGINES, engineNamed } from '../../cluster/engines.ts';
import { FolderInUse, openClusterFolder, panelFolder } from '../../cluster/local/cluster-folder.ts';
import type { ClusterHost } from '../../cluster/local/cluster-host.ts';
import { withSecrets } from '../../cluster/local/cluster-secrets.ts';
import { openDirectoryReader } from '../../cluster/local/directory-reader.ts';
import type { NodeLauncher } from '../../cluster/local/node-launcher.ts';
import { chooseNodePorts, choosePorts, type NodePorts } from '../../cluster/local/node-ports.ts';
import { killTokenOf } from '../../cluster/local/process-control.ts';
import { ANOTHER_FOLDER } from '../app-paths.ts';

export interface WantedCluster {
  launcher: NodeLauncher;
  /** The secrets that the nodes require. */
  secrets?: Secrets;
  /** Null: a temporary folder, which is deleted at the end. */
  dataDir: string | null;
  /** When another program has that folder: a temporary one. */
  orTemporary?: boolean;
  /** Absent: as the folder has it, and our own nodes in a new one. */
  engine?: ClusterEngine | undefined;
  /** The number of nodes of a new cluster; 3 when absent. */
  nodes?: number;
  /** For panels that run side by side: the client port of n1, or any free ports. Absent: the usual ones. */
  ports?: number | 'any' | undefined;
}

/** Rejects when the folder is in use or unusable, and when it is one of etcd that cannot run here. */
export async function openCluster({
  launcher,
  secrets = {},
  dataDir,
  orTemporary = false,
  nodes,
  engine,
  ports,
}: WantedCluster): Promise<ClusterHost> {
  // A folder that was chosen may hold a cluster of etcd alone.
  const isFound =
    engine === undefined &&
    CLUSTER_ENGINES.some((other) => other !== 'quorumlab' && dataDir?.endsWith(panelFolder(other)));
  const wayOut = `${ANOTHER_FOLDER}${isFound ? ', or --engine quorumlab for Quorumlab nodes' : ''}`;
  const open = (path: string | null) => openClusterFolder({ path, nodes, engine, wayOut });
  const folder = await open(dataDir).catch((error: unknown) => {
    if (orTemporary && error instanceof FolderInUse) return open(null);
    throw error;
  });
  const isOther = folder.ephemeral && dataDir !== null;
  const { profile, firstPort, hasFixedPorts, checkInstalled } = engineNamed(folder.engine);
  // The cluster of the other program may come back to the usual ports.
  const wishes = ports === 'any' || isOther ? { anyPorts: true } : { firstPort: ports ?? firstPort };
  const why = isOther ? [`Started a temporary cluster because another process is using ${dataDir}`] : [];
  let notes: readonly string[] = [];
  let report: (text: string) => void = () => {};
  const moved = new Set<NodeId>();
  const choose = async () => {
    const chosen = await choosePorts(folder, wishes);
    await checkInstalled();
    if (hasFixedPorts) refuseMoved(profile, chosen.moved);
    notes = [...why, ...chosen.notes];
    for (const text of chosen.notes) report(text);
    for (const { nodeId } of chosen.moved) moved.add(nodeId);
    return chosen.ports;
  };
  try {
    return {
      isInMemory: false,
      launcher: withSecrets(launcher, secrets, folder.engine),
      folder,
      ports: await choose(),
      choosePorts: choose,
      async choosePortsOf(nodeId) {
        const choice = await chooseNodePorts([nodeId], { ...wishes, reserved: folder.nodes });
        for (const text of choice.notes) report(text);
        const [chosen] = choice.ports;
        return { nodeId, client: chosen?.client ?? 0, peer: chosen?.peer ?? 0 };
      },
      openReader: openDirectoryReader,
      createKillToken: () => killTokenOf(folder),
      onNote(listener) {
        report = listener;
        for (const text of notes) report(text);
      },
      idle: () => Promise.resolve(),
      moved: () => folder.nodes.filter(({ nodeId }) => moved.has(nodeId)),
    };
  } catch (error) {
    await folder.close();
    throw error;
  }
}

function refuseMoved({ label }: EngineProfile, moved: readonly NodePorts[]): void {
  if (moved.length === 0) return;
  const names = moved.map(({ nodeId }) => `n${nodeId}`).join(', ');
  throw new Error(
    `The ports that ${label} has configured for ${names} are in use. Stop the process that uses them. If it is another Quorumlab cluster, start this one first: ` +
      'Quorumlab nodes move to free ports.',
  );
}
