// Writes and serves pages that play a tape.
import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGzip } from 'node:zlib';
import { isGzip } from '../../../engine/protocol/bytes/gzip.ts';
import { PAGE_TAPE_BYTES_MAX, tapeLinkStart, tapePage } from '../../shared/tape-page.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { stopSignals, whenNpmEnds } from '../common/stop-signals.ts';
import { printLine, remark } from '../common/terminal.ts';
import { findTape, type TapeName } from './find-tape.ts';
import { requireOwnOutput, writeOutput } from './write-output.ts';

const LOOPBACK = '127.0.0.1';

/** Throws a UsageError for what is no tape, and where the page cannot be written. */
export async function writePage({
  output: wanted,
  ...options
}: TapeName & { output?: string | undefined }): Promise<void> {
  const path = await findTape(options);
  const output = wanted ?? `${options.file.replace(/(\.tape)?\.\w+(\.gz)?$/, '')}.html`;
  if (wanted === undefined) await requireOwnOutput(output, tapeLinkStart(basename(options.file, '.gz')));
  await writePacked(readPacked(path, await isPacked(path)), { path, output, ...options });
}

/** The same for a tape that is not in a file. `file`: its name, and what must not be written over. */
export async function writeTextPage(
  rows: Iterable<string>,
  options: TapeName & { output: string },
): Promise<void> {
  await writePacked(
    pipeline(Readable.from(rows), createGzip(), () => {}),
    { path: options.file, ...options },
  );
}

async function writePacked(
  tape: NodeJS.ReadableStream,
  { path, output, ...options }: TapeName & { path: string; output: string },
): Promise<void> {
  const packed = await buffer(tape);
  if (packed.length > PAGE_TAPE_BYTES_MAX) {
    throw new UsageError(
      `${options.file} is too large for an HTML page. Play it with "quorumlab recording open" instead.`,
    );
  }
  const page = await makePage(options, `data:application/gzip;base64,${packed.toString('base64')}`);
  await writeOutput(path, output, page);
  remark(`${output}, ${Math.ceil(page.length / 1024)} KiB`);
}

/** Resolves when it is stopped by a signal. */
export async function servePage({ port, ...options }: TapeName & { port: number }): Promise<void> {
  const path = await findTape(options);
  const isPackedAlready = await isPacked(path);
  const page = await makePage(options, 'tape');
  // Other websites can send requests to this server, but cannot guess this path.
  const place = `/${randomBytes(16).toString('base64url')}/`;
  const answer: RequestListener = ({ url }, response) => {
    if (url === place) response.setHeader('Content-Type', 'text/html; charset=utf-8').end(page);
    // An error, as when the browser hangs up or the file is gone, must end only this answer.
    else if (url === `${place}tape`) pipeline(readPacked(path, isPackedAlready), response, () => {});
    else response.writeHead(404).end();
  };
  const server = createServer(answer);
  await new Promise<void>((resolve, reject) => {
    server.once('error', () =>
      reject(new UsageError(`port ${port} is unavailable. Choose another port with --port.`)),
    );
    server.listen(port, LOOPBACK, resolve);
  });
  printLine(`http://${LOOPBACK}:${(server.address() as AddressInfo).port}${place}`);
  remark('Press Ctrl-C to stop');
  await new Promise<void>((resolve) => {
    for (const signal of stopSignals()) process.once(signal, () => resolve());
    whenNpmEnds(resolve);
  });
  server.close();
  server.closeAllConnections();
}

/** By what it holds, whatever its name says. */
async function isPacked(path: string): Promise<boolean> {
  return isGzip(await buffer(createReadStream(path, { end: 1 })));
}

function readPacked(path: string, isPackedAlready: boolean): NodeJS.ReadableStream {
  const stream = createReadStream(path);
  return isPackedAlready ? stream : pipeline(stream, createGzip(), () => {});
}

/** `href`: the address of the compressed tape. */
function makePage({ file, rendererDir }: TapeName, href: string): Promise<string> {
  // The window unpacks the tape before it looks at the name.
  return tapePage((name) => readFile(join(rendererDir, name), 'utf8'), {
    title: basename(file, '.gz'),
    href,
  });
}
