// The replies to the mistakes of a first client, from a running node and from one that waits for its peers.
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openWaitingPort } from '../../../src/cli/cluster/serve-waiting-port.ts';
import { startCluster } from '../../engine/node/in-process-cluster.ts';
import { freePort } from '../../support/free-ports.ts';

const STATUS = '{"command":"status"}\n';
const ports = { running: 0, waiting: 0 };
let close: () => Promise<unknown>;

beforeAll(async () => {
  const cluster = await startCluster(1);
  const { config } = (await cluster.elected()).node;
  ports.running = config.client.port;
  ports.waiting = await freePort();
  const client = { ...config.client, port: ports.waiting };
  const closePort = await openWaitingPort({ config: { ...config, client }, tls: null }, () => [2]);
  close = () => Promise.all([closePort(), cluster.close()]);
});
afterAll(() => close());

/** Returns the lines that the node sends until it closes the connection. */
async function exchange(node: keyof typeof ports, input: string): Promise<string[]> {
  return (await text(connect(ports[node], '127.0.0.1').end(input))).split(/\r?\n/).filter(Boolean);
}

describe.each(['running', 'waiting'] as const)('a %s node', (node) => {
  const replies = async (input: string) => (await exchange(node, input)).map((line) => JSON.parse(line));

  test('skips a byte order mark only at the start of a connection', async () => {
    expect(await replies(`\ufeff${STATUS}\ufeff${STATUS}`)).toMatchObject([
      { node_id: 1 },
      { code: 'INVALID_JSON' },
    ]);
  });

  test('answers bad JSON and keeps the connection', async () => {
    expect(await replies(`{\n{"id":7}\n${STATUS.trim()}`)).toMatchObject([
      { code: 'INVALID_JSON', message: expect.stringContaining('one JSON object on one line') },
      { id: 7, code: 'INVALID_ARGUMENT' },
      { node_id: 1 },
    ]);
  });
});

test('JSON after another word is explained, and a parser error still closes the connection', async () => {
  expect(await exchange('running', `ping\n{\n${STATUS}ping\n`)).toEqual([
    '+PONG',
    expect.stringMatching(/^-ERR unknown command '{', .*speaks the Redis protocol.*reconnect/),
    expect.stringMatching(/^-ERR Protocol error: .*speaks the Redis protocol.*reconnect/),
  ]);
});

test('a byte order mark before a Redis command is binary data', async () => {
  expect(await exchange('running', '\ufeffping\n')).toEqual([expect.stringContaining('got binary data')]);
});

test('a waiting node does not read the body of an HTTP request', async () => {
  expect(await exchange('waiting', `POST / HTTP/1.1\r\n\r\n${STATUS}`)).toEqual([]);
});
