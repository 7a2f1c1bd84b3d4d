// Puts load on a store by plain sockets for a fixed time. Each connection always has the same number of requests under way. A
// codec writes them as JSON lines or RESP.
import type { Socket } from 'node:net';
import { createHistogram } from 'node:perf_hooks';
import { type Connect, connectPlain } from './connect.ts';
import { isWrite, type LoadResult, type LoadShape, loadKey, type OnRefused } from './load.ts';

export interface SocketLoadOptions extends LoadShape {
  /** `host:port`, or the path of a socket. */
  address: string;
  durationMs: number;
  codec: LoadCodec;
  /** Default: plain TCP. */
  connect?: Connect | undefined;
  /** Awaited when all connections are open, before the first request. */
  onConnected?: (() => Promise<void>) | undefined;
  onRefused?: OnRefused | undefined;
}

export interface LoadCodec {
  set(key: string, value: string): string;
  get(key: string): string;
  /** A request to send after each group of writes, which waits until replicas have them. Redis needs that. */
  barrier?: string;
  /** Returns a function for one connection that takes the bytes as they arrive and returns how many replies have ended. */
  replies(onRefused?: OnRefused): (bytes: Buffer) => number;
}

const NEWLINE = 0x0a;
/** The first byte of a RESP reply is its type. */
const [STATUS, ERROR, INTEGER, BULK_STRING] = [0x2b, 0x2d, 0x3a, 0x24];

function endLoad(reason: string): never {
  throw new Error(`the store rejected a request: ${reason.slice(0, 200)}`);
}

export const JSON_LINES: LoadCodec = {
  set: (key, value) => `{"command":"set","key":"${key}","value":"${value}"}\n`,
  get: (key) => `{"command":"get","key":"${key}"}\n`,
  replies: (onRefused = endLoad) => {
    let tail = '';
    return (bytes) => {
      let count = 0;
      for (const byte of bytes) if (byte === NEWLINE) count++;
      const text = tail + bytes.toString('latin1');
      for (const [refusal] of text.matchAll(/"status":"(?:error|redirect)"[^\n]*\n/g)) onRefused(refusal);
      tail = text.slice(text.lastIndexOf('\n') + 1);
      return count;
    };
  },
};

export const RESP: LoadCodec = {
  set: (key, value) => `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${value.length}\r\n${value}\r\n`,
  get: (key) => `*2\r\n$3\r\nGET\r\n$${key.length}\r\n${key}\r\n`,
  replies: respReplies,
};

/** A write counts only when a replica has it too. `WAIT` says so for all writes before it on the connection. */
export const RESP_REPLICATED: LoadCodec = {
  ...RESP,
  barrier: '*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$1\r\n0\r\n',
  replies: (onRefused) => {
    const next = respReplies(onRefused);
    let waiting = 0;
    return (bytes) =>
      next(bytes, (type, text) => {
        const isWritten = type === STATUS || type === ERROR;
        if (isWritten) waiting++;
        if (type !== INTEGER) return isWritten ? 0 : 1;
        if (text === '0') throw new Error('a write reached no replica');
        const settled = waiting;
        waiting = 0;
        return settled;
      });
  },
};

/**
 * Knows the replies to GET, SET and WAIT: statuses, errors, integers and bulk strings. `worth` says how many finished requests
 * a reply stands for, which is one unless given.
 */
function respReplies(
  onRefused: OnRefused = endLoad,
): (bytes: Buffer, worth?: (type: number, text: string) => number) => number {
  let rest = Buffer.alloc(0);
  return (bytes, worth = () => 1) => {
    const all = rest.length === 0 ? bytes : Buffer.concat([rest, bytes]);
    let count = 0;
    let at = 0;
    for (;;) {
      const end = all.indexOf(NEWLINE, at);
      if (end === -1) break;
      const type = all[at] as number;
      const text = all.toString('latin1', at + 1, end - 1);
      if (type === ERROR) onRefused(text);
      const length = type === BULK_STRING ? Number(text) : -1;
      const next = length >= 0 ? end + 1 + length + 2 : end + 1;
      if (next > all.length) break;
      count += worth(type, text);
      at = next;
    }
    rest = at === all.length ? Buffer.alloc(0) : Buffer.from(all.subarray(at));
    return count;
  };
}

/** Rejects when a connection breaks. Without `onRefused`, also when a request is refused. */
export async function runSocketLoad(options: SocketLoadOptions): Promise<LoadResult> {
  const { onRefused } = options;
  let refused = 0;
  const counted = (reason: string): void => {
    refused++;
    onRefused?.(reason);
  };
  const load = { ...options, onRefused: onRefused === undefined ? undefined : counted };
  const histogram = createHistogram();
  const sockets = await openConnections(options);
  const startedAt = performance.now();
  const counts = await Promise.all(
    sockets.map((socket, connection) => drive(load, socket, connection, histogram)),
  );
  const elapsedMs = performance.now() - startedAt;
  const acknowledged = counts.reduce((sum, count) => sum + count, 0) - refused;
  return {
    perSecond: (acknowledged / elapsedMs) * 1000,
    p50Ms: histogram.percentile(50) / 1e6,
    p99Ms: histogram.percentile(99) / 1e6,
  };
}

/**
 * Resolves when the store has replied to one read. The kernel completes a TCP handshake by itself, so only a reply shows that
 * the store has accepted the connection.
 */
function untilServed(socket: Socket, codec: LoadCodec): Promise<void> {
  return new Promise((resolve, reject) => {
    // A rejection is a reply too.
    const countReplies = codec.replies(() => {});
    const received = (bytes: Buffer): void => {
      if (countReplies(bytes) === 0) return;
      socket.off('data', received);
      resolve();
    };
    socket.on('data', received).on('error', reject);
    socket.on('close', () => reject(new Error('a connection closed before the load started')));
    socket.write(codec.get('absent'), 'latin1');
  });
}

/** Opens all connections before the measurement starts, so that it excludes their setup. */
async function openConnections({
  address,
  codec,
  connections,
  connect = connectPlain,
  onConnected,
}: SocketLoadOptions): Promise<Socket[]> {
  const sockets: Socket[] = [];
  const open = (): Promise<void> =>
    new Promise((resolve, reject) => {
      sockets.push(connect(address, resolve).on('error', reject));
    });
  try {
    await Promise.all(Array.from({ length: connections }, open));
    await Promise.all(sockets.map((socket) => untilServed(socket, codec)));
    await onConnected?.();
    if (sockets.some(({ destroyed }) => destroyed))
      throw new Error('a connection closed before the load started');
    return sockets;
  } catch (error) {
    for (const socket of sockets) socket.destroy();
    throw error;
  }
}

function drive(
  options: SocketLoadOptions,
  socket: Socket,
  connection: number,
  histogram: ReturnType<typeof createHistogram>,
): Promise<number> {
  const { pipeline, durationMs, codec, operation, valueBytes, onRefused } = options;
  const value = 'x'.repeat(valueBytes);
  return new Promise((resolve, reject) => {
    const countReplies = codec.replies(onRefused);
    const sentAt: number[] = [];
    let oldest = 0;
    let acknowledged = 0;
    let sequence = 0;
    const endsAt = performance.now() + durationMs;
    const send = (count: number): void => {
      let requests = '';
      let writes = 0;
      const now = performance.now();
      for (let done = 0; done < count; done++) {
        const key = loadKey(connection, sequence);
        const writing = isWrite(operation, sequence++);
        if (writing) writes++;
        requests += writing ? codec.set(key, value) : codec.get(key);
        sentAt.push(now);
      }
      if (writes > 0) requests += codec.barrier ?? '';
      socket.write(requests, 'latin1');
    };
    const received = (bytes: Buffer): void => {
      const now = performance.now();
      const replies = countReplies(bytes);
      for (let done = 0; done < replies; done++) {
        const at = sentAt[oldest++] as number;
        histogram.record(Math.max(1, Math.round((now - at) * 1e6)));
      }
      if (oldest > 4096) {
        sentAt.splice(0, oldest);
        oldest = 0;
      }
      acknowledged += replies;
      if (now < endsAt && replies > 0) send(replies);
      else if (sentAt.length === oldest) socket.end();
    };
    send(pipeline);
    socket.on('data', (bytes: Buffer) => {
      try {
        received(bytes);
      } catch (error) {
        socket.destroy(error as Error);
      }
    });
    socket.on('error', reject);
    socket.on('close', () => {
      if (sentAt.length > oldest) reject(new Error('a connection closed with replies pending'));
      else resolve(acknowledged);
    });
  });
}
