// While a kill is armed, the replies to one read leave together.
import { expect, onTestFinished, test, vi } from 'vitest';
import { connectClient, TestServer } from './client-fixture.ts';

const PING = '*1\r\n$4\r\nPING\r\n';
const COUNT = 2000;
/** More than a node spends on parsing in one turn. */
const PARSE_MS = 30;

test('a pipeline that takes several turns to parse is answered, although its waiting replies exceed the limit', async () => {
  const resp = (connection) => ({
    bufferedBytes: 0,
    keptBytes: 0,
    onEnd() {},
    onBytes(bytes) {
      connection.interceptor = { isIsolating: true };
      for (const byte of bytes)
        if (byte === PING.charCodeAt(0)) connection.reply(connection.reserve(), '+PONG\r\n');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PARSE_MS);
    },
  });
  const { server } = await new TestServer().open({ resp, limits: { requestsOutstandingMax: 16 } });
  const client = await connectClient(server);
  onTestFinished(() => {
    client.socket.destroy();
    return server.close();
  });
  const answered = (count) => vi.waitFor(() => expect(client.lines).toHaveLength(count), { timeout: 10_000 });
  // The connection groups the replies from its next read on.
  client.socket.write(PING);
  await answered(1);
  client.socket.write(PING.repeat(COUNT));
  await answered(1 + COUNT);
});
