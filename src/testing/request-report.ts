// Reads the requests of a backend, and prints them as the text attachment of a failure.
import { sleep } from '../../engine/client/timer.ts';
import {
  type ClientRequest,
  isInDoubt,
  type ReportGap,
  type RequestList,
} from '../analysis/model/client-request.ts';
import type { OutlineMark } from '../analysis/timeline/outline.ts';
import type { Bridge } from '../shared/contract.ts';
import { RequestMirror } from '../shared/requests/request-mirror.ts';
import {
  isNotable,
  outcomeText,
  type RequestRow,
  requestLabel,
  requestRows,
} from '../shared/requests/request-rows.ts';

/** A longer cell moves the rest of its own line only. */
const COLUMN_CHARS_MAX = 48;
const EXCERPT_LINES_MAX = 30;
const FATE_WAIT_MS_MAX = 1000;
const POLL_MS = 20;
const HEADER = ['', 'request', 'time', 'connection', 'node', 'command', 'entry', 'outcome'];

/**
 * Resolves to the list with every request that a node had answered before the call, or with a gap for a node that does not
 * respond. It waits up to `fateWaitMs` for the fate of the entries that have no reply.
 */
export async function readRequests(
  backend: Pick<Bridge, 'call'>,
  fateWaitMs = FATE_WAIT_MS_MAX,
): Promise<RequestList> {
  const { nodes } = await backend.call('cluster:view', undefined);
  const running = nodes.filter(({ process }) => process.state === 'running');
  // A node's messages arrive in order, so its earlier reports precede its answer to any call.
  const silences = await Promise.all(running.map(({ process }) => silenceOf(backend, process.nodeId)));
  const mirror = new RequestMirror(backend);
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const list = await mirror.read();
    if (waitedMs >= fateWaitMs || !list.requests.some(awaitsFate))
      return { ...list, gaps: [...list.gaps, ...silences.flat()] };
    await sleep(POLL_MS);
  }
}

/** Resolves to a gap if the node does not answer a call. A node that exits meanwhile has a gap already. */
async function silenceOf(backend: Pick<Bridge, 'call'>, node: number): Promise<ReportGap[]> {
  try {
    await backend.call('node:entries', { nodeId: node, from: 1, count: 1 });
    return [];
  } catch {
    const { nodes } = await backend.call('cluster:view', undefined);
    const state = nodes.find(({ process }) => process.nodeId === node)?.process.state;
    if (state === 'crashed' || state === 'stopped') return [];
    return [{ at: Date.now(), node, reason: `n${node} did not respond` }];
  }
}

/** Only a node's next status can show what became of such a request's entry. */
function awaitsFate(request: ClientRequest): boolean {
  return isInDoubt(request) && request.entry !== undefined && request.entry.fate === undefined;
}

/** Returns the lines of a table in which `!` marks a write that was committed without a reply, and a write that was sent again. */
export function requestTable(list: RequestList, marks: readonly OutlineMark[]): string[] {
  const startedAt = list.requests[0]?.at ?? 0;
  const lines = [HEADER, ...requestRows(list, marks).map((row) => cellsOf(row, startedAt))];
  const widths = HEADER.map(() => 0);
  for (const cells of lines)
    for (const [column, { length }] of cells.slice(0, -1).entries())
      widths[column] = Math.max(widths[column] ?? 0, Math.min(length, COLUMN_CHARS_MAX));
  const table = lines.map((cells) =>
    cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  '),
  );
  const dropped = list.dropped > 0 ? [`Requests that were dropped from this list: ${list.dropped}`] : [];
  return [...table, ...dropped].map((line) => line.trimEnd());
}

/** Returns the header, and the lines around the first marked one or else the last lines. */
export function tableExcerpt([header = '', ...lines]: readonly string[]): string {
  const marked = lines.findIndex((line) => line.startsWith('!'));
  const wanted = marked < 0 ? lines.length : marked - EXCERPT_LINES_MAX / 3;
  const first = Math.max(0, Math.min(wanted, lines.length - EXCERPT_LINES_MAX));
  const shown = lines.slice(first, first + EXCERPT_LINES_MAX);
  const omitted = lines.length > shown.length ? [`(${shown.length} of ${lines.length} lines)`] : [];
  return [header, ...shown, ...omitted].join('\n');
}

function cellsOf(row: RequestRow, startedAt: number): string[] {
  const time = `${((row.at - startedAt) / 1000).toFixed(3)} s`.padStart(9);
  if ('note' in row) return ['', '', time, `-- ${row.note}`];
  const label = requestLabel(row);
  return [
    isNotable(row) ? '!' : '',
    String(row.id),
    time,
    row.connection,
    `n${row.node}`,
    row.text,
    String(row.entry?.index ?? ''),
    `${outcomeText(row)}${label && ` (${label})`}`,
  ];
}
