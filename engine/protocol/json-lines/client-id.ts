// Client IDs: a UUID in requests, and 16 bytes in log entries.
import type { ByteString } from '../bytes/byte-string.ts';

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

export function isUuid(value: unknown): value is string {
  return typeof value === 'string' && UUID.test(value);
}

export function clientIdOf(uuid: string): ByteString {
  const pairs = uuid.match(/[0-9a-f]{2}/gi) ?? [];
  return String.fromCharCode(...pairs.map((pair) => Number.parseInt(pair, 16)));
}
