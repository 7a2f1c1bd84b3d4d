// Removes the Redis client names of other programs from a recording. They can name hosts, users and services.
import type { OutsideClient } from '../../../engine/protocol/control/node-status.ts';
import type { RequestSelection } from '../model/client-fault-request.ts';
import { isRecord } from '../model/message-body.ts';

const OUTSIDE_CLIENTS = /(?<="outsideClients":)\[(?:\{"name":"(?:[^"\\]|\\.)*","connections":\d+\},?)+\]/g;

const PRIVATE_MARKER = '"isClientPrivate":true';

/** Replaces a private name. No client can have it, because it contains a space. */
const ANONYMOUS_CLIENT = 'another program';

/** Returns the selection without a name that the user did not type. */
export function withoutPrivateClient<Selection extends RequestSelection>(selection: Selection): Selection {
  if (!selection.isClientPrivate) return selection;
  return { ...selection, client: ANONYMOUS_CLIENT, isClientPrivate: undefined };
}

/** Returns the lines with each node's connections counted as unnamed, and without the private names of faults. */
export function withoutClientNames(lines: string): string {
  const counted = withUnnamedConnections(lines);
  return counted.includes(PRIVATE_MARKER) ? counted.split('\n').map(withAnonymousFaults).join('\n') : counted;
}

function withAnonymousFaults(line: string): string {
  if (!line.includes(PRIVATE_MARKER)) return line;
  return JSON.stringify(JSON.parse(line), (_, value) =>
    isRecord(value) ? withoutPrivateClient(value) : value,
  );
}

function withUnnamedConnections(lines: string): string {
  return lines.replace(OUTSIDE_CLIENTS, (list) => {
    const clients: OutsideClient[] = JSON.parse(list);
    const connections = clients.reduce((sum, client) => sum + client.connections, 0);
    return JSON.stringify([{ name: '', connections } satisfies OutsideClient]);
  });
}
