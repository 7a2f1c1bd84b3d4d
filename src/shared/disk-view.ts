// A page of a node's log, with the durability that its files cannot show.
import type { DiskPage } from '../../engine/protocol/control/disk-page.ts';

export interface DurablePosition {
  /** The number of leading batches of the page that are known to be durable. */
  batches: number;
  /**
   * The state of the page's remaining batches. `unconfirmed`: no fsync of them has been observed. `skipped`: an fsync of the
   * first of them, or of an earlier batch, succeeded without writing.
   */
  rest: 'unconfirmed' | 'skipped';
  /** The entries in a sandbox's simulated page cache. They are in no file, and survive a kill but not a power cut. */
  cached: { first: number; last: number } | null;
}

export interface DiskView {
  page: DiskPage;
  /** Null if unknown, because the node has reported no status. */
  durable: DurablePosition | null;
}
