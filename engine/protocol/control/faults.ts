// The catalogue of faults that a node's disk and its links can have. Protocol, console, menus, chaos runs and simulations
// read it. fault-schemas.ts checks faults that come from outside; storage/files/fault-injector.ts and replica/runtime/link-filter.ts
// carry them out.
//
// What happens to a whole cluster is not here: a kill with a start later, a partition of some shape, a member that comes and
// goes. Each is a few lines of code, with its name beside it: in test/harness/chaos/fault-kinds.ts for real processes, in
// test/harness/simulator/plan.ts for simulated ones, whose clocks and messages can do what those of a machine cannot.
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

/** The error codes that a fault can inject. The fields are those of `EffectFacts`. */
const DISK_ERRORS = {
  EIO: {
    name: (call) => `failing ${call}`,
    costs: 'process',
    explanation: 'A node exits when a write or fsync of its log fails, because a retry is unsafe.',
  },
  ENOSPC: {
    name: () => 'disk full',
    costs: 'service',
    explanation: 'A node with a full disk cannot store new entries, so it falls behind while clients write.',
  },
} satisfies Record<string, { name(call: string): string; costs: DiskFaultCost; explanation: string }>;
export type DiskErrorCode = keyof typeof DISK_ERRORS;
export const DISK_ERROR_CODES = Object.keys(DISK_ERRORS) as readonly DiskErrorCode[];

export type DiskEffect =
  | { kind: 'error'; code: DiskErrorCode }
  /** The call succeeds after `delayMs`. */
  | { kind: 'delay'; delayMs: number }
  /** The call blocks while the fault is active. */
  | { kind: 'hang' }
  /** The call writes half of the bytes, then fails with EIO. */
  | { kind: 'shortWrite' }
  /** The call flips one bit of the written bytes and reports success. */
  | { kind: 'bitFlip' }
  /** The fsync reports success without making the data durable. */
  | { kind: 'lyingSync' };

/**
 * The effect of a write or fsync fault on a node:
 * - `time`: the node continues more slowly.
 * - `snapshot`: the node continues, but cannot take a snapshot.
 * - `service`: the node cannot write until the fault is removed.
 * - `process`: the node exits immediately with code 74.
 * - `data`: the node loses acknowledged data. A cluster cannot tolerate this on a majority.
 */
export type DiskFaultCost = 'time' | 'snapshot' | 'service' | 'process' | 'data';

interface EffectFacts<Effect> {
  /** Describes the effect, such as "fails with EIO". */
  words(effect: Effect): string;
  /** The short name of the fault. `call` is the affected call, such as "fsync", or "disk" if there are several. */
  name(effect: Effect, call: string): string;
  costs(effect: Effect): DiskFaultCost;
  /** Explains what the effect does to a node if it applies to the writes or fsyncs of the log. */
  explanation(effect: Effect): string;
  /** The calls to which the effect can apply. */
  fits: readonly DiskOperation[];
  /** The effect's numeric parameter, if it has one. */
  figure?: { label: string; unit: string; usual: number; min: number; max: number };
  /** Creates the effect with the given parameter. */
  of(figure: number): Effect;
}

export const DISK_EFFECTS: {
  readonly [Kind in DiskEffect['kind']]: EffectFacts<Extract<DiskEffect, { kind: Kind }>>;
} = {
  error: {
    words: ({ code }) => `fails with ${code}`,
    name: ({ code }, call) => DISK_ERRORS[code].name(call),
    costs: ({ code }) => DISK_ERRORS[code].costs,
    explanation: ({ code }) => DISK_ERRORS[code].explanation,
    fits: DISK_OPERATIONS,
    of: () => ({ kind: 'error', code: 'EIO' }),
  },
  delay: {
    words: ({ delayMs }) => `takes ${delayMs < 1000 ? `${delayMs} ms` : `${delayMs / 1000} s`} longer`,
    name: (_, call) => `slow ${call}`,
    costs: () => 'time',
    explanation: () =>
      'A node acknowledges an entry only when it is on disk, so a slow disk delays its acknowledgements.',
    fits: DISK_OPERATIONS,
    figure: { label: 'Delay by', unit: 'ms', usual: 200, min: 1, max: 60_000 },
    of: (delayMs) => ({ kind: 'delay', delayMs }),
  },
  hang: {
    words: () => 'never returns',
    name: (_, call) => `hung ${call}`,
    costs: () => 'service',
    explanation: () =>
      'A node acknowledges an entry only when it is on disk, so it acknowledges no new entry while its disk hangs.',
    fits: DISK_OPERATIONS,
    of: () => ({ kind: 'hang' }),
  },
  shortWrite: {
    words: () => 'fails after writing half of the bytes',
    name: () => 'torn write',
    costs: () => 'process',
    explanation: () =>
      'A node exits when a write to its log is torn, and discards the incomplete record at its next start.',
    fits: ['write'],
    of: () => ({ kind: 'shortWrite' }),
  },
  bitFlip: {
    words: () => 'flips one bit',
    name: () => 'bit flip',
    costs: () => 'data',
    explanation: () =>
      'A write that flips a bit reports success. The node can detect the damage only when it reads the record back, as it does at startup.',
    fits: ['write', 'read'],
    of: () => ({ kind: 'bitFlip' }),
  },
  lyingSync: {
    words: () => 'succeeds without writing',
    name: () => 'lost fsync',
    costs: () => 'data',
    explanation: () =>
      'An fsync that succeeds without writing goes unnoticed until a power cut. Writes that were acknowledged after such an fsync can then be lost.',
    fits: ['sync', 'syncFolder'],
    of: () => ({ kind: 'lyingSync' }),
  },
};

export interface DiskFault {
  /** Identifies the fault within its node, for removal. */
  id: string;
  operations: readonly DiskOperation[];
  effect: DiskEffect;
  /** Restricts the fault to files whose path contains this string. */
  pathContains?: string | undefined;
  /** The number of affected calls after which the fault is removed. */
  countMax?: number | undefined;
  /** The probability that a call is affected, from 0 to 1. The default is 1. */
  probability?: number | undefined;
  /** The action that has injected the fault. The node only reports it back. */
  actionId?: number | undefined;
}

/** The suffix of a snapshot file that a node is writing. */
const NEW_SNAPSHOT = '.snap.tmp';

function factsOf({ kind }: DiskEffect): EffectFacts<DiskEffect> {
  return DISK_EFFECTS[kind] as EffectFacts<DiskEffect>;
}

/** Returns the display name of a file-system call: `sync` is shown as "fsync". */
export function diskOperationName(operation: string): string {
  if (operation === 'syncFolder') return 'directory fsync';
  return operation === 'sync' ? 'fsync' : operation;
}

/** Describes a fault, such as `fsync fails with EIO, once`. */
export function diskFaultWords(fault: DiskFault): string {
  const { operations, effect, countMax, probability: odds = 1 } = fault;
  const file = fault.pathContains === NEW_SNAPSHOT ? 'snapshot ' : '';
  const { words } = factsOf(effect);
  const often = countMax === undefined ? '' : countMax === 1 ? ', once' : `, ${countMax} times`;
  const share = odds < 1 ? `, ${Math.round(odds * 100)}% of calls` : '';
  return `${file}${operations.map(diskOperationName).join(', ')} ${words(effect)}${often}${share}`;
}

/** Returns a short label for a fault, such as `slow fsync`. */
export function diskFaultName(fault: DiskFault): string {
  if (diskFaultCost(fault) === 'snapshot') return 'failing snapshot';
  const { effect, operations } = fault;
  const [only] = operations.length === 1 ? operations : [];
  return factsOf(effect).name(effect, only === undefined ? 'disk' : diskOperationName(only));
}

export function diskFaultCost({
  effect,
  pathContains,
}: Pick<DiskFault, 'effect' | 'pathContains'>): DiskFaultCost {
  if (effect.kind === 'error' && pathContains === NEW_SNAPSHOT) return 'snapshot';
  return factsOf(effect).costs(effect);
}

/** Explains in whole sentences what a fault does to its node. */
export function diskFaultExplanation(fault: DiskFault): string {
  const { effect, operations, pathContains } = fault;
  if (diskFaultCost(fault) === 'snapshot')
    return 'A node whose snapshots fail continues to store entries, but cannot compact its log.';
  if (pathContains === undefined && (operations.includes('write') || operations.includes('sync')))
    return factsOf(effect).explanation(effect);
  const files = pathContains === undefined ? '' : ` on files whose path contains "${pathContains}"`;
  return `The fault affects only ${operations.map(diskOperationName).join(', ')} calls${files}.`;
}

/** The detail that marks the message of an injected disk error. */
export const INJECTED_DETAIL = 'injected';

export interface DiskFaultEntry {
  label: string;
  hint: string;
  /** Set if the fault also appears at the top of the Disk fault menu. */
  featured?: { label: string; description: string };
  fault: Omit<DiskFault, 'id'>;
}

/** The predefined disk faults, used by the console, the menus and the test cluster. */
export const NAMED_DISK_FAULTS = {
  'next-sync-fails': {
    ...{ label: 'Next fsync fails', hint: 'EIO once, before a restart' },
    featured: { label: 'Failing fsync', description: 'The node exits rather than acknowledge a lost write.' },
    fault: { operations: ['sync'], effect: { kind: 'error', code: 'EIO' }, countMax: 1 },
  },
  'sync-fails': {
    ...{ label: 'Every fsync fails', hint: 'EIO, ends at restart' },
    fault: { operations: ['sync'], effect: { kind: 'error', code: 'EIO' } },
  },
  'sync-hangs': {
    ...{ label: 'fsync hangs', hint: 'ends at restart' },
    fault: { operations: ['sync'], effect: { kind: 'hang' } },
  },
  'sync-lies': {
    ...{ label: 'fsync succeeds without writing', hint: 'ends at restart' },
    fault: { operations: ['sync'], effect: { kind: 'lyingSync' } },
  },
  'sync-delay': {
    ...{ label: 'Slow fsync', hint: 'until removed' },
    fault: { operations: ['sync'], effect: { kind: 'delay', delayMs: 200 } },
  },
  'disk-full': {
    ...{ label: 'Disk full', hint: 'ENOSPC until removed' },
    featured: {
      label: 'Disk full',
      description: 'The node cannot append entries until the fault is removed.',
    },
    fault: { operations: ['write'], effect: { kind: 'error', code: 'ENOSPC' } },
  },
  'write-fails': {
    ...{ label: 'Every write fails', hint: 'EIO, ends at restart' },
    fault: { operations: ['write'], effect: { kind: 'error', code: 'EIO' } },
  },
  'torn-write': {
    ...{ label: 'Tear the next write', hint: 'once, before a restart' },
    fault: { operations: ['write'], effect: { kind: 'shortWrite' }, countMax: 1 },
  },
  'bit-flip': {
    ...{ label: 'Flip a bit in the next write', hint: 'once, before a restart' },
    fault: { operations: ['write'], effect: { kind: 'bitFlip' }, countMax: 1 },
  },
  'snapshot-fails': {
    label: 'Every snapshot fails',
    hint: 'EIO, ends at restart',
    fault: { operations: ['write'], effect: { kind: 'error', code: 'EIO' }, pathContains: NEW_SNAPSHOT },
  },
} as const satisfies Record<string, DiskFaultEntry>;
export type NamedDiskFault = keyof typeof NAMED_DISK_FAULTS;

export function isNamedDiskFault(name: string): name is NamedDiskFault {
  return Object.hasOwn(NAMED_DISK_FAULTS, name);
}

/** Returns the numeric parameter of a predefined fault, or undefined if it has none. */
export function figureOfFault(name: NamedDiskFault): EffectFacts<DiskEffect>['figure'] {
  return factsOf(NAMED_DISK_FAULTS[name].fault.effect).figure;
}

/** Creates a predefined fault with its name as its ID. `figure` overrides the default parameter. */
export function namedDiskFault(name: NamedDiskFault, figure?: number): DiskFault {
  const { fault } = NAMED_DISK_FAULTS[name];
  const isOther = figure !== undefined && figureOfFault(name) !== undefined;
  return { id: name, ...fault, ...(isOther && { effect: factsOf(fault.effect).of(figure) }) };
}

/**
 * The faults of the log that a cluster must tolerate on any node. The simulator and the chaos tests choose from these by
 * position, so any change to this list changes what existing seeds do.
 */
export const BEARABLE_DISK_FAULTS: readonly NamedDiskFault[] = [
  'next-sync-fails',
  'sync-fails',
  'sync-hangs',
  'sync-delay',
  'disk-full',
  'write-fails',
  'torn-write',
];

export type LinkEffect =
  | { kind: 'cut' }
  | { kind: 'delay'; delayMs: number; jitterMs: number }
  /** Each message is lost with this probability, from 0 to 1. */
  | { kind: 'loss'; probability: number };

interface LinkEffectFacts<Effect> {
  /** The console command, which is followed by one or two nodes and the parameters. */
  command: string;
  /** The help text of the command. */
  summary: string;
  examples: readonly string[];
  /** The menu label, shown before the parameter. */
  label: string;
  /** A short label for a link with this effect. */
  adjective: string;
  /** The numeric parameters. `usual` is what menus offer. */
  figures: readonly { name: string; unit: string; max: number; usual: readonly number[]; optional?: true }[];
  /** Describes the effect, such as "slowed by 20 ms". */
  words(effect: Effect): string;
  /** Creates the effect with the given parameters. */
  of(...figures: number[]): Effect;
  /** Combines two effects of this kind on one link. */
  sum(one: Effect, other: Effect): Effect;
}

/** The effects that can be applied to a link, used by the console, menus and chaos tests. */
export const LINK_EFFECTS: {
  readonly [Kind in LinkEffect['kind']]: LinkEffectFacts<Extract<LinkEffect, { kind: Kind }>>;
} = {
  cut: {
    command: 'cut',
    summary: 'Cut one link, in both directions by default.',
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
    summary: 'Delay every message on a link, in both directions by default.',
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
    summary: 'Drop a percentage of the messages on a link, in both directions by default.',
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

/** A fault on a link. `direction` is relative to the node that has the fault; `both` on one node affects both directions. */
export interface LinkFault {
  id: string;
  peer: NodeId;
  direction: 'inbound' | 'outbound' | 'both';
  effect: LinkEffect;
  /** The action that has injected the fault. The node only reports it back. */
  actionId?: number | undefined;
}

function linkFactsOf({ kind }: LinkEffect): LinkEffectFacts<LinkEffect> {
  return LINK_EFFECTS[kind] as LinkEffectFacts<LinkEffect>;
}

/** Describes a link effect, such as "slowed by 20 ms". */
export function linkEffectWords(effect: LinkEffect): string {
  return linkFactsOf(effect).words(effect);
}

/** Combines effects into at most one of each kind. */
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
