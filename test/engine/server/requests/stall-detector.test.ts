import { expect, test } from 'vitest';
import { StallDetector } from '../../../../engine/server/requests/stall-detector.ts';

const LIMIT_MS = 5000;

test('[L7] waiting has no end while entries are applied, a late one while they reach disks, an early one otherwise', () => {
  const raft = { entriesOnDisks: 0, lastApplied: 0 };
  let syncInFlightMs = 0;
  const detector = new StallDetector({
    raft,
    syncInFlightMs: () => syncInFlightMs,
    requestTimeoutMs: LIMIT_MS,
    isInputHeld: () => false,
  });
  let now = 0;
  const patienceAfter = (ms: number): number => {
    now += ms;
    return detector.patienceMs([], null, now);
  };
  raft.lastApplied++;
  expect(patienceAfter(LIMIT_MS)).toBe(Number.POSITIVE_INFINITY);
  expect(patienceAfter(LIMIT_MS - 1)).toBe(Number.POSITIVE_INFINITY);
  raft.entriesOnDisks++;
  expect(patienceAfter(1)).toBe(4 * LIMIT_MS);
  syncInFlightMs = 10;
  expect(patienceAfter(LIMIT_MS)).toBe(4 * LIMIT_MS);
  syncInFlightMs += LIMIT_MS;
  expect(patienceAfter(LIMIT_MS)).toBe(LIMIT_MS);
});
