// How long writes stop while leadership moves, when some of them are lost on the way, and when the cluster is far away.
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Client } from '../../../../engine/client/client.ts';
import { refusedLocally } from '../../../../engine/client/client-error.ts';
import { measureWriteGap } from '../../../../src/cluster/failover/write-gap.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const pause = (ms: number) => new Promise<void>((resolve) => void setTimeout(resolve, ms));

/** Drops writes that arrive while leadership moves. `connectMs`: what the first write of a client takes besides. */
function clusterAt({ writeMs, connectMs }: { writeMs: number; connectMs: number }) {
  const keys = new Map<string, unknown>();
  const state = { isMoving: false, open: 0 };
  const connect = () => {
    state.open += 1;
    let toConnectMs = connectMs;
    const answer = async () => {
      await pause(toConnectMs + writeMs / 2);
      if (state.isMoving) await new Promise(() => {});
      await pause(writeMs / 2);
      toConnectMs = 0;
    };
    const client = {
      async set(key: string, value: unknown, { deadlineMs = 10_000, onlyIf = '' } = {}) {
        const late = pause(deadlineMs).then(() => {
          throw refusedLocally('TIMEOUT', 'no answer');
        });
        await Promise.race([answer(), late]);
        const written = keys.has(key) === (onlyIf === 'present');
        if (written) keys.set(key, value);
        return { written };
      },
      delete: async (key: string) => ({ existed: keys.delete(key) }),
      close() {
        state.open -= 1;
      },
    };
    return client as unknown as Client;
  };
  const move = async () => {
    state.isMoving = true;
    await pause(100);
    state.isMoving = false;
  };
  return { connect, move, state, left: () => [keys.size, state.open] };
}

test('a write that was dropped does not make the gap longer', async () => {
  const { connect, move, left } = clusterAt({ writeMs: 2, connectMs: 0 });
  const measuring = measureWriteGap(connect, 'probe', move);
  await vi.advanceTimersByTimeAsync(5_000);
  const { lastAcknowledgedAt, firstAcknowledgedAt } = await measuring;
  expect(firstAcknowledgedAt - lastAcknowledgedAt).toBeGreaterThanOrEqual(100);
  expect(firstAcknowledgedAt - lastAcknowledgedAt).toBeLessThan(200);
  expect(left()).toEqual([0, 0]);
});

test.each([300, 2_500])('leadership moves though answers come from far away: %i ms', async (writeMs) => {
  const { connect, move, left } = clusterAt({ writeMs, connectMs: 1_000 });
  const measuring = measureWriteGap(connect, 'probe', move);
  await Promise.all([vi.advanceTimersByTimeAsync(30_000), measuring]);
  const { lastAcknowledgedAt, firstAcknowledgedAt } = await measuring;
  expect(firstAcknowledgedAt - lastAcknowledgedAt).toBeGreaterThanOrEqual(100);
  expect(left()).toEqual([0, 0]);
});

test('leadership stays where it is when no write is answered', async () => {
  const { connect, state, left } = clusterAt({ writeMs: 10, connectMs: 0 });
  // Only the write that makes the key gets through.
  setTimeout(() => {
    state.isMoving = true;
  }, 10);
  const move = vi.fn(async () => {});
  const measuring = measureWriteGap(connect, 'probe', move);
  const refused = expect(measuring).rejects.toThrow('No write was acknowledged, so leadership was not');
  await vi.advanceTimersByTimeAsync(20_000);
  await refused;
  expect(move).not.toHaveBeenCalled();
  expect(left()).toEqual([0, 0]);
});
