// The app opens the data directory of an earlier release, whose nodes have snapshots and compacted logs.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { clusterDirIn } from '../../../src/backend/app-paths.ts';
import { APP_ARCHIVE, readApp, withApp } from '../../compatibility/app-directory.ts';
import { FAILED_WIPE_ARCHIVE, readFailedCommands } from '../../compatibility/failed-wipe.ts';
import { findFixtures, readExpected, unpack } from '../../compatibility/fixture-files.ts';
import { program } from './harness.ts';

async function unpacked(archive: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'quorumlab-release-app-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  unpack(archive, directory);
  return directory;
}

test.each(findFixtures(APP_ARCHIVE))(
  'the app directory of $release has its keys on every node',
  async ({ release, name, path }) => {
    const directory = await unpacked(path);
    const entry = await program('engine-node.js');
    for (const launch of ['first launch', 'second launch'])
      expect(await withApp(entry, directory, readApp), launch).toMatchObject(
        readExpected<object>(release, name),
      );
  },
);

test.each(findFixtures(FAILED_WIPE_ARCHIVE))(
  'the app directory of $release still records its failed wipe',
  async ({ release, name, path }) => {
    const commands = await readFailedCommands(clusterDirIn(await unpacked(path)));
    expect(commands).toEqual(readExpected(release, name));
    expect(commands).toContain('wipe n3');
  },
);
