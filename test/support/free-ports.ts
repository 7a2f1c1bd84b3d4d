// Ports for nodes that may die and come back: nobody else may have theirs meanwhile.
import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

const HOST = '127.0.0.1';
/**
 * Below the ports that systems hand out for outgoing connections, one of which could take a dead node's port; and above
 * 10080, the highest of those to which `fetch` and browsers refuse to connect (Fetch standard, "Port blocking").
 */
const FIRST = 10_100;
const BAND_PORTS = 890;
/** They end before 26,200, where clusters on `anyPorts` begin: those would take a dead node's port too. */
const BANDS = 18;

/** Resolves to whether the port is free. With `keep`, this process has it from then on. */
function isFree(port: number, { keep = false } = {}): Promise<boolean> {
  return new Promise((answer) => {
    const server = createServer();
    server.once('error', () => answer(false));
    server.listen({ port, host: HOST, exclusive: true }, () => {
      if (!keep) return void server.close(() => answer(true));
      server.unref();
      answer(true);
    });
  });
}

/** The first port of a band that no other process takes ports from, on the whole machine: who has that port has the band. */
async function ownBand(): Promise<number> {
  const start = randomInt(BANDS);
  for (let at = 0; at < BANDS; at++) {
    const first = FIRST + ((start + at) % BANDS) * BAND_PORTS;
    if (await isFree(first, { keep: true })) return first;
  }
  throw new Error(`${BANDS} processes run tests with nodes on this machine: wait until one has ended`);
}

let band: Promise<number> | null = null;
let next = 1;

/** A port that is free together with its neighbours at `offsets`. None is given twice before all others were. */
export async function freeBlock(offsets: readonly number[]): Promise<number> {
  band ??= ownBand();
  const first = await band;
  const size = Math.max(...offsets) + 1;
  for (let attempt = 0; attempt < 200; attempt++) {
    if (next + size > BAND_PORTS) next = 1;
    const base = first + next;
    next += size;
    const free = await Promise.all(offsets.map((offset) => isFree(base + offset)));
    if (free.every(Boolean)) return base;
  }
  throw new Error('no free ports');
}

export function freePort(): Promise<number> {
  return freeBlock([0]);
}

/** Of clients and of peers, for up to seven nodes. */
const NODE_OFFSETS = [0, 1, 2, 3, 4, 5, 6].flatMap((offset) => [offset, offset + 100]);

/** The client port of n1 in a cluster that has its ports to itself. */
export function freeFirstPort(): Promise<number> {
  return freeBlock(NODE_OFFSETS);
}
