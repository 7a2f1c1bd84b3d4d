// The target directory of `quorumlab recover`.
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Keyspace } from '../../../engine/kv/keyspace.ts';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { writeRecoveredNode } from '../../../engine/node/disk/recovered-node.ts';
import { readSurvivor } from '../../../engine/node/disk/survivor.ts';
import { runHere } from './run-here.ts';

const disk = createNodeFileSystem();

async function setUp(...directories: string[]) {
  const root = fs.mkdtempSync(join(tmpdir(), 'quorumlab-recover-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true, force: true }));
  for (const name of ['old', ...directories]) fs.mkdirSync(join(root, name), { recursive: true });
  const [source, target] = [join(root, 'old'), join(root, 'new')];
  await writeRecoveredNode(disk, source, {
    nodeId: 1,
    keyspace: new Keyspace(),
    index: 5,
    term: 1,
    clockAheadMs: 0,
  });
  return {
    root,
    target,
    recover: (...flags: string[]) => runHere(['recover', source, '--to', target, '--yes', ...flags]),
  };
}

test('an existing target, such as a mount point, is filled and not replaced', async () => {
  const { target, recover } = await setUp('new/lost+found');
  expect(await recover('--bump-revision=1000000000')).toMatchObject({ code: 0 });
  expect(fs.readdirSync(target)).toContain('lost+found');
  expect(await readSurvivor(disk, target)).toMatchObject({ damage: [], committedIndex: 1_000_000_005 });
});

test('the partial copies of killed runs are removed, and that of a running process is reported', async () => {
  // No process has this ID.
  const dead = '.recover-2147483646-0123456789ab.partial';
  const running = `.recover-${process.ppid}-0123456789ab.partial`;
  const { root, target, recover } = await setUp(dead, `new/${dead}`, running);
  const warning = expect.stringContaining(`${running} is the partial copy of another recovery`);
  expect(await recover()).toMatchObject({ code: 0, stderr: warning });
  const names = [root, target].flatMap((path) => fs.readdirSync(path));
  expect(names.filter((name) => name.startsWith('.'))).toEqual([running]);
});

test('a target with the files of an interrupted or earlier recovery is explained and left unchanged', async () => {
  const { target, recover } = await setUp('new');
  await recover();
  const earlier = expect.stringContaining('contains the result of an earlier recovery');
  expect(await recover()).toMatchObject({ code: 2, stderr: earlier });

  const partial = '.recover-2147483646-0123456789ab.partial';
  const segment = 'segment-000000000001.log';
  fs.mkdirSync(join(target, partial));
  fs.renameSync(join(target, segment), join(target, partial, segment));
  const names = fs.readdirSync(target, { recursive: true });
  const interrupted = expect.stringMatching(/interrupted recovery.* delete its contents and repeat/);
  expect(await recover()).toMatchObject({ code: 2, stderr: interrupted });
  expect(fs.readdirSync(target, { recursive: true })).toEqual(names);

  for (const name of fs.readdirSync(target)) fs.rmSync(join(target, name), { recursive: true });
  expect(await recover()).toMatchObject({ code: 0 });
});

test('with --tls, every printed command uses TLS', async () => {
  const { recover } = await setUp();
  const { commands } = JSON.parse((await recover('--tls', '--json')).stdout);
  expect(commands).toHaveLength(7);
  for (const line of commands)
    expect(line).toMatch(
      /--id (\d) .* --tls-cert n\1.pem --tls-key n\1.key --tls-ca ca.pem$|-e tls:\S+ --ca ca.pem$/,
    );
});
