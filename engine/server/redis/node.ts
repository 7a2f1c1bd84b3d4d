// What Redis commands need of the node that they run on.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { Clock } from '../../platform/clock.ts';
import type { ProcessFacts } from '../../platform/process-facts.ts';
import { byteStringFromText } from '../../protocol/bytes/byte-string.ts';
import type { NodeAction } from '../../protocol/control/control.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import type { NodeStatus } from '../../protocol/control/node-status.ts';
import type { Proposal } from '../../protocol/operations/command.ts';
import { encodeProposal } from '../../protocol/operations/command-codec.ts';
import type { FramedEntry } from '../../protocol/operations/entry-frame.ts';
import type { Raft } from '../../raft/raft.ts';
import type { ClientCounters } from '../requests/client-counters.ts';
import type { ClientPortStatus } from '../requests/client-port.ts';
import type { ClusterTime } from '../requests/cluster-time.ts';
import type { RequestQueue } from '../requests/request-queue.ts';
import { failureReplies, type RespFailures } from './errors.ts';
import { GrowthGate } from './growth-gate.ts';
import { RespSettings } from './settings.ts';
import { SlowLog } from './slow-log.ts';
import { RespWaits } from './waits.ts';

export interface RespNodeOptions {
  clock: Clock;
  process: ProcessFacts;
  queue: RequestQueue;
  config: NodeConfig;
  raft: Raft;
  keyspace: Keyspace;
  counters: ClientCounters;
  time: ClusterTime;
  replyBytesOwedMax: number;
  /** Requests an iteration of the driver loop. */
  wake(): void;
  status(): NodeStatus;
  clientStatus(): ClientPortStatus;
  act(action: NodeAction): Promise<void>;
  clientAddressOf(id: number): string | null;
}

interface StatTotals {
  commands: number;
  reads: number;
  writes: number;
  errors: number;
}

export class RespNode {
  readonly config: NodeConfig;
  readonly raft: Raft;
  readonly keyspace: Keyspace;
  readonly counters: ClientCounters;
  readonly limits: NodeConfig['limits'];
  /** See ClientLimits. */
  readonly replyBytesOwedMax: number;
  /** As bytes, because clients send bytes. Null: none is asked for. */
  readonly password: string | null;
  readonly alternatePassword: string | null;
  readonly queue: RequestQueue;
  readonly failures: RespFailures;
  readonly settings: RespSettings;
  readonly slowLog: SlowLog;
  readonly waits: RespWaits;
  readonly growth: GrowthGate;
  readonly clock: Clock;
  readonly process: ProcessFacts;
  readonly startedAt: number;
  /** Redis's `run_id`: 40 random hexadecimal digits, new at every start. */
  readonly runId: string;
  readonly #options: RespNodeOptions;
  commandsTotal = 0;
  /** The totals at the last CONFIG RESETSTAT. INFO shows the difference. */
  statsResetAt: StatTotals = { commands: 0, reads: 0, writes: 0, errors: 0 };

  constructor(options: RespNodeOptions) {
    const { config, raft, keyspace, counters, clock } = options;
    this.#options = options;
    this.clock = clock;
    this.process = options.process;
    this.startedAt = clock.wallTime();
    this.runId = Array.from({ length: 40 }, () => Math.floor(clock.random() * 16).toString(16)).join('');
    this.config = config;
    this.raft = raft;
    this.keyspace = keyspace;
    this.counters = counters;
    this.limits = config.limits;
    this.replyBytesOwedMax = options.replyBytesOwedMax;
    this.password = config.password === undefined ? null : byteStringFromText(config.password);
    this.alternatePassword =
      config.alternatePassword === undefined ? null : byteStringFromText(config.alternatePassword);
    this.settings = new RespSettings(config);
    this.slowLog = new SlowLog(this.settings, clock);
    this.growth = new GrowthGate(clock);
    this.waits = new RespWaits(raft, clock, options.wake);
    const { requestTimeoutMs } = config;
    this.failures = failureReplies(requestTimeoutMs);
    this.queue = options.queue;
  }

  statTotals(): StatTotals {
    const { readsTotal, writesTotal, errorsTotal } = this.counters;
    return { commands: this.commandsTotal, reads: readsTotal, writes: writesTotal, errors: errorsTotal };
  }

  get isLeader(): boolean {
    return this.raft.role === 'leader';
  }

  /** Milliseconds since 1970. */
  wallTime(): number {
    return this.clock.wallTime();
  }

  encode(proposal: Proposal): FramedEntry {
    return encodeProposal(proposal, this.#options.time.now());
  }

  /** Milliseconds to add to the cluster's time to get the date. */
  datesAhead(): number {
    return this.#options.time.datesAhead;
  }

  /** A key has expired when its expiry is not later than this. */
  clusterTime(): number {
    return this.#options.time.now();
  }

  status(): NodeStatus {
    return this.#options.status();
  }

  clientStatus(): ClientPortStatus {
    return this.#options.clientStatus();
  }

  act(action: NodeAction): Promise<void> {
    return this.#options.act(action);
  }

  clientAddressOf(id: number): string | null {
    return this.#options.clientAddressOf(id);
  }
}
