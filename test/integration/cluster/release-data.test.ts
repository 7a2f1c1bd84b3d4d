// Data directories written by earlier releases open with the contents that those releases read from them.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  ARCHIVE_SUFFIX,
  type ExpectedData,
  findFixtures,
  readExpected,
  unpack,
} from '../../compatibility/fixture-files.ts';
import { NodeInProcess } from '../../compatibility/node-in-process.ts';
import { type Contents, ReleaseCluster, readContents } from '../../compatibility/release-cluster.ts';
import { IS_EXPLORING } from './explore-only.ts';
import { program } from './harness.ts';

async function unpackCluster(
  archive: string,
  members: number[],
  hasProcesses: boolean,
): Promise<ReleaseCluster> {
  const directory = await mkdtemp(join(tmpdir(), 'quorumlab-release-data-'));
  const entry = hasProcesses ? await program('engine-node.js') : NodeInProcess;
  const cluster = await ReleaseCluster.create(entry, directory, members);
  onTestFinished(async () => {
    await cluster.stop('SIGKILL');
    await rm(directory, { recursive: true, force: true });
  });
  unpack(archive, directory);
  return cluster;
}

async function expectOnEveryNode(
  cluster: ReleaseCluster,
  members: number[],
  contents: Contents,
  when: string,
) {
  await cluster.converge();
  for (const id of members) {
    const node = cluster.node(id);
    expect(await readContents(node), `contents of n${id} ${when}`).toEqual(contents);
    expect(
      node.status?.members.map((member) => member.id),
      `members on n${id} ${when}`,
    ).toEqual(members);
    // On a busy machine, a slow election raises `noQuorum` for a moment, and a slow fsync raises `diskHung`.
    expect(
      [...node.alarms].filter((alarm) => alarm !== 'noQuorum' && alarm !== 'diskHung'),
      `alarms of n${id} ${when}`,
    ).toEqual([]);
  }
}

describe.each(findFixtures(ARCHIVE_SUFFIX))('$name of $release', ({ release, name, path }) => {
  const { members, retries, contents, vote } = readExpected<ExpectedData>(release, name);
  // Only a process can crash. `npm test -- slow` starts processes for one directory of the oldest release.
  const hasProcesses = IS_EXPLORING || (release === 'd06619e4' && name === 'values-and-ttls');

  test('every node has the expected contents', async () => {
    const cluster = await unpackCluster(path, members, hasProcesses);
    await cluster.start(members);
    await expectOnEveryNode(cluster, members, contents, 'at the first start');
    // Reading these values again takes seconds.
    if (name === 'large-values' && !IS_EXPLORING) return;

    const { revision } = await cluster.request({ command: 'set', key: 'upgraded', value: true });
    const upgraded = { ...contents, upgraded: { value: true, revision } };
    if (hasProcesses) {
      await cluster.stop('SIGKILL');
      await cluster.start(members);
      await expectOnEveryNode(cluster, members, upgraded, 'after a crash');
    }

    for (const node of cluster.running) await node.snapshot();
    await cluster.stop();
    await cluster.start(members);
    await expectOnEveryNode(cluster, members, upgraded, 'after a restart from a new snapshot');
  });

  if (vote !== undefined) {
    test('a vote that was cast while the disk was full is recovered', async () => {
      const cluster = await unpackCluster(path, members, false);
      expect(await cluster.readVote(vote.nodeId)).toEqual(vote);
    });
  }

  if (retries.length === 0) return;
  test('a write that is retried after the upgrade is not applied again', async () => {
    const cluster = await unpackCluster(path, members, false);
    // A client ID is retained for an hour. With an earlier wall clock, the cluster's time continues from the log.
    const { now } = Date;
    const offsetMs = Date.UTC(2020, 0, 1) - now();
    Date.now = () => now() + offsetMs;
    onTestFinished(() => {
      Date.now = now;
    });
    await cluster.start(members);
    for (const { request, reply } of retries) {
      expect(await cluster.request(request), JSON.stringify(request)).toMatchObject(reply);
    }
    await expectOnEveryNode(cluster, members, contents, 'after the retries');
  });
});
