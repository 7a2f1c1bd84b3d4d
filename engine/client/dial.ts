// Opens connections to nodes by their addresses.

import { connect, Socket } from 'node:net';
import { lookup } from './dns-lookup.ts';
import type { Route } from './route.ts';

/** Opens a connection to a node. Failures are emitted as `error` events on the socket. */
export function dial(address: string, route: Route): Socket {
  const place = route(address);
  if (place === null) return new Socket().destroy(new Error('no route to this node'));
  return connect({ ...splitAddress(place), lookup, noDelay: true });
}

/** Parses a comma-separated list of addresses. A bare port refers to 127.0.0.1. */
export function listedAddresses(text: string): string[] {
  return text
    .split(',')
    .map((address) => address.trim())
    .filter((address) => address !== '')
    .map((address) => (/^\d+$/.test(address) ? `127.0.0.1:${address}` : address));
}

/** Parses `host:port` or `[::1]:port`. Throws a TypeError for an invalid address. */
export function splitAddress(address: string): { host: string; port: number } {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(address);
  const port = Number(match?.[3]);
  const host = match?.[1] ?? match?.[2];
  if (host === undefined || port < 1 || port > 65_535) {
    throw new TypeError(`invalid address "${address}": use host:port, for example 127.0.0.1:7001`);
  }
  return { host, port };
}
