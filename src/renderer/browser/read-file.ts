// The text reader of src/shared/text for files that the user opens in the window.
import { linesOf, type TextFormat } from '../../shared/text/formats.ts';
import { type Chunks, joinLines } from '../../shared/text/read-text.ts';

async function* chunksOf(stream: ReadableStream<Uint8Array>): Chunks {
  const reader = stream.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
  } finally {
    await reader.cancel().catch(() => undefined);
  }
}

function gunzip(chunks: Chunks): Chunks {
  const source = chunks[Symbol.asyncIterator]();
  const compressed = new ReadableStream<BufferSource>({
    async pull(controller) {
      const { value, done } = await source.next();
      if (done) controller.close();
      else controller.enqueue(new Uint8Array(value));
    },
  });
  return chunksOf(compressed.pipeThrough(new DecompressionStream('gzip')));
}

/** Small slices keep the window responsive, and bound what one step of decompression produces. */
const SLICE_BYTES = 256 * 1024;

async function* slicesOf(file: Blob, onProgress?: (share: number) => void): Chunks {
  for (let offset = 0; offset < file.size; offset += SLICE_BYTES) {
    yield new Uint8Array(await file.slice(offset, offset + SLICE_BYTES).arrayBuffer());
    onProgress?.(Math.min(1, (offset + SLICE_BYTES) / file.size));
  }
}

/** `onProgress` receives the share of the file that has been read, from 0 to 1. */
export function readFileLines(
  file: Blob,
  format: TextFormat,
  onProgress?: (share: number) => void,
): AsyncGenerator<string, void, undefined> {
  return linesOf(slicesOf(file, onProgress), format, gunzip);
}

export function readFileText(file: Blob, format: TextFormat): Promise<string> {
  return joinLines(readFileLines(file, format));
}
