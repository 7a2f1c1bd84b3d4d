/** Up to about this size, copying a chunk costs less than writing it as one more piece. */
const SMALL_BYTES_MAX = 4096;

/** The same bytes in fewer chunks: neighbouring small ones are copied into one new buffer, large ones are not copied. */
export function gatherChunks(chunks: readonly Uint8Array[]): Uint8Array[] {
  const gathered: Uint8Array[] = [];
  let runStart = 0;
  let runBytes = 0;
  for (let at = 0; at <= chunks.length; at++) {
    const chunk = chunks[at];
    if (chunk !== undefined && chunk.length <= SMALL_BYTES_MAX) {
      runBytes += chunk.length;
      continue;
    }
    // A single one too: V8 keeps a short array on its heap, and to move it out for the socket costs more than this copy.
    if (at > runStart) gathered.push(joinChunks(chunks, { start: runStart, end: at, bytes: runBytes }));
    if (chunk !== undefined) gathered.push(chunk);
    runStart = at + 1;
    runBytes = 0;
  }
  return gathered;
}

function joinChunks(
  chunks: readonly Uint8Array[],
  run: { start: number; end: number; bytes: number },
): Uint8Array {
  const joined = Buffer.allocUnsafe(run.bytes);
  let offset = 0;
  for (let at = run.start; at < run.end; at++) {
    const chunk = chunks[at] as Uint8Array;
    joined.set(chunk, offset);
    offset += chunk.length;
  }
  return joined;
}
