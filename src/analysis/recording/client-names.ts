// Removes the Redis client names of other programs from a recording. They can name hosts, users and services.
import type { OutsideClient } from '../../../engine/protocol/control/node-status.ts';

const OUTSIDE_CLIENTS = /(?<="outsideClients":)\[(?:\{"name":"(?:[^"\\]|\\.)*","connections":\d+\},?)+\]/g;

/** Returns the lines with each node's connections counted as unnamed. */
export function withoutClientNames(lines: string): string {
  return lines.replace(OUTSIDE_CLIENTS, (list) => {
    const clients: OutsideClient[] = JSON.parse(list);
    const connections = clients.reduce((sum, client) => sum + client.connections, 0);
    return JSON.stringify([{ name: '', connections } satisfies OutsideClient]);
  });
}
