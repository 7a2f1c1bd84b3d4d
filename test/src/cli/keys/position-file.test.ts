import { expect, test } from 'vitest';
import { RepeatedKeys } from '../../../../engine/client/repeated-keys.ts';
import { PositionFile } from '../../../../src/cli/keys/position-file.ts';

test('repeated keys that exceed the memory are superseded as in a map of all last items', () => {
  const file = new PositionFile();
  let heldMax = 0;
  const repeats = new RepeatedKeys({
    setAll(positions) {
      heldMax = Math.max(heldMax, positions.size);
      file.setAll(positions);
    },
    get: (name) => file.get(name),
  });
  const items = Array.from({ length: 150_000 }, (_, at) => {
    const number = (at * 7919) % 50_021;
    const key =
      number % 9 === 0 ? Uint8Array.of(255, number >> 16, number >> 8, number) : `é${number}`.padEnd(250);
    return [key, 'v', at % 11 === 0 ? {} : { expiresAt: 5 }] as const;
  });
  for (const item of items) repeats.add(item);
  const last = new Map(items.map(([key, , expiry], at) => [String(key), 'expiresAt' in expiry ? at : 0]));
  const wrong = items.filter(
    ([key], at) => repeats.isSuperseded(at, () => key) !== at < last.get(String(key)),
  );
  expect(wrong).toHaveLength(0);
  expect(heldMax).toBeGreaterThan(0);
  expect(heldMax).toBeLessThan(last.size);
});
