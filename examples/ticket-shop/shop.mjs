// A ticket shop: a web page and two endpoints over a store that speaks the Redis protocol.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import { Redis } from 'ioredis';

const SEATS = Array.from({ length: 10 }, (_, position) => `seat:${position + 1}`);
const ATTEMPTS_MAX = 50;

/** Repeats a command that failed, for example during a failover. ioredis also resends one whose connection closed. */
async function retry(command) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await command();
    } catch (error) {
      if (attempt === ATTEMPTS_MAX) throw error;
      await setTimeout(100);
    }
  }
}

/** Gives the first free seat to a new order. Resolves to its number, or to null if all are sold. */
async function buy(redis) {
  const order = randomUUID();
  for (const [position, seat] of SEATS.entries()) {
    const holder = await retry(() => redis.set(seat, order, 'NX', 'GET'));
    if (holder === null) return position + 1;
  }
  return null;
}

async function countSold(redis) {
  const holders = await retry(() => redis.mget(SEATS));
  return holders.filter((holder) => holder !== null).length;
}

/** Starts the shop on a free port. `sentinel` is the `host:port` of a Redis Sentinel. */
export async function startShop(sentinel) {
  const [host, port] = sentinel.split(':');
  const redis = new Redis({
    sentinels: [{ host, port: Number(port) }],
    name: 'mymaster',
    connectionName: 'ticket-shop',
  });
  // ioredis reconnects by itself.
  redis.on('error', () => {});
  const page = await readFile(new URL('index.html', import.meta.url));
  const routes = {
    'GET /sold': async () => ({ sold: await countSold(redis) }),
    'POST /buy': async () => ({ seat: await buy(redis) }),
  };
  const server = createServer(({ method, url }, response) => {
    const route = routes[`${method} ${url}`];
    if (route === undefined) return response.setHeader('Content-Type', 'text/html').end(page);
    route().then(
      (result) => response.end(JSON.stringify(result)),
      (error) => response.writeHead(503).end(JSON.stringify({ error: error.message })),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    stop() {
      server.close();
      server.closeAllConnections();
      redis.disconnect();
    },
  };
}
