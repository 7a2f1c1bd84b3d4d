import { createServer } from 'node:net';
import { onTestFinished } from 'vitest';

/** Starts a server that sends `reply` to every request. `received` resolves to the text of the first connection. */
export async function rejectingServer(reply) {
  const server = createServer();
  const received = new Promise((resolve) => {
    server.on('connection', (socket) => {
      const chunks = [];
      socket.on('data', (chunk) => chunks.push(chunk)).once('data', () => socket.end(reply));
      socket.on('error', () => {}).on('close', () => resolve(chunks.join('')));
    });
  });
  await new Promise((listening) => server.listen(0, '127.0.0.1', listening));
  onTestFinished(() => void server.close());
  return { address: `127.0.0.1:${server.address().port}`, received };
}
