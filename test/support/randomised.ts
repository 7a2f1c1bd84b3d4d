// Seed and volume of every randomised test. `npm test` takes the same seeds each time, and few rounds;
// `npm run explore` sets both.

function setting(name: string, fallback: number): number {
  const value = Number(process.env[name] ?? fallback);
  if (!Number.isSafeInteger(value) || value < 1) throw new Error(`${name} must be a whole number from 1 up`);
  return value;
}

export const SEED = setting('QUORUMLAB_SEED', 1);

/** How many times the rounds of `npm test` are run. */
export const VOLUME = setting('QUORUMLAB_VOLUME', 1);

export function seedsFrom(first: number, count: number): number[] {
  return Array.from({ length: count }, (_, at) => first + at);
}
