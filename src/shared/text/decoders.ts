// Streaming decoders that, unlike TextDecoder, return the valid text before an error, so that its line can be reported.

export interface Decoder {
  readonly name: string;
  /** If `isValid` is false, `text` ends in the line that holds the first invalid byte. */
  decode(chunk: Uint8Array): { text: string; isValid: boolean };
  /** Returns whether the bytes so far end in the middle of a character. */
  isIncomplete(): boolean;
}

/** Recognizes UTF-16 by its byte order mark, or by two leading ASCII characters. */
export function decoderFor([a, b, c, d]: Uint8Array): Decoder {
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0 && c !== 0 && d === 0)) return decoderOf('utf-16le');
  if ((a === 0xfe && b === 0xff) || (a === 0 && b !== 0 && c === 0 && d !== 0)) return decoderOf('utf-16be');
  return decoderOf('utf-8');
}

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

function decoderOf(encoding: Encoding): Decoder {
  const options = { fatal: true, ignoreBOM: true };
  const decoder = new TextDecoder(encoding, options);
  /** The first bytes of a character that continues in the next chunk. */
  let pending: Uint8Array = new Uint8Array(0);
  return {
    name: encoding === 'utf-8' ? 'UTF-8' : 'UTF-16',
    isIncomplete: () => pending.length > 0,
    decode(chunk) {
      let bytes = chunk;
      if (pending.length > 0) {
        bytes = new Uint8Array(pending.length + chunk.length);
        bytes.set(pending);
        bytes.set(chunk, pending.length);
      }
      const end = completeLength(bytes, encoding);
      pending = new Uint8Array(bytes.subarray(end));
      try {
        return { text: decoder.decode(bytes.subarray(0, end)), isValid: true };
      } catch {
        return { text: validPrefix(bytes, () => new TextDecoder(encoding, options)), isValid: false };
      }
    },
  };
}

/** Returns the length of `bytes` without a trailing partial character. */
function completeLength(bytes: Uint8Array, encoding: Encoding): number {
  const { length } = bytes;
  if (encoding !== 'utf-8') {
    const even = length - (length % 2);
    const highByte = bytes[even - (encoding === 'utf-16le' ? 1 : 2)] ?? 0;
    return highByte >= 0xd8 && highByte <= 0xdb ? even - 2 : even;
  }
  for (let back = 1; back <= 3; back++) {
    const byte = bytes[length - back] ?? 0;
    if (byte < 0x80) break;
    if (byte >= 0xc0) return back < (byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2) ? length - back : length;
  }
  return length;
}

/** Finds the longest valid prefix by bisection. */
function validPrefix(bytes: Uint8Array, newDecoder: () => InstanceType<typeof TextDecoder>): string {
  let [valid, invalid, text] = [0, bytes.length + 1, ''];
  while (invalid - valid > 1) {
    const middle = (valid + invalid) >>> 1;
    try {
      text = newDecoder().decode(bytes.subarray(0, middle), { stream: true });
      valid = middle;
    } catch {
      invalid = middle;
    }
  }
  return text;
}
