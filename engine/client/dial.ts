// Opens connections to nodes by their addresses.

import { connect, Socket } from 'node:net';
import { lookup } from './dns-lookup.ts';
import type { Route } from './route.ts';

/** Failures come as an `error` of the socket. */
export function dial(address: string, route: Route): Socket {
  const place = route(address);
  if (place === null) return new Socket().destroy(new Error('not reachable from here'));
  return connect({ ...splitAddress(place), lookup, noDelay: true });
}

/** The addresses that a person has written with commas between them. A port alone is one of this machine. */
export function listedAddresses(text: string): string[] {
  return text
    .split(',')
    .map((address) => address.trim())
    .filter((address) => address !== '')
    .map((address) => (/^\d+$/.test(address) ? `127.0.0.1:${address}` : address));
}

/** `host:port`, `[::1]:port`. Throws a TypeError that says what is wrong. */
export function splitAddress(address: string): { host: string; port: number } {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(address);
  const port = Number(match?.[3]);
  const host = match?.[1] ?? match?.[2];
  if (host === undefined || port < 1 || port > 65_535) {
    throw new TypeError(`"${address}" is no address: write host:port, for example 127.0.0.1:7001`);
  }
  return { host, port };
}
