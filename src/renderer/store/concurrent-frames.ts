// Combines the frames of sandbox moves that deliver concurrent messages.
import type { ClusterView } from '../../analysis/model/cluster-view.ts';

/**
 * Returns one frame for each run of moves whose messages were all in flight when the run began, with the outcomes of
 * the whole run. A reply therefore never moves with its request. `start` is the view before the first frame.
 */
export function mergeConcurrent(start: ClusterView, frames: readonly ClusterView[]): ClusterView[] {
  const merged: ClusterView[] = [];
  let incomplete: ClusterView[] = [];
  for (const frame of frames) {
    const last = merged.at(-1);
    if (frame.step?.moves?.count === (last ?? start).step?.moves?.count) {
      incomplete.push(frame);
      continue;
    }
    incomplete = [];
    const before = merged.at(-2) ?? start;
    if (
      frame.step !== undefined &&
      last?.step !== undefined &&
      [last, frame].every((each) => deliversFrom(before, each))
    ) {
      const outcomes = [...last.step.outcomes, ...frame.step.outcomes];
      merged[merged.length - 1] = { ...frame, step: { ...frame.step, outcomes, ...violationOf(last) } };
    } else merged.push(frame);
  }
  return [...merged, ...incomplete];
}

function violationOf({ step }: ClusterView): { hasNewViolation?: true } {
  return step?.hasNewViolation ? { hasNewViolation: true } : {};
}

function deliversFrom(before: ClusterView, { step, clusterId }: ClusterView): boolean {
  if (step === undefined || step.action !== undefined || clusterId !== before.clusterId) return false;
  return step.outcomes.every(({ message }) => before.step?.held.some(({ id }) => id === message?.id));
}

/** Gives a later view of the same move the outcomes of the merged frame, so that the headline stays. */
export function withMergedOutcomes(view: ClusterView, merged: ClusterView | undefined): ClusterView {
  const { step } = view;
  if (step === undefined || merged?.step === undefined) return view;
  const { outcomes, moves } = merged.step;
  const isSameMove =
    step.moves?.count === moves?.count && step.outcomes.at(-1)?.message?.id === outcomes.at(-1)?.message?.id;
  return isSameMove && step.outcomes.length < outcomes.length
    ? { ...view, step: { ...step, outcomes, ...violationOf(merged) } }
    : view;
}
