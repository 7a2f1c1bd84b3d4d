// The app opens the data directory of an earlier release, whose nodes have snapshots and compacted logs.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { APP_ARCHIVE, readApp, withApp } from '../../compatibility/app-directory.ts';
import { findFixtures, readExpected, unpack } from '../../compatibility/fixture-files.ts';
import { program } from './harness.ts';

test.each(findFixtures(APP_ARCHIVE))(
  'the app directory of $release has its keys on every node',
  async ({ release, name, path }) => {
    const directory = await mkdtemp(join(tmpdir(), 'quorumlab-release-app-'));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    unpack(path, directory);
    const entry = await program('engine-node.js');
    for (const launch of ['first launch', 'second launch'])
      expect(await withApp(entry, directory, readApp), launch).toMatchObject(
        readExpected<object>(release, name),
      );
  },
);
