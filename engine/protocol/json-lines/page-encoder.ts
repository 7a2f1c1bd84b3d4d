// Encodes the items of a page of a scan or backup, from their stored bytes into one buffer.
import { bytesFromByteString, readByteString, truncateBytes, writeByteString } from '../bytes/byte-string.ts';
import {
  copiedLength,
  copyText,
  ESCAPE_BYTES_MAX,
  IN_STRING,
  type TextTarget,
  textTarget,
  VERBATIM,
} from '../bytes/json-bytes.ts';
import { type KeyValue, ValueKind } from '../operations/command.ts';
import type { PageForm } from './line.ts';

/** An item whose key and value are ranges of `bytes`. */
export interface StoredItem {
  bytes: Uint8Array;
  kind: number;
  revision: number;
  /** 0 if the key has no TTL. */
  expiresAt: number;
  keyStart: number;
  keyEnd: number;
  valueStart: number;
  valueEnd: number;
}

export interface PageOptions {
  form: PageForm;
  /** The milliseconds that turn the cluster's time into wall-clock time; see server/requests/cluster-time.ts. */
  datesAhead?: number;
  /** Longer values are truncated. */
  valueBytesMax?: number | undefined;
  bytesExpected?: number;
}

/** The buffer starts with room for the reply's first fields, which are known only after the items. */
const HEAD_BYTES = 256;
/** The most that an item takes besides its key and value, together with the reply's last fields. */
const FIELDS_BYTES_MAX = 512;
/** Longer text is measured first, instead of reserving room for an escape of every byte. */
const UNMEASURED_BYTES_MAX = 16 * 1024;
/** In a line, text of this length becomes base64 if that is shorter, so that it fits into a file's line and a request. */
const LONG_TEXT_BYTES = 1024 * 1024;

export class PageEncoder {
  readonly form: PageForm;
  /** The number of items. */
  count = 0;
  readonly #datesAhead: number;
  readonly #valueBytesMax: number;
  #target: TextTarget;
  #end = HEAD_BYTES;

  constructor({ form, datesAhead = 0, valueBytesMax = Infinity, bytesExpected = 0 }: PageOptions) {
    this.form = form;
    this.#datesAhead = datesAhead;
    this.#valueBytesMax = valueBytesMax;
    this.#target = textTarget(HEAD_BYTES + FIELDS_BYTES_MAX + bytesExpected);
  }

  /** The length of the encoded items. */
  get length(): number {
    return this.#end - HEAD_BYTES;
  }

  /** The items: elements of a JSON array, or lines of a backup file. */
  get bytes(): Uint8Array {
    return this.#target.bytes.subarray(HEAD_BYTES, this.#end);
  }

  add(item: Readonly<StoredItem>): void {
    const { bytes, keyStart, keyEnd, expiresAt } = item;
    const isLine = this.form === 'lines';
    this.#reserve(0);
    this.#writeAscii(this.count++ === 0 || isLine ? '{"key":' : ',{"key":');
    if (!this.#writeText(bytes, keyStart, keyEnd, IN_STRING, Infinity)) {
      this.#writeBase64(bytes, keyStart, keyEnd);
      this.#writeAscii(',"key_encoding":"base64"');
    }
    this.#writeValue(item);
    if (!isLine) this.#writeAscii(`,"revision":${item.revision}`);
    if (expiresAt !== 0) this.#writeAscii(`,"expires_at":${expiresAt + this.#datesAhead}`);
    this.#writeAscii(isLine ? '}\n' : '}');
  }

  /** Adds an item that is not stored as bytes. */
  addStrings({
    key,
    value,
    kind,
    revision,
    expiresAt = 0,
  }: KeyValue & { revision: number; expiresAt?: number }): void {
    const bytes = bytesFromByteString(key + value);
    const [keyEnd, valueStart] = [key.length, key.length];
    this.add({ bytes, kind, revision, expiresAt, keyStart: 0, keyEnd, valueStart, valueEnd: bytes.length });
  }

  /** Removes the items. */
  clear(): void {
    this.count = 0;
    this.#end = HEAD_BYTES;
  }

  /** Returns the items between two byte strings. The encoder must not be used afterwards. */
  enclose(head: string, tail: string): Uint8Array {
    const length = head.length + this.length + tail.length;
    const fits = head.length <= HEAD_BYTES && this.#end + tail.length <= this.#target.bytes.length;
    // A connection counts only the length of a reply, so a reply must not retain much more memory.
    const isInPlace = fits && this.#target.bytes.length <= 2 * length;
    const start = HEAD_BYTES - head.length;
    const reply = isInPlace ? this.#target.bytes.subarray(start, start + length) : new Uint8Array(length);
    if (!isInPlace) reply.set(this.bytes, head.length);
    writeByteString(reply, 0, head);
    writeByteString(reply, length - tail.length, tail);
    return reply;
  }

  #writeValue({ bytes, kind, valueStart: start, valueEnd }: Readonly<StoredItem>): void {
    const bytesMax = this.#valueBytesMax;
    const isTruncated = valueEnd - start > bytesMax;
    const end = isTruncated
      ? start + truncateBytes(readByteString(bytes, start, start + bytesMax + 1), bytesMax).length
      : valueEnd;
    // A prefix of a JSON value is not that value, so it is sent as text.
    const lengths = kind === ValueKind.json && !isTruncated ? VERBATIM : IN_STRING;
    const mayShorten = this.form === 'lines' && end - start >= LONG_TEXT_BYTES;
    this.#writeAscii(',"value":');
    if (!this.#writeText(bytes, start, end, lengths, mayShorten ? ((end - start) * 4) / 3 : Infinity)) {
      this.#writeBase64(bytes, start, end);
      this.#writeAscii(',"encoding":"base64"');
    }
    if (isTruncated) this.#writeAscii(`,"value_bytes":${valueEnd - start}`);
  }

  /** Returns false, and writes nothing, if the bytes are not UTF-8 or if long text would exceed `lengthMax`. */
  #writeText(bytes: Uint8Array, start: number, end: number, lengths: Uint8Array, lengthMax: number): boolean {
    const isLong = end - start > UNMEASURED_BYTES_MAX;
    const length = isLong ? copiedLength(bytes, start, end, lengths) : (end - start) * ESCAPE_BYTES_MAX;
    if (length > lengthMax) return false;
    this.#reserve(length);
    const quote = lengths === IN_STRING ? '"' : '';
    const after = copyText(bytes, start, end, lengths, this.#target, this.#end + quote.length);
    if (after < 0) return false;
    this.#writeAscii(quote);
    this.#end = after;
    this.#writeAscii(quote);
    return true;
  }

  #writeBase64(bytes: Uint8Array, start: number, end: number): void {
    const base64 = btoa(readByteString(bytes, start, end));
    this.#reserve(base64.length);
    this.#writeAscii('"');
    this.#end = writeByteString(this.#target.bytes, this.#end, base64);
    this.#writeAscii('"');
  }

  /** Writes a short text, for which `#reserve` has left room. */
  #writeAscii(text: string): void {
    const buffer = this.#target.bytes;
    let end = this.#end;
    for (let at = 0; at < text.length; at++) buffer[end++] = text.charCodeAt(at);
    this.#end = end;
  }

  #reserve(length: number): void {
    const needed = this.#end + length + FIELDS_BYTES_MAX;
    if (needed <= this.#target.bytes.length) return;
    // The margin holds the short fields that follow a long value, which would otherwise double the buffer again.
    const grown = textTarget(Math.max(needed + FIELDS_BYTES_MAX, 2 * this.#target.bytes.length));
    grown.bytes.set(this.#target.bytes.subarray(0, this.#end));
    this.#target = grown;
  }
}
