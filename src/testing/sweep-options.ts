// Checks the arguments of `everyKillPoint` before its first run.
import { SWEEP_POINTS } from '../../engine/protocol/control/sweep.ts';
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
  if (!Array.isArray(allowUnsupported) || allowUnsupported.some((name) => typeof name !== 'string'))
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
  requireOptions(only, '"only"', ['point', 'client', 'nth', 'attempt']);
  const { point, client, nth, attempt } = only;
  checkPoint(point);
  requirePositive('only.nth', nth ?? null);
  if (attempt !== undefined && attempt !== 'first') fail('only.attempt', '"first"', attempt);
  const needsClient = attempt !== undefined || (point !== 'before-replication' && point !== 'after-commit');
  if (client === undefined ? needsClient : typeof client !== 'string')
    fail('only.client', "the client's name, or '' for the connections without a name", client);
}

function fail(name: string, wanted: string, value: unknown): never {
  throw new RangeError(
    `"${name}" must be ${wanted}, not ${Array.isArray(value) ? `[${value}]` : shown(value)}`,
  );
}
