// Folders and flags that the desktop app and the browser host have in common.

import { join, resolve } from 'node:path';
import envPaths from 'env-paths';
import type { ClusterEngine } from '../../engine/protocol/control/engine-profile.ts';
import { CLUSTER_ENGINES } from '../cluster/engines.ts';
import { findAnyClusterIn, findClusterIn, panelFolder } from '../cluster/local/cluster-folder.ts';
import { UsageError } from '../shared/usage-error.ts';

/** The platform's folder for application data. */
function usualDataDir(): string {
  return envPaths('quorumlab', { suffix: '' }).data;
}

/** QUORUMLAB_DATA_DIR, or else the usual one. */
export function defaultDataDir(): string {
  return resolve(process.env.QUORUMLAB_DATA_DIR || usualDataDir());
}

/** Returns the value of `FLAG VALUE` or `FLAG=VALUE`, or undefined without the flag. Throws if it has different values. */
function flagValue(args: readonly string[], flag: string): string | undefined {
  const values = args.flatMap((arg, index) => {
    if (arg === flag) return args[index + 1] ?? '';
    return arg.startsWith(`${flag}=`) ? arg.slice(flag.length + 1) : [];
  });
  const [value, other] = new Set(values);
  if (other !== undefined)
    throw new UsageError(
      `"${flag} ${value}" and "${flag} ${other}" cannot be used together. Remove one of them.`,
    );
  return value;
}

/** What `--engine NAME` or `--engine=NAME` asks for. Throws for a name that is none. */
export function engineFlag(args: readonly string[]): ClusterEngine | undefined {
  const name = flagValue(args, '--engine');
  if (name === undefined) return undefined;
  const engine = CLUSTER_ENGINES.find((each) => each === name);
  if (engine === undefined) throw new UsageError(`--engine must be one of ${CLUSTER_ENGINES.join(', ')}`);
  return engine;
}

/** Returns the directory of `FLAG DIR` or `FLAG=DIR`, or null without the flag. Throws if the directory is missing. */
export function dataDirFlag(args: readonly string[], flag = '--data-dir'): string | null {
  const dataDir = flagValue(args, flag);
  if (dataDir === undefined) return null;
  if (!dataDir || dataDir.startsWith('--')) throw new UsageError(`${flag} requires a directory path`);
  return resolve(dataDir);
}

/** Leaves room for the ports of peers, which begin 100 later, and for nodes that are added. */
const LAST_FIRST_PORT = 65_000;

/**
 * For panels that run side by side: QUORUMLAB_PORTS is the client port of n1, or `any` for any free ports.
 * Throws when it is something else.
 */
export function wantedPorts(wanted = process.env.QUORUMLAB_PORTS): number | 'any' | undefined {
  if (!wanted) return undefined;
  if (wanted === 'any') return wanted;
  const port = Number(wanted);
  if (Number.isInteger(port) && port >= 1024 && port <= LAST_FIRST_PORT) return port;
  throw new Error(
    `Invalid QUORUMLAB_PORTS "${wanted}". Use the port of n1, from 1024 to ${LAST_FIRST_PORT}, or "any".`,
  );
}

/** Tells users how to choose another folder, for errors. */
export const ANOTHER_FOLDER = 'QUORUMLAB_DATA_DIR=DIR, or --ephemeral for a temporary directory';

/**
 * The cluster's folder in `dataDir`: the one that exists, perhaps made by `quorumlab cluster`, or else the panel's own. In a
 * folder that somebody has chosen it may be one of etcd; in the usual one, that is beside ours and only opened by its name.
 */
export function clusterDirIn(dataDir: string, engine?: ClusterEngine): string {
  const acceptsAny = engine === undefined && dataDir !== usualDataDir();
  const found = acceptsAny ? findAnyClusterIn(dataDir) : findClusterIn(dataDir, engine);
  return found ?? join(dataDir, panelFolder(engine));
}
