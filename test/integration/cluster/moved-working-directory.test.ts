import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ExitCode } from '../../../engine/protocol/control/control.ts';
import { freeBlock } from '../../support/free-ports.ts';
import { startCli } from './run-cli.ts';

test('[W16] a node with a relative data directory exits when its working directory is renamed', async () => {
  const root = await mkdtemp(join(tmpdir(), 'quorumlab-moved-'));
  const cwd = join(root, 'work');
  await mkdir(cwd);
  const port = await freeBlock([0, 1]);
  const peers = `1=127.0.0.1:${port}/127.0.0.1:${port + 1}`;
  const args = ['serve', '--id', '1', '--new-cluster', '--peers', peers, '--data-dir', 'n1', '--json'];
  const server = await startCli(args, { cwd });
  onTestFinished(async () => {
    server.signal('SIGKILL');
    await server.exited();
    await rm(root, { recursive: true, force: true });
  });
  await server.firstJson();
  await rename(cwd, join(root, 'moved'));
  expect(await server.exited()).toMatchObject({ code: ExitCode.dataLost });
});
