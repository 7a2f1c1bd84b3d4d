// Derives the writes that a sweep must strike from its two runs without a fault.
import type { ByteString } from '../../engine/protocol/bytes/byte-string.ts';
import { type Attempt, hasChanged } from '../../engine/protocol/control/sweep.ts';

export interface PlannedWrite {
  client: string;
  nth: number;
  /** The first attempt, abridged. */
  text: string;
  /** Whether one of its attempts changed a key, in each run that had the write. */
  changes: boolean[];
  /** Whether the nodes rejected every attempt before proposing it, so that it has no entry to strike. */
  isRejected: boolean;
  /** Returns whether an attempt has the same command, and the same of the keys that both runs wrote. */
  matches(attempt: Attempt): boolean;
}

/** Returns the writes of the first run, and then those that only the second has. */
export function planWrites(first: readonly Attempt[], second: readonly Attempt[]): PlannedWrite[] {
  // Any other key is new in each run, as one with a random ID is.
  const firstKeys = new Set(first.flatMap(({ keys }) => keys));
  const stableKeys = new Set<ByteString>(
    second.flatMap(({ keys }) => keys.filter((key) => firstKeys.has(key))),
  );
  const signatureOf = ({ client, command, keys }: Attempt): string =>
    JSON.stringify([client, command, keys.filter((key) => stableKeys.has(key))]);

  // The nth write with a signature is the same write in both runs.
  const planned = new Map<string, PlannedWrite>();
  for (const run of [first, second]) {
    const counts = new Map<string, number>();
    for (const attempts of writesOf(run)) {
      const [{ client, nth, text }] = attempts;
      const signature = signatureOf(attempts[0]);
      const count = (counts.get(signature) ?? 0) + 1;
      counts.set(signature, count);
      const matches = (attempt: Attempt): boolean => signatureOf(attempt) === signature;
      const write = planned.get(`${count} ${signature}`) ?? {
        client,
        nth,
        text,
        changes: [],
        isRejected: true,
        matches,
      };
      write.isRejected &&= attempts.every(({ isRejected }) => isRejected);
      write.changes.push(attempts.some(({ changed }) => hasChanged(changed)));
      planned.set(`${count} ${signature}`, write);
    }
  }
  return [...planned.values()];
}

/** Groups the selected attempts by write. */
function writesOf(run: readonly Attempt[]): [Attempt, ...Attempt[]][] {
  const writes = new Map<string, [Attempt, ...Attempt[]]>();
  for (const attempt of run.filter(({ isSelected }) => isSelected)) {
    const name = `${attempt.nth} ${attempt.client}`;
    const attempts = writes.get(name);
    if (attempts === undefined) writes.set(name, [attempt]);
    else attempts.push(attempt);
  }
  return [...writes.values()];
}
