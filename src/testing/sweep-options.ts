// Checks the arguments of `everyKillPoint` before its first run.
import { isAfterExecution, SWEEP_POINTS } from '../../engine/protocol/control/sweep.ts';
import type { KillPointBody, KillPointOptions, OnlyRun, RunnerOptions } from './every-kill-point-types.ts';
import { killRequestOf, requireOptions, requirePositive, shown } from './kill-options.ts';

export type SweepOptions = KillPointOptions & RunnerOptions;

const OPTIONS: readonly (keyof SweepOptions)[] = [
  'key',
  'prefix',
  'points',
  'setup',
  'bail',
  'allowUnsupported',
  'runsMax',
  'only',
  'runTimeoutMs',
  'clusterOptions',
  'outputDir',
  'step',
  'controls',
];

export function checkSweepArguments(body: KillPointBody, options: SweepOptions): void {
  if (typeof body !== 'function')
    throw new TypeError('everyKillPoint takes a function that receives the cluster, and then its options');
  requireOptions(options, 'everyKillPoint', OPTIONS);
  const { key, prefix, points, setup, bail, allowUnsupported = [], runsMax, runTimeoutMs, only } = options;
  killRequestOf('after-commit', { key, prefix });
  if (points !== undefined) checkPoints(points);
  if (setup !== undefined && typeof setup !== 'function') fail('setup', 'a function', setup);
  if (bail !== undefined && typeof bail !== 'boolean') fail('bail', 'true or false', bail);
  if (!isTextList(allowUnsupported))
    fail('allowUnsupported', "a list of command names, such as ['eval']", allowUnsupported);
  if (only !== undefined) checkOnly(only);
  requirePositive('runsMax', runsMax);
  if (runTimeoutMs !== 0) requirePositive('runTimeoutMs', runTimeoutMs);
}

function checkPoints(points: unknown): void {
  if (!Array.isArray(points) || points.length === 0 || new Set(points).size < points.length)
    fail('points', 'a list of one or more different points', points);
  for (const point of points) checkPoint(point);
}

function checkPoint(point: unknown): void {
  if (!SWEEP_POINTS.some((known) => known === point))
    throw new RangeError(`unknown point ${shown(point)}; valid points: ${SWEEP_POINTS.join(', ')}`);
}

function checkOnly(only: OnlyRun): void {
  if (typeof only === 'object' && only !== null && !('shape' in only)) {
    throw new RangeError(
      `"only" needs the write's shape, as in { point: 'after-commit', shape: 'incr sold', nth: 1 }. Run the sweep without "only", and copy the value that its error prints.`,
    );
  }
  requireOptions(only, '"only"', ['point', 'shape', 'client', 'unchanged', 'nth', 'place', 'keys', 'names']);
  const { point, shape, client, unchanged, nth, place, keys = [], names = [] } = only;
  checkPoint(point);
  requirePositive('only.nth', nth ?? null);
  requirePositive('only.place', place);
  if (typeof shape !== 'string') fail('only.shape', "a text such as 'incr sold'", shape);
  if (client !== undefined && typeof client !== 'string')
    fail('only.client', "the client's name, or '' for the connections without a name", client);
  if (unchanged !== undefined && (unchanged !== true || !isAfterExecution(point)))
    fail('only.unchanged', "absent, or true at 'after-commit' and 'lose-reply'", unchanged);
  if (place !== undefined && point !== 'late-request')
    fail('only.place', "absent except at 'late-request'", place);
  if (!isTextList(keys)) fail('only.keys', 'a list of keys', keys);
  if (!isTextList(names)) fail('only.names', "a list of clients' names", names);
}

function isTextList(value: unknown): boolean {
  return Array.isArray(value) && value.every((each) => typeof each === 'string');
}

function fail(name: string, wanted: string, value: unknown): never {
  throw new RangeError(
    `"${name}" must be ${wanted}, not ${Array.isArray(value) ? `[${value}]` : shown(value)}`,
  );
}
