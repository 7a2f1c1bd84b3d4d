import type { ByteString } from '../../engine/protocol/bytes/byte-string.ts';
import { RespReplyReader } from '../../engine/server/redis/reply-reader.ts';

/** The elements of an array reply, each still encoded. Null when `reply` is not a complete array. */
export function elementsOf(reply: ByteString): ByteString[] | null {
  const header = /^\*(\d+)\r\n/.exec(reply);
  if (header === null) return null;
  const body = reply.slice(header[0].length);
  const bytes = new Uint8Array(body.length);
  for (let at = 0; at < body.length; at++) bytes[at] = body.charCodeAt(at);
  const reader = new RespReplyReader(Number.MAX_SAFE_INTEGER);
  reader.feed(bytes);
  const elements: ByteString[] = [];
  for (let element = reader.next(); element !== null; element = reader.next()) elements.push(element);
  return elements.length === Number(header[1]) ? elements : null;
}
