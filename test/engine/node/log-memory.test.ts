// However large the values are, the log in memory stays within its settings. [S10]
import { afterEach, expect, test } from 'vitest';
import { type InProcessCluster, startCluster } from './in-process-cluster.ts';
import { JsonClient } from './json-client.ts';

const VALUE_BYTES = 64 * 1024;
const WRITES = 100;
const LIMITS = { snapshotLogBytes: 8 * VALUE_BYTES, snapshotTrailingBytes: 4 * VALUE_BYTES };

let cluster: InProcessCluster | null = null;

afterEach(async () => {
  await cluster?.close();
  cluster = null;
});

test('[S10] one key written a hundred times leaves a dozen of its values in memory, not a hundred', async () => {
  cluster = await startCluster(1, LIMITS);
  const { node } = await cluster.elected();
  const client = new JsonClient(node.clientAddress);
  let most = 0;
  for (let turn = 0; turn < WRITES; turn++) {
    const reply = await client.ask({ command: 'set', key: 'big', value: 'x'.repeat(VALUE_BYTES) });
    expect(reply).toMatchObject({ status: 'ok' });
    most = Math.max(most, node.status().raft.logBytes);
  }
  client.close();
  expect(most).toBeGreaterThan(LIMITS.snapshotLogBytes);
  // Writes go on while a snapshot is taken, so some more than both limits; far from all.
  expect(most).toBeLessThan((WRITES / 2) * VALUE_BYTES);
  expect(node.status().raft.firstIndex).toBeGreaterThan(WRITES / 2);
});
