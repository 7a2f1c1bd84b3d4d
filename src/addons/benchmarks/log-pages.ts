// Measures how long the Disk tab's reader takes to return the newest records of a small and a large log.
import { join } from 'node:path';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { byteStringFromText } from '../../../engine/protocol/bytes/byte-string.ts';
import { type Command, ValueKind } from '../../../engine/protocol/operations/command.ts';
import { encodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import type { FileSystem } from '../../../engine/storage/files/file-system.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import { LogPager } from '../../../engine/storage/log/log-pager.ts';
import { median } from '../../analysis/model/median.ts';
import { withTemporaryDirectory } from './temporary-directory.ts';

export interface LogPageResult {
  megabytes: number;
  /** The median time of a new reader's first page, and of its second. */
  firstMs: number;
  refreshMs: number;
}

const LOG_MEGABYTES = [50, 500];
const SAMPLES_PER_ROUND = 10;
const BATCH_ENTRIES = 128;
const PAGE_RECORDS = 100;

export async function measureLogPages(
  rounds: number,
  onStep: (step: string) => void,
): Promise<LogPageResult[]> {
  const fs = createNodeFileSystem();
  return withTemporaryDirectory('bench', async (root) => {
    const logs = LOG_MEGABYTES.map((megabytes) => ({
      megabytes,
      folder: join(root, String(megabytes)),
      first: [] as number[],
      refresh: [] as number[],
    }));
    for (const { megabytes, folder } of logs) {
      onStep(`writing a log of ${megabytes} MB …`);
      await writeLog(fs, folder, megabytes * 1e6);
    }
    for (let sample = 0; sample < rounds * SAMPLES_PER_ROUND; sample++) {
      for (const { folder, first, refresh } of logs) {
        const pager = new LogPager(fs, folder);
        first.push(await timePage(pager));
        refresh.push(await timePage(pager));
      }
    }
    return logs.map(({ megabytes, first, refresh }) => ({
      megabytes,
      firstMs: median(first),
      refreshMs: median(refresh),
    }));
  });
}

async function timePage(pager: LogPager): Promise<number> {
  const startedAt = performance.now();
  const { batches } = await pager.page({ anchor: { kind: 'newest' }, limit: PAGE_RECORDS, isLive: true });
  const count = batches.flatMap(({ records }) => records).length;
  if (count !== PAGE_RECORDS) throw new Error(`the page has ${count} records instead of ${PAGE_RECORDS}`);
  return performance.now() - startedAt;
}

async function writeLog(fs: FileSystem, folder: string, bytes: number): Promise<void> {
  const onFatal = (error: Error): never => {
    throw error;
  };
  const { store } = await openFileLog({ fs, folder, clock: PROCESS_CLOCK, onFatal });
  const command: Command = {
    type: 'set',
    key: byteStringFromText('key'),
    value: byteStringFromText('x'.repeat(1024)),
    kind: ValueKind.bytes,
  };
  const hardState = { currentTerm: 1, votedFor: 1, commitIndex: 0 };
  for (let written = 0, index = 0; written < bytes; ) {
    const entries = Array.from({ length: BATCH_ENTRIES }, () =>
      Object.assign(encodeProposal({ command, session: null }), { index: ++index, term: 1 }),
    );
    for (const entry of entries) written += entry.frameBytes;
    await new Promise<void>((resolve) => store.append({ hardState, entries }, resolve));
  }
  await store.close();
}
