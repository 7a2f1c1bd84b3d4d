// Exactly once under broken connections: the other end keeps sessions as a node does (the same pair again gets the first
// reply, one that was settled is refused), and breaks off before or after applying.
import { afterEach, expect, test } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import { SEED } from '../../support/randomised.ts';
import { follows, leaderStatus, type Script, ScriptedNode, type ScriptedRequest } from './scripted-node.ts';

const open: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close();
});

/** mulberry32: small, seeded, good enough to choose what breaks. */
function generator(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = state;
    t = Math.imul(t ^ (t >>> 15), t | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  };
}

test(`400 concurrent increments over 3 nodes that break off count exactly 400`, async () => {
  const random = generator(SEED);
  const sessions = new Map<string, { from: number; replies: Map<number, object> }>();
  const refused: string[] = [];
  let counter = 0;
  let leader = 0;
  let breaks = 0;
  const nodes: ScriptedNode[] = [];

  const apply = ({ session, seq, pending_from: from }: ScriptedRequest): object => {
    const known = sessions.get(String(session));
    if (known === undefined) throw new Error(`nobody opened ${session}`);
    known.from = Math.max(known.from, Number(from));
    const first = known.replies.get(Number(seq));
    if (first !== undefined) return first;
    if (Number(seq) < known.from) {
      refused.push(`${seq} after ${known.from}`);
      return { status: 'error', code: 'INVALID_ARGUMENT', outcome: 'unknown', message: 'settled' };
    }
    const reply = { status: 'ok', value: ++counter, index: counter, term: 1 };
    known.replies.set(Number(seq), reply);
    return reply;
  };

  const script =
    (id: number): Script =>
    (request, connection) => {
      if (leader !== id) return follows(id, () => nodes[leader]?.address ?? null)(request, connection);
      if (request.command === 'status') return leaderStatus(id);
      if (request.command === 'open_session') {
        const session = `${sessions.size + 1}-1`;
        sessions.set(session, { from: 0, replies: new Map() });
        return { status: 'ok', session, index: 1, term: 1 };
      }
      const draw = random();
      if (draw < 0.06) {
        breaks++;
        if (draw < 0.03) apply(request);
        if (draw < 0.045) leader = (leader + 1) % 3;
        connection.break();
        return undefined;
      }
      return apply(request);
    };

  for (let id = 0; id < 3; id++) {
    const node = new ScriptedNode(script(id));
    await node.start();
    open.push(() => node.kill());
    nodes.push(node);
  }
  const client = createClient({
    addresses: nodes.map((node) => node.address),
    writesInFlightMax: 32,
    deadlineMs: 15_000,
    random,
  });
  open.push(() => client.close());

  const values = await Promise.all(Array.from({ length: 400 }, () => client.incr('n')));
  expect(refused).toEqual([]);
  expect(counter).toBe(400);
  expect(new Set(values.map((each) => each.value)).size).toBe(400);
  expect(breaks).toBeGreaterThan(0);
});
