// What one simulation will be like: size, timings, load and faults, all drawn from its seed. Swarm testing (Groce
// et al., ISSTA 2012): each seed leaves out some kinds of faults altogether, so that none hides what others show.

import { Random } from '../../../engine/platform/random.ts';
import { ALL_EXTENSIONS, type Extensions } from '../../../engine/raft/extensions.ts';
import type { RaftOptions } from '../../../engine/raft/options.ts';
import { drawLimits, type LimitsPlan } from './plan-limits.ts';

/** Simulated time in one tick of a node whose clock is right. */
export const TIME_PER_TICK = 100;

/** What clocks of nodes show when a simulation begins, in milliseconds: from here to so much later. */
export const CLOCK_BEGIN = 1_000_000;
export const CLOCK_SPREAD = 200;

/** Every fault, with what it does. The names stand in replay commands, and their order decides what a seed draws. */
const DRAWN_FAULTS = {
  crash: 'power cut: writes that were not fsynced are lost or torn',
  kill: 'process killed: completed writes survive',
  pause: 'process paused, then resumed',
  partition: 'the network is partitioned',
  oneWay: 'messages pass in one direction only',
  disconnect: 'a connection breaks and reconnects',
  loss: 'messages are dropped',
  delay: 'messages are delayed',
  reorder: 'messages are reordered',
  duplicate: 'messages arrive more than once',
  stale: 'messages from before a restart arrive after it',
  clockRate: 'clocks run at different rates',
  slowSync: 'the disk is slow',
  hungSync: 'an fsync hangs temporarily',
  ioError: 'a write or fsync fails, and the process exits',
  noSpace: 'the disk is temporarily full',
  bitFlip: 'a node restarts with a flipped bit in its log',
  wipe: 'a node restarts with an empty data directory, or with only its snapshots',
  assassin: 'new leaders are killed, paused or partitioned soon after their election',
  transfer: 'leadership is transferred on request',
  campaign: 'a node is asked to campaign',
  members: 'members are added, promoted, removed and replaced',
  clockJump: 'the clock of one node is temporarily or permanently wrong',
} as const;
export const FAULT_KINDS = {
  ...DRAWN_FAULTS,
  /** Those of protocol/control/faults.ts. */
  injected: 'disk faults from the fault injector of a real node',
} as const;
export type FaultKind = keyof typeof FAULT_KINDS;

export function isFaultKind(name: string): name is FaultKind {
  return Object.hasOwn(FAULT_KINDS, name);
}

/**
 * `mixed`: anything. `churn`: leaders that have just won fail at once, and entries travel one by one, as in figure 8
 * of the paper. `stale`: leaders that are cut off, stopped or slow go on serving reads while others write. `rot`: logs
 * whose ends were replaced lose entries to flipped bits. `lag`: followers fall behind what logs still hold. `members`: who
 * belongs to the cluster changes all the time, while leaders fail and links are cut. `disk`: snapshots are deferred,
 * segments are sparse, and disks fill up during snapshots and elections. `paper`: the seed's own plan with Figure 2's
 * replication, as in a sandbox; no seed draws it. `operator`: a short first run, and then always the operator's procedures;
 * no seed draws it either, but one in four has the procedures.
 */
export const THEMES = [
  'mixed',
  'churn',
  'stale',
  'rot',
  'lag',
  'members',
  'disk',
  'paper',
  'operator',
] as const;
export type Theme = (typeof THEMES)[number];

type CoreOptions = Omit<
  RaftOptions,
  | 'nodeId'
  | 'configuration'
  | 'configurationCodec'
  | 'tickIntervalMs'
  | 'idleHeartbeatTicks'
  | 'leaseClock'
  | 'random'
>;

/** See procedures/operator.ts. */
const PROCEDURES = ['wal repair', 'recover', 'lost segments', 'old copy', 'old copy'] as const;
export type Procedure = (typeof PROCEDURES)[number] | 'forked write';

export interface SimulationPlan {
  seed: number;
  nodes: number;
  /** Nodes beyond those, which may become members. */
  spares: number;
  /** Nothing is written while the cluster heals. */
  isQuietHealing: boolean;
  /** Leaders serve reads by lease: where clocks go at nearly one rate. [R5] */
  hasLeases: boolean;
  /** Keys are written that expire. [K8] */
  hasExpiringKeys: boolean;
  /** Events of the safety phase; what follows is healing. */
  steps: number;
  /** Kinds that are on, and how hard: from 0 to 1. */
  faults: ReadonlyMap<FaultKind, number>;
  /** What the plan concentrates on. */
  theme: Theme;
  /** Multiplies how often faults come. With 1 the intervals are those of nemesis.ts. */
  faultRate: number;
  raft: CoreOptions;
  /** Time that a message takes when nothing is wrong: half open. */
  linkTime: readonly [min: number, max: number];
  /** Time that a sync takes when nothing is wrong: half open. */
  syncTime: readonly [min: number, max: number];
  /** Longest wait between an input and the turn that deals with it: inputs that come meanwhile share it. */
  turnTimeMax: number;
  clients: ClientPlan;
  snapshots: SnapshotPlan;
  limits: LimitsPlan;
  /** What the operator does to a second cluster after the run, in order. */
  procedures: readonly Procedure[];
}

export interface SnapshotPlan {
  /** One is taken when the log has grown by so much; 0: none. */
  logBytes: number;
  /** The setting `snapshotLogBytesMax`. No snapshot is deferred unless it exceeds `logBytes`. */
  logBytesMax: number;
  /** Of entries that stay in memory. */
  trailingBytes: number;
  /** This and the next: see SnapshotSizes. */
  chunkBytes: number;
  stateBlockBytes: number;
  /** Data in one block of the file. */
  fileBlockBytes: number;
}

export interface ClientPlan {
  count: number;
  /** Keys that all of them use. */
  keys: number;
  thinkTicksMax: number;
  /** How long a client waits for a reply. */
  patienceTicks: number;
  /** Share of operations that read. */
  reads: number;
  /** Share of reads that go to any node rather than the leader. */
  followerReads: number;
  /** Share of clients that give their writes a session. */
  sessions: number;
  /** The most writes that are sent at once to a node that leads, or thinks so, to make logs long. 0: none. */
  floodSize: number;
  floodIntervalTicks: number;
}

/** What may be set by hand; the rest is drawn. */
export interface PlanOverrides {
  theme?: Theme;
  nodes?: number;
  steps?: number;
  /** Of the kinds drawn only these stay on. */
  faults?: readonly FaultKind[];
  clients?: number;
}

export function drawPlan(seed: number, overrides: PlanOverrides = {}): SimulationPlan {
  const random = new Random(seed).fork('plan');
  const nodes = random.pick([3, 3, 3, 3, 4, 5, 5, 5, 6, 7]);
  const steps = random.pick([2000, 4000, 4000, 8000]);
  const raft = drawCoreOptions(random.fork('core'));
  const linkMax = random.pick([20, 60, 150]);
  const syncMax = random.pick([10, 50, 200]);
  const theme = random.pick<Theme>([
    'mixed',
    'mixed',
    'mixed',
    'mixed',
    'churn',
    'stale',
    'rot',
    'lag',
    'members',
  ]);
  // A separate stream, so that the seeds of the other themes keep their plans.
  const isDiskTheme = theme === 'mixed' && random.fork('disk theme').chance(1 / 4);
  const seedTheme = isDiskTheme ? 'disk' : theme;
  const isPaper = overrides.theme === 'paper';
  const drawn = leanTo(isPaper ? seedTheme : (overrides.theme ?? seedTheme), {
    faults: drawFaults(random.fork('faults')),
    faultRate: random.pick([0.7, 1.5, 3]),
    turnTimeMax: random.pick([1, 1, 10, 60]),
    raft,
    clients: drawClients(random.fork('clients'), raft),
    snapshots: drawSnapshots(random.fork('snapshots')),
  });
  const kept = overrides.faults;
  const faults = new Map([...drawn.faults].filter(([kind]) => kept === undefined || kept.includes(kind)));
  // With a single voter, everything depends on the first members that are added.
  const growsFromOne = drawn.theme === 'members' && random.fork('one node').chance(0.1);
  const isQuietHealing = random.fork('healing').chance(1 / 3);
  return {
    ...drawn,
    ...(isPaper && {
      theme: 'paper',
      raft: { ...drawn.raft, extensions: drawPaperExtensions(new Random(seed).fork('paper')) },
    }),
    seed,
    limits: drawLimits(random.fork('limits'), { hasSparseSegments: drawn.theme === 'disk' }),
    spares: faults.has('members') ? random.fork('members').pick([1, 2, 3, 4]) : 0,
    isQuietHealing,
    hasLeases: !faults.has('clockRate') && random.fork('leases').chance(0.4),
    // Keys that end are written to the log.
    hasExpiringKeys: !isQuietHealing && random.fork('time').chance(0.7),
    nodes: overrides.nodes ?? (growsFromOne ? 1 : nodes),
    steps: overrides.steps ?? (overrides.theme === 'operator' ? 0 : steps),
    procedures: drawProcedures(random.fork('procedures'), overrides.theme),
    faults,
    linkTime: [Math.ceil(linkMax / 5), linkMax],
    syncTime: [Math.ceil(syncMax / 5), syncMax],
    clients: { ...drawn.clients, count: overrides.clients ?? drawn.clients.count },
  };
}

function drawProcedures(random: Random, theme: Theme | undefined): Procedure[] {
  const hasProcedures = theme === undefined ? random.chance(1 / 4) : theme === 'operator';
  if (!hasProcedures) return [];
  const procedures: Procedure[] = [random.pick(PROCEDURES), random.pick(PROCEDURES)];
  return random.chance(0.25) ? [...procedures, 'forked write'] : procedures;
}

/** Turns off all four extensions of replication in half of the seeds, and a random subset in the others. */
function drawPaperExtensions(random: Random): Extensions {
  const share = random.pick([0, 0.5]);
  return {
    ...ALL_EXTENSIONS,
    pipelining: random.chance(share),
    heartbeatMessages: random.chance(share),
    forwarding: random.chance(share),
    rejectionHints: random.chance(share),
  };
}

function drawSnapshots(random: Random): SnapshotPlan {
  const blocks = random.fork('blocks');
  return {
    logBytes: random.pick([0, 300, 1000, 4000]),
    logBytesMax: 0,
    trailingBytes: random.pick([0, 0, 500, 2000]),
    chunkBytes: random.pick([700, 2000, 10_000]),
    // Smaller than a state, so that others write while it is written.
    stateBlockBytes: blocks.pick([50, 400, 64 * 1024]),
    fileBlockBytes: blocks.pick([100, 500, 256 * 1024]),
  };
}

type Leaning = Pick<
  SimulationPlan,
  'faults' | 'faultRate' | 'raft' | 'turnTimeMax' | 'clients' | 'snapshots'
>;

/** Changes the plan so that rare orders of events become likely. What the theme does not need stays as drawn. */
function leanTo(theme: Theme, drawn: Leaning): Leaning & { theme: Theme } {
  const { raft, clients, snapshots } = drawn;
  const faults = new Map(drawn.faults);
  const flood = { ...clients, floodSize: 6, floodIntervalTicks: 5 };
  if (theme === 'churn') {
    faults.set('assassin', 0.9);
    return { ...drawn, theme, faults, raft: { ...raft, messageBytesMax: 1, inflightMessagesMax: 1 } };
  }
  if (theme === 'stale') {
    for (const kind of ['delay', 'oneWay', 'pause', 'clockRate'] as const) faults.set(kind, 0.9);
    const eager = { ...clients, count: 8, reads: 0.7, followerReads: 0, thinkTicksMax: 2 };
    return { ...drawn, theme, faults, faultRate: 3, clients: eager };
  }
  if (theme === 'rot') {
    for (const kind of ['bitFlip', 'kill', 'pause'] as const) faults.set(kind, 0.9);
    const whole = { ...snapshots, logBytes: 0 };
    const narrow = { ...raft, messageBytesMax: 1, inflightMessagesMax: 1 };
    return { ...drawn, theme, faults, faultRate: 1, raft: narrow, clients: flood, snapshots: whole };
  }
  if (theme === 'lag') {
    for (const kind of ['partition', 'kill', 'assassin'] as const) faults.set(kind, 0.9);
    const often = { ...snapshots, logBytes: 300, trailingBytes: 0 };
    // Much comes in between two turns: a request for a snapshot and the end of the leadership, say.
    return { ...drawn, theme, faults, turnTimeMax: drawn.turnTimeMax * 4, clients: flood, snapshots: often };
  }
  if (theme === 'members') {
    for (const kind of ['members', 'partition'] as const) faults.set(kind, 0.9);
    faults.set('assassin', 0.3);
    // A new member must catch up before it counts: not everything may fail all the time.
    return { ...drawn, theme, faults, faultRate: 0.7 };
  }
  if (theme === 'disk') {
    for (const kind of ['noSpace', 'crash', 'transfer'] as const) faults.set(kind, 0.5);
    // Like the defaults, the bound is four times the interval.
    return { ...drawn, theme, faults, snapshots: { ...snapshots, logBytes: 300, logBytesMax: 1200 } };
  }
  return { ...drawn, theme };
}

function drawFaults(random: Random): Map<FaultKind, number> {
  const faults = new Map<FaultKind, number>();
  // One seed in forty sees no fault at all: then nothing may go wrong, not even slowly.
  const share = random.chance(1 / 40) ? 0 : random.pick([0.2, 0.4, 0.6]);
  for (const kind of Object.keys(DRAWN_FAULTS) as (keyof typeof DRAWN_FAULTS)[]) {
    const isOn = random.chance(share);
    const intensity = random.next();
    if (isOn) faults.set(kind, intensity);
  }
  // In few runs, because each call then takes longer to simulate.
  if (share > 0 && random.fork('injected faults').chance(0.06)) faults.set('injected', 0.5);
  return faults;
}

function drawCoreOptions(random: Random): CoreOptions {
  const minTicks = random.pick([10, 15, 20]);
  const small = random.chance(0.3);
  return {
    electionTimeoutTicks: [minTicks, minTicks * 2],
    leaderPatienceTicks: random.fork('patience').pick([0, 0, minTicks, minTicks * 4]),
    heartbeatTicks: random.pick([2, 3, Math.floor(minTicks / 2)]),
    leaderLostStaggerTicks: random.pick([1, 3, 5]),
    // From one entry a message to everything at once.
    messageBytesMax: random.pick([1, 150, 1000, 1024 * 1024]),
    inflightMessagesMax: random.pick([1, 2, 8, 256]),
    inflightBytesMax: random.pick([100, 2000, 32 * 1024 * 1024]),
    uncommittedBytesMax: small ? random.pick([200, 2000]) : 256 * 1024 * 1024,
    committedBytesMax: small ? random.pick([1, 500]) : 4 * 1024 * 1024,
  };
}

function drawClients(random: Random, raft: CoreOptions): ClientPlan {
  const timeoutTicks = raft.electionTimeoutTicks[1];
  return {
    count: random.pick([2, 4, 6, 8]),
    keys: random.pick([1, 2, 4]),
    thinkTicksMax: random.pick([2, 8, 20]),
    patienceTicks: random.pick([timeoutTicks, timeoutTicks * 2, timeoutTicks * 4]),
    reads: random.pick([0.1, 0.4, 0.7]),
    followerReads: random.pick([0, 0.3, 0.7]),
    sessions: random.pick([0.5, 0.8, 1]),
    floodSize: random.pick([0, 2, 6, 30]),
    floodIntervalTicks: random.pick([5, 20, 60]),
  };
}
