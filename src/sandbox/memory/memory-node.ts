// One process of a node in memory, from its launch to its exit. It is the counterpart of engine/node/main.ts.

import { installFaults } from '../../../engine/faults/install-faults.ts';
import type { Clock } from '../../../engine/platform/clock.ts';
import type { ProcessFacts } from '../../../engine/platform/process-facts.ts';
import { ExitCode, type NodeMessage, type ParentMessage } from '../../../engine/protocol/control/control.ts';
import type { FaultHost, KillPointReport } from '../../../engine/protocol/control/kill-point.ts';
import { type NodeConfig, parseNodeConfig } from '../../../engine/protocol/control/node-config.ts';
import type { NodePlatform } from '../../../engine/replica/runtime/node-platform.ts';
import type { NodeVariant } from '../../../engine/replica/runtime/node-variant.ts';
import { ParentProtocol } from '../../../engine/replica/runtime/parent-protocol.ts';
import { type RunningNode, runNode } from '../../../engine/replica/runtime/running-node.ts';
import { joinPath } from '../../../engine/storage/files/file-system.ts';
import type { ClientNetwork } from './client-network.ts';
import type { MemoryDirectory } from './memory-directory.ts';
import type { MemoryKillTokens } from './memory-kill-tokens.ts';
import { MemoryProcess } from './memory-process.ts';
import { MemoryTransport, type PeerNetwork } from './memory-transport.ts';
import type { Scheduler } from './scheduler.ts';

interface Listener {
  host?: string;
  port: number;
}

/** The part of the supervisor's NodeLaunch that a node in memory uses. */
export interface MemoryLaunch {
  /** A NodeConfigInput. `stepping: true` starts the node in step mode. */
  settings: { nodeId: number; dataDir: string; client: Listener; peer: Listener; stepping?: unknown };
  listener: {
    onSpawned(pid: number): void;
    onMessage(message: NodeMessage): void;
    onLine(line: string): void;
    onExit(end: {
      code: number | null;
      signal: string | null;
      errorTail: string;
      killPoint?: KillPointReport | undefined;
    }): void;
  };
}

export interface MemoryNodeParts {
  scheduler: Scheduler;
  clients: ClientNetwork;
  peers: PeerNetwork;
  directory: MemoryDirectory;
  killTokens: MemoryKillTokens;
  variant: NodeVariant | undefined;
  clockOf(process: MemoryProcess): Clock;
  configure(config: NodeConfig): NodeConfig;
  onEnded(): void;
}

/** Virtual time passes for at most this long while a node starts or works on a request. A step waits up to 20 s for a disk. */
const WAIT_MS_MAX = 45_000;
/** The time in which a node at a kill point still answers its parent. */
const KILL_DELAY_MS = 1;
const HTTP_REFUSAL = 'HTTP/1.1 501 Not Implemented\r\nConnection: close\r\nContent-Length: 0\r\n\r\n';

/** A node in memory has no process ID, and its use of memory and CPU is not measured. */
const SIMULATED_FACTS: ProcessFacts = {
  pid: 0,
  platform: 'simulated',
  nodeVersion: 'none',
  allowsDebug: false,
  block: () => {},
  residentBytes: () => 0,
  memory: () => ({ heapUsedBytes: 0, heapTotalBytes: 0, outsideBytes: 0 }),
  cpuSeconds: () => ({ user: 0, system: 0 }),
};

/** Implements the supervisor's NodeProcess. The listener is never called synchronously. */
export class MemoryNode {
  readonly #parts: MemoryNodeParts;
  readonly #listener: MemoryLaunch['listener'];
  readonly #process: MemoryProcess;
  readonly #clock: Clock;
  readonly #protocol: ParentProtocol;
  #node: RunningNode | null = null;
  /** The requests that arrived during startup. */
  readonly #earlyRequests: ParentMessage[] = [];
  #lastLine = '';

  constructor({ settings, listener }: MemoryLaunch, parts: MemoryNodeParts) {
    this.#parts = parts;
    this.#listener = listener;
    this.#process = new MemoryProcess(parts.scheduler, (error) => this.#crash(error));
    this.#clock = parts.clockOf(this.#process);
    this.#protocol = new ParentProtocol((message) => this.#sendToParent(message), this.#clock);
    this.#notify(() => listener.onSpawned(SIMULATED_FACTS.pid));
    this.#process.post(() => {
      this.#withTime(this.#start(settings)).catch((error: unknown) =>
        this.#fail(ExitCode.badConfiguration, messageOf(error)),
      );
    });
  }

  send(message: ParentMessage): void {
    this.#process.post(() => this.#handle(message));
  }

  kill(): void {
    this.#exit(null, 'SIGKILL');
  }

  /** Takes effect immediately. */
  async pause(): Promise<void> {
    this.#process.stop();
  }

  resume(): void {
    this.#process.resume();
  }

  async #start({ stepping, ...settings }: MemoryLaunch['settings']): Promise<void> {
    const config = this.#parts.configure(configOf(settings));
    const log = (_fields: object, message: string): void => this.#log(message);
    this.#node = await runNode(config, {
      host: {
        ...this.#protocol.callbacks(stepping === true),
        fatal: (code, message) => this.#fail(code, message),
        log: { info: log, warn: log },
        extend: (node) =>
          installFaults(node, {
            host: this.#faultHost(),
            send: (message) => this.#sendToParent(message),
            // A sandbox follows its own requests.
            reportsRequests: config.reportRequests === true && stepping !== true,
          }),
      },
      platform: this.#platform(config),
      variant: this.#parts.variant,
    });
    this.#protocol.start(this.#node, SIMULATED_FACTS.pid);
    for (const request of this.#earlyRequests.splice(0)) this.send(request);
  }

  #faultHost(): FaultHost {
    const { killTokens } = this.#parts;
    return {
      tallyOf: (tokenPath) => killTokens.tallyOf(tokenPath),
      journalOf: (tokenPath) => killTokens.journalOf(tokenPath),
      claim: (tokenPath) => killTokens.claim(tokenPath),
      isUnclaimed: (tokenPath) => killTokens.isUnclaimed(tokenPath),
      kill: (tokenPath, report) => {
        if (!killTokens.claim(tokenPath)) return false;
        this.#clock.after(KILL_DELAY_MS, () => this.#exit(null, 'SIGKILL', report));
        return true;
      },
    };
  }

  #sendToParent(message: NodeMessage): void {
    this.#notify(() => this.#listener.onMessage(message));
  }

  #platform(config: NodeConfig): NodePlatform {
    const { clients, peers, directory } = this.#parts;
    const process = this.#process;
    const clock = this.#clock;
    return {
      clock,
      foregroundTimers: clock,
      process: SIMULATED_FACTS,
      markers: directory,
      dial: (address) => clients.dial(process, address),
      randomInt: (min, max) => min + Math.floor(clock.random() * (max - min)),
      openDirectory: () => ({
        fs: directory.openedBy(process),
        pathOf: (name) => joinPath(config.dataDir, name),
        // Nothing outside the node can delete a single file.
        watchOpenFiles: () => () => {},
      }),
      openPeers: async (options) =>
        new MemoryTransport({ ...options, network: peers, config, process, clock }),
      listenForClients: async (port) =>
        clients.listen(process, `${config.client.host}:${config.client.port}`, port),
      serveHttp: () => (stream) => {
        stream.write(HTTP_REFUSAL, 'utf8');
        stream.destroySoon();
      },
    };
  }

  #handle(message: ParentMessage): void {
    const node = this.#node;
    if (node === null) {
      this.#earlyRequests.push(message);
    } else if (message.type === 'pause') {
      const refusal = {
        requestId: message.requestId,
        message: 'a node in memory cannot wait for a marker file',
      };
      this.#notify(() => this.#listener.onMessage({ type: 'refused', ...refusal }));
    } else {
      this.#withTime(this.#protocol.handle(message)).then(
        () => {
          if (message.type !== 'stop') return;
          // A process whose disk hangs can only end by killing itself. [W11]
          if (node.diskHangs) this.kill();
          else this.#exit(ExitCode.stopped, null);
        },
        (error: unknown) => this.#crash(error),
      );
    }
  }

  /** Lets virtual time pass if `work` waits for a timer. */
  async #withTime(work: Promise<void>): Promise<void> {
    const revoke = this.#parts.scheduler.allowTime(WAIT_MS_MAX);
    const cancel = this.#process.onEnd(revoke);
    try {
      await work;
    } finally {
      revoke();
      cancel();
    }
  }

  #notify(call: () => void): void {
    if (!this.#process.isOver) this.#parts.scheduler.schedule(0, 'parent', call);
  }

  #log(message: string): void {
    this.#lastLine = JSON.stringify({ message });
    this.#notify(() => this.#listener.onLine(message));
  }

  #crash(error: unknown): void {
    this.#fail(ExitCode.programmerError, `internal error: ${messageOf(error)}`);
  }

  #fail(code: number, message: string): void {
    this.#log(message);
    this.#exit(code, null);
  }

  #exit(code: number | null, signal: string | null, killPoint?: KillPointReport): void {
    if (this.#process.isOver) return;
    const end = { code, signal, errorTail: this.#lastLine, ...(killPoint && { killPoint }) };
    this.#notify(() => this.#listener.onExit(end));
    this.#process.end();
    this.#parts.onEnded();
  }
}

/** Nothing outside the host can reach a node in memory, so it needs no password or peer secret under any host name. */
function configOf(settings: Omit<MemoryLaunch['settings'], 'stepping'>): NodeConfig {
  const { client, peer } = settings;
  const config = parseNodeConfig({ ...settings, client: { port: client.port }, peer: { port: peer.port } });
  return { ...config, client: { ...config.client, ...client }, peer: { ...config.peer, ...peer } };
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
