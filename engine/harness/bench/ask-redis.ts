// Sends one request to a Redis server.
import { connect } from 'node:net';

/** Resolves to the reply, as soon as `isWhole` returns true for what has arrived. Uses a connection of its own. */
export function askRedis(
  port: number,
  request: string,
  isWhole: (reply: string) => boolean,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port });
    let reply = '';
    socket.setEncoding('latin1');
    socket.on('connect', () => socket.write(request, 'latin1'));
    socket.on('data', (text: string) => {
      reply += text;
      if (!isWhole(reply)) return;
      socket.destroy();
      resolve(reply);
    });
    socket.on('error', reject);
  });
}
