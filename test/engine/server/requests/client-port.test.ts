import { Duplex, PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import { SILENT_LOG } from '../../../../engine/platform/log.ts';
import { parseReply } from '../../../../engine/protocol/json-lines/client.ts';
import { ClientPort } from '../../../../engine/server/requests/client-port.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

function unused(): never {
  throw new Error('no client sends anything');
}

test('a stream of new connections postpones the driver for a bounded time', () => {
  const port = new ClientPort({
    clock: PROCESS_CLOCK,
    log: SILENT_LOG,
    serve: unused,
    serveHttp: unused,
    onClosed: () => {},
  });
  const acceptAt = (now: number) => {
    port.accept(Object.assign(new PassThrough(), { destroySoon: () => {} }));
    return port.isAccepting(now);
  };
  expect(port.isAccepting(0)).toBe(false);
  expect([0, 6, 12, 18, 24, 30].map(acceptAt)).toEqual([true, true, false, true, true, false]);
  expect(acceptAt(31)).toBe(true);
  expect(port.isAccepting(32)).toBe(false);
  port.close();
});

/** Returns a port on a fake clock, and a function that connects a client which reads nothing. */
function openPort(limits) {
  const clock = new FakeClock();
  const connections = [];
  const serve = (connection) => {
    connections.push(connection);
    return { onBytes() {}, onEnd() {}, bufferedBytes: 0, keptBytes: 0 };
  };
  const port = new ClientPort({ clock, log: SILENT_LOG, limits, serve, serveHttp: unused, onClosed() {} });
  const connect = () => {
    const stream = new Duplex({ decodeStrings: false, read() {}, write: (text) => (stream.sent = text) });
    port.accept(Object.assign(stream, { destroySoon() {} }));
    return stream;
  };
  return { clock, connections, connect };
}

test('unread replies count in bytes, in the ring and in the socket', () => {
  const { connections, connect } = openPort({});
  connect().emit('data', Buffer.from('{'));
  const [connection] = connections;
  connection.reply(connection.reserve(), 'あ'.repeat(1000));
  expect(connection.unreadBytes).toBe(3000);
  connection.flush();
  expect(connection.unreadBytes).toBe(3000);
});

test("past connectionsMax, a pool of idle connections gets Redis's error, and a JSON client its own", () => {
  const { clock, connect } = openPort({ connectionsMax: 1 });
  connect();
  const pool = Array.from({ length: 100 }, connect);
  const json = connect();
  json.emit('data', Buffer.from('{'));
  clock.pass(1000);
  expect(new Set(pool.map(({ sent }) => sent))).toEqual(new Set(['-ERR max number of clients reached\r\n']));
  expect(parseReply(pool[0].sent)).toMatchObject({ status: 'error', code: 'UNAVAILABLE', isClosing: true });
  expect(parseReply(json.sent)).toMatchObject({ code: 'UNAVAILABLE', isClosing: true });
});
