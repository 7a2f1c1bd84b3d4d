// Writes the recording of a backend to a file, or to a page that plays it.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGzip } from 'node:zlib';
import type { ClusterView } from '../analysis/model/cluster-view.ts';
import { requestLines } from '../analysis/recording/request-lines.ts';
import type { Outline } from '../analysis/timeline/outline.ts';
import { excerptOf } from '../playback/trim-recording.ts';
import type { Bridge } from '../shared/contract.ts';
import { tapePage } from '../shared/tape-page.ts';
import { builtFiles } from './built-files.ts';
import { readRequests } from './request-report.ts';

/** Writes a page if the name ends in `.html`, and compresses the recording if it ends in `.gz`. */
export async function saveRecording(backend: Pick<Bridge, 'call'>, path: string): Promise<void> {
  const requests = await readRequests(backend);
  // This also records the reports that are waiting for their batch.
  const view = await backend.call('cluster:view', undefined);
  const outline = await backend.call('tape:outline', undefined);
  const texts = await excerptOf((at) => backend.call('tape:chunk', { at }), outline);
  texts.push(...requestLines(requests, outline, texts[0] ?? ''));
  const compress = (): Promise<Buffer> => buffer(Readable.from(texts).pipe(createGzip()));
  await mkdir(dirname(path), { recursive: true });
  if (/\.gz$/i.test(path)) return writeFile(path, await compress());
  if (!/\.html$/i.test(path)) return writeFile(path, texts);
  const page = await tapePage((name) => readFile(join(builtFiles().rendererDir, name), 'utf8'), {
    title: basename(path).replace(/\.html$/i, '.tape.jsonl'),
    href: `data:application/gzip;base64,${(await compress()).toString('base64')}`,
    opensAt: firstFaultAt(view, outline),
  });
  await writeFile(path, page);
}

/** Returns when the first fault of a result took effect. The fault itself is dated to its command, or to a node's last report. */
function firstFaultAt({ results = [] }: ClusterView, { from, marks }: Outline): number | undefined {
  const fault = results.flatMap(({ faults }) => faults).find(({ at }) => at >= from);
  if (fault === undefined) return undefined;
  const effect = marks.find(({ at, kind }) => at >= fault.at && (kind === 'fault' || kind === 'process'));
  return (effect ?? fault).at;
}
