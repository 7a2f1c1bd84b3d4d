// The options of `quorumlab lab` for Maelstrom nodes.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { integer } from '../../../cli/common/client-options.ts';
import { parseDuration } from '../../../shared/console/durations.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import type { FieldOverride } from '../inference/field-overrides.ts';
import { FAULT_KINDS, type FaultKind } from '../maelstrom/types.ts';

const DURATION_MS_MAX = 24 * 3_600_000;
const GO_OPTIONS = ['runs', 'parallel', 'keep', 'timeout'];
const WINDOW_OPTIONS = ['port', 'open'];
const MAELSTROM_OPTIONS = [
  'nodes',
  'firstNode',
  'rate',
  'window',
  'duration',
  'faults',
  'seed',
  ...WINDOW_OPTIONS,
];

export interface MaelstromFlags {
  workload?: 'lin-kv';
  nodes: number;
  firstNode: number;
  rate: number;
  window: boolean;
  /** Milliseconds. */
  duration?: number;
  faults?: FaultKind[];
  seed?: number;
  port?: number;
  open: boolean;
  field?: FieldOverride[];
  out: string;
  json?: boolean;
}

export function addMaelstromOptions(lab: Command): void {
  lab
    .addOption(
      new Option('--workload <name>', 'run the command as Maelstrom nodes with this workload').choices([
        'lin-kv',
      ]),
    )
    .option('--nodes <n>', 'Maelstrom: number of nodes', integer(1, 9), 3)
    .option(
      '--first-node <n>',
      'Maelstrom: number in the name of the first node; 0, as in Maelstrom, implies --no-window',
      integer(0, 1),
      1,
    )
    .option('--rate <n>', 'Maelstrom: client operations per second', integer(0, 1000), 20)
    .option('--no-window', 'Maelstrom: run for a set time; implied by --duration, --faults and --json')
    .option(
      '--duration <time>',
      'Maelstrom: length of the run, such as 45s or 2m (default: 30s)',
      readDuration,
    )
    .option(
      '--faults <kinds>',
      `Maelstrom: comma-separated faults from ${FAULT_KINDS.join(', ')}, or none (default: partition)`,
      readFaults,
    )
    .option(
      '--seed <n>',
      'Maelstrom: seed for the faults and the load (default: random)',
      integer(0, 2 ** 32 - 1),
    )
    .option(
      '--port <port>',
      'Maelstrom: HTTP port of the window (default: 7080 if it is free)',
      integer(0, 65_535),
    )
    .option('--no-open', "Maelstrom: print the window's URL without opening a browser");
}

/** The window's console addresses nodes from `n1`. */
export function hasWindow({ window, firstNode, duration, faults, json }: MaelstromFlags): boolean {
  return window && firstNode === 1 && duration === undefined && faults === undefined && !json;
}

/** Throws a UsageError for an option that would have no effect in this kind of run. */
export function rejectUnusedOptions(lab: Command): void {
  const flags = lab.opts<MaelstromFlags>();
  const reject = (names: readonly string[], reason: string): void => {
    const given = lab.options.find(
      (option) =>
        names.includes(option.attributeName()) && lab.getOptionValueSource(option.attributeName()) === 'cli',
    );
    if (given !== undefined) throw new UsageError(`${given.long} ${reason}`);
  };
  if (flags.workload === undefined) {
    reject(
      MAELSTROM_OPTIONS,
      'applies only to Maelstrom nodes. Add --workload lin-kv, or remove the option.',
    );
    return;
  }
  reject(GO_OPTIONS, 'applies only to Go tests. Remove it; --duration sets the length of a Maelstrom run.');
  if (hasWindow(flags)) return;
  reject(
    WINDOW_OPTIONS,
    'applies only to the window. Remove it, or remove the options that turn the window off.',
  );
  if (flags.rate === 0)
    throw new UsageError('--rate 0 leaves nothing to check without the window. Use 1 or more.');
}

/** A plain number counts seconds, as Maelstrom's --time-limit does. */
function readDuration(text: string): number {
  const ms = parseDuration(/^[\d.]+$/.test(text) ? `${text}s` : text);
  if (ms === null || ms > DURATION_MS_MAX)
    throw new InvalidArgumentError('Expected a duration of at most 24h, such as 30s or 2m.');
  return ms;
}

function readFaults(text: string): FaultKind[] {
  if (text === 'none') return [];
  const names = text.split(',').map((name) => name.trim());
  const kinds = FAULT_KINDS.filter((kind) => names.includes(kind));
  if (kinds.length < new Set(names).size)
    throw new InvalidArgumentError(`Expected "none", or one or more of ${FAULT_KINDS.join(', ')}.`);
  if (kinds.includes('pause') && process.platform === 'win32')
    throw new InvalidArgumentError('Windows cannot pause a process. Use partition instead.');
  return kinds;
}
