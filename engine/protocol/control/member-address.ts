// The addresses of members. This file does not use the configuration's schema, which a node loads only when it needs it.
import type { MemberAddress } from '../../raft/types.ts';

export const NODE_ID_MAX = 65_535;
export const PORT_MAX = 65_535;
/** `host:port`, with an IPv6 host in brackets. */
export const ADDRESS_FORMAT = /^(\[[0-9a-fA-F:.]+\]|[^\s:[\]]+):\d{1,5}$/;
/** The addresses that the log can store: see operations/configuration-codec.ts. */
export const STORABLE_ADDRESS = /^[!-~]{0,300}$/;

/** Splits `host:port`. An IPv6 host is returned without its brackets. */
export function addressParts(text: string): { host: string; port: number } {
  const colon = text.lastIndexOf(':');
  return { host: text.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(text.slice(colon + 1)) };
}

/** Returns null unless `value` has a valid ID and two valid addresses. Other fields are ignored. */
export function parseMemberAddress(value: unknown): MemberAddress | null {
  const { id, peer, client } = (value ?? {}) as Record<string, unknown>;
  const isId = typeof id === 'number' && Number.isInteger(id) && id >= 1 && id <= NODE_ID_MAX;
  return isId && isAddress(peer) && isAddress(client) ? { id, peer, client } : null;
}

function isAddress(text: unknown): text is string {
  return (
    typeof text === 'string' &&
    ADDRESS_FORMAT.test(text) &&
    STORABLE_ADDRESS.test(text) &&
    addressParts(text).port <= PORT_MAX
  );
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d{1,3}){3}$/.test(host);
}
