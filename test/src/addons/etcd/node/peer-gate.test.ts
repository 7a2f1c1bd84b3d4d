// The links between members of etcd, cut and slowed. What stands behind the gate echoes.
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import type { LinkFault } from '../../../../../engine/protocol/control/faults.ts';
import { PeerGate } from '../../../../../src/addons/etcd/node/peer-gate.ts';
import { freePort } from '../../../../support/free-ports.ts';
import { waitUntil } from '../../../../support/wait-until.ts';

const HEAD = 'GET /raft/stream/message HTTP/1.1\r\nX-Server-From: bbb\r\n\r\n';
const closing: (() => void)[] = [];
afterEach(() => {
  for (const close of closing.splice(0)) close();
});

/** The gates of two members, in front of one server that sends everything back. */
async function gates(
  atLaunch: Record<number, LinkFault[]> = {},
): Promise<{ own: PeerGate; theirs: PeerGate; port: number; other: number }> {
  const echo: Server = createServer((socket) => socket.on('error', () => {}).pipe(socket));
  await new Promise<void>((resolve) => echo.listen(0, '127.0.0.1', resolve));
  closing.push(() => echo.close());
  const [port, other] = [await freePort(), await freePort()];
  const etcdPort = (echo.address() as AddressInfo).port;
  const nodeIdOf = (id: string) => ({ aaa: 1, bbb: 2 })[id] ?? 0;
  const gateOf = async (nodeId: number, at: number, peer: { id: number; port: number }) => {
    const peers = new Map([[peer.id, { host: '127.0.0.1', port: peer.port }]]);
    const gate = new PeerGate({ nodeId, peers, etcdPort, nodeIdOf });
    await gate.listen(at);
    await gate.connect(atLaunch[nodeId] ?? []);
    closing.push(() => gate.close());
    return gate;
  };
  const own = await gateOf(1, port, { id: 2, port: other });
  return { own, theirs: await gateOf(2, other, { id: 1, port }), port, other };
}

function call(port: number, head = HEAD): { socket: Socket; heard: () => string } {
  let heard = '';
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  socket.on('data', (chunk) => {
    heard += chunk;
  });
  socket.write(head);
  closing.push(() => socket.destroy());
  return { socket, heard: () => heard };
}

const fault = (peer: number, effect: LinkFault['effect']): LinkFault => ({
  id: 'x',
  peer,
  direction: 'both',
  effect,
});

test('a slowed link delivers everything, later and in order', async () => {
  const { own, port } = await gates();
  const { socket, heard } = call(port);
  await waitUntil('an answer', () => heard() === HEAD);
  own.setFaults([fault(2, { kind: 'delay', delayMs: 30, jitterMs: 10 })]);
  const startedAt = performance.now();
  const numbers = Array.from({ length: 50 }, (_, at) => `${at} `);
  for (const number of numbers) socket.write(number);
  await waitUntil('all of them', () => heard() === HEAD + numbers.join(''));
  expect(performance.now() - startedAt).toBeGreaterThan(55);
});

test('a cut that the other end has made is in force here too, and its end opens another connection', async () => {
  const { theirs, port } = await gates();
  const before = call(port);
  await waitUntil('an answer', () => before.heard() === HEAD);
  theirs.setFaults([fault(1, { kind: 'cut' })]);
  // The other gate hears of the cut a moment later. Everything runs in this process, so what is not answered soon never is.
  let [length, unanswered] = [0, 0];
  await waitUntil('silence', () => {
    unanswered = before.heard().length === length ? unanswered + 1 : 0;
    length = before.heard().length;
    before.socket.write('x');
    return unanswered === 20;
  });
  let isClosed = false;
  before.socket.on('close', () => {
    isClosed = true;
  });
  theirs.setFaults([]);
  await waitUntil('the cut connection is closed', () => isClosed);
  const after = call(port);
  await waitUntil('an answer again', () => after.heard() === HEAD);
});

test.each([1, 2])('a fault of n%i applies to the first message after n2 starts', async (nodeId) => {
  const delay = fault(3 - nodeId, { kind: 'delay', delayMs: 100, jitterMs: 0 });
  const { port, other } = await gates({ [nodeId]: [delay] });
  const startedAt = performance.now();
  const { heard } = nodeId === 1 ? call(other, HEAD.replace('bbb', 'aaa')) : call(port);
  await waitUntil('a reply', () => heard() !== '');
  expect(performance.now() - startedAt).toBeGreaterThan(190);
});

test('who writes nonsense to the port is hung up on, and nobody else', async () => {
  const { port } = await gates();
  let isClosed = false;
  const stranger = connect(port, '127.0.0.1').on('error', () => {});
  stranger.on('close', () => {
    isClosed = true;
  });
  stranger.write('{x\n');
  await waitUntil('the end of the connection', () => isClosed);
  const { heard } = call(port);
  await waitUntil('an answer', () => heard() === HEAD);
});
