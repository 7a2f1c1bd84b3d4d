// The memory host of a cluster: its nodes, directories and ports exist only in this process. See docs/internals/sandbox.md.

import type { NodeMessage } from '../../../engine/protocol/control/control.ts';
import {
  DEFAULT_RULES,
  type RuleEdits,
  type SafetyRule,
  type SandboxRules,
} from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { FileSystem } from '../../../engine/storage/files/file-system.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { LogPager } from '../../../engine/storage/log/log-pager.ts';
import { movedTo } from '../../analysis/model/recording-line.ts';
import { createMemoryHost, type MemoryHost } from '../../sandbox/memory/memory-host.ts';
import type { RealTime } from '../../sandbox/memory/scheduler.ts';
import { type CompiledEdits, compileEdits } from '../../sandbox/rule-language/compile-rule.ts';
import { createSandboxHost } from '../../sandbox/sandbox-host.ts';
import {
  type ClusterFolder,
  type ClusterHost,
  founders,
  MEMORY_LOST_MARK,
  type NodePorts,
} from './cluster-host.ts';
import type { NodeLauncher } from './node-launcher.ts';
import { leadOf, wallClockLeadMs, wallClockMs } from './wall-clock.ts';

const REAL_TIME: RealTime = {
  now: () => performance.now(),
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};

interface MemoryClusterOptions {
  nodes: number;
  /** Runs sandbox nodes on a virtual clock. Otherwise, production nodes run in real time. */
  isSandbox: boolean;
  /** See FileSystem.emulation. */
  emulation?: FileSystem['emulation'];
  /** Seeds the random numbers of production nodes. A sandbox always uses the same seed. */
  seed?: number | undefined;
}

interface MemoryCluster extends ClusterHost {
  /** Opens a client connection to a node. */
  readonly connect: MemoryHost['dial'];
  readonly fileSystemOf: MemoryHost['fileSystemOf'];
}

export function openMemoryCluster({
  nodes,
  isSandbox,
  emulation,
  seed,
}: MemoryClusterOptions): MemoryCluster {
  let rules = DEFAULT_RULES;
  let edits: CompiledEdits = {};
  const bypassedRules = new Map<SafetyRule, 'off' | 'edited'>();
  const create = (): MemoryHost =>
    isSandbox
      ? createSandboxHost(() => rules, {
          emulation,
          edits: () => edits,
          onBypass: (rule) => bypassedRules.set(rule, rule in edits ? 'edited' : 'off'),
        })
      : createMemoryHost({
          realTime: REAL_TIME,
          epochMs: wallClockMs(),
          seed: seed ?? Math.floor(Math.random() * 2 ** 31),
        });
  let host = create();
  // A reset replaces the host, so that the clock and the random numbers also start again.
  const folder = memoryFolder(
    nodes,
    () => host,
    () => {
      void host.close();
      bypassedRules.clear();
      host = create();
    },
  );
  const choosePorts = () =>
    folder.nodes.filter(({ present }) => present).map(({ nodeId }) => portsOf(nodeId));
  const setRules = (changed: SandboxRules, sources: RuleEdits = {}): void => {
    edits = compileEdits(sources);
    rules = changed;
  };
  return {
    isInMemory: true,
    launcher: memoryLauncher(() => host, isSandbox),
    folder,
    ports: choosePorts(),
    choosePorts: async () => choosePorts(),
    choosePortsOf: async (nodeId) => portsOf(nodeId),
    onNote: () => {},
    moved: () => [],
    idle: () => host.idle(),
    connect: (address) => host.dial(address),
    fileSystemOf: (dataDir) => host.fileSystemOf(dataDir),
    openReader: (dataDir) => ({
      log: new LogPager(host.fileSystemOf(dataDir) ?? createMemoryFileSystem(), dataDir),
    }),
    createKillToken: () => host.killTokens.create(),
    setRules: isSandbox ? setRules : undefined,
    bypassedRules,
  };
}

function portsOf(nodeId: NodeId): NodePorts {
  return { nodeId, client: 7000 + nodeId, peer: 17_000 + nodeId };
}

function memoryLauncher(host: () => MemoryHost, isSandbox: boolean): NodeLauncher {
  // One offset for all reports keeps their order across nodes. A sandbox has virtual time and shows the time of arrival.
  const offsetMs = leadOf(wallClockMs, () => host().clock.wallTime());
  const timeOf = (at: number): number => (isSandbox ? wallClockMs() : at + offsetMs());
  return {
    isSimulated: true,
    runTask: (args) => host().launcher.runTask(args),
    launch: ({ settings, listener }) =>
      host().launcher.launch({
        settings,
        listener: { ...listener, onMessage: (message) => listener.onMessage(forDisplay(message, timeOf)) },
      }),
  };
}

/** Converts the host's times to those of the timeline, and removes the simulated path. */
function forDisplay(message: NodeMessage, timeOf: (at: number) => number): NodeMessage {
  if (message.type !== 'status' && message.type !== 'events') return message;
  // ManagedNode adds the lead to every time that a node reports.
  const leadMs = wallClockLeadMs();
  if (message.type === 'events')
    return { ...message, events: message.events.map((event) => movedTo(event, timeOf(event.at) - leadMs)) };
  const { status } = message;
  const at = timeOf(status.at) - leadMs;
  return { ...message, status: { ...status, at, process: { ...status.process, dataDir: '' } } };
}

function memoryFolder(count: number, host: () => MemoryHost, replaceHost: () => void): ClusterFolder {
  const nodeDir = (nodeId: NodeId): string => `/memory/n${nodeId}`;
  const members = new Set<NodeId>();
  let clusterId = crypto.randomUUID();
  let nodes = founders(count);
  return {
    path: '',
    // Not 127.0.0.1, where the user's own nodes listen on the same ports.
    hostname: 'memory',
    ephemeral: true,
    isNew: true,
    engine: 'quorumlab',
    hasFixedPorts: true,
    get clusterId() {
      return clusterId;
    },
    get nodes() {
      return nodes;
    },
    recordNode(...records) {
      const others = nodes.filter(({ nodeId }) => records.every((record) => record.nodeId !== nodeId));
      nodes = [...others, ...records].sort((left, right) => left.nodeId - right.nodeId);
    },
    // Nothing could open a directory that was set aside, so it is always deleted.
    retire(nodeId) {
      host().removeDirectory(nodeDir(nodeId));
      members.delete(nodeId);
      nodes = nodes.map((node) => (node.nodeId === nodeId ? { ...node, present: false } : node));
      return null;
    },
    nodeDir,
    logPath: () => '',
    isMember: (nodeId) => members.has(nodeId),
    noteMember: (nodeId) => void members.add(nodeId),
    hasMemory(nodeId) {
      const names = host().fileNames(nodeDir(nodeId));
      return names.length > 0 && !names.includes(MEMORY_LOST_MARK);
    },
    keepCopy: async () => null,
    wipe: (nodeId) => host().removeDirectory(nodeDir(nodeId)),
    reset() {
      replaceHost();
      members.clear();
      nodes = founders(count, nodes);
      clusterId = crypto.randomUUID();
    },
    close: () => host().close(),
  };
}
