import { afterEach, expect, test, vi } from 'vitest';
import { Leases } from '../../../../../src/addons/etcd/node/leases.ts';
import { ENDED } from '../../../../../src/addons/etcd/node/operations.ts';

const BEGIN_MS = 1_000_000_000_200;
afterEach(() => void vi.useRealTimers());

function start() {
  vi.useFakeTimers({ toFake: ['Date', 'performance'], now: BEGIN_MS });
  const granted: number[] = [];
  const leases = new Leases(async (seconds) => String(granted.push(seconds)));
  const after = async (ms: number) => {
    const expiry = { type: 'after', ms } as const;
    return (await leases.leasesFor([expiry]))(expiry);
  };
  return { granted, leases, after };
}

test('a load leaves one lease a second behind, and no key ends early', async () => {
  const { granted, after } = start();
  for (let written = 0; written < 300; written++) {
    await after(60_000);
    vi.advanceTimersByTime(10);
  }
  expect(granted).toHaveLength(4);
  expect(Math.min(...granted)).toBeGreaterThanOrEqual(60);
  expect(Math.max(...granted)).toBeLessThanOrEqual(61);
});

test('each end has its own, and a key without one has none', async () => {
  const { granted, leases } = start();
  const ends = [
    { type: 'after', ms: 5_000 },
    { type: 'at', ms: BEGIN_MS + 90_000 },
    { type: 'at', ms: BEGIN_MS - 1 },
  ] as const;
  const leaseFor = await leases.leasesFor([...ends, { type: 'none' }]);
  expect(new Set(ends.map(leaseFor)).size).toBe(3);
  expect(leaseFor({ type: 'none' })).toBeNull();
  expect(leaseFor(ends[2])).toBe(ENDED);
  expect(granted).toEqual([6, 91]);
});

test('a clock that is set back takes no old lease for a new one', async () => {
  const { granted, after } = start();
  await after(60_000);
  vi.advanceTimersByTime(50_000);
  vi.setSystemTime(BEGIN_MS);
  await after(60_000);
  expect(granted).toHaveLength(2);
});

test('a lease that could not be granted is asked for again', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: BEGIN_MS });
  const grant = vi.fn().mockRejectedValueOnce(new Error('no leader')).mockResolvedValue('7');
  const leases = new Leases(grant);
  const expiry = { type: 'after', ms: 5_000 } as const;
  await expect(leases.leasesFor([expiry])).rejects.toThrow('no leader');
  expect((await leases.leasesFor([expiry]))(expiry)).toBe('7');
});
