// The lowest layer of the local backend: the node processes. It reports through events and knows no other part.

import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action } from '../../analysis/model/action.ts';
import type { AttachedListener } from '../../cluster/attach/attached-cluster.ts';
import type { ClusterHost } from '../../cluster/local/cluster-host.ts';
import { Supervisor } from '../cluster/supervisor.ts';
import { Outsiders } from '../cluster/unmanaged-members.ts';
import { DiskBrowser } from '../disk/disk-browser.ts';
import { Emitter } from './emitter.ts';
import { type PanelHostOptions, randomOf } from './options.ts';

/** Gives the fault seed 1. */
const SANDBOX_DRAW = 1.5e-6;

export type ProcessEvents = Emitter<{
  process: Parameters<AttachedListener['onProcess']>;
  status: Parameters<AttachedListener['onStatus']>;
  events: Parameters<AttachedListener['onEvents']>;
  gone: [nodeId: NodeId];
  notice: [text: string, nodeId: NodeId | null, options?: { isNotable: true } | undefined];
  /** An action has begun or ended. */
  action: [action: Action];
  truncated: [lastIndex: number];
  /** A reset has killed all nodes and emptied their directories. No node of the new cluster has started yet. */
  cluster: [clusterId: string];
}>;

export interface ProcessParts {
  events: ProcessEvents;
  supervisor: Supervisor;
  outsiders: Outsiders;
  disks: DiskBrowser;
}

export function createProcessParts(options: PanelHostOptions, host: ClusterHost): ProcessParts {
  const { folder, ports, choosePorts, launcher, setRules, createKillToken } = host;
  const events: ProcessEvents = new Emitter();
  const nodes: AttachedListener = {
    onProcess: (process) => events.emit('process', process),
    onStatus: (status) => events.emit('status', status),
    onEvents: (list) => events.emit('events', list),
    onGone: (nodeId) => events.emit('gone', nodeId),
  };
  const outsiders = new Outsiders(
    nodes,
    () => folder.nodes.map(({ nodeId }) => nodeId),
    options.openMemberSource,
  );
  outsiders.onJoined = (nodeId) => void supervisor.faults.placeUnmanaged(nodeId);
  const supervisor: Supervisor = new Supervisor({
    folder,
    ports,
    choosePorts,
    launcher,
    setRules,
    createKillToken,
    nodeSettings: options.nodeSettings,
    // The nodes of a sandbox report only when a move lets time pass.
    detectsSilence: setRules === undefined,
    // In a sandbox, a fault must have the same effect when its move is replayed.
    random: options.sandbox ? () => SANDBOX_DRAW : randomOf(options, 'faults'),
    outsiders: () => outsiders.addresses,
    listener: {
      ...outsiders.ofOwnNodes,
      onRemark: (text, nodeId, options) => events.emit('notice', text, nodeId, options),
      onAction: (action) => events.emit('action', action),
      onTruncated: (lastIndex) => events.emit('truncated', lastIndex),
      onCluster: (clusterId) => events.emit('cluster', clusterId),
    },
  });
  const disks = new DiskBrowser(host, () => supervisor.processes());
  events.on('process', (process) => disks.observeProcess(process));
  events.on('status', (status) => disks.observeStatus(status));
  events.on('action', (action) => disks.observeAction(action));
  events.on('gone', (nodeId) => disks.remove(nodeId));
  return { events, supervisor, outsiders, disks };
}
