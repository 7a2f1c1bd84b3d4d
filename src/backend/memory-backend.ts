// The backend of a cluster in memory. Nothing that this file imports uses a Node.js API.

import { initialRules, legacyKind } from '../../engine/protocol/control/stepping.ts';
import { openMemoryCluster } from '../cluster/local/memory-cluster.ts';
import { LOG_OF_0_10, LOG_OF_0_11 } from '../sandbox/log-emulation.ts';
import { SANDBOX_NODES } from '../shared/console/sandbox-limits.ts';
import { createClusterBackend, type PanelHost } from './cluster-backend.ts';
import type { LessonSource } from './lessons/lesson-catalog.ts';
import type { PanelHostOptions } from './local/options.ts';
import { memoryPlatform } from './local/platform.ts';

interface MemoryBackendOptions extends PanelHostOptions {
  /** Default: 3. */
  nodes?: number;
  lessons: LessonSource;
  /** The value of `AppInfo.platform`. */
  system: string;
}

/** Starts a sandbox, or production nodes that run in real time. */
export async function createMemoryBackend(options: MemoryBackendOptions): Promise<PanelHost> {
  const { nodes = SANDBOX_NODES.usual, sandbox, seed, lessons, system } = options;
  const { min, max } = SANDBOX_NODES;
  if (sandbox && !(Number.isInteger(nodes) && nodes >= min && nodes <= max))
    throw new Error(`A sandbox has ${min} to ${max} nodes.`);
  const emulation = sandbox && (legacyKind(sandbox) === sandbox ? LOG_OF_0_10 : LOG_OF_0_11);
  const cluster = openMemoryCluster({ nodes, isSandbox: sandbox !== undefined, emulation, seed });
  if (sandbox) cluster.setRules?.(initialRules(sandbox));
  return createClusterBackend(options, {
    cluster,
    platform: memoryPlatform(cluster.connect, lessons),
    system,
    openTemporary: (count, kind) =>
      createMemoryBackend({ ...options, nodes: count, sandbox: kind, isStandIn: true }),
  });
}
