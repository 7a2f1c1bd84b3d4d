// Checks the entries that the tester received from each node: Figure 2 and the State Machine Safety property.
import type { AppliedEntry } from '../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { secondsOf } from '../messages/sentences.ts';
import { type APPLY_RULES, type Finding, nameOf } from './rules.ts';
import type { Place } from './snapshots.ts';

export type ApplyBreach = Finding & {
  rule: keyof typeof APPLY_RULES;
  node: string;
  index: number;
  at: number;
};

type Applied = AppliedEntry & Place;

/** What a node has applied since it last started. */
interface Progress {
  last: Applied | null;
  /** The snapshots since `last` or beyond it. The service may have refused any of them. */
  snapshots: Applied[];
  /** False if the node may have begun from a snapshot on its disk, or if lines are missing. */
  isStartKnown: boolean;
  /** The indexes that it skipped and has not applied since, as inclusive ranges. */
  skipped: [from: number, to: number][];
}

const COMMANDS_MAX = 1_000_000;
const REMEMBERED_MAX = 100;

export class ApplyRules {
  readonly #nodes = new Map<string, Progress>();
  readonly #commands = new Map<number, Applied>();
  #isComplete: boolean;

  /** `isComplete` is false if earlier lines are missing. */
  constructor(isComplete: boolean) {
    this.#isComplete = isComplete;
  }

  check({ number, line }: NumberedLine): ApplyBreach | null {
    const { n: node, t, life, apply } = line;
    if (line.dropped !== undefined) {
      this.#nodes.clear();
      this.#isComplete = false;
    }
    if (node === undefined) return null;
    if (life === 'dead' || life === 'wiped') this.#nodes.set(node, newProgress(false));
    // Some programs apply the placeholder at index 0, which the tester ignores.
    if (apply === undefined || apply.index < 1) return null;
    const progress = this.#nodes.get(node) ?? newProgress(this.#isComplete);
    this.#nodes.set(node, progress);
    const applied = { ...apply, node, line: number, t };
    if (apply.isSnapshot) {
      progress.snapshots = [...progress.snapshots.slice(-REMEMBERED_MAX), applied];
      return null;
    }
    const order = checkOrder(progress, applied);
    progress.last = applied;
    progress.snapshots = progress.snapshots.filter(({ index }) => index > apply.index);
    return this.#checkCommand(applied) ?? order;
  }

  #checkCommand(applied: Applied): ApplyBreach | null {
    const { node, index, command } = applied;
    if (command === undefined) return null;
    const first = this.#commands.get(index);
    if (first === undefined && this.#commands.size < COMMANDS_MAX) this.#commands.set(index, applied);
    if (first === undefined || first.command === command) return null;
    const message = `${nameOf(node)} applied ${command} at index ${index}, where ${nameOf(first.node)} had applied ${first.command}`;
    return breach('appliesDiffer', applied, first, message);
  }
}

function newProgress(isStartKnown: boolean): Progress {
  return { last: null, snapshots: [], isStartKnown, skipped: [] };
}

function checkOrder(progress: Progress, applied: Applied): ApplyBreach | null {
  const { last, snapshots, isStartKnown, skipped } = progress;
  const { index } = applied;
  if ([last, ...snapshots].some((before) => before?.index === index - 1)) return null;
  if (last === null && (!isStartKnown || index === 1)) return null;
  const name = nameOf(applied.node);
  const before = snapshots.findLast((snapshot) => snapshot.index > (last?.index ?? 0)) ?? last;
  if (before === null)
    return breach('applyOutOfOrder', applied, null, `${name} applied index ${index} first`);
  const isSkipped = skipped.some(([from, to]) => from <= index && index <= to);
  const previous = `${before.isSnapshot ? 'a snapshot up to ' : ''}index ${before.index}`;
  if (index <= (last?.index ?? 0) && !isSkipped)
    return breach('applyRepeated', applied, before, `${name} applied index ${index} again after ${previous}`);
  if (index > before.index && skipped.length < REMEMBERED_MAX) skipped.push([before.index + 1, index - 1]);
  return breach(
    'applyOutOfOrder',
    applied,
    before,
    `${name} applied index ${index} directly after ${previous}`,
  );
}

function breach(
  rule: ApplyBreach['rule'],
  applied: Applied,
  before: Applied | null,
  message: string,
): ApplyBreach {
  const { node, index, line, t } = applied;
  const witnesses = before === null ? [line] : [before.line, line];
  const details =
    before === null ? [] : [`The tester received them at ${secondsOf(before)} and ${secondsOf(applied)}.`];
  return { rule, node, index, at: t, count: 1, witnesses, message, details };
}
