// Ends of keys, which are leases in etcd. A lease stays until its end, even when its key is written again or deleted before. So
// that a load leaves few behind, keys that end in the same second share one.
import type { Expiry } from '../../../../engine/protocol/operations/command.ts';
import { ENDED } from './operations.ts';

/** For so long, further keys get the same lease. Later somebody may have revoked it. */
const SHARED_MS = 1_000;

interface Granted {
  id: Promise<string>;
  /** By a clock that nobody sets. */
  at: number;
}

export class Leases {
  readonly #grant: (seconds: number) => Promise<string>;
  /** By the second in which they end. */
  readonly #granted = new Map<number, Granted>();

  /** `grant` resolves to the lease's id. */
  constructor(grant: (seconds: number) => Promise<string>) {
    this.#grant = grant;
  }

  /** Gets leases for these ends, and resolves to their ids. A lease ends up to two seconds late. ENDED: the end has passed. */
  async leasesFor(expiries: readonly Expiry[]): Promise<(expiry: Expiry) => string | null> {
    const now = Date.now();
    for (const [end, { at }] of this.#granted) {
      if (performance.now() - at < SHARED_MS) break;
      this.#granted.delete(end);
    }
    const ids = new Map<number, string>();
    const ends = new Set(
      expiries.flatMap((expiry) => (isPast(expiry, now) ? [] : (endOf(expiry, now) ?? []))),
    );
    await Promise.all([...ends].map(async (end) => ids.set(end, await this.#leaseOf(end, now))));
    return (expiry) => (isPast(expiry, now) ? ENDED : (ids.get(endOf(expiry, now) ?? 0) ?? null));
  }

  #leaseOf(end: number, now: number): Promise<string> {
    const known = this.#granted.get(end);
    if (known !== undefined) return known.id;
    const id = this.#grant(Math.max(1, Math.ceil(end - now / 1000)));
    this.#granted.set(end, { id, at: performance.now() });
    id.catch(() => this.#granted.delete(end));
    return id;
  }
}

function isPast(expiry: Expiry, now: number): boolean {
  return 'ms' in expiry && expiry.ms <= (expiry.type === 'after' ? 0 : now);
}

/** In seconds since 1970; null for a key without an end of its own. */
function endOf(expiry: Expiry, now: number): number | null {
  if (!('ms' in expiry)) return null;
  return Math.ceil((expiry.type === 'after' ? now + expiry.ms : expiry.ms) / 1000);
}
