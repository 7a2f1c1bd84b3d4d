// Backends of production nodes on the memory host.

import { readdirSync, readFileSync } from 'node:fs';
import { createClusterBackend, type PanelHost } from '../../../src/backend/cluster-backend.ts';
import type { LessonSource } from '../../../src/backend/lessons/lesson-catalog.ts';
import { type BackendPlatform, memoryPlatform } from '../../../src/backend/local/platform.ts';
import { createMemoryBackend } from '../../../src/backend/memory-backend.ts';
import { openMemoryCluster } from '../../../src/cluster/local/memory-cluster.ts';

/** Reads synchronously, because a run in virtual time cannot wait for I/O. */
const LESSONS: LessonSource = {
  names: async () => readdirSync('lessons').flatMap((file) => /^(.+)\.lesson\.yaml$/.exec(file)?.[1] ?? []),
  read: async (name) => readFileSync(`lessons/${name}.lesson.yaml`, 'utf8'),
};

const OPTIONS = {
  host: 'browser',
  version: '0.0.0',
  runtime: 'test',
  system: 'test',
  lessons: LESSONS,
  seed: 1,
} as const;

export function openMemoryBackend(
  options: Partial<Parameters<typeof createMemoryBackend>[0]> = {},
): Promise<PanelHost> {
  return createMemoryBackend({ ...OPTIONS, ...options });
}

/** Creates a cluster whose data outlives its backend. Each call of `launch` is one launch of the app. */
export function persistentMemoryCluster(
  nodes = 3,
  overrides: Partial<BackendPlatform> = {},
  seed: number = OPTIONS.seed,
  options = {},
) {
  const cluster = openMemoryCluster({ nodes, isSandbox: false, seed });
  const platform = () => ({ ...memoryPlatform(cluster.connect, OPTIONS.lessons), ...overrides });
  let launches = 0;
  const launch = async (): Promise<PanelHost> => {
    const folder = Object.create(cluster.folder, {
      isNew: { value: launches++ === 0 },
      close: { value: async () => {} },
    });
    return createClusterBackend(
      { ...OPTIONS, ...options, seed },
      {
        cluster: { ...cluster, folder, ports: await cluster.choosePorts() },
        platform: platform(),
        system: OPTIONS.system,
        openTemporary: (count, sandbox) =>
          createMemoryBackend({ ...OPTIONS, nodes: count, sandbox, isStandIn: true }),
      },
    );
  };
  return {
    launch,
    launcher: cluster.launcher,
    folder: cluster.folder,
    dial: memoryPlatform(cluster.connect, OPTIONS.lessons).dial,
    fileSystemOf: cluster.fileSystemOf,
  };
}
