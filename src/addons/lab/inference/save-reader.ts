// Reads the saves of one test according to the layout that was learned from the run.
import type { FieldReader } from './field-reader.ts';
import type { Segment } from './known-log.ts';
import type { Save } from './node-model.ts';
import type { Observation } from './observation.ts';
import { numberOfNode, type TestSamples } from './save-samples.ts';
import { isLogReadable, lastIndexOf, type SavedLayout } from './saved-layout.ts';
import { asInteger, isList, type Leaves, lengthOf, runsOf, type TermRun } from './values.ts';

export interface TestSaves {
  /** The saves to record. */
  saves: ReadonlyMap<Observation, Save>;
  hasLogs: boolean;
}

/** Two saves within this time may be the halves of one change. */
const SAME_CHANGE_MS = 50;

export function readSaves(
  test: readonly Observation[],
  samples: TestSamples,
  layout: SavedLayout,
  fields: FieldReader,
): TestSaves {
  const hasLogs = isLogReadable(samples, layout);
  const names = new Map<number | undefined, string>();
  for (const seen of test) if (seen.kind === 'start') names.set(numberOfNode(seen.node), seen.node);
  const saves = new Map<Observation, Save>();
  const latest = new Map<string, { seen: Observation; state: Save['state']; clearsVote: boolean }>();
  let position = 0;
  for (const seen of test) {
    if (seen.kind !== 'save') continue;
    const saved = samples.saves[position++]?.saved;
    const term = asInteger(saved?.get(layout.term));
    if (saved === undefined || term === undefined) continue;
    const state: Save['state'] = { term, ...snapshotOf(saved, seen.snapshotBytes) };
    const vote = voteOf(saved, layout, names);
    if (vote !== undefined) state.vote = vote;
    const log = hasLogs ? logOf(saved, layout, fields) : undefined;
    if (log !== undefined) state.last = log.last;
    saves.set(seen, { state, log });
    const before = latest.get(seen.node);
    // A program that saves after each assignment may clear its vote just before it raises its term.
    if (before?.clearsVote && term > before.state.term && seen.t - before.seen.t <= SAME_CHANGE_MS)
      saves.delete(before.seen);
    const clearsVote = vote === null && before?.state.term === term && typeof before.state.vote === 'string';
    latest.set(seen.node, { seen, state, clearsVote });
  }
  return { saves, hasLogs };
}

/** An empty snapshot proves nothing if the state itself contains bytes, which may be a copy of the snapshot. */
function snapshotOf(saved: Leaves, snapshotBytes: number | undefined): { snapshotBytes?: number } {
  const isBytes = (value: unknown): boolean => typeof value === 'string' && /^[1-9]\d* bytes$/.test(value);
  if (snapshotBytes === undefined || (snapshotBytes === 0 && [...saved.values()].some(isBytes))) return {};
  return { snapshotBytes };
}

function voteOf(
  saved: Leaves,
  { vote: path }: SavedLayout,
  names: ReadonlyMap<number | undefined, string>,
): string | null | undefined {
  if (path === null || path === undefined) return path;
  const value = saved.get(path);
  // Any number that is not a node's means no vote.
  return (typeof value === 'number' ? names.get(value) : undefined) ?? null;
}

function logOf(saved: Leaves, { log: end }: SavedLayout, fields: FieldReader): Segment | undefined {
  const list = end && saved.get(end.list);
  const last = end && lastIndexOf(saved, end);
  if (last === undefined || !isList(list)) return undefined;
  const start = last - lengthOf(list) + 1;
  const field = fields.entryTermField(list);
  const all = (field === undefined ? undefined : runsOf(list, field, start)) ?? [];
  // The first element may be a placeholder for the snapshot, with an arbitrary term.
  const first = start > 1 || (start === 1 && (all[0]?.[1] ?? 1) <= 0) ? start + 1 : 1;
  const runs: TermRun[] = [];
  for (const [at, [index, term]] of all.entries())
    if ((all[at + 1]?.[0] ?? last + 1) > first) runs.push([Math.max(index, first), Math.max(0, term)]);
  return { runs, last };
}
