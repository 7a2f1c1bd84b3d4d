// `npm run explore -- disks`: checks the durability of three real nodes against the kernel, with power cuts and device
// errors on ext4 images. The argument is the seed, which fixes the faults but not the nodes' timing.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installHostCodecs } from '../engine/node/process/host-codecs.ts';
import { Random } from '../engine/platform/random.ts';
import { Disk, execute } from './disks/disk.ts';
import { DiskNode, NODE_IDS } from './disks/disk-node.ts';
import { Workload } from './disks/workload.ts';
import { inProject } from './lib/paths.mjs';
import { PlainError, runMain, say } from './lib/terminal.mjs';
import { freeBasePort } from './windows/support.mjs';

const CUTS = 100;
const WRITES_BEFORE_FAULT = [1, 60] as const;
/** Batches within a page, across pages, and large enough for sparse segments. */
const PADDING_BYTES_MAX = [1_000, 20_000, 20_000, 400_000];

/** Mounts the file system that holds the nodes' images, so that `chattr` touches no disk of the machine. */
function mountWorkspace(): string {
  const mountPoint = inProject('test-results', 'disks');
  mkdirSync(mountPoint, { recursive: true });
  execute('mount', '-t', 'tmpfs', 'tmpfs', mountPoint);
  return new Disk(join(mountPoint, 'images'), '512M').directory;
}

async function runControl(disk: Disk): Promise<void> {
  const file = join(disk.directory, 'control');
  writeFileSync(file, 'fsynced', { flush: true });
  writeFileSync(file, 'pending', { flag: 'r+' });
  await disk.cutPower();
  assert.equal(readFileSync(file, 'utf8'), 'fsynced', 'control: a power cut must keep only fsynced data');
  say('control: a power cut kept an fsynced write and dropped a write without fsync');
}

/** Restarts a node after a device error. Returns whether the page cache was kept, which needs an intact journal. */
async function restartAfterDeviceError(node: DiskNode): Promise<boolean> {
  await node.failDevice();
  const keepsCache = node.disk.isWritable();
  say(`  ${node.name} exited with 74, and restarts ${keepsCache ? 'with its page cache' : 'after a reboot'}`);
  if (!keepsCache) {
    await node.disk.cutPower();
    await node.verifyFiles();
  }
  await node.start();
  return keepsCache;
}

async function runCuts(nodes: DiskNode[], workload: Workload, random: Random): Promise<void> {
  const restarts: boolean[] = [];
  await Promise.all(nodes.map((node) => node.start()));
  await workload.verify();
  for (let cut = 1; cut <= CUTS; cut++) {
    say(`cut ${cut} of ${CUTS}`);
    await workload.during(random.pick(PADDING_BYTES_MAX), async () => {
      await workload.waitForWrites(random.within(WRITES_BEFORE_FAULT));
      if (random.chance(0.4)) {
        const victims = random.shuffled(nodes).slice(0, 1 + random.below(nodes.length));
        restarts.push(...(await Promise.all(victims.map(restartAfterDeviceError))));
        await workload.waitForWrites(random.within(WRITES_BEFORE_FAULT));
      }
      await Promise.all(nodes.map((node) => node.kill()));
    });
    for (const node of nodes) await node.disk.cutPower();
    for (const node of nodes) await node.verifyFiles();
    await Promise.all(nodes.map((node) => node.start()));
    await workload.verify();
  }
  await Promise.all(nodes.map((node) => node.kill()));
  const cachedRestarts = restarts.filter(Boolean).length;
  assert(cachedRestarts > 0, 'no node restarted with its page cache after a device error');
  for (const node of nodes) assert(node.snapshots.size > 0, `${node.name} wrote no snapshot`);
  say(`passed: ${CUTS} power cuts lost none of ${workload.acknowledged} acknowledged writes`);
  say(`device errors: ${restarts.length}, of which ${cachedRestarts} kept the page cache`);
  say(`snapshots verified: ${nodes.map((node) => `${node.snapshots.size} of ${node.name}`).join(', ')}`);
}

runMain(async () => {
  if (process.pid !== 1)
    throw new PlainError('This script needs its own namespaces. Run `npm run explore -- disks`.');
  const seed = Number(process.argv[2]);
  say(`seed ${seed}: ${CUTS} power cuts of three nodes`);
  installHostCodecs(null);
  const workspace = mountWorkspace();
  await runControl(new Disk(join(workspace, 'control'), '16M'));
  const basePort = await freeBasePort();
  const nodes = NODE_IDS.map((id) => new DiskNode(workspace, id, basePort));
  const addresses = nodes.map((node) => node.address);
  const random = new Random(seed);
  await runCuts(nodes, new Workload(addresses, random.fork('writes')), random);
});
