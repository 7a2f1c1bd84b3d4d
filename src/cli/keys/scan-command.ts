// scan: lists keys in order.
import { setImmediate } from 'node:timers/promises';
import type { Command } from 'commander';
import { ClientError } from '../../../engine/client/client-error.ts';
import type { ScanOptions } from '../../../engine/client/options.ts';
import type { LinesPage } from '../../../engine/client/reply-reader.ts';
import type { ReplyItem } from '../../../engine/protocol/json-lines/client.ts';
import { SCAN_LIMIT_DEFAULT, SCAN_OPTIONS, type ValuesOf } from '../../shared/console/options.ts';
import { type ReadFlags, withClient, withReadOptions } from '../common/client-options.ts';
import { EXIT_CODES_HELP } from '../common/exit-code.ts';
import { withOptions } from '../common/option-table.ts';
import { remark, toJson, writeOut } from '../common/terminal.ts';
import { itemMembers } from '../common/values.ts';
import { showLines } from './scan-lines.ts';

type ScanFlags = ReadFlags &
  ValuesOf<typeof SCAN_OPTIONS> & { all?: true; cursor?: string; keys?: true; lines?: true };

const PAGE_ITEMS = 1000;
/** Each page needs a quorum's confirmation, so later pages are sized in bytes, within the default `scanItemsMax`. */
const PAGE_BYTES = 1024 * 1024;
const PAGE_ITEMS_MAX = 10_000;
/** Printing a page takes longer than this only if the output is paused. */
const PAUSE_MS_MIN = 100;

export function addScan(program: Command): void {
  const command = program
    .command('scan')
    .description('list keys and values in key order')
    .argument('[prefix]', 'list only keys with this prefix');
  withOptions(withReadOptions(command), SCAN_OPTIONS, { limit: 'n' })
    .option('--all', 'list all matching keys, ignoring --limit')
    .option('--cursor <cursor>', 'resume from the cursor that an earlier scan printed')
    .option('--keys', 'print keys only')
    .option('--lines', 'print JSON lines for bulk-set; lists all keys unless --limit is given')
    .addHelpText(
      'after',
      `
Keys are read in pages. Each page is consistent, but keys written between two
pages may or may not appear. For a consistent copy of all keys, use
"quorumlab backup".

Examples:
  quorumlab scan    # the first 100 keys
  quorumlab scan user: --keys
  quorumlab scan --match 'user:*:name'
  quorumlab scan --start a --end b --all
  quorumlab scan user: --lines | quorumlab bulk-set -e 127.0.0.1:8001
${EXIT_CODES_HELP}`,
    )
    .action(async (prefix: string | undefined, flags: ScanFlags) => {
      await withClient(flags, async (client) => {
        if (!flags.json)
          return printLines(
            readPages((options) => client.scanLines(options), prefix, flags),
            flags,
          );
        const readItems = async (options: ScanOptions): Promise<ItemsPage> => {
          const { items, cursor } = await client.scanPage(options);
          return { items, cursor, keys: items.length };
        };
        return printDocument(readPages(readItems, prefix, flags));
      });
    });
}

type AnyPage = Omit<LinesPage, 'lines'> & Partial<LinesPage>;
type ItemsPage = AnyPage & { items: readonly ReplyItem[] };
type Scan<Page> = (options: ScanOptions) => Promise<Page>;

/** Requests each page before the preceding one is printed, so that the node and this process work concurrently. */
async function* readPages<Page extends AnyPage>(
  scan: Scan<Page>,
  prefix: string | undefined,
  flags: ScanFlags,
): AsyncGenerator<Page> {
  // The lines are a copy for bulk-set, which must not be cut short by a default.
  const limitDefault = flags.lines ? Number.POSITIVE_INFINITY : SCAN_LIMIT_DEFAULT;
  let left = flags.all ? Number.POSITIVE_INFINITY : (flags.limit ?? limitDefault);
  const read = (cursor: string | undefined, items: number): Promise<Page> =>
    readPage(scan, pageOptions(prefix, flags, { cursor, limit: Math.min(items, left) }));
  let page = await read(flags.cursor, PAGE_ITEMS);
  for (left -= page.keys; page.cursor !== null && left > 0; left -= page.keys) {
    const { cursor } = page;
    const items = itemsAfter(page);
    const next = read(cursor, items);
    // A failure is thrown when the page is awaited.
    next.catch(() => {});
    // The client sends the request at the end of this event-loop iteration.
    await setImmediate();
    const printedFrom = performance.now();
    yield page;
    // A paused terminal blocks the event loop, so the request can time out although the node has replied.
    const wasPaused = performance.now() - printedFrom > PAUSE_MS_MIN;
    page = await (wasPaused ? next.catch(() => read(cursor, items)) : next);
  }
  yield page;
}

/** Returns the number of items to request for the next page. */
function itemsAfter({ keys, lines }: AnyPage): number {
  if (lines === undefined || keys === 0) return PAGE_ITEMS;
  return Math.min(PAGE_ITEMS_MAX, Math.ceil((keys * PAGE_BYTES) / lines.length));
}

async function printLines(pages: AsyncIterable<LinesPage>, flags: ScanFlags): Promise<void> {
  let cursor: string | null = null;
  for await (const page of pages) {
    if (!(await writeOut(flags.lines ? page.lines : showLines(page.lines, flags.keys === true)))) return;
    cursor = page.cursor;
  }
  if (cursor !== null) remark(`more keys remain: use --all, or continue with --cursor ${cursor}`);
}

/** Prints one line of JSON, page by page. If a page fails, the line stays invalid and the error gets a line of its own. */
async function printDocument(pages: AsyncIterable<ItemsPage>): Promise<void> {
  const opening = '{"items":[';
  let cursor: string | null = null;
  let hasItems = false;
  try {
    for await (const page of pages) {
      const elements = toJson(page.items.map(itemMembers)).slice(1, -1);
      if (page.keys > 0 && !(await writeOut(`${hasItems ? ',' : opening}${elements}`))) return;
      hasItems ||= page.keys > 0;
      cursor = page.cursor;
    }
  } catch (error) {
    if (hasItems) await writeOut('\n');
    throw error;
  }
  await writeOut(`${hasItems ? '' : opening}],"cursor":${JSON.stringify(cursor)}}\n`);
}

/** Requests a smaller page from a node with a lower `scanItemsMax`, and finally lets the node choose the size. */
async function readPage<Page>(scan: Scan<Page>, options: ScanOptions): Promise<Page> {
  try {
    return await scan(options);
  } catch (error) {
    if (!(error instanceof ClientError) || error.code !== 'TOO_LARGE') throw error;
    if ((options.limit ?? 0) > PAGE_ITEMS) return readPage(scan, { ...options, limit: PAGE_ITEMS });
    return scan({ ...options, limit: undefined });
  }
}

function pageOptions(
  prefix: string | undefined,
  flags: ScanFlags,
  { cursor, limit }: { cursor: string | undefined; limit: number },
): ScanOptions {
  const { match, start, end, stale } = flags;
  const consistency = stale ? 'stale' : 'linearizable';
  return { prefix, match, start, end, cursor, limit, consistency };
}
