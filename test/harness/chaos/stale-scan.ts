// Reads all keys of one node. Not with a Client, which would ask another node when this one is slow, while this is to find
// out whether the nodes differ.
import { connect } from 'node:net';
import { createInterface } from 'node:readline';

const PAGE = 5000;
const DEADLINE_MS = 60_000;

/** `address` is the client port, `host:port`. Rejects when the node does not answer, or refuses. */
export async function staleScan(address: string): Promise<Map<string, string>> {
  const [host = '', port = ''] = address.split(':');
  const socket = connect(Number(port), host);
  const timer = setTimeout(
    () => socket.destroy(new Error(`${address} took more than ${DEADLINE_MS} ms`)),
    DEADLINE_MS,
  );
  let failure: Error | null = null;
  socket.on('error', (error) => {
    failure = error;
  });
  const found = new Map<string, string>();
  const ask = (cursor: string | null): void => {
    const request = {
      command: 'scan',
      limit: PAGE,
      consistency: 'stale',
      ...(cursor !== null && { cursor }),
    };
    socket.write(`${JSON.stringify(request)}\n`);
  };
  try {
    ask(null);
    for await (const line of createInterface({ input: socket })) {
      const reply = JSON.parse(line) as {
        status: string;
        message?: string;
        items?: { key: string; value: unknown }[];
        cursor?: string | null;
      };
      if (reply.status !== 'ok')
        throw new Error(`${address} rejected a scan: ${reply.message ?? reply.status}`);
      for (const { key, value } of reply.items ?? []) found.set(key, String(value));
      if (reply.cursor === null || reply.cursor === undefined) return found;
      ask(reply.cursor);
    }
    throw failure ?? new Error(`${address} closed the connection`);
  } finally {
    clearTimeout(timer);
    socket.destroy();
  }
}
