// What the next launch needs to report a data loss: an undismissed loss, and the entry that its first leader must have.
import * as z from 'zod';
import { assess, isUndisturbed } from '../../analysis/model/assessment.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { StateMarker } from '../state-marker.ts';

/** While a faulty cluster keeps committing, its latest entry is stored at this interval. */
const COMMIT_INTERVAL_MS = 1000;

const schema = z.object({
  clusterId: z.string(),
  committed: z.object({ index: z.number(), term: z.number().optional() }).nullable(),
  dataLoss: z
    .object({
      at: z.number(),
      writes: z.object({ lost: z.number(), acknowledged: z.number() }).nullable(),
      finding: z.string().nullable(),
      keys: z.array(z.string()).readonly().optional(),
      isAfterRestore: z.literal(true).optional(),
    })
    .optional(),
});

type StoredLoss = z.infer<typeof schema>;

export class LossStore {
  readonly #marker: StateMarker;
  #last: { text: string | null; dataLoss: ClusterView['dataLoss']; at: number } | null = null;
  #entry: StoredLoss['committed'] = null;
  #isClosed = false;

  constructor(marker: StateMarker) {
    this.#marker = marker;
  }

  /** Returns null if the stored text is absent or damaged. */
  read(): StoredLoss | null {
    try {
      return schema.parse(JSON.parse(this.#marker.read() ?? ''));
    } catch {
      return null;
    }
  }

  update(view: ClusterView, entry: StoredLoss['committed'], now: number): void {
    this.#entry = entry;
    const text = textOf(view, entry);
    const last = this.#last;
    // The interval starts with the fault, so that no write blocks the app's clients while they measure a failover.
    if (last?.text === null && text === null) last.at = now;
    if (this.#isClosed || text === last?.text) return;
    const isProgress = text && last && last.dataLoss === view.dataLoss && assess(view).phase !== 'blocked';
    if (isProgress && now - last.at < COMMIT_INTERVAL_MS) return;
    this.#marker.write(text);
    this.#last = { text, dataLoss: view.dataLoss, at: now };
  }

  /** Stores the final state. Call this before the app stops its nodes, which the next launch must not take for a fault. */
  close(view: ClusterView): void {
    this.#isClosed = true;
    this.#marker.write(textOf(view, this.#entry));
  }
}

/** Returns null if the cluster is healthy. */
function textOf(view: ClusterView, entry: StoredLoss['committed']): string | null {
  const { clusterId, dataLoss } = view;
  const committed = isUndisturbed(view) ? null : entry;
  return dataLoss || committed
    ? JSON.stringify({ clusterId, dataLoss, committed } satisfies StoredLoss)
    : null;
}
