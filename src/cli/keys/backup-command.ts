// backup and restore: every key of a cluster into one file, and back.

import { createReadStream, createWriteStream } from 'node:fs';
import { realpath, rename, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { type Command, InvalidArgumentError } from 'commander';
import {
  type BackupProgress,
  checkBackup,
  itemsOf,
  takeBackup,
  writeBackup,
} from '../../../engine/client/backup-file.ts';
import { type LoadPoint, type LoadProgress, loadItems } from '../../../engine/client/bulk-loader.ts';
import type { Client } from '../../../engine/client/client.ts';
import { ClientError, withoutWayOut } from '../../../engine/client/client-error.ts';
import { syncDirectory } from '../../../engine/node/disk/durable-rename.ts';
import { retryWhileBusy } from '../../../engine/node/disk/retry-busy.ts';
import { installHostCodecs } from '../../../engine/node/process/host-codecs.ts';
import { groupDigits } from '../../../engine/protocol/bytes/group-digits.ts';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { PERMANENT_LOSS } from '../../../engine/protocol/control/last-resort.ts';
import { counted } from '../../analysis/model/counted.ts';
import { readLineBatches } from '../../backend/read-lines.ts';
import { describeDuration } from '../../shared/console/durations.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { type CommonFlags, withClient, withClientOptions } from '../common/client-options.ts';
import { CliExitCode, EXIT_CODES_HELP, WRONG_REQUESTS } from '../common/exit-code.ts';
import { removeAtEnd } from '../common/remove-at-end.ts';
import { whenAskedToStop } from '../common/stop-signals.ts';
import { printFatal, printJson, printLine, remark, showProgress, writeOut } from '../common/terminal.ts';
import { shownInline } from '../common/values.ts';
import { leftOutText, progressText } from './load-text.ts';
import { PositionFile } from './position-file.ts';
import { rereadableInput } from './rereadable-input.ts';

export function addBackup(program: Command): void {
  withClientOptions(
    program
      .command('backup')
      .description('write a consistent backup of all keys while the cluster runs')
      .argument('[file]', 'the backup file to write (default: standard output)'),
  )
    .addHelpText(
      'after',
      `
The backup contains all keys at one revision, which its first line records. The
format is JSON Lines: one key per line, with its value, type and expiry time. The
file is created or replaced only when the backup is complete. If the node fails,
a backup to a file restarts, and a backup to standard output exits with code 3.

Examples:
  quorumlab backup monday.jsonl
  quorumlab backup | gzip > monday.jsonl.gz
  quorumlab backup | quorumlab restore -e 127.0.0.1:8001    # copy to another cluster
${EXIT_CODES_HELP}`,
    )
    .action(backUp);
}

async function backUp(name: string | undefined, flags: CommonFlags): Promise<void> {
  const file = name === '-' ? undefined : name;
  if (flags.json && file === undefined) {
    throw new UsageError(
      '--json requires a file name, because the result and the backup cannot share standard output',
    );
  }
  const done = await withClient(flags, async (client) => {
    const progress = showProgress();
    const show = ({ keys, keysTotal }: BackupProgress) =>
      progress.show(progressText('backed up', keys, keysTotal));
    try {
      return await (file === undefined
        ? toStandardOutput(takeBackup(client, show))
        : toFile(file, client, show));
    } catch (error) {
      if (!(error instanceof ClientError) || !(await lacksQuorum(client, flags.endpoints))) throw error;
      throw new ClientError(`${error.message}\nA backup requires a quorum. ${PERMANENT_LOSS}`, error);
    } finally {
      progress.end();
    }
  });
  if (done === null) return;
  const { keys, revision } = done;
  if (flags.json) printJson({ file, keys, revision });
  else remark(`backed up ${counted(keys, 'key')} at revision ${revision}`);
}

const STATUS_DEADLINE_MS = 1000;

/** Returns true if some node responds, and none that responds knows a leader. */
async function lacksQuorum(client: Client, endpoints: readonly string[]): Promise<boolean> {
  const replies = await Promise.all(
    endpoints.map((address) => client.status({ address, deadlineMs: STATUS_DEADLINE_MS }).catch(() => null)),
  );
  const statuses = replies.flatMap((reply) => (reply === null ? [] : [reply.status]));
  const isLed = statuses.some(({ role, leader }) => role === 'leader' || typeof leader === 'string');
  return statuses.length > 0 && !isLed;
}

type Backup = ReturnType<typeof takeBackup>;
type Done = { keys: number; revision: number };

/** Null when the reader has closed standard output. */
async function toStandardOutput(backup: Backup): Promise<Done | null> {
  for (let pausedMs = 0; ; ) {
    const step = await backup.next().catch((error: unknown) => explainPause(error, pausedMs));
    if (step.done === true) return step.value;
    const writtenFrom = performance.now();
    if (!(await writeOut(step.value))) return null;
    pausedMs = performance.now() - writtenFrom;
  }
}

/** A node can discard a backup that is idle for this long. */
const PAUSE_MS_MIN = 3000;

function explainPause(error: unknown, pausedMs: number): never {
  if (!(error instanceof ClientError) || error.code !== 'REFUSED' || pausedMs < PAUSE_MS_MIN) throw error;
  const message = `the node discarded the backup while the reader of the output paused for ${describeDuration(Math.round(pausedMs))}. Write the backup to a file first`;
  throw new ClientError(message, error);
}

/** Lets the next pages arrive while the file is written. */
const WRITE_BUFFER_BYTES = 4 * 1024 * 1024;

async function toFile(file: string, client: Client, show: (progress: BackupProgress) => void): Promise<Done> {
  try {
    const there = await stat(file).catch(() => null);
    if (there !== null && !there.isFile()) {
      // A pipe or a device cannot be replaced, and what was written cannot be taken back: so there is only one try.
      const write = (pieces: AsyncIterable<Uint8Array>) => pipeline(pieces, createWriteStream(file));
      return await writeBackup(client, write, { onProgress: show, beginningsMax: 1 });
    }
    // Of a link, the file that it points to is replaced.
    const target = there === null ? file : await realpath(file);
    const partial = `${target}.${process.pid}.partial`;
    removeAtEnd(partial);
    const write = (pieces: AsyncIterable<Uint8Array>) =>
      pipeline(
        pieces,
        createWriteStream(partial, { mode: 0o600, flush: true, highWaterMark: WRITE_BUFFER_BYTES }),
      );
    const done = await writeBackup(client, write, { onProgress: show });
    await retryWhileBusy(() => rename(partial, target));
    syncDirectory(dirname(target));
    return done;
  } catch (error) {
    if (error instanceof ClientError) throw error;
    throw new UsageError(`cannot write ${file}: ${(error as Error).message}`);
  }
}

export function addRestore(program: Command): void {
  withClientOptions(
    program
      .command('restore')
      .description('restore keys from a backup')
      .argument('[file]', 'the backup file to read (default: standard input)'),
  )
    .option(
      '--from <position>',
      'resume an interrupted restore of the same file to the same cluster',
      placeOf,
    )
    .addHelpText(
      'after',
      `
The file is validated before anything is written. Keys in the backup overwrite
existing keys, and other keys are not changed. Values, types and expiry times are
preserved. An entry whose expiry time has passed is skipped and counted. If etcd
rejects a key, such as one with a large value, the other keys are restored and
the exit code is 1. The file may be compressed with gzip.

Keys are written in batches, so a restore is not atomic. After an error or
Ctrl-C, the command prints its progress and the --from position to resume at.

Examples:
  quorumlab restore monday.jsonl
  quorumlab restore monday.jsonl.gz
${EXIT_CODES_HELP}`,
    )
    .action(async (name: string | undefined, flags: RestoreFlags) => {
      const file = name ?? '-';
      if (file === '-' && process.stdin.isTTY)
        throw new UsageError('no backup to restore: pass a file name, or pipe the backup to standard input');
      await restore(await rereadableInput(file), flags);
    });
}

const READ_BYTES = 256 * 1024;

interface RestoreFlags extends CommonFlags {
  from?: LoadPoint & { backup: number | null };
}

/** `12000@8123@412`: keys that are written, the revision before them, and that of the backup. */
function placeOf(text: string): LoadPoint & { backup: number | null } {
  const [, keys, began, backup] = /^(\d{1,15})@(\d{1,16})(?:@(\d{1,16}))?$/.exec(text) ?? [];
  if (keys === undefined)
    throw new InvalidArgumentError('Expected the position that the interrupted restore printed.');
  return { done: Number(keys), began: Number(began), backup: backup === undefined ? null : Number(backup) };
}

async function restore(file: string, flags: RestoreFlags): Promise<void> {
  installHostCodecs(null);
  const lines = () => readLineBatches(createReadStream(file, { highWaterMark: READ_BYTES }), 'backup');
  const checked = await checkBackup(lines(), new PositionFile()).catch((error: Error) => {
    throw new UsageError(`${error.message}. Nothing was restored`);
  });
  const { keys: keysTotal, revision, takenAt } = checked;
  const { backup = null, done: before = 0 } = flags.from ?? {};
  if ((backup !== null && backup !== revision) || before > keysTotal) {
    throw new UsageError('the --from position belongs to a different backup file. Nothing was restored');
  }
  const progress = showProgress();
  const stop = new AbortController();
  whenAskedToStop(() => stop.abort());
  let reached: LoadProgress | null = null;
  const done = await withClient(flags, (client) =>
    loadItems(client, itemsOf(lines()), {
      ...checked,
      from: flags.from,
      signal: stop.signal,
      onProgress(now) {
        reached = now;
        progress.show(progressText('restored', now.reached.done, keysTotal));
      },
    }),
  )
    .catch((error: unknown) => {
      if (!(error instanceof ClientError) || (reached === null && error.outcome !== 'unknown')) throw error;
      const why = withoutWayOut(error);
      if (reached === null)
        throw new ClientError(`${why}. Some keys may have been restored. Run the same command again`, error);
      const condition = WRONG_REQUESTS.has(error.code) ? 'Fix the cause, then resume' : 'Resume';
      const { leftOut } = reached;
      const without = leftOut === undefined ? '' : `. ${leftOutText('restored', leftOut)}`;
      const message = `${partWords(reached, keysTotal, ', and possibly more')}. The restore then failed: ${why}. ${condition} ${wayOn(reached, revision)}${without}`;
      throw new ClientError(message, { ...error, outcome: 'unknown' });
    })
    .finally(() => progress.end());
  const { keys, replaced, expired, reached: end } = done;
  const isWhole = end.done === keysTotal;
  if (!isWhole) process.exitCode = CliExitCode.interrupted;
  else if (done.leftOut !== undefined) process.exitCode = CliExitCode.negative;
  if (flags.json) {
    const place = isWhole ? {} : { from: placeWords(end, revision) };
    printJson({
      keys,
      replaced,
      expired,
      left_out: done.leftOut?.keys ?? 0,
      revision,
      taken_at: takenAt,
      ...place,
    });
    return;
  }
  if (done.leftOut !== undefined) printFatal(`error: ${leftOutText('restored', done.leftOut)}`);
  else if (isWhole) printLine(`OK ${keys}`);
  if (expired > 0) remark(`skipped ${counted(expired, 'expired key')}`);
  if (!isWhole) {
    remark(`${partWords(done, keysTotal)}. Resume ${wayOn(done, revision)}`);
    return;
  }
  remark(
    `restored ${counted(keys, 'key')} from the backup of revision ${revision}, taken at ${printable(takenAt)}`,
  );
  remark(replacedWords(done));
}

function placeWords({ done, began }: LoadPoint, backup: number): string {
  return `${done}@${began}@${backup}`;
}

function wayOn({ reached }: LoadProgress, backup: number): string {
  return `with the same file and --from ${placeWords(reached, backup)}`;
}

function partWords(progress: LoadProgress, keysTotal: number, doubt = ''): string {
  const of = `${counted(progress.reached.done, 'key')} of ${groupDigits(keysTotal)}`;
  return `restored ${of}${doubt}; ${replacedWords(progress)}`;
}

function replacedWords({ replaced, replacedFirst }: LoadProgress): string {
  if (replaced === 0) return 'no existing keys replaced';
  const names = replacedFirst.map(shownInline).join(', ');
  return `${counted(replaced, 'key')} replaced: ${names}${replaced > replacedFirst.length ? ', …' : ''}`;
}
