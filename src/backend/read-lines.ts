// The text reader of src/shared/text for Node.js streams.
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { lineBatchesOf, linesOf, type TextFormat } from '../shared/text/formats.ts';
import { type Chunks, joinLines, type LineBatches } from '../shared/text/read-text.ts';

function gunzip(chunks: Chunks): Chunks {
  return pipeline(Readable.from(chunks), createGunzip({ chunkSize: 256 * 1024 }), () => {});
}

export function readLines(source: Chunks, format: TextFormat): AsyncGenerator<string, void, undefined> {
  return linesOf(source, format, gunzip);
}

export function readLineBatches(source: Chunks, format: TextFormat): LineBatches {
  return lineBatchesOf(source, format, gunzip);
}

export function readText(source: Chunks, format: TextFormat): Promise<string> {
  return joinLines(readLines(source, format));
}
