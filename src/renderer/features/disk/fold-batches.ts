// Folds each run of empty batches into its last batch.
import type { DiskBatch, DiskPlace } from '../../../../engine/protocol/control/disk-page.ts';
import type { DiskView } from '../../../shared/disk-view.ts';
import { isAt } from '../../model/cluster/disk-records.ts';

interface BatchRun {
  batch: DiskBatch;
  /** The position of `batch` on the page. */
  number: number;
  length: number;
}

/** A run ends at the selected record and at the end of the durable data, so that both stay visible. */
export function foldBatches({ page, durable }: DiskView, selected: DiskPlace | undefined): BatchRun[] {
  const runs: BatchRun[] = [];
  for (const [number, batch] of page.batches.entries()) {
    const run = runs.at(-1);
    const isOpen = run && isEmpty(run.batch) && !isAt(run.batch, selected) && number !== durable?.batches;
    if (isOpen && isEmpty(batch)) runs[runs.length - 1] = { batch, number, length: run.length + 1 };
    else runs.push({ batch, number, length: 1 });
  }
  return runs;
}

function isEmpty({ entries, damage, records }: DiskBatch): boolean {
  return (
    entries === 0 &&
    damage === null &&
    records.every(({ kind, isDiscarded }) => kind === 'batch' && !isDiscarded)
  );
}
