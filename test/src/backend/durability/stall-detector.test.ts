import { afterEach, expect, test, vi } from 'vitest';
import { StallDetector } from '../../../../src/backend/durability/stall-detector.ts';

afterEach(() => vi.useRealTimers());

test('slow progress never counts as a stall, but reports without progress do', () => {
  vi.useFakeTimers();
  const stall = new StallDetector(30_000);
  const status = { nodeId: 1, process: { pid: 1 }, raft: { lastApplied: 0 }, clients: { readsTotal: 0 } };
  const reportAfter = (ms: number) => {
    vi.advanceTimersByTime(ms);
    stall.observe(status);
  };
  reportAfter(0);
  reportAfter(60_000);
  stall.start();
  for (const advance of [
    () => status.raft.lastApplied++,
    () => status.process.pid++,
    () => status.clients.readsTotal++,
  ]) {
    advance();
    reportAfter(29_000);
  }
  reportAfter(29_000);
  expect(stall.signal.aborted).toBe(false);
  reportAfter(1000);
  expect(stall.signal.aborted).toBe(true);
});
