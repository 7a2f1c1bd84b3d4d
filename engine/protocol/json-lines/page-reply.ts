// The replies to `scan` and `backup`. Their items are either an array in the reply, or lines that follow it.
import { type ByteString, byteStringFromText } from '../bytes/byte-string.ts';
import { crc32 } from '../bytes/crc32.ts';
import type { RequestId, ScanRequest } from './line.ts';
import type { PageEncoder } from './page-encoder.ts';
import { opening } from './reply.ts';
import { encodeCursor } from './scan-cursor.ts';

/** Builds a page of a scan. `next` is the last key of the page if another page follows. */
export function scanReply(
  { id, preview }: Pick<ScanRequest, 'id' | 'preview'>,
  items: PageEncoder,
  next: ByteString | null,
  index: number,
): Uint8Array {
  const fields = `"cursor":${JSON.stringify(next === null ? null : encodeCursor(next))},"index":${index}`;
  if (preview === undefined) return pageReply(id, items, fields);
  const digest = `${items.length.toString(36)}-${crc32(items.bytes).toString(36)}`;
  if (digest === preview.knownDigest) items.clear();
  return pageReply(id, items, `"digest":"${digest}",${fields}`);
}

/**
 * Builds a page of a backup. `revision` and the approximate `count` describe the whole backup. `cursor` is null on the
 * last page.
 */
export function backupReply(
  id: RequestId,
  items: PageEncoder,
  { cursor, revision, count }: { cursor: string | null; revision: number; count: number },
): Uint8Array {
  return pageReply(id, items, `"cursor":${JSON.stringify(cursor)},"revision":${revision},"count":${count}`);
}

function pageReply(id: RequestId, items: PageEncoder, fields: string): Uint8Array {
  const head = byteStringFromText(`${opening(id)}"status":"ok"`);
  return items.form === 'lines'
    ? items.enclose(`${head},"lines":${items.count},"lines_bytes":${items.length},${fields}}\n`, '')
    : items.enclose(`${head},"items":[`, `],${fields}}\n`);
}
