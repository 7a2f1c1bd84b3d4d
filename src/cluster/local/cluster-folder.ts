// The folder of a cluster on this machine: cluster.json, a folder for each node, and their logs. It is locked while it is in
// use, and only its owner can read it.

import { randomUUID } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import * as z from 'zod';
import { checkedText, parseChecked } from '../../../engine/node/disk/checked-json.ts';
import { renameDurably } from '../../../engine/node/disk/durable-rename.ts';
import { makeEphemeralFolder, removeAbandonedFolders } from '../../../engine/node/disk/ephemeral-folder.ts';
import { lockFolder } from '../../../engine/node/disk/folder-lock.ts';
import { makeFolder } from '../../../engine/node/disk/make-folder.ts';
import { type NodeOwner, readNodeOwner } from '../../../engine/node/disk/node-owner.ts';
import { readError } from '../../../engine/node/disk/read-error.ts';
import { removeTree } from '../../../engine/node/disk/remove-path.ts';
import { renameWithRetry } from '../../../engine/node/disk/retry-busy.ts';
import { type ClusterEngine, PROFILES } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { explained, FileSystemError, type FolderLock } from '../../../engine/storage/files/file-system.ts';
import { CLUSTER_ENGINES, engineNamed } from '../engines.ts';
import { type ClusterFolder, founders, HOST, MEMORY_LOST_MARK, type NodeRecord } from './cluster-host.ts';
import { findForeignFile, isData, nodeDirsIn, REMOVED_FOLDER } from './foreign-files.ts';
import { keepCopy } from './keep-copy.ts';

export type { ClusterFolder };

const CLUSTER_FILE = 'cluster.json';
/** The same again: nothing else says who has run here, who has left, and where the others look for a node. */
const CLUSTER_COPY = 'cluster.copy.json';

const clusterFile = z.object({
  version: z.literal(1),
  /** Absent: our own nodes. */
  engine: z.enum(Object.keys(PROFILES) as ClusterEngine[]).optional(),
  clusterId: z.string().min(1).max(100),
  createdAt: z.string(),
  /** Nodes that have run in this cluster. If the folder of one of them is empty, its log and votes were lost. */
  members: z.array(z.int().min(1)).optional(),
  /** All nodes that the cluster has or had. Absent in older files, which have only the first nodes. */
  nodes: z
    .array(
      z.object({
        nodeId: z.int().min(1),
        client: z.int().min(0).max(65_535),
        peer: z.int().min(0).max(65_535),
        joined: z.boolean(),
        told: z.boolean(),
        present: z.boolean(),
        failedCommand: z.string().optional(),
      }),
    )
    .max(1000)
    .optional(),
});

/** The format that `quorumlab cluster` wrote at first: `nodes` is their number. */
const firstClusterFile = z
  .object({ clusterId: z.string().min(1).max(100), nodes: z.int().min(1).max(9) })
  .transform(({ clusterId, nodes }): z.infer<typeof clusterFile> => {
    return { version: 1, clusterId, createdAt: new Date().toISOString(), nodes: founders(nodes) };
  });

export interface ClusterFolderOptions {
  /** Null: a temporary folder, which `close` deletes. */
  path: string | null;
  /** How many nodes a new cluster begins with; 3 when absent. */
  nodes?: number | undefined;
  /** Absent: as the folder has it, and our own nodes in a new one. */
  engine?: ClusterEngine | undefined;
  /** Tells users how to choose another folder, for errors: `--data-dir DIR`. */
  wayOut: string;
}

/** Where the panel keeps its clusters inside its data folder. */
export function panelFolder(engine: ClusterEngine = 'quorumlab'): string {
  return join(engineNamed(engine).appDir, 'cluster');
}

/**
 * The folder of the cluster in `dataDir`, whether the panel or the command line has made it. Null when there is none of
 * `engine`. Without `engine` it may be one of etcd, but not the one that the panel keeps beside its own.
 */
export function findClusterIn(dataDir: string, engine?: ClusterEngine): string | null {
  const places = ['', panelFolder(), panelFolder(engine)];
  return places.map((place) => join(dataDir, place)).find((place) => hasCluster(place, engine)) ?? null;
}

/** Like `findClusterIn` without an engine, but also searches the application's directory for each engine. */
export function findAnyClusterIn(dataDir: string): string | null {
  return CLUSTER_ENGINES.reduce(
    (found, engine) => found ?? findClusterIn(dataDir, engine),
    findClusterIn(dataDir),
  );
}

/** True also when its file cannot be read: whoever opens the folder is told. */
function hasCluster(place: string, engine?: ClusterEngine): boolean {
  try {
    const found = readClusterFile(place);
    return found !== null && (engine === undefined || engine === (found.engine ?? 'quorumlab'));
  } catch {
    return true;
  }
}

/** Another running process has the folder. */
export class FolderInUse extends Error {}

/** Rejects with a plain message when the folder cannot be made or is in use, or cluster.json cannot be read. */
export async function openClusterFolder({
  path,
  nodes: count = 3,
  engine: wanted,
  wayOut,
}: ClusterFolderOptions): Promise<ClusterFolder> {
  const ephemeral = path === null;
  // Also for a permanent cluster: a killed application may have left the temporary cluster of a lesson.
  void removeAbandonedFolders();
  const root = path === null ? makeEphemeralFolder() : resolve(path);
  const lock = await takeFolder(root, wayOut);
  try {
    const nodeDir = (nodeId: NodeId) => join(root, `n${nodeId}`);
    const isEmpty = (nodeId: NodeId) => isEmptyFolder(nodeDir(nodeId));
    const found = readClusterFile(root);
    const engine = found === null ? (wanted ?? 'quorumlab') : (found.engine ?? 'quorumlab');
    if (wanted !== undefined && wanted !== engine)
      throw new Error(`${root} contains ${engine} data, not ${wanted} data. Use ${wayOut}.`);
    let facts =
      found === null ? rebuiltCluster(root, engine, count, wayOut) : storedCluster(root, found, count);
    // All folders are empty, so no node could tell the others anything: they begin as a new cluster.
    if (facts.nodes.every(({ nodeId }) => isEmpty(nodeId))) facts = restartedCluster(root, facts, count);
    const change = (changes: Partial<ClusterFacts>) => {
      const changed = { ...facts, ...changes };
      // No later process opens a temporary directory.
      writeClusterFile(root, changed, { isDurable: !ephemeral });
      // Not before: when writing fails, the next status of the node leads to another try.
      facts = changed;
    };
    const record = (...nodes: NodeRecord[]) => {
      const others = facts.nodes.filter(({ nodeId }) => nodes.every((node) => node.nodeId !== nodeId));
      return [...others, ...nodes].sort((left, right) => left.nodeId - right.nodeId);
    };
    /** Deletes as much as possible. If a file remains, marks `nodes` so that they cannot start, and throws. */
    const erase = (command: string, nodes: readonly NodeRecord[], ...otherPaths: string[]): void => {
      const failure = removeAll([...nodes.map(({ nodeId }) => nodeDir(nodeId)), ...otherPaths]);
      const failedCommand = failure === null ? undefined : command;
      facts = { ...facts, nodes: record(...nodes.map((node) => ({ ...node, failedCommand }))) };
      // On a full disk, the marks stay in memory until the next write.
      attempt(() => writeClusterFile(root, facts));
      if (failure !== null) throw new Error(`${failure}. ${ADVICE} Run "${command}" again.`);
    };
    const recordsOf = (id: NodeId): NodeRecord[] => facts.nodes.filter(({ nodeId }) => nodeId === id);
    return {
      path: root,
      hostname: HOST,
      ephemeral,
      isNew: found === null && facts.members.length === 0,
      engine,
      hasFixedPorts: engineNamed(engine).hasFixedPorts,
      get clusterId() {
        return facts.clusterId;
      },
      nodeDir,
      describeUnlink: (nodeId) => describeUnlink(nodeDir(nodeId)),
      logPath: (nodeId) => join(root, 'logs', `n${nodeId}.log`),
      isMember: (nodeId) => facts.members.includes(nodeId),
      noteMember(nodeId) {
        if (facts.members.includes(nodeId)) return;
        change({ members: [...facts.members, nodeId].sort((left, right) => left - right) });
      },
      get nodes() {
        return facts.nodes;
      },
      recordNode: (...nodes) => change({ nodes: record(...nodes) }),
      retire(nodeId, fate) {
        const place = fate === 'setAside' ? setAside(root, nodeDir(nodeId)) : null;
        if (place === null) erase(`member remove n${nodeId} --delete`, recordsOf(nodeId));
        change({
          members: facts.members.filter((member) => member !== nodeId),
          nodes: record(...recordsOf(nodeId).map((node) => ({ ...node, present: false }))),
        });
        return place;
      },
      hasMemory: (nodeId) => !isEmpty(nodeId) && !existsSync(join(nodeDir(nodeId), MEMORY_LOST_MARK)),
      keepCopy(nodeId) {
        const all = [CLUSTER_FILE, REMOVED_FOLDER, ...facts.nodes.map((node) => `n${node.nodeId}`)];
        return keepCopy(root, nodeId === undefined ? all : [`n${nodeId}`]);
      },
      wipe: (nodeId) => erase(`wipe n${nodeId}`, recordsOf(nodeId)),
      reset() {
        erase('reset', facts.nodes, join(root, REMOVED_FOLDER));
        // First in memory, because the folders are empty even if writing the new file fails.
        const foundersCount = facts.nodes.filter(({ joined }) => !joined).length;
        facts = { ...facts, members: [], nodes: founders(foundersCount, facts.nodes) };
        facts = newCluster(root, engine, facts.nodes);
      },
      async close() {
        await lock.release();
        if (ephemeral) removeTree(root);
      },
    };
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/** Returns null on success, and otherwise names a remaining file and the links that were removed. */
function removeAll(paths: readonly string[]): string | null {
  const results = paths.map((path) => ({ link: describeUnlink(path), remaining: removeData(path) }));
  const [file] = results.flatMap(({ remaining }) => remaining);
  const links = results.flatMap(({ link, remaining }) => (link && remaining.length === 0 ? link : []));
  return file === undefined ? null : [`Cannot delete ${file}`, ...links].join('; ');
}

/** Removes `path` without following links, and returns the files that remain. An emptied directory may stay. */
function removeData(path: string): string[] {
  try {
    removeTree(path);
    return [];
  } catch (error) {
    const names = attempt(() => (lstatSync(path).isDirectory() ? readdirSync(path) : null));
    if (names === null) return [`${path} (${(error as NodeJS.ErrnoException).code})`];
    return names.filter(isData).flatMap((name) => removeData(join(path, name)));
  }
}

function describeUnlink(path: string): string | null {
  const target = attempt(() => resolve(realpathSync(dirname(path)), readlinkSync(path)));
  const rest = existsSync(path) ? `the data remains in ${target}` : `its target ${target} was not found`;
  return target && `the link to ${basename(path)}'s data was removed, but ${rest}`;
}

/** Returns null if `operation` throws. */
function attempt<Result>(operation: () => Result): Result | null {
  try {
    return operation();
  } catch {
    return null;
  }
}

/** Returns the facts in `file`. Throws if the nodes' directories belong to another cluster. */
function storedCluster(root: string, file: ClusterFile, count: number): ClusterFacts {
  const { clusterId, engine = 'quorumlab', nodes = founders(count) } = file;
  // A node reports its own unreadable directory, and the others start.
  const ids = new Set(
    nodes.flatMap(({ nodeId }) => attempt(() => readNodeOwner(join(root, `n${nodeId}`)))?.clusterId ?? []),
  );
  if (ids.size === 1 && !ids.has(clusterId))
    throw new Error(
      `${join(root, CLUSTER_FILE)} and the nodes' data directories belong to different clusters. ${WITHOUT_CLUSTER_FILE}`,
    );
  // An older file has no `members`: nodes with data in their folder have run.
  const served = nodes.flatMap(({ nodeId }) => (isEmptyFolder(join(root, `n${nodeId}`)) ? [] : [nodeId]));
  return { ...file, engine, members: file.members ?? served, nodes };
}

/** Returns the facts of a cluster whose nodes have all lost their data. */
function restartedCluster(root: string, facts: ClusterFacts, count: number): ClusterFacts {
  const nodes = founders(count, facts.nodes);
  // After a membership change, nodes that were started by hand may still use the old cluster ID.
  const mayLiveOn = facts.nodes.some(({ told }) => told);
  return mayLiveOn ? newCluster(root, facts.engine, nodes) : { ...facts, members: [], nodes };
}

/** What cannot be looked into is not empty: its node will say what is wrong with it, and the others start. */
function isEmptyFolder(path: string): boolean {
  try {
    return !readdirSync(path).some(isData);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

async function takeFolder(root: string, wayOut: string): Promise<FolderLock> {
  await makeFolder(root).catch((error: Error) => {
    throw new Error(`Cannot create the directory ${root} (${error.message}). Choose another: ${wayOut}.`);
  });
  return lockFolder(root).catch((error: unknown) => {
    if (!(error instanceof FileSystemError)) throw error;
    if (error.code === 'ELOCKED')
      throw new FolderInUse(`${root} is ${error.detail}, or choose another directory: ${wayOut}.`);
    if (error.code === 'ENOSPC')
      throw new Error(`The disk that holds ${root} is full. Free some space and try again.`, {
        cause: error,
      });
    throw new Error(`Cannot use the directory ${root} (${explained(error)}). To choose another: ${wayOut}.`);
  });
}

interface ClusterFacts {
  engine: ClusterEngine;
  clusterId: string;
  createdAt: string;
  members: readonly NodeId[];
  nodes: readonly NodeRecord[];
}

/** Returns null if there is no directory to move. A relative link would break if it moved. */
function setAside(root: string, folder: string): string | null {
  if (!existsSync(folder) || lstatSync(folder).isSymbolicLink()) return null;
  const at = new Date().toISOString().replace(/[:.]/g, '-');
  const place = join(root, REMOVED_FOLDER, `${basename(folder)}-${at}`);
  mkdirSync(join(root, REMOVED_FOLDER), { recursive: true, mode: 0o700 });
  try {
    renameDurably(folder, place);
  } catch (error) {
    const advice = 'Copy it if you need it, and repeat the command with --delete.';
    throw new Error(
      `The member has left, but its data cannot be moved: ${(error as Error).message}. ${advice}`,
    );
  }
  return place;
}

const ADVICE =
  'Other data that could be deleted is already gone. Close any program that uses the file, and check its permissions.';
const WITHOUT_CLUSTER_FILE =
  "Restore the file from a backup, or move it aside and start again. The data is in the nodes' directories.";

type ClusterFile = z.infer<typeof clusterFile>;

/** The copy stands in for a file that is damaged or gone, if it is about the nodes that are here. */
function readClusterFile(root: string): ClusterFile | null {
  const file = readOne(join(root, CLUSTER_FILE));
  if (file !== null && !(file instanceof Error)) return file;
  const copy = readOne(join(root, CLUSTER_COPY));
  if (
    copy !== null &&
    !(copy instanceof Error) &&
    nodeDirsIn(root).some((path) => attempt(() => readNodeOwner(path))?.clusterId === copy.clusterId)
  )
    return copy;
  // A file that cannot be read may be intact, so its error takes precedence over corruption and over a rebuild.
  const error = [file, copy].find((each) => each !== null && 'code' in each) ?? file;
  if (error === null) return null;
  throw error;
}

function readOne(path: string): ClusterFile | Error | null {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    return readError(path, error);
  }
  const file = attempt(() => z.union([clusterFile, firstClusterFile]).parse(parseChecked(text)));
  return file ?? new Error(`${path} is corrupt. ${WITHOUT_CLUSTER_FILE}`);
}

/** Without the file and its copy. Throws where the members cannot be told from the folders. */
function rebuiltCluster(root: string, engine: ClusterEngine, count: number, wayOut: string): ClusterFacts {
  const foreign = findForeignFile(root, engine);
  if (foreign !== null)
    throw new Error(
      `Cannot create a cluster in ${root}: ${foreign} is not a node's file, and a reset would delete it. Move it, or use ${wayOut}.`,
    );
  const owners = nodeDirsIn(root).flatMap((path) => readNodeOwner(path) ?? []);
  const nodes = founders(owners.find((owner) => owner.founders.length > 0)?.founders.length ?? count);
  if (owners.some(({ nodeId }) => nodeId > nodes.length)) {
    throw new Error(
      `${join(root, CLUSTER_FILE)} is missing and cannot be rebuilt, because nodes were added to this cluster. Restore it from a backup, or start each node with quorumlab serve --data-dir.`,
    );
  }
  // If one has run, so may have all: an empty folder has lost its votes, and is not that of a new node.
  return newCluster(root, engine, nodes, owners.length === 0 ? [] : nodes.map(({ nodeId }) => nodeId));
}

/** What the nodes' own folders say, when cluster.json is lost. Null when they do not know, or began with other nodes. */
function clusterIdOf(root: string, nodes: readonly NodeRecord[]): string | null {
  const owners = nodes.flatMap(({ nodeId }) => readNodeOwner(join(root, `n${nodeId}`)) ?? []);
  const founders = nodes.map(({ nodeId }) => nodeId).join();
  const isOurs = ({ clusterId, founders: told }: NodeOwner) =>
    clusterId === owners[0]?.clusterId && [...told].sort((a, b) => a - b).join() === founders;
  return owners.every(isOurs) ? (owners[0]?.clusterId ?? null) : null;
}

function newCluster(
  root: string,
  engine: ClusterEngine,
  nodes: readonly NodeRecord[],
  members: readonly NodeId[] = [],
): ClusterFacts {
  const clusterId = clusterIdOf(root, nodes) ?? randomUUID();
  const facts = { engine, clusterId, createdAt: new Date().toISOString(), members, nodes };
  writeClusterFile(root, facts);
  return facts;
}

/** Writes a new file and renames it, so that after a crash there is either the old file or the new one. */
function writeClusterFile(root: string, facts: ClusterFacts, { isDurable = true } = {}): void {
  const { engine, clusterId, createdAt, members, nodes } = facts;
  const text = checkedText({ version: 1, engine, clusterId, createdAt, members, nodes }, 2);
  for (const path of [join(root, CLUSTER_FILE), join(root, CLUSTER_COPY)]) {
    writeFileSync(`${path}.new`, text, { mode: 0o600, flush: isDurable });
    (isDurable ? renameDurably : renameWithRetry)(`${path}.new`, path);
  }
}
