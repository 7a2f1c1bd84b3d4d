// watch: prints every change of some keys, each in a line.
import type { Command } from 'commander';
import type { Watch, WatchEvent } from '../../../engine/client/watch.ts';
import { keyFields } from '../../../engine/protocol/json-lines/client-value.ts';
import { type ValuesOf, WATCH_OPTIONS } from '../../shared/console/options.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { type CommonFlags, integer, withClient, withClientOptions } from '../common/client-options.ts';
import { pc } from '../common/colours.ts';
import { EXIT_CODES_HELP } from '../common/exit-code.ts';
import { withOptions } from '../common/option-table.ts';
import { outputClosed, remark, toJson, writeOut } from '../common/terminal.ts';
import { shownInline, valueMembers } from '../common/values.ts';

type WatchFlags = Omit<CommonFlags, 'key'> & ValuesOf<typeof WATCH_OPTIONS> & { count?: number };

export function addWatch(program: Command): void {
  const command = program
    .command('watch')
    .description('print changes to keys as they are committed')
    .argument('[prefix]', 'watch only keys with this prefix; an empty prefix matches all keys', '');
  withClientOptions(withOptions(command, WATCH_OPTIONS))
    .option('--count <n>', 'exit after this number of changes', integer(1))
    .addHelpText(
      'after',
      `
If its node fails, the watch resumes on another node without missing or repeating
a change. It fails with COMPACTED if the revision it needs has left the watch
history (node setting watchHistoryBytesMax).

The watch runs until Ctrl-C. --deadline applies only to the initial connection.

Examples:
  quorumlab watch user:
  quorumlab watch config --key --json | jq .value
  quorumlab watch --from 1200 --count 10
${EXIT_CODES_HELP}`,
    )
    .allowExcessArguments()
    .action(watchKeys);
}

async function watchKeys(name: string, flags: WatchFlags, { args }: Command): Promise<void> {
  if (args.length > 1) {
    const hint = flags.key
      ? '. In watch, --key selects an exact key; pass a private key with --key-file'
      : '';
    throw new UsageError(`too many arguments for 'watch'. Expected 1 argument but got ${args.length}${hint}`);
  }
  const abort = new AbortController();
  process.once('SIGINT', () => abort.abort());
  // The reader has closed the pipe, as `| head` does.
  outputClosed.addEventListener('abort', () => abort.abort());
  await withClient({ ...flags, key: undefined, keyFlag: '--key-file' }, async (client) => {
    // A watch looks for a node without a deadline. So the first question, whether there is one, is a ping.
    await client.ping();
    const which = flags.key ? { key: name } : { prefix: name };
    const watch = client.watch({ ...which, fromRevision: flags.from, signal: abort.signal });
    watch.started.then(
      (revision) => flags.json || remark(`watching from revision ${revision}; press Ctrl-C to stop`),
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
      if (isTold) remark('reconnected; no changes were missed');
      [lostAt, isTold] = [null, false];
      return;
    }
    lostAt ??= Date.now();
    if (isTold || Date.now() - lostAt < SILENCE_MS) return;
    remark('disconnected: no reachable node has a leader; retrying');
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
  if (type === 'flush') return `${at}  all keys deleted`;
  const name = shownInline(key);
  if (type === 'delete') return `${at}  ${name} ${expired ? 'expired' : 'deleted'}`;
  const end = expiresAt === null ? '' : pc.dim(`  expires ${new Date(expiresAt).toISOString()}`);
  return `${at}  ${name} = ${shownInline(value)}${end}`;
}
