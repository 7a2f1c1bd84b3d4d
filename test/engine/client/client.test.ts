// The client against real sockets whose other end is scripted: what it sends, to whom, how often, and what
// it says when things go wrong. Real nodes are in test/integration/cluster.
import { afterEach, describe, expect, test, vi } from 'vitest';
import { type Client, createClient } from '../../../engine/client/client.ts';
import { ClientError, withoutWayOut } from '../../../engine/client/client-error.ts';
import type { ClientOptions } from '../../../engine/client/options.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import {
  eventually,
  followerStatus,
  follows,
  leaderStatus,
  leads,
  type Script,
  type ScriptedConnection,
  ScriptedNode,
  SESSION,
} from './scripted-node.ts';

const open: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close();
});

async function node(script: Script): Promise<ScriptedNode> {
  const started = new ScriptedNode(script);
  await started.start();
  open.push(() => started.kill());
  return started;
}

function clientOf(nodes: readonly ScriptedNode[], options: Partial<ClientOptions> = {}): Client {
  const client = createClient({ addresses: nodes.map((each) => each.address), ...options });
  open.push(() => client.close());
  return client;
}

/** For the client's clock; its timers do not notice. */
function passTime(ms: number): void {
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + ms);
}

async function failure(promise: Promise<unknown>): Promise<ClientError> {
  const error = await promise.then(
    () => new Error('it succeeded'),
    (reason: unknown) => reason,
  );
  if (!(error instanceof ClientError)) throw error;
  return error;
}

const ok: Script = () => ({ status: 'ok', success: true, index: 7, term: 1, revision: 7 });

test('while the leader is out of reach, another node passes requests on, writes of a session too', async () => {
  const leader = await node(leads(1, ok));
  const follower = await node((request, connection) => {
    if (request.command === 'status') return followerStatus(2, 1, leader.address);
    if (request.forward !== true) return { status: 'redirect', leader_id: 1, leader: leader.address };
    return leads(2, ok)(request, connection);
  });
  const client = clientOf([leader, follower], { forward: true, deadlineMs: 3_000 });
  expect((await client.set('k', 'v')).receipt.node).toBe(leader.address);
  const { port } = leader;
  await leader.kill();
  expect((await client.set('k', 'v')).receipt.node).toBe(follower.address);
  expect(follower.requests.at(-1)).toMatchObject({ command: 'set', session: SESSION });
  await leader.start(port);
  await follower.kill();
  expect((await client.set('k', 'v')).receipt.node).toBe(leader.address);
});

describe('one node', () => {
  test('a reply carries its receipt', async () => {
    const only = await node(leads(3, ok));
    const { revision, receipt } = await clientOf([only]).set('k', 'v');
    expect(revision).toBe(7);
    expect(receipt).toMatchObject({ node: only.address, nodeId: 3, index: 7, term: 1, attempts: 1 });
    expect(receipt.elapsedMs).toBeGreaterThan(0);
  });

  test('requests of one turn leave in one write', async () => {
    const only = await node(leads(1, ok));
    const client = clientOf([only]);
    await client.set('first', 'connects');
    only.chunks = 0;
    await Promise.all(Array.from({ length: 200 }, (_, i) => client.set(`k${i}`, 'v')));
    expect(only.chunks).toBe(1);
  });

  test('replies answer requests in order, however they are cut into pieces', async () => {
    const values = ['grün', '漢字 '.repeat(500), '', 'x'];
    const only = await node(
      leads(1, (request, connection) => {
        const value = values[Number(request.key)];
        const bytes = Buffer.from(`${JSON.stringify({ status: 'ok', value, revision: 1 })}\n`);
        for (let at = 0; at < bytes.length; at += 7) connection.raw(bytes.subarray(at, at + 7));
        return undefined;
      }),
    );
    const client = clientOf([only]);
    const read = await Promise.all(values.map((_, i) => client.get(String(i))));
    expect(read.map((each) => each.value)).toEqual(values);
  });

  test('a missing key and a stored null are told apart', async () => {
    const only = await node(
      leads(1, ({ key }) =>
        key === 'nil' ? { status: 'ok', value: null, revision: 4 } : { status: 'ok', value: null },
      ),
    );
    const client = clientOf([only]);
    expect(await client.get('nil')).toMatchObject({ found: true, value: null, revision: 4 });
    expect(await client.get('none')).toMatchObject({ found: false, value: null, revision: null });
  });

  test('scan follows cursors to the end', async () => {
    const only = await node(
      leads(1, ({ cursor }) => {
        const at = Number(cursor ?? 0);
        const items = [at, at + 1].map((n) => ({ key: `k${n}`, value: n, revision: n + 1 }));
        return { status: 'ok', items, cursor: at < 4 ? String(at + 2) : null };
      }),
    );
    const keys: string[] = [];
    for await (const item of clientOf([only]).scan({ prefix: 'k', limit: 2 })) keys.push(String(item.key));
    expect(keys).toEqual(['k0', 'k1', 'k2', 'k3', 'k4', 'k5']);
    expect(only.requests.map((request) => request.prefix)).toEqual(['k', 'k', 'k']);
  });

  test('a client that stays with its node gets a backup from there, whoever leads', async () => {
    const page = { status: 'ok', revision: 7, count: 2, items: [] };
    const follower = await node(({ command, cursor }) =>
      command === 'status' ? followerStatus(9, 1, null) : { ...page, cursor: cursor ? null : 'next' },
    );
    const client = clientOf([follower], { stay: true, deadlineMs: 2000 });
    const revisions: number[] = [];
    for await (const { revision } of client.backup()) revisions.push(revision);
    expect(revisions).toEqual([7, 7]);
    expect(follower.requests).toMatchObject([{ command: 'backup', forward: true }, { cursor: 'next' }]);
  });

  test('what the node calls wrong is told at once, and is definite', async () => {
    const only = await node(
      leads(1, () => ({ status: 'error', code: 'INVALID_ARGUMENT', message: 'key is empty' })),
    );
    const error = await failure(clientOf([only]).set('', 'v'));
    expect(error).toMatchObject({
      code: 'INVALID_ARGUMENT',
      outcome: 'definite',
      attempts: 1,
      message: 'key is empty',
    });
    expect(only.requests).toHaveLength(1);
  });

  test('UNAVAILABLE is tried again until it works', async () => {
    let refusals = 3;
    const only = await node(
      leads(1, (request, connection) =>
        refusals-- > 0
          ? { status: 'error', code: 'UNAVAILABLE', message: 'no quorum' }
          : ok(request, connection),
      ),
    );
    const { receipt } = await clientOf([only]).set('k', 'v');
    expect(receipt.attempts).toBe(4);
    expect(new Set(only.requests.map((request) => `${request.client}/${request.seq}`)).size).toBe(1);
  });
});

describe('finding the leader', () => {
  test('asks every node and sends only to the one that leads', async () => {
    const third = await node(leads(3, ok));
    const first = await node(follows(1, () => third.address));
    const second = await node(follows(2, () => third.address));
    const { receipt } = await clientOf([first, second, third]).set('k', 'v');
    expect(receipt).toMatchObject({ node: third.address, attempts: 1 });
    expect(first.requests.length + second.requests.length).toBe(0);
  });

  test('learns a leader that it was not told of', async () => {
    const leader = await node(leads(2, ok));
    const follower = await node(follows(1, () => leader.address));
    const { receipt } = await clientOf([follower]).set('k', 'v');
    expect(receipt.node).toBe(leader.address);
  });

  test('learns of a member that was added later, while the leader answers well', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    open.push(() => void vi.useRealTimers());
    const first = await node(leads(1, ok));
    const client = clientOf([first]);
    await client.set('k', 'v');
    const added = await node(leads(2, ok, 2));
    const members = [{ client: added.address }];
    first.script = (request, connection) =>
      request.command === 'status' ? { ...leaderStatus(1), members } : ok(request, connection);
    vi.advanceTimersByTime(3000);
    await client.set('k', 'v');
    await first.kill();
    expect((await client.set('k', 'v')).receipt.node).toBe(added.address);
  });

  test('an idle one asks again when its node has been away', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    open.push(() => void vi.useRealTimers());
    const only = await node((request, connection) => ({
      ...leads(1, ok)(request, connection),
      cluster_id: 'c',
    }));
    await clientOf([only]).set('k', 'v');
    await only.kill();
    await only.start(only.port);
    await eventually('it is back', () => vi.advanceTimersByTime(3000) && only.connectionsTotal > 1);
  });

  test('a redirect sends the same request to the node it names', async () => {
    const leader = await node(ok);
    const former = await node(leads(1, () => ({ status: 'redirect', leader_id: 2, leader: leader.address })));
    leader.script = (request, connection) =>
      request.command === 'status' ? followerStatus(2) : ok(request, connection);
    const { receipt } = await clientOf([former, leader]).set('k', 'v');
    expect(receipt).toMatchObject({ node: leader.address, attempts: 2 });
    expect(leader.requests).toEqual(former.requests);
  });

  test('a leader whose address leads to another cluster gets nothing', async () => {
    const of = (cluster_id: string, script: Script): Script => {
      return (request, connection) => {
        const reply = script(request, connection);
        return request.command === 'status' ? { ...reply, cluster_id } : reply;
      };
    };
    const stranger = await node(of('other', leads(2, ok, 9)));
    const follower = await node(
      of(
        'ours',
        follows(1, () => stranger.address),
      ),
    );
    const client = clientOf([follower], { deadlineMs: 300 });
    expect((await failure(client.set('k', 'v'))).message).toContain('belongs to a different cluster');
    expect(stranger.requests).toEqual([]);
    const leader = await node(of('ours', leads(3, ok)));
    follower.script = of(
      'ours',
      follows(1, () => leader.address),
    );
    expect((await client.set('k', 'v')).receipt.node).toBe(leader.address);
  });

  test('a redirect to nobody waits for the election', async () => {
    const [first, second] = [await node(follows(1, () => null)), await node(follows(2, () => null))];
    const client = clientOf([first, second]);
    const write = client.set('k', 'v');
    await eventually('both are asked', () => first.connectionsTotal > 0 && second.connectionsTotal > 0);
    second.script = leads(2, ok, 2);
    expect((await write).receipt.node).toBe(second.address);
  });

  test('two nodes that name each other do not make it spin', async () => {
    const first = await node(() => undefined);
    const second = await node(() => undefined);
    first.script = follows(1, () => second.address);
    second.script = follows(2, () => first.address);
    const client = clientOf([first, second], { deadlineMs: 400 });
    const error = await failure(client.set('k', 'v'));
    expect(error).toMatchObject({ code: 'UNAVAILABLE', outcome: 'definite' });
    expect(first.requests.length + second.requests.length).toBeLessThan(60);
  });

  test('a leader that falls silent is left for the one that leads now', async () => {
    const silent = await node(leads(1, () => undefined));
    const other = await node(follows(2, () => silent.address));
    const client = clientOf([silent, other], { suspectAfterMs: 40 });
    const write = client.set('k', 'v');
    await eventually('the write has arrived', () => silent.requests.length === 1);
    other.script = leads(2, ok, 2);
    const { receipt } = await write;
    expect(receipt).toMatchObject({ node: other.address, attempts: 2 });
    expect(other.requests[0]).toEqual(silent.requests[0]);
  });

  test('a slow leader is waited for while the others still follow it', async () => {
    const slow = await node(
      leads(1, (request, connection) => {
        setTimeout(() => connection.reply(ok(request, connection) ?? {}), 300);
        return undefined;
      }),
    );
    const other = await node(follows(2, () => slow.address));
    const { receipt } = await clientOf([slow, other], { suspectAfterMs: 30 }).set('k', 'v');
    expect(receipt).toMatchObject({ node: slow.address, attempts: 1 });
    expect(slow.requests).toHaveLength(1);
  });

  test('a cluster that was reset begins at term 1 again', async () => {
    const first = await node(leads(1, ok, 9));
    const second = await node(follows(2, () => first.address, 9));
    const client = clientOf([first, second]);
    await client.set('k', 'v');
    second.script = leads(2, ok, 1);
    await first.kill();
    expect((await client.set('k', 'w')).receipt.node).toBe(second.address);
  });

  test('stale reads go to any node', async () => {
    const value: Script = (request) =>
      request.command === 'status' ? followerStatus(1) : { status: 'ok', value: 'v', revision: 2, index: 5 };
    const follower = await node(value);
    const { receipt } = await clientOf([follower]).get('k', { consistency: 'stale' });
    expect(receipt).toMatchObject({ node: follower.address, index: 5 });
    expect(follower.requests[0]).toMatchObject({ consistency: 'stale' });
  });
});

describe('when the reply is lost', () => {
  test('a write is repeated with its session and sequence at the next leader', async () => {
    const first = await node(leads(1, (_request, connection) => void connection.break()));
    const second = await node(follows(2, () => first.address));
    const client = clientOf([first, second]);
    const write = client.incr('counter');
    await eventually('the first leader has it', () => first.requests.length === 1);
    second.script = leads(2, () => ({ status: 'ok', value: 1, index: 9, term: 2 }), 2);
    expect((await write).value).toBe(1n);
    expect(first.requests[0]).toMatchObject({ command: 'incr', seq: 1 });
    expect(second.requests).toEqual([first.requests[0]]);
  });

  test('a write without session is unknown, and is not repeated', async () => {
    const first = await node(leads(1, (_request, connection) => void connection.break()));
    const second = await node(leads(2, ok, 1));
    second.script = follows(2, () => first.address);
    const error = await failure(clientOf([first, second], { sessions: false }).set('k', 'v'));
    expect(error).toMatchObject({ code: 'TIMEOUT', outcome: 'unknown', attempts: 1, session: null });
    expect(withoutWayOut(error)).toMatch(/may have been applied$/);
    expect(error.message).toMatch(/applied\. A read can show .* not that it failed, .* applied later$/);
    expect(first.requests[0]).not.toHaveProperty('seq');
    expect(second.requests).toHaveLength(0);
  });

  test('a node that does not know the outcome is asked again with the same pair', async () => {
    let first = true;
    const only = await node(
      leads(1, (request, connection) => {
        if (!first) return ok(request, connection);
        first = false;
        return { status: 'error', code: 'TIMEOUT', outcome: 'unknown', message: 'not committed in time' };
      }),
    );
    await clientOf([only]).set('k', 'v');
    expect(only.requests).toHaveLength(2);
    expect(only.requests[1]).toEqual(only.requests[0]);
  });

  test('a deadline may be another one at each call', async () => {
    const only = await node(leads(1, () => undefined));
    let deadlineMs = 40;
    const client = clientOf([only], { deadlineMs: () => deadlineMs });
    expect((await failure(client.get('k'))).message).toContain('within 40 ms');
    deadlineMs = 60;
    expect((await failure(client.get('k'))).message).toContain('within 60 ms');
  });

  test('the deadline leaves a write unknown and says how to find out', async () => {
    const only = await node(leads(1, () => undefined));
    const client = clientOf([only]);
    await client.openSession(); // it is connected: the deadline is the write's alone
    const error = await failure(client.set('k', 'v', { deadlineMs: 300 }));
    expect(only.requests[0]).toMatchObject({ session: SESSION, seq: 1 });
    expect(error).toMatchObject({ code: 'TIMEOUT', outcome: 'unknown', session: { id: SESSION, seq: 1 } });
    expect(error.message).toContain(`seq 1 of session ${SESSION}, which applies it at most once`);
  });

  test('a repetition that reaches nobody leaves the write in doubt, and can be repeated again', async () => {
    const only = await node(leads(1, () => undefined));
    const client = clientOf([only]);
    await only.kill();
    const session = { id: SESSION, seq: 1 };
    const error = await failure(client.incr('k', 1, { session, deadlineMs: 100 }));
    expect(error).toMatchObject({ code: 'UNAVAILABLE', outcome: 'unknown', session });
  });

  test('the write after one in doubt has another session, so that the first can be repeated', async () => {
    let opened = 0;
    const silent: ScriptedConnection[] = [];
    const answer = leads(1, (request, connection) => {
      if (silent.length > 0) return ok(request, connection);
      silent.push(connection);
      return undefined;
    });
    const only = await node((request, connection) => {
      if (request.command !== 'open_session') return answer(request, connection);
      opened++;
      return { status: 'ok', session: `${opened}-1`, index: opened, term: 1 };
    });
    const client = clientOf([only]);
    await client.openSession(); // it is connected: the deadline is the write's alone
    const failed = failure(client.set('k', 'v', { deadlineMs: 300 }));
    await eventually('the write arrives', () => silent.length > 0);
    const error = await failed;
    silent[0]?.break();
    await client.set('other', 'v');
    await client.set('k', 'v', { session: error.session ?? undefined });
    await client.set('last', 'v');
    const sent = only.requests.map(({ key, session, seq }) => `${key} ${session} ${seq}`);
    expect(sent).toEqual(['k 2-1 1', 'other 3-1 1', 'k 2-1 1', 'last 3-1 2']);
  });

  test('a forgotten session costs a new write nothing, and leaves a repeated one unknown', async () => {
    let opened = 0;
    const forgotten = { status: 'error', code: 'SESSION_UNKNOWN', outcome: 'unknown', message: 'no session' };
    let lost = 0;
    const answer = leads(1, (request, connection) => {
      if (request.key === 'repeated' && lost++ === 0) return void connection.break();
      return request.session === '1-1' ? forgotten : ok(request, connection);
    });
    const only = await node((request, connection) => {
      if (request.command !== 'open_session') return answer(request, connection);
      opened++;
      return { status: 'ok', session: `${opened}-1`, index: opened, term: 1 };
    });
    const client = clientOf([only]);
    const [, error] = await Promise.all([client.set('new', 'v'), failure(client.set('repeated', 'v'))]);
    expect(error).toMatchObject({ code: 'SESSION_UNKNOWN', outcome: 'unknown', session: null });
    await client.set('next', 'v');
    expect(opened).toBe(2);
  });

  test('a leader that is slow to open a session is not said to be missing', async () => {
    const answer = leads(1, ok);
    const slow = await node((request, connection) =>
      request.command === 'open_session' ? undefined : answer(request, connection),
    );
    const client = clientOf([slow], { suspectAfterMs: 60_000 });
    await client.get('k');
    const { message } = await failure(client.set('k', 'v', { deadlineMs: 300 }));
    expect(message).toContain('has not opened a session yet');
  });

  test('an impatient read leaves the connection to a write that waits longer', async () => {
    const waiting: ScriptedConnection[] = [];
    const slow = await node(leads(1, (_, connection) => void waiting.push(connection)));
    const client = clientOf([slow], { suspectAfterMs: 60_000 });
    const written = client.set('k', 'v', { deadlineMs: 60_000 });
    await eventually('the write has arrived', () => waiting.length === 1);
    expect(await failure(client.get('k', { deadlineMs: 30 }))).toMatchObject({ code: 'TIMEOUT' });
    waiting[0]?.reply({ status: 'ok', success: true, index: 6, term: 1 });
    expect((await written).receipt.attempts).toBe(1);
  });

  test('but not for ever: a connection that stays silent is replaced, however long one call would wait', async () => {
    const slow = await node(leads(1, () => (slow.requests.length > 3 ? { status: 'ok' } : undefined)));
    const client = clientOf([slow], { suspectAfterMs: 60_000 });
    const written = client.set('k', 'v', { deadlineMs: 3_600_000 });
    await eventually('the write has arrived', () => slow.requests.length === 1);
    // This replaces the deadline timer of the session request, which `passTime` would not advance.
    await failure(client.get('k', { deadlineMs: 30 }));
    passTime(7000);
    await failure(client.get('k', { deadlineMs: 30 }));
    expect((await written).receipt.attempts).toBe(2);
  });

  test('a client that stays with a follower waits for it as long as its deadline says', async () => {
    const waiting: ScriptedConnection[] = [];
    const follower = await node((request, connection) => {
      if (request.command === 'status' && waiting.length === 0) return followerStatus(2);
      return void waiting.push(connection);
    });
    const read = clientOf([follower], { stay: true, deadlineMs: 60_000 }).get('k');
    await eventually('the read has arrived', () => waiting.length > 0);
    passTime(3000);
    await eventually('the client asks how the node is', () => waiting.length > 1);
    waiting[0]?.reply({ status: 'ok', value: 'v', revision: 1 });
    expect(await read).toMatchObject({ value: 'v' });
  });

  test.each(['{"success":[{"command":"set","key":"a","value":"two\nlines"}]}', '[]'])(
    'a transaction that is no JSON object is not sent, for it could pass for two requests: %j',
    async (text) => {
      const error = await failure(clientOf([await node(leads(1, () => undefined))]).txn(new JsonText(text)));
      expect(error).toMatchObject({ code: 'INVALID_ARGUMENT', outcome: 'definite', attempts: 0 });
    },
  );

  test('the deadline of a read is definite', async () => {
    const only = await node(leads(1, () => undefined));
    const client = clientOf([only]);
    await client.openSession();
    const error = await failure(client.get('k', { deadlineMs: 300 }));
    expect(error).toMatchObject({ code: 'TIMEOUT', outcome: 'definite' });
  });

  test('a write that never left is definite, and the nodes are described', async () => {
    const dead = await node(ok);
    const follower = await node(follows(2, () => null, 6));
    await dead.kill();
    const error = await failure(clientOf([dead, follower], { deadlineMs: 500 }).set('k', 'v'));
    expect(error).toMatchObject({ code: 'UNAVAILABLE', outcome: 'definite', attempts: 0 });
    expect(error.message).toContain(`${dead.address}: connection refused`);
    expect(error.message).toContain(`${follower.address}: follower in term 6, no leader`);
  });

  test('a port that speaks something else is named', async () => {
    const web = await node((_request, connection) => void connection.raw('HTTP/1.1 400 Bad Request\r\n\r\n'));
    const error = await failure(clientOf([web], { deadlineMs: 500 }).get('k'));
    expect(error.message).toContain(
      'not a Quorumlab client port: the server replied "HTTP/1.1 400 Bad Request',
    );
  });

  test('a node that refuses the connection is quoted', async () => {
    const full = await node(() => undefined);
    full.greeting = {
      status: 'error',
      code: 'UNAVAILABLE',
      message: 'too many connections: clients.connectionsMax',
    };
    const error = await failure(clientOf([full], { deadlineMs: 500 }).get('k'));
    expect(error.message).toContain('too many connections: clients.connectionsMax');
  });
});

describe('bounds', () => {
  test('more than pendingMax calls are refused, and nothing of them is sent', async () => {
    const only = await node(leads(1, () => undefined));
    const client = clientOf([only], { pendingMax: 3 });
    const pending = [1, 2, 3].map((n) => failure(client.set(`k${n}`, 'v')));
    const error = await failure(client.set('k4', 'v'));
    expect(error).toMatchObject({ code: 'BUSY', outcome: 'definite', attempts: 0 });
    await eventually('the others arrive', () => only.requests.length === 3);
    client.close();
    for (const each of await Promise.all(pending)) {
      expect(each).toMatchObject({ code: 'CLOSED', outcome: 'unknown' });
    }
  });

  test('pending bytes are bounded, but one large request alone goes', async () => {
    const only = await node(leads(1, ok));
    const client = clientOf([only], { pendingBytesMax: 1000 });
    const large = client.set('large', 'x'.repeat(5000));
    expect(await failure(client.set('small', 'x'))).toMatchObject({ code: 'BUSY' });
    await large;
    await client.set('small', 'x');
  });

  test('writes beyond writesInFlightMax wait their turn', async () => {
    let held: (() => void)[] = [];
    const only = await node(
      leads(1, (request, connection) => {
        held.push(() => connection.reply(ok(request, connection) ?? {}));
        return undefined;
      }),
    );
    const client = clientOf([only], { writesInFlightMax: 2 });
    const writes = Promise.all(['a', 'b', 'c', 'd', 'e'].map((key) => client.set(key, 'v')));
    for (let served = 0; served < 5; ) {
      await eventually('the next ones arrive', () => held.length === Math.min(2, 5 - served));
      const turn = held;
      held = [];
      served += turn.length;
      for (const answer of turn) answer();
    }
    await writes;
    expect(only.requests.map((request) => request.key)).toEqual(['a', 'b', 'c', 'd', 'e']);
    // Each says whose answers are still waited for.
    expect(only.requests.map((request) => request.pending_from)).toEqual([1, 1, 2, 3, 4]);
  });

  test('a deadline beyond 24.8 days, which no timer holds, is waited for all the same', async () => {
    const timers = vi.spyOn(globalThis, 'setTimeout');
    open.push(() => timers.mockRestore());
    const only = await node(leads(1, () => undefined));
    const client = clientOf([only], { deadlineMs: 2 ** 40, connectTimeoutMs: 2 ** 40 });
    client.get('k').catch(() => {});
    await eventually('the request arrives', () => only.requests.length === 1);
    const longest = Math.max(...timers.mock.calls.map(([, ms]) => ms ?? 0));
    expect(longest).toBe(2 ** 31 - 1);
  });

  test.each([0, -1, Number.NaN])('a deadline of %d ms is refused', async (deadlineMs) => {
    const client = clientOf([await node(leads(1, ok))]);
    expect(await failure(client.get('k', { deadlineMs }))).toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  test('a value that JSON cannot write is refused like any other', async () => {
    const client = createClient({ addresses: ['127.0.0.1:1'] });
    open.push(() => client.close());
    const value: Record<string, unknown> = {};
    value.self = value;
    expect(await failure(client.set('k', value))).toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  test('a number is no key, and NaN no time', async () => {
    const client = clientOf([await node(leads(1, ok))]);
    expect((await failure(client.set(1 as never, 'v'))).message).toContain('a key must be a string or');
    expect((await failure(client.set('k', 'v', { ttlMs: Number.NaN }))).message).toContain(
      'ttlMs must be a finite number',
    );
    expect(() => client.watch({ fromRevision: Number.NaN })).toThrow(
      'fromRevision must be a number, not NaN',
    );
  });

  test('a closed client refuses', async () => {
    const client = createClient({ addresses: ['127.0.0.1:1'] });
    client.close();
    expect(await failure(client.get('k'))).toMatchObject({ code: 'CLOSED', outcome: 'definite' });
  });

  test('options that make no sense throw', () => {
    expect(() => createClient({ addresses: [] })).toThrow('at least one node');
    expect(() => createClient({ addresses: ['localhost'] })).toThrow('use host:port');
    expect(() => createClient({ addresses: ['localhost:70000'] })).toThrow('use host:port');
  });

  test('status of one address fails at once when that node is down', async () => {
    const up = await node(() => leaderStatus(1));
    const down = await node(ok);
    await down.kill();
    const client = clientOf([up, down], { deadlineMs: 60_000 });
    expect((await client.status({ address: up.address })).status).toMatchObject({ role: 'leader' });
    const error = await failure(client.status({ address: down.address }));
    expect(error).toMatchObject({ code: 'UNAVAILABLE', message: `${down.address}: connection refused` });
    expect(error.elapsedMs).toBeLessThan(30_000);
  });
});
