// Writes the recording of a backend to a file, or to a page that plays it.
import { mkdir, readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGzip } from 'node:zlib';
import type { ClusterView } from '../analysis/model/cluster-view.ts';
import { requestLines } from '../analysis/recording/request-lines.ts';
import type { Outline } from '../analysis/timeline/outline.ts';
import { writePrivateFile } from '../cluster/local/private-file.ts';
import { excerptOf } from '../playback/trim-recording.ts';
import type { Bridge } from '../shared/contract.ts';
import { tapePage } from '../shared/tape-page.ts';
import { builtFiles } from './built-files.ts';
import { readRequests } from './request-report.ts';
import type { RecordingOptions } from './test-cluster.ts';

/** Writes a file that only its owner can read. */
export async function saveRecording(
  backend: Pick<Bridge, 'call'>,
  path: string,
  options: RecordingOptions,
): Promise<void> {
  const content = await recordingContent(backend, basename(path), options);
  await mkdir(dirname(path), { recursive: true });
  await writePrivateFile(path, content);
}

/** Returns a page if the file's name ends in `.html`, and compresses the recording if it ends in `.gz`. */
export async function recordingContent(
  backend: Pick<Bridge, 'call'>,
  fileName: string,
  { withRequests }: RecordingOptions,
): Promise<string | Buffer | string[]> {
  const requests = withRequests === true ? await readRequests(backend) : null;
  // This also records the reports that are waiting for their batch.
  const view = await backend.call('cluster:view', undefined);
  const outline = await backend.call('tape:outline', undefined);
  const texts = await excerptOf((at) => backend.call('tape:chunk', { at }), outline, {
    withClientNames: requests !== null,
  });
  if (requests !== null) texts.push(...requestLines(requests, outline, texts[0] ?? ''));
  const compress = (): Promise<Buffer> => buffer(Readable.from(texts).pipe(createGzip()));
  if (/\.gz$/i.test(fileName)) return compress();
  if (!/\.html$/i.test(fileName)) return texts;
  return tapePage((name) => readFile(join(builtFiles().rendererDir, name), 'utf8'), {
    title: fileName.replace(/\.html$/i, '.tape.jsonl'),
    href: `data:application/gzip;base64,${(await compress()).toString('base64')}`,
    opensAt: firstFaultAt(view, outline),
  });
}

/** Returns when the first fault of a result took effect. The fault itself is dated to its command, or to a node's last report. */
function firstFaultAt({ results = [] }: ClusterView, { from, marks }: Outline): number | undefined {
  const fault = results.flatMap(({ faults }) => faults).find(({ at }) => at >= from);
  if (fault === undefined) return undefined;
  const effect = marks.find(({ at, kind }) => at >= fault.at && (kind === 'fault' || kind === 'process'));
  return (effect ?? fault).at;
}
