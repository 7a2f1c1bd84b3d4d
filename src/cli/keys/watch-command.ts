// watch: prints every change of some keys, each in a line.
import type { Command } from 'commander';
import type { Watch, WatchEvent } from '../../../engine/client/watch.ts';
import { keyFields } from '../../../engine/protocol/json-lines/client-value.ts';
import { type ValuesOf, WATCH_OPTIONS } from '../../shared/console/options.ts';
import { type CommonFlags, integer, withClient, withClientOptions } from '../common/client-options.ts';
import { pc } from '../common/colours.ts';
import { EXIT_CODES_HELP } from '../common/exit-code.ts';
import { withOptions } from '../common/option-table.ts';
import { outputClosed, remark, toJson, writeOut } from '../common/terminal.ts';
import { shownInline, valueMembers } from '../common/values.ts';

type WatchFlags = CommonFlags & ValuesOf<typeof WATCH_OPTIONS> & { count?: number };

export function addWatch(program: Command): void {
  const command = program
    .command('watch')
    .description('print every change of some keys as it happens')
    .argument('[prefix]', 'of the keys; all of them when it is left out', '');
  withOptions(withClientOptions(command), WATCH_OPTIONS)
    .option('--count <n>', 'end after so many changes', integer(1))
    .addHelpText(
      'after',
      `
It goes on at another node when its own is lost, without loss or repetition. It ends with Ctrl-C, or with
COMPACTED when what it needs is forgotten (setting watchHistoryBytesMax of the nodes). --deadline is for finding a
node at the beginning.

Examples:
  quorumlab watch user:
  quorumlab watch config --key --json | jq .value
  quorumlab watch --from 1200 --count 10
${EXIT_CODES_HELP}`,
    )
    .action(watchKeys);
}

async function watchKeys(name: string, flags: WatchFlags): Promise<void> {
  const abort = new AbortController();
  process.once('SIGINT', () => abort.abort());
  // The reader has closed the pipe, as `| head` does.
  outputClosed.addEventListener('abort', () => abort.abort());
  await withClient(flags, async (client) => {
    // A watch looks for a node without a deadline. So the first question, whether there is one, is a ping.
    await client.ping();
    const which = flags.key ? { key: name } : { prefix: name };
    const watch = client.watch({ ...which, fromRevision: flags.from, signal: abort.signal });
    watch.started.then(
      (revision) => flags.json || remark(`from revision ${revision} on; Ctrl-C ends it`),
      () => {}, // the iteration below throws the same error
    );
    const stopTelling = tellOfSilence(watch);
    let left = flags.count ?? Number.POSITIVE_INFINITY;
    try {
      for await (const event of watch) {
        await writeOut(`${flags.json ? toJson(members(event)) : describe(event)}\n`);
        left--;
        if (left === 0) break;
      }
    } finally {
      stopTelling();
    }
  });
}

const SILENCE_MS = 2000;

/** Says when the watch has no node, which would otherwise look as if nothing changed. Returns the function that ends it. */
function tellOfSilence(watch: Watch): () => void {
  let lostAt: number | null = null;
  let isTold = false;
  const timer = setInterval(() => {
    if (watch.isConnected) {
      if (isTold) remark('a node answers again: nothing was missed');
      [lostAt, isTold] = [null, false];
      return;
    }
    lostAt ??= Date.now();
    if (isTold || Date.now() - lostAt < SILENCE_MS) return;
    remark('no node answers, or none that follows a leader; it goes on as soon as one does');
    isTold = true;
  }, 250);
  return () => clearInterval(timer);
}

function members(event: WatchEvent): Record<string, unknown> {
  const { type, key, value, revision, expiresAt, expired } = event;
  if (type === 'flush') return { event: type, revision };
  const name = keyFields(key);
  if (type === 'delete') return { event: type, ...name, revision, expired };
  return { event: type, ...name, ...valueMembers(value), revision, expires_at: expiresAt };
}

function describe({ type, key, value, revision, expiresAt, expired }: WatchEvent): string {
  const at = pc.dim(String(revision).padStart(8));
  if (type === 'flush') return `${at}  every key is gone`;
  const name = shownInline(key);
  if (type === 'delete') return `${at}  ${name} ${expired ? 'ended' : 'deleted'}`;
  const end = expiresAt === null ? '' : pc.dim(`  until ${new Date(expiresAt).toISOString()}`);
  return `${at}  ${name} = ${shownInline(value)}${end}`;
}
