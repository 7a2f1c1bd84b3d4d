import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startEtcd } from '../../../../../src/addons/etcd/node/etcd-process.ts';
import { imitatePlatform } from '../../../../support/imitate-platform.ts';

/** Returns each program that starting etcd spawns, and whether it is detached. */
function spawnedOn(platform: NodeJS.Platform) {
  imitatePlatform(platform);
  const streams = { stdin: new PassThrough(), stderr: new PassThrough() };
  const child = Object.assign(new EventEmitter(), streams, { pid: 12345, unref: () => {} });
  const spawn = vi.spyOn(childProcess, 'spawn').mockReturnValue(child as never);
  syncBuiltinESMExports();
  onTestFinished(() => {
    // Releases the guard, which would otherwise signal the invented pid.
    child.emit('exit');
    spawn.mockRestore();
    syncBuiltinESMExports();
  });
  startEtcd({
    name: 'n1',
    dataDir: 'n1',
    clusterId: 'test',
    ports: { client: 0, peer: 0 },
    addresses: { client: '', peer: '' },
    founders: [],
    pace: 1,
    onLine: () => {},
    onExit: () => {},
  });
  return spawn.mock.calls.map(([program, , options]) => [program, options.detached]);
}

test('on Windows, etcd is not detached, so that the system terminates it with its parent', () => {
  expect(spawnedOn('win32')).toEqual([['etcd', false]]);
});

test('on macOS, etcd has its own process group, and a shell kills it when its parent exits', () => {
  expect(spawnedOn('darwin')).toEqual([
    ['etcd', true],
    ['/bin/sh', true],
  ]);
});
