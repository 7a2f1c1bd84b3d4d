// Sends one request to a Redis server.
import { type Connect, connectPlain } from './connect.ts';

/** Resolves to the reply, as soon as `isWhole` returns true for what has arrived. Uses a connection of its own. */
export function askRedis(
  port: number,
  request: string,
  isWhole: (reply: string) => boolean,
  connect: Connect = connectPlain,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(`127.0.0.1:${port}`, () => socket.write(request, 'latin1'));
    let reply = '';
    socket.setEncoding('latin1');
    socket.on('data', (text: string) => {
      reply += text;
      if (!isWhole(reply)) return;
      socket.destroy();
      resolve(reply);
    });
    socket.on('error', reject);
    socket.on('close', () => reject(new Error(`port ${port} closed the connection before it had replied`)));
  });
}

/** Returns the total CPU time that the Redis servers or Quorumlab nodes at these local addresses have used. */
export async function cpuSeconds(addresses: readonly string[], connect?: Connect): Promise<number> {
  const isComplete = (reply: string): boolean => /used_cpu_user:.*\r\n/.test(reply);
  const replies = await Promise.all(
    addresses.map((address) =>
      askRedis(Number(address.split(':').at(-1)), 'INFO cpu\r\n', isComplete, connect),
    ),
  );
  const times = [...replies.join('').matchAll(/used_cpu_(?:sys|user):([\d.]+)/g)];
  return times.reduce((sum, [, seconds]) => sum + Number(seconds), 0);
}
