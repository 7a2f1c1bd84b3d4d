// The figures that a member of etcd offers to Prometheus, by their names.

interface Sample {
  labels: string;
  value: number;
}

/** How many observations were at most so large: `le` and the count, by rising `le`. The last `le` is infinite. */
export type Histogram = readonly (readonly [le: number, count: number])[];

export class Metrics {
  readonly #samples = new Map<string, Sample[]>();

  /** `text`: the page `/metrics`. */
  constructor(text: string) {
    for (const line of text.split('\n')) {
      const end = line.lastIndexOf(' ');
      if (end < 0 || line.startsWith('#')) continue;
      const brace = line.indexOf('{');
      const name = line.slice(0, brace < 0 ? end : brace);
      const sample = { labels: brace < 0 ? '' : line.slice(brace, end), value: Number(line.slice(end)) };
      const known = this.#samples.get(name);
      if (known === undefined) this.#samples.set(name, [sample]);
      else known.push(sample);
    }
  }

  get isEmpty(): boolean {
    return this.#samples.size === 0;
  }

  /** The sum of all samples with these labels; null when there is none. */
  sum(name: string, labels: Readonly<Record<string, string>> = {}): number | null {
    const wanted = Object.entries(labels).map(([label, value]) => `${label}="${value}"`);
    const found = (this.#samples.get(name) ?? []).filter((sample) =>
      wanted.every((label) => sample.labels.includes(label)),
    );
    return found.length === 0 ? null : found.reduce((sum, { value }) => sum + value, 0);
  }

  histogram(name: string): Histogram {
    return (this.#samples.get(`${name}_bucket`) ?? []).map(({ labels, value }) => {
      const le = /le="([^"]*)"/.exec(labels)?.[1] ?? '';
      return [le === '+Inf' ? Number.POSITIVE_INFINITY : Number(le), value];
    });
  }
}

/**
 * What this share of the observations between two readings did not exceed, estimated within its bucket as Prometheus does.
 * Null when there was none.
 */
export function quantileBetween(before: Histogram, now: Histogram, share: number): number | null {
  const counts = now.map(([le, count], at) => [le, count - (before[at]?.[1] ?? 0)] as const);
  const total = counts.at(-1)?.[1] ?? 0;
  if (total <= 0) return null;
  const rank = total * share;
  let [lower, below] = [0, 0];
  for (const [le, count] of counts) {
    if (count >= rank)
      return le === Number.POSITIVE_INFINITY
        ? lower
        : lower + ((le - lower) * (rank - below)) / (count - below);
    [lower, below] = [le, count];
  }
  return lower;
}
