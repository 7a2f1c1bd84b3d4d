// What a web page can make a browser send to a port of this machine: whatever it is, no command of it runs.
import { connect, type Socket } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { PeerDecoder, PeerFrameError } from '../../../engine/protocol/peer/decoder.ts';
import { RespHandler } from '../../../engine/server/redis/handler.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { TestServer } from '../server/requests/client-fixture.ts';

const BODY = 'FLUSHALL\r\n*1\r\n$8\r\nFLUSHALL\r\n{"command":"delete","key":"k"}\n';
const HOST = 'Host: 127.0.0.1:7001\r\n';
const BROWSER =
  'User-Agent: Mozilla/5.0\r\nAccept: */*\r\nContent-Type: text/plain\r\nOrigin: https://page.example\r\n';
const LENGTH = `Content-Length: ${BODY.length}\r\n\r\n${BODY}`;
const long = (bytes: number): string => `/${'a'.repeat(bytes)}`;

const SENT: readonly (readonly [string, string])[] = [
  ['a form', `POST / HTTP/1.1\r\n${HOST}${BROWSER}${LENGTH}`],
  ['a path of 9 KB', `POST ${long(9000)} HTTP/1.1\r\n${HOST}${BROWSER}${LENGTH}`],
  ['a path of 64 KB', `POST ${long(65_560)} HTTP/1.1\r\n${HOST}${BROWSER}${LENGTH}`],
  ['a path of 2 MB', `POST ${long(2_000_000)} HTTP/1.1\r\n${HOST}${BROWSER}${LENGTH}`],
  ['headers in another order', `POST ${long(9000)} HTTP/1.1\r\nConnection: keep-alive\r\n${HOST}${LENGTH}`],
  ['a path with quotes', `POST ${long(9000)}'x' HTTP/1.1\r\n${HOST}${BROWSER}${LENGTH}`],
  ['a command for a method', `set /key HTTP/1.1\r\n${HOST}${BROWSER}${LENGTH}`],
  ['a command for a method, and a long key', `DEL ${long(9000)} HTTP/1.1\r\n${HOST}${BROWSER}${LENGTH}`],
  ['an array for a method', `*1 / HTTP/1.1\r\n${HOST}${BROWSER}${LENGTH}`],
  [
    'a WebSocket',
    `GET /${BODY.slice(0, 8)} HTTP/1.1\r\n${HOST}Upgrade: websocket\r\nConnection: Upgrade\r\n\r\n${BODY}`,
  ],
  ['HTTP/2', `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${BODY}`],
  ['TLS with a session ticket of the page', `\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03\r\n${BODY}`],
  ['STUN over TCP', `\x00\x54\x00\x01\r\n${BODY}`],
  ['headers alone', `${HOST}${BROWSER}${LENGTH}`],
];

const open: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close();
});

async function sendInPieces(socket: Socket, text: string, bytes: number): Promise<void> {
  for (let at = 0; at < text.length && !socket.destroyed; at += bytes) {
    socket.write(text.slice(at, at + bytes), 'latin1');
    await new Promise(setImmediate);
  }
}

describe('the client port', () => {
  test.each(SENT)('%s runs nothing, however it is cut', async (_name, text) => {
    const commands: string[] = [];
    const server = await new TestServer().open({
      resp: (connection) => {
        const limits = { elementsMax: 1000, requestBytesMax: 1_000_000 };
        return new RespHandler(connection, limits, () => ({
          command: (args) => void commands.push(args.text(0)),
          keptBytes: 0,
          batchEnded: () => {},
          refused: () => {},
        }));
      },
    });
    open.push(() => server.server.close());
    for (const pieceBytes of [text.length, 65_536, 1 + Math.ceil(text.length / 50)]) {
      const socket = connect(server.server.listening.port, '127.0.0.1');
      open.push(() => void socket.destroy());
      let ended = false;
      socket.on('error', () => {});
      socket.on('end', () => {
        ended = true;
      });
      socket.resume();
      await sendInPieces(socket, text, pieceBytes);
      await waitUntil('the connection has been ended', () => ended || socket.destroyed);
    }
    expect(commands).toEqual([]);
    expect(server.waiting).toEqual([]);
  });
});

test.each(SENT)('the peer port takes %s for a stranger', (_name, text) => {
  expect(() => new PeerDecoder().push(Buffer.from(text, 'latin1'))).toThrow(PeerFrameError);
});
