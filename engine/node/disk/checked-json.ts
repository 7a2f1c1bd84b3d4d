// Small files of JSON with a checksum, so that a flipped bit is noticed and does not pass for another content.
import { crc32 } from 'node:zlib';

/** With a line end. */
export function checkedText(content: object, indent = 0): string {
  return `${JSON.stringify({ ...content, checksum: checksumOf(content) }, null, indent)}\n`;
}

/** Throws when the text is damaged. Older files have no checksum, and are believed. */
export function parseChecked(text: string): Record<string, unknown> {
  const { checksum, ...content } = JSON.parse(text);
  if (checksum !== undefined && checksum !== checksumOf(content)) throw new Error('checksum mismatch');
  return content;
}

function checksumOf(content: object): number {
  return crc32(Buffer.from(JSON.stringify(content)));
}
