// The catalogue of faults that a node's disk and its links can have. Protocol, console, menus, chaos runs and simulations
// read it. fault-schemas.ts checks faults that come from outside; replica/storage/files/fault-injector.ts and node/peers/link-filter.ts
// carry them out.
//
// What happens to a whole cluster is not here: a kill with a start later, a partition of some shape, a member that comes and
// goes. Each is a few lines of code, with its name beside it: in harness/chaos/fault-kinds.ts for real processes, in
// harness/simulator/plan.ts for simulated ones, whose clocks and messages can do what those of a machine cannot.
import type { NodeId } from '../../raft/types.ts';

/** The file-system calls that can fail. `syncFolder` makes a rename or a new file durable. */
export const DISK_OPERATIONS = [
  'write',
  'sync',
  'read',
  'open',
  'rename',
  'truncate',
  'unlink',
  'readdir',
  'syncFolder',
] as const;
export type DiskOperation = (typeof DISK_OPERATIONS)[number];

export type DiskEffect =
  | { kind: 'error'; code: 'EIO' | 'ENOSPC' }
  /** The call works, `delayMs` later. */
  | { kind: 'delay'; delayMs: number }
  /** The call never returns while the fault is in force. */
  | { kind: 'hang' }
  /** Half of the bytes are written, then EIO. */
  | { kind: 'shortWrite' }
  /** One bit of the written bytes is turned; the call reports success. */
  | { kind: 'bitFlip' }
  /** The sync reports success without having synced. */
  | { kind: 'lyingSync' };

/**
 * What a node loses by a fault on writes or syncs:
 * - `time`: everything goes on, but slower.
 * - `service`: it can write nothing until the fault is over.
 * - `process`: it must end at once, with exit code 74.
 * - `data`: something that it acknowledged. No cluster can bear that on a majority.
 */
export type DiskFaultCost = 'time' | 'service' | 'process' | 'data';

interface EffectFacts<Effect> {
  /** What the call does then, such as "fails with EIO". */
  words(effect: Effect): string;
  /** The short name of the fault. `call` is the affected call, such as "fsync", or "disk" if there are several. */
  name(effect: Effect, call: string): string;
  costs(effect: Effect): DiskFaultCost;
  /** The calls that it can be applied to. */
  fits: readonly DiskOperation[];
  /** The figure that it takes, for those who are asked for it; absent when it takes none. */
  figure?: { label: string; unit: string; usual: number; min: number; max: number };
  /** With that figure. */
  of(figure: number): Effect;
}

export const DISK_EFFECTS: {
  readonly [Kind in DiskEffect['kind']]: EffectFacts<Extract<DiskEffect, { kind: Kind }>>;
} = {
  error: {
    words: ({ code }) => `fails with ${code}`,
    name: ({ code }, call) => (code === 'ENOSPC' ? 'disk full' : `failing ${call}`),
    costs: ({ code }) => (code === 'ENOSPC' ? 'service' : 'process'),
    fits: DISK_OPERATIONS,
    of: () => ({ kind: 'error', code: 'EIO' }),
  },
  delay: {
    words: ({ delayMs }) => `takes ${delayMs < 1000 ? `${delayMs} ms` : `${delayMs / 1000} s`} longer`,
    name: (_, call) => `slow ${call}`,
    costs: () => 'time',
    fits: DISK_OPERATIONS,
    figure: { label: 'Delay by', unit: 'ms', usual: 200, min: 1, max: 60_000 },
    of: (delayMs) => ({ kind: 'delay', delayMs }),
  },
  hang: {
    words: () => 'never returns',
    name: (_, call) => `hung ${call}`,
    costs: () => 'service',
    fits: DISK_OPERATIONS,
    of: () => ({ kind: 'hang' }),
  },
  shortWrite: {
    words: () => 'fails after writing half of the bytes',
    name: () => 'torn write',
    costs: () => 'process',
    fits: ['write'],
    of: () => ({ kind: 'shortWrite' }),
  },
  bitFlip: {
    words: () => 'flips one bit',
    name: () => 'bit flip',
    costs: () => 'data',
    fits: ['write', 'read'],
    of: () => ({ kind: 'bitFlip' }),
  },
  lyingSync: {
    words: () => 'succeeds without writing',
    name: () => 'lost fsync',
    costs: () => 'data',
    fits: ['sync', 'syncFolder'],
    of: () => ({ kind: 'lyingSync' }),
  },
};

export interface DiskFault {
  /** Unique in the node; names the fault when it is removed. */
  id: string;
  operations: readonly DiskOperation[];
  effect: DiskEffect;
  /** Only for files whose path contains this. */
  pathContains?: string | undefined;
  /** Removes itself after so many hits. */
  countMax?: number | undefined;
  /** Of each call to fail, from 0 to 1; 1 when absent. */
  probability?: number | undefined;
}

function factsOf({ kind }: DiskEffect): EffectFacts<DiskEffect> {
  return DISK_EFFECTS[kind] as EffectFacts<DiskEffect>;
}

/** Returns the display name of a file-system call: `sync` is shown as "fsync". */
export function diskOperationName(operation: string): string {
  if (operation === 'syncFolder') return 'directory fsync';
  return operation === 'sync' ? 'fsync' : operation;
}

/** Such as `fsync fails with EIO, once`. */
export function diskFaultWords({ operations, effect, countMax, probability: odds = 1 }: DiskFault): string {
  const { words } = factsOf(effect);
  const often = countMax === undefined ? '' : countMax === 1 ? ', once' : `, ${countMax} times`;
  const share = odds < 1 ? `, ${Math.round(odds * 100)}% of calls` : '';
  return `${operations.map(diskOperationName).join(', ')} ${words(effect)}${often}${share}`;
}

/** Such as `slow fsync`. */
export function diskFaultName({ effect, operations }: DiskFault): string {
  const [only] = operations.length === 1 ? operations : [];
  return factsOf(effect).name(effect, only === undefined ? 'disk' : diskOperationName(only));
}

export function diskFaultCost({ effect }: Pick<DiskFault, 'effect'>): DiskFaultCost {
  return factsOf(effect).costs(effect);
}

/** The disk faults that have a name: console and menus offer them, chaos runs and simulations draw them. */
export const NAMED_DISK_FAULTS = {
  'next-sync-fails': {
    ...{ label: 'Next fsync fails', hint: 'EIO, once' },
    fault: { operations: ['sync'], effect: { kind: 'error', code: 'EIO' }, countMax: 1 },
  },
  'sync-fails': {
    ...{ label: 'Every fsync fails', hint: 'EIO' },
    fault: { operations: ['sync'], effect: { kind: 'error', code: 'EIO' } },
  },
  'sync-hangs': {
    ...{ label: 'fsync hangs', hint: 'until removed' },
    fault: { operations: ['sync'], effect: { kind: 'hang' } },
  },
  'sync-lies': {
    ...{ label: 'fsync succeeds without writing', hint: 'until removed' },
    fault: { operations: ['sync'], effect: { kind: 'lyingSync' } },
  },
  'sync-delay': {
    ...{ label: 'Slow fsync', hint: 'until removed' },
    fault: { operations: ['sync'], effect: { kind: 'delay', delayMs: 200 } },
  },
  'disk-full': {
    ...{ label: 'Disk full', hint: 'ENOSPC until removed' },
    fault: { operations: ['write'], effect: { kind: 'error', code: 'ENOSPC' } },
  },
  'write-fails': {
    ...{ label: 'Every write fails', hint: 'EIO' },
    fault: { operations: ['write'], effect: { kind: 'error', code: 'EIO' } },
  },
  'torn-write': {
    ...{ label: 'Tear the next write', hint: 'once' },
    fault: { operations: ['write'], effect: { kind: 'shortWrite' }, countMax: 1 },
  },
  'bit-flip': {
    ...{ label: 'Flip a bit in the next write', hint: 'once' },
    fault: { operations: ['write'], effect: { kind: 'bitFlip' }, countMax: 1 },
  },
} as const satisfies Record<string, { label: string; hint: string; fault: Omit<DiskFault, 'id'> }>;
export type NamedDiskFault = keyof typeof NAMED_DISK_FAULTS;

export function isNamedDiskFault(name: string): name is NamedDiskFault {
  return Object.hasOwn(NAMED_DISK_FAULTS, name);
}

/** The figure that a named fault takes, such as milliseconds; undefined when it takes none. */
export function figureOfFault(name: NamedDiskFault): EffectFacts<DiskEffect>['figure'] {
  return factsOf(NAMED_DISK_FAULTS[name].fault.effect).figure;
}

/** With its name for an id. `figure`: instead of the usual one, where it takes any. */
export function namedDiskFault(name: NamedDiskFault, figure?: number): DiskFault {
  const { fault } = NAMED_DISK_FAULTS[name];
  const isOther = figure !== undefined && figureOfFault(name) !== undefined;
  return { id: name, ...fault, ...(isOther && { effect: factsOf(fault.effect).of(figure) }) };
}

/** Those that a cluster must bear on any node, for runs that draw their faults. */
export const BEARABLE_DISK_FAULTS = (Object.keys(NAMED_DISK_FAULTS) as NamedDiskFault[]).filter(
  (name) => diskFaultCost(NAMED_DISK_FAULTS[name].fault) !== 'data',
);

export type LinkEffect =
  | { kind: 'cut' }
  | { kind: 'delay'; delayMs: number; jitterMs: number }
  /** Each message is lost with this probability, from 0 to 1. */
  | { kind: 'loss'; probability: number };

interface LinkEffectFacts<Effect> {
  /** The console's command for it; one or two nodes and the figures follow. */
  command: string;
  /** What the command does. */
  summary: string;
  examples: readonly string[];
  /** In menus, before the figure. */
  label: string;
  /** What such a link is, for a chip. */
  adjective: string;
  /** What it takes. `usual`: what menus offer. */
  figures: readonly { name: string; unit: string; max: number; usual: readonly number[]; optional?: true }[];
  /** Such as "slowed by 20 ms". */
  words(effect: Effect): string;
  /** With those figures. */
  of(...figures: number[]): Effect;
  /** What two such effects on one link come to. */
  sum(one: Effect, other: Effect): Effect;
}

/** What can become of the messages on a link: console, menus and chaos runs have it from here. */
export const LINK_EFFECTS: {
  readonly [Kind in LinkEffect['kind']]: LinkEffectFacts<Extract<LinkEffect, { kind: Kind }>>;
} = {
  cut: {
    command: 'cut',
    summary: 'Cuts one link, in both directions by default.',
    examples: ['cut n1 n2', 'cut n1 n2 --one-way'],
    label: 'Cut',
    adjective: 'cut',
    figures: [],
    words: () => 'cut',
    of: () => ({ kind: 'cut' }),
    sum: (one) => one,
  },
  delay: {
    command: 'slow',
    summary: 'Delays every message on a link, in both directions by default.',
    examples: ['slow n1 n2 50', 'slow n1 n2 50 20'],
    label: 'Delay',
    adjective: 'slow',
    figures: [
      { name: 'ms', unit: 'ms', max: 60_000, usual: [10, 50, 200] },
      { name: 'jitter', unit: 'ms', max: 60_000, usual: [], optional: true },
    ],
    words: ({ delayMs, jitterMs }) => `slowed by ${delayMs} ms${jitterMs > 0 ? ` ± ${jitterMs} ms` : ''}`,
    of: (delayMs = 0, jitterMs = 0) => ({ kind: 'delay', delayMs, jitterMs }),
    sum: (one, other) => LINK_EFFECTS.delay.of(one.delayMs + other.delayMs, one.jitterMs + other.jitterMs),
  },
  loss: {
    command: 'lose',
    summary: 'Drops a percentage of the messages on a link, in both directions by default.',
    examples: ['lose n1 n2 20'],
    label: 'Packet loss',
    adjective: 'lossy',
    figures: [{ name: 'percent', unit: '%', max: 100, usual: [5, 20, 50] }],
    words: ({ probability }) => `loses ${Math.round(probability * 100)} %`,
    of: (percent = 0) => ({ kind: 'loss', probability: percent / 100 }),
    sum: (one, other) => ({
      kind: 'loss',
      probability: 1 - (1 - one.probability) * (1 - other.probability),
    }),
  },
};

/** `direction` is seen from the node that has the fault. To cut a link both ways, `both` on one of its nodes is enough. */
export interface LinkFault {
  id: string;
  peer: NodeId;
  direction: 'inbound' | 'outbound' | 'both';
  effect: LinkEffect;
}

function linkFactsOf({ kind }: LinkEffect): LinkEffectFacts<LinkEffect> {
  return LINK_EFFECTS[kind] as LinkEffectFacts<LinkEffect>;
}

/** What the fault does to the link, such as "slowed by 20 ms". */
export function linkEffectWords(effect: LinkEffect): string {
  return linkFactsOf(effect).words(effect);
}

/** What these do together: one effect of each kind. */
export function sumOfLinkEffects(effects: readonly LinkEffect[]): LinkEffect[] {
  const sums = new Map<LinkEffect['kind'], LinkEffect>();
  for (const effect of effects) {
    const before = sums.get(effect.kind);
    sums.set(effect.kind, before === undefined ? effect : linkFactsOf(effect).sum(before, effect));
  }
  return [...sums.values()];
}

export interface NodeFaults {
  disk: readonly DiskFault[];
  links: readonly LinkFault[];
}

export const NO_FAULTS: NodeFaults = { disk: [], links: [] };
