// The titles and the messages of a sweep's runs.
import type { Attempt, Attempts } from '../../engine/faults/sweep/attempts.ts';
import { shapeOf } from '../../engine/faults/sweep/shape.ts';
import { shortened } from '../../engine/protocol/bytes/printable.ts';
import type { SweepPoint, SweepTarget, WriteIdentity } from '../../engine/protocol/control/sweep.ts';
import type { MissedRun, SweepRun } from './every-kill-point-types.ts';
import type { MissReason } from './sweep-result.ts';

const LISTED_MAX = 20;
const SHAPE_CHARS_MAX = 120;

export const MISS_TEXTS: Record<MissReason, string> = {
  absent: 'the write did not arrive',
  noLaterWrite: 'no later write changed one of its keys',
  notExecuted: 'its node did not execute the late request',
  limit: 'the limit on runs was reached',
};

export function writeName({ shape, client, unchanged, nth }: WriteIdentity): string {
  const write = `write ${nth} of [${shortened(shape, SHAPE_CHARS_MAX)}]`;
  return `${write}${client ? ` by ${JSON.stringify(client)}` : ''}${unchanged ? ' that changes nothing' : ''}`;
}

export function runTitle(target: SweepTarget): string {
  const write = writeName(target);
  const titles: Partial<Record<SweepPoint, string>> = {
    'lose-request': `Lose the request of ${write}`,
    'lose-reply': `Lose the reply to ${write}`,
    'late-request': `Delay the request of ${write}, place ${target.place ?? 1}`,
  };
  return titles[target.point] ?? `Kill the leader at ${write}, ${target.point}`;
}

/** Returns a clause that describes what a run struck. `killedNode` is the leader, if the fault was a kill. */
export function strikeText(run: SweepRun, killedNode: number | undefined): string {
  const write = writeName(run);
  if (killedNode !== undefined)
    return `the leader, n${killedNode}, was killed at the point ${run.point} of ${write}: ${run.text}`;
  if (run.point === 'lose-reply') return `the reply to ${write} was lost: ${run.text}`;
  if (run.point === 'lose-request') return `the request of ${write} was lost: ${run.text}`;
  const end = run.overtakenBy
    ? `It was executed after: ${run.overtakenBy}`
    : 'No node reported its execution.';
  return `the request of ${write} was delayed: ${run.text}\n${end}`;
}

export function repeatHint(target: SweepTarget): string {
  const fields = Object.entries(target).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}: ${literalOf(value)}`,
  );
  return `To repeat only this run, add { only: { ${fields.join(', ')} } } to the options.`;
}

/** Returns a value as JavaScript source. */
function literalOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(literalOf).join(', ')}]`;
  if (typeof value !== 'string') return String(value);
  return /['\\]/.test(value) ? JSON.stringify(value) : `'${value}'`;
}

export function missedText(missed: readonly MissedRun[]): string {
  const lines = missed.map((run) => `${runTitle(run)}: ${run.reason}`);
  return `everyKillPoint missed ${missed.length} ${missed.length === 1 ? 'run' : 'runs'}:${listText(lines)}`;
}

/** Lists the shapes of a run's selected writes and then of the others, each on a line that follows the preceding text. */
export function writesText({ all }: Attempts): string {
  const lineOf = ({ operations, client }: Attempt): string =>
    `${shortened(shapeOf(operations), SHAPE_CHARS_MAX)}${client ? ` by ${JSON.stringify(client)}` : ''}`;
  const selected = all.filter(({ isSelected }) => isSelected).map(lineOf);
  const others = all.filter(({ isSelected }) => !isSelected).map(lineOf);
  const otherText = others.length > 0 ? `\nOther writes:${listText(others)}` : '';
  return `\nMatching writes: ${selected.length}${listText(selected)}${otherText}`;
}

function listText(lines: readonly string[]): string {
  const more = lines.length > LISTED_MAX ? [`and ${lines.length - LISTED_MAX} more`] : [];
  return [...lines.slice(0, LISTED_MAX), ...more].map((line) => `\n  ${line}`).join('');
}

export function unsupportedText(commands: readonly string[]): string {
  const names = commands.map((name) => name.toUpperCase()).join(', ');
  const allowed = commands.map((name) => `'${name}'`).join(', ');
  return `The program sent ${names}, which Quorumlab does not support, so that part of it did not run. If it works without them, pass { allowUnsupported: [${allowed}] }.`;
}
