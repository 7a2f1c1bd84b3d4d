// Counts the connections that do not belong to the app, by their client names.

import type { OutsideClient } from '../../protocol/control/node-status.ts';
import type { ClientConnection } from '../../server/requests/client-connection.ts';

/** Connections with further names count as unnamed. */
const NAMES_MAX = 8;
const NAME_CHARS_MAX = 40;

export function countOutsideClients(connections: Iterable<ClientConnection>): OutsideClient[] {
  const counts = new Map<string, number>();
  for (const connection of connections) {
    if (!connection.isOutsideClient) continue;
    const given = connection.name.slice(0, NAME_CHARS_MAX);
    const name = counts.has(given) || counts.size < NAMES_MAX ? given : '';
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return Array.from(counts, ([name, count]) => ({ name, connections: count }));
}
