// Checks the system calls that make real files durable. A missing fsync has no other effect until the power fails. [W1]
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  createNodeFileSystem,
  type NodeFileSystemOptions,
} from '../../../../engine/node/disk/node-file-system.ts';
import { removeTree } from '../../../../engine/node/disk/remove-path.ts';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import { openFileLog } from '../../../../engine/storage/log/file-log-store.ts';
import { appended, batchOf, entries } from '../../storage/log-store-contract.ts';

const BYTES = Uint8Array.of(1, 2, 3);
let directory: string;
/** The calls that have completed, each with the file and the flag of its descriptor. */
let calls: string[];
let failingCall: string | null;

beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), 'quorumlab-sync-'));
  calls = [];
  failingCall = null;
  const descriptors = new Map();
  for (const name of ['open', 'write', 'writev', 'fdatasync', 'fsync'] as const) {
    const real = fs[name];
    vi.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
      const done = args.pop() as (error: unknown, result: unknown) => void;
      const record = (error: unknown, result: unknown) => {
        if (name === 'open') {
          const flag = Number(args[1]) & fs.constants.O_DSYNC ? ' O_DSYNC' : '';
          descriptors.set(result, basename(String(args[0])) + flag);
        } else calls.push(`${name} ${descriptors.get(args[0])}`);
        done(name === failingCall ? Object.assign(new Error('I/O error'), { code: 'EIO' }) : error, result);
      };
      Reflect.apply(real, fs, [...args, record]);
    });
  }
});

afterEach(() => {
  vi.restoreAllMocks();
  removeTree(directory);
});

/** Returns the outcome of a durable write, and the calls that had completed when it was reported. */
async function writeDurable(options: NodeFileSystemOptions, buffers = [BYTES]) {
  const file = await createNodeFileSystem(options).open(join(directory, 'file'), 'create', {
    durableWrites: true,
  });
  return new Promise((resolve) =>
    file.writeDurable(buffers, 0, (error) => resolve([...calls, error?.code ?? 'done'])),
  ).finally(() => file.close());
}

describe.runIf(process.platform === 'linux')('on Linux', () => {
  it('a durable write of several buffers is one call on a descriptor with O_DSYNC', async () => {
    expect(await writeDurable({}, [BYTES, BYTES])).toEqual(['writev file O_DSYNC', 'done']);
  });

  it('the log acknowledges a batch after exactly one such call', async () => {
    const { store } = await openFileLog({
      fs: createNodeFileSystem(),
      folder: directory,
      clock: PROCESS_CLOCK,
      segmentBytes: 4096,
      idleMarkMs: 0,
      onFatal: (error) => expect.fail(error.message),
    });
    calls = [];
    await appended(store, batchOf(entries({ from: 1, to: 2 }, 1)));
    const onSegment = calls.filter((call) => call.includes('1.log'));
    await store.close();
    expect(onSegment).toEqual(['write segment-000000000001.log O_DSYNC']);
  });
});

it.each([
  [null, 'done'],
  ['fdatasync', 'EIO'],
])(
  'without O_DSYNC, a durable write reports the outcome of fdatasync (failing call: %s)',
  async (failing, outcome) => {
    failingCall = failing;
    expect(await writeDurable({ durableWrite: 'fdatasync' })).toEqual([
      'write file',
      'fdatasync file',
      outcome,
    ]);
  },
);

it('[W17] rewrite writes unchanged bytes, and sync reports the outcome of fdatasync', async () => {
  fs.writeFileSync(join(directory, 'file'), BYTES);
  const file = await createNodeFileSystem().open(join(directory, 'file'), 'write');
  await file.rewrite(BYTES.subarray(1), 1);
  await file.sync();
  expect(calls).toEqual(['write file', 'fdatasync file']);
  expect([...fs.readFileSync(file.path)]).toEqual([...BYTES]);
  failingCall = 'fdatasync';
  await expect(file.sync()).rejects.toMatchObject({ operation: 'sync', code: 'EIO' });
  await file.close();
});

it.skipIf(process.platform === 'win32')(
  'syncFolder reports the outcome of an fsync of the directory',
  async () => {
    await createNodeFileSystem().syncFolder(directory);
    expect(calls).toEqual([`fsync ${basename(directory)}`]);
    failingCall = 'fsync';
    await expect(createNodeFileSystem().syncFolder(directory)).rejects.toMatchObject({ code: 'EIO' });
  },
);
