// A file without read permission is reported as such, and stays unchanged.
import { spawnSync } from 'node:child_process';
import { chmodSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DEADLINE_MS, program } from './harness.ts';
import { serveFixture } from './serve-fixture.ts';

/** Permissions apply to root only without these capabilities. */
const DROPPED = '-dac_override,-dac_read_search';
const AS_USER =
  process.getuid?.() === 0 ? ['setpriv', `--bounding-set=${DROPPED}`, `--inh-caps=${DROPPED}`] : [];

test.runIf(process.platform === 'linux')('a permission error gives its cause and a remedy', async () => {
  const { cwd, serve, port, peer, client } = await serveFixture();
  const node = await serve(1, [1], ['--new-cluster']);
  node.signal('SIGTERM');
  await node.exited();
  for (const name of ['cluster.json', 'a.yaml']) writeFileSync(join(cwd, name), '');
  const start = `serve --id 1 --data-dir n1 --peers 1=${peer(1)}/${client(1)}`;
  const [command, ...args] = [...AS_USER, process.execPath, await program('cli.js')];
  for (const [name, line, exitCode] of [
    ['n1/node.json', start, 2],
    ['n1/node.json', 'recover n1 --dry-run', 2],
    ['n1/segment-000000000001.log', 'wal verify n1', 3],
    ['n1', 'wal verify n1', 3],
    ['n1', 'snapshot inspect n1/a.snap', 2],
    ['cluster.json', `cluster --data-dir . --base-port ${port(1)}`, 2],
    ['a.yaml', 'lesson a.yaml', 2],
  ]) {
    const path = join(cwd, name);
    const { mode, ino } = statSync(path);
    chmodSync(path, 0);
    const options = { cwd, encoding: 'utf8', timeout: DEADLINE_MS };
    const { status, stderr } = spawnSync(command, [...args, ...line.split(' ')], options);
    chmodSync(path, mode);
    expect(stderr, line).toMatch(/permission denied.*owner/);
    expect(stderr, line).not.toMatch(/corrupt|backup|aside|empty/);
    expect([status, statSync(path).ino], line).toEqual([exitCode, ino]);
  }
});
