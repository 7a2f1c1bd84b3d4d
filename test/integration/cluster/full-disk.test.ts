// A node on a file system that is really full behaves as with the injected fault. Needs root on Linux: a small
// tmpfs is mounted. Elsewhere the injected fault in disk-faults.quick.test.ts is all there is.
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { expectFullLeaderGivesWay } from './disk-checks.ts';
import { eventually, TestCluster, type TestNode } from './harness.ts';
import { ask } from './raw-connection.ts';

const VALUE_BYTES = 128 * 1024;
const SEGMENT_MIB = 2;
/** Two segments fit, a third does not. */
const SIZE_MIB = 5;

/** Mounts it at a new folder. Returns why that cannot be done here, or null. */
function mountSmall(folder: string): string | null {
  if (process.platform !== 'linux') return 'only Linux has tmpfs';
  if (process.getuid?.() !== 0) return 'only root can mount';
  mkdirSync(folder, { recursive: true });
  try {
    const options = `size=${SIZE_MIB}m,mode=0700`;
    execFileSync('mount', ['-t', 'tmpfs', '-o', options, 'none', folder], { stdio: 'pipe' });
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

async function makeLeader(cluster: TestCluster, node: TestNode): Promise<void> {
  await eventually(`n${node.id} leads`, async () => {
    const leader = await cluster.leader();
    if (leader === node) return true;
    // Refused while it is behind or a handover is under way: then again.
    await leader.act({ kind: 'stepDown', target: node.id }).catch(() => {});
    return false;
  });
}

test('a leader whose file system is really full gives way, and is whole again when it has grown', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'quorumlab-full-'));
  const small = join(folder, 'n1');
  const problem = mountSmall(small);
  if (problem !== null) await rm(folder, { recursive: true });
  context.skip(problem !== null, `no small file system can be mounted: ${problem}`);
  const cluster = await TestCluster.start({ folder, config: { logSegmentBytes: SEGMENT_MIB * 1024 * 1024 } });
  try {
    const [node] = cluster.nodes;
    if (node === undefined) throw new Error('no node');
    await makeLeader(cluster, node);
    await expectFullLeaderGivesWay(cluster, node, {
      fill: async () => {
        const client = cluster.client();
        const value = 'x'.repeat(VALUE_BYTES);
        for (let n = 0; node.status?.alarms.includes('noSpace') !== true; n++) {
          if (n * VALUE_BYTES > SIZE_MIB * 1024 * 1024)
            throw new Error(`${SIZE_MIB} MiB were written, and it said nothing`);
          await client.set(`large-${n}`, value);
        }
      },
      heal: () => {
        execFileSync('mount', ['-o', 'remount,size=200m', node.dataDir]);
        return Promise.resolve();
      },
    });
    const large = await ask(node, { command: 'get', key: 'large-3', consistency: 'stale' });
    expect(large.value).toHaveLength(VALUE_BYTES);
  } finally {
    await cluster.stop();
    execFileSync('umount', ['-l', small]);
    await rm(folder, { recursive: true });
  }
});
