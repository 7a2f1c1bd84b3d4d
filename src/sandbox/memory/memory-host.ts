// Runs production nodes on simulated disks, connections and clocks, without any API of Node.js or of a browser. With virtual
// time, the same seed and the same calls give the same messages, provided that the caller awaits `idle` between its calls.

import type { Clock } from '../../../engine/platform/clock.ts';
import { Random } from '../../../engine/platform/random.ts';
import {
  NO_LOG_TO_CORRUPT,
  parseCorruptionRequest,
} from '../../../engine/protocol/control/corruption-request.ts';
import type { NodeConfig } from '../../../engine/protocol/control/node-config.ts';
import { corruptLog } from '../../../engine/replica/runtime/corrupt-log.ts';
import type { NodeVariant } from '../../../engine/replica/runtime/node-variant.ts';
import { type PredictionRequest, predictRecovery } from '../../../engine/replica/runtime/predict-recovery.ts';
import type { FileSystem } from '../../../engine/storage/files/file-system.ts';
import { repairClusterLogs } from '../../../engine/storage/repair-cluster-logs.ts';
import { ClientNetwork } from './client-network.ts';
import { SimulatedClock } from './clock.ts';
import { MemoryDirectory } from './memory-directory.ts';
import { MemoryKillTokens } from './memory-kill-tokens.ts';
import { type MemoryLaunch, MemoryNode } from './memory-node.ts';
import { MemoryProcess } from './memory-process.ts';
import type { PeerNetwork } from './memory-transport.ts';
import { type RealTime, Scheduler } from './scheduler.ts';
import type { SimulatedStream } from './stream.ts';
import { TIME_PER_MS } from './world.ts';

export interface MemoryHostOptions {
  /** Determines every random number of the nodes. */
  seed?: number;
  /** The wall-clock time at which the host starts, in milliseconds since 1970. */
  epochMs?: number;
  /** If present, time follows this clock. Otherwise it is virtual. */
  realTime?: RealTime;
  /** See FileSystem.emulation. */
  emulation?: FileSystem['emulation'];
  /** Returns the variant for a process that starts in `directory`. Default: the production node. */
  variantOf?(directory: MemoryDirectory): NodeVariant;
  /** Called before a repair replaces the log in `directory`. */
  onRewrite?(directory: MemoryDirectory): void;
  /** Changes the validated settings of each node. */
  configure?(config: NodeConfig): NodeConfig;
}

export interface MemoryHost {
  /** Implements the supervisor's NodeLauncher. */
  readonly launcher: {
    launch(launch: MemoryLaunch): MemoryNode;
    runTask(args: readonly string[]): Promise<string>;
  };
  /** The host's time, and timers on it. */
  readonly clock: Clock;
  readonly killTokens: MemoryKillTokens;
  /** Connects to a client port. The stream emits `connect`, or `error` if no node listens there. */
  dial(address: string): SimulatedStream;
  /** Returns the names of the files in a data directory; none if it does not exist. */
  fileNames(dataDir: string): string[];
  /** Returns the simulated disk of a data directory, without its injected faults. */
  fileSystemOf(dataDir: string): MemoryDirectory['fs'] | undefined;
  /** Deletes a data directory. Its node must not be running. */
  removeDirectory(dataDir: string): void;
  /** Resolves when all work that is due is done. Virtual time passes only while a node needs it to answer its parent. */
  idle(): Promise<void>;
  /** Lets `ms` pass, and resolves when the work that is due by then is done. */
  advance(ms: number): Promise<void>;
  /** Kills all nodes, and discards the remaining timers. */
  close(): Promise<void>;
}

/** 1 January 2025, 00:00 UTC. */
const DEFAULT_EPOCH_MS = 1_735_689_600_000;
/** Each node allocates two segments when it starts. A larger batch gets a segment of its own size. */
const SEGMENT_BYTES_MAX = 16 * 1024;
const DEFAULT_KEYSPACE_BYTES_MAX = 64 * 1024 * 1024;

export function createMemoryHost(options: MemoryHostOptions = {}): MemoryHost {
  const { seed = 1, epochMs = DEFAULT_EPOCH_MS, configure = (config) => config } = options;
  const scheduler = new Scheduler(options.realTime);
  const random = new Random(seed);
  const clients = new ClientNetwork(scheduler);
  const peers: PeerNetwork = new Map();
  const directories = new Map<string, MemoryDirectory>();
  const startCounts = new Map<number, number>();
  const nodes = new Set<MemoryNode>();
  const killTokens = new MemoryKillTokens();
  const machine = { timePerMs: TIME_PER_MS, aheadMs: epochMs, errorMs: 0 };
  const clockOf = (process: MemoryProcess, name: string): Clock =>
    new SimulatedClock({ world: scheduler, process, machine, random: random.fork(name).next });
  const hostProcess = new MemoryProcess(scheduler, (error) => void Promise.reject(error));

  const clock = clockOf(hostProcess, 'host');
  const openDirectory = (dataDir: string): MemoryDirectory => {
    const directory = directories.get(dataDir) ?? new MemoryDirectory(options);
    directories.set(dataDir, directory);
    return directory;
  };

  const launch = (request: MemoryLaunch): MemoryNode => {
    const { nodeId, dataDir } = request.settings;
    const directory = openDirectory(dataDir);
    const starts = (startCounts.get(nodeId) ?? 0) + 1;
    startCounts.set(nodeId, starts);
    const node: MemoryNode = new MemoryNode(request, {
      scheduler,
      clients,
      peers,
      directory,
      killTokens,
      variant: options.variantOf?.(directory),
      clockOf: (process) => clockOf(process, `node ${nodeId}, start ${starts}`),
      configure: (config) => configure(sizedForMemory(config)),
      onEnded: () => nodes.delete(node),
    });
    nodes.add(node);
    return node;
  };

  const runTask = async ([task, ...args]: readonly string[]): Promise<string> => {
    if (task === '--repair-logs') {
      const [current = '', ...folders] = args;
      for (const folder of folders) options.onRewrite?.(openDirectory(folder));
      const logs = folders.map((folder) => ({ fs: openDirectory(folder).fs, folder }));
      return JSON.stringify(await repairClusterLogs(logs, clock, JSON.parse(current)));
    }
    if (task === '--predict-recovery') {
      const start: PredictionRequest = JSON.parse(args[0] ?? '');
      const stopped = directories.get(start.folder) ?? new MemoryDirectory();
      return JSON.stringify(
        await predictRecovery(stopped.fs, start, stopped.readOwner(), options.variantOf?.(stopped)),
      );
    }
    if (task !== '--corrupt-record') throw new Error(`a node in memory has no task ${task}`);
    const request = parseCorruptionRequest(args[0] ?? '');
    const directory = directories.get(request.folder);
    if (directory === undefined) throw new Error(NO_LOG_TO_CORRUPT);
    return JSON.stringify(await corruptLog(directory.fs, request));
  };

  return {
    launcher: { launch, runTask },
    clock,
    killTokens,
    dial: (address) => clients.dial(hostProcess, address),
    fileNames: (dataDir) => directories.get(dataDir)?.fileNames() ?? [],
    fileSystemOf: (dataDir) => directories.get(dataDir)?.fs,
    removeDirectory: (dataDir) => void directories.delete(dataDir),
    idle: () => scheduler.idle(),
    advance: (ms) => scheduler.advance(ms),
    close: async () => {
      for (const node of [...nodes]) node.kill();
      await scheduler.idle();
      scheduler.clear();
    },
  };
}

function sizedForMemory(config: NodeConfig): NodeConfig {
  const { keyspaceBytesMax = DEFAULT_KEYSPACE_BYTES_MAX } = config.limits;
  return {
    ...config,
    logSegmentBytes: Math.min(config.logSegmentBytes, SEGMENT_BYTES_MAX),
    limits: { ...config.limits, keyspaceBytesMax },
  };
}
