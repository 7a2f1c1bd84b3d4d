// What an armed fault does to the requests and connections that it does not strike, and to memory.
import { expect, onTestFinished, test, vi } from 'vitest';
import { CLIENT_LIMITS_DEFAULT } from '../../../../engine/server/requests/client-limits.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { onMemoryCluster, sleep } from '../../testing/memory-runs.ts';

const MB = 1_000_000;
const bulk = (...words) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
const SET = {
  redis: (key, value) => bulk('SET', key, value),
  json: (key, value) => `${JSON.stringify({ command: 'set', key, value })}\n`,
};

test.each([
  ['a kill', ({ killPoints }) => killPoints.arm({ point: 'after-commit', nth: 1000 })],
  [
    'a sweep',
    ({ killPoints }) => killPoints.armSweep({}, { point: 'lose-reply', shape: 'incr n', nth: 1000 }),
  ],
])('writes that cannot be the nth of %s share their commit', (_, arm) =>
  onMemoryCluster({}, async ({ supervisor, connect, leader }) => {
    await arm(supervisor);
    const { status, nodeId } = supervisor.cluster.node(await leader());
    const peer = await connect(nodeId);
    peer.write('INCR n\r\n'.repeat(100));
    await waitUntil('the replies', () => peer.lines().length === 100);
    await sleep(500);
    expect(supervisor.cluster.node(nodeId).status.disk.syncsTotal - status.disk.syncsTotal).toBeLessThan(5);
  }),
);

test('the pipelines of two nodes count together, so a kill still splits one exactly', () =>
  onMemoryCluster({}, async ({ supervisor, app, connect, leader }) => {
    const { killed } = await supervisor.killPoints.arm({ point: 'before-replication', nth: 15 });
    const leaderId = await leader();
    const [atFollower, atLeader] = [await connect((leaderId % 3) + 1), await connect(leaderId)];
    atFollower.write('INCR a\r\n'.repeat(10));
    atLeader.write('INCR b\r\n'.repeat(10));
    await killed;
    expect([Number((await app.get('a')).value), Number((await app.get('b')).value)]).toEqual([10, 4]);
  }));

test('no byte of a large reply leaves before a kill after the commit, and its report has no reply', () =>
  onMemoryCluster({}, async ({ supervisor, app, connect, leader, reports }) => {
    for (const key of ['a', 'b']) await app.set(key, 'x'.repeat(0.6 * MB));
    const shape = 'multi; incr n; get a; get b';
    await supervisor.killPoints.armSweep({}, { point: 'after-commit', shape, nth: 1 });
    const peer = await connect(await leader());
    peer.write('GET a\r\nGET b\r\nMULTI\r\nINCR n\r\nGET a\r\nGET b\r\nEXEC\r\n');
    await waitUntil('the kill', () => peer.isClosed);
    expect(peer.received).toBe('');
    expect(reports().map(({ reply }) => reply)).toEqual([undefined, undefined, undefined]);
    expect(reports()[2].applied.changedKeys).toEqual(['n']);
  }));

test('the reply to an earlier read leaves, although it is ready only after the strike', () =>
  onMemoryCluster({}, async ({ supervisor, connect, leader }) => {
    await supervisor.clientFaults.arm({ fault: 'lose-request', key: 'c' });
    const leaderId = await leader();
    const followers = [1, 2, 3].filter((id) => id !== leaderId);
    const peer = await connect(leaderId);
    for (const id of followers) await supervisor.pause(id);
    peer.write('INCR a\r\n');
    await sleep(10);
    peer.write('INCR b\r\nINCR c\r\n');
    await sleep(10);
    for (const id of followers) await supervisor.resume(id);
    await waitUntil('the close', () => peer.isClosed);
    expect(peer.received).toBe(':1\r\n');
  }));

test("a kill lets no part of another connection's transaction leave", () =>
  onMemoryCluster({}, async ({ supervisor, connect, leader }) => {
    const { killed } = await supervisor.killPoints.arm({ point: 'before-replication', key: 'fatal' });
    const leaderId = await leader();
    const [bystander, other] = [await connect(leaderId), await connect(leaderId)];
    for (const id of [1, 2, 3]) if (id !== leaderId) await supervisor.pause(id);
    bystander.write('MULTI\r\nINCR z\r\nEXEC\r\n');
    await sleep(10);
    other.write('INCR fatal\r\n');
    await killed;
    await waitUntil('the close', () => bystander.isClosed);
    expect(bystander.received).toBe('');
  }));

test.each([
  ['a kill', ({ killPoints }) => killPoints.arm({ point: 'after-commit', key: 'x' })],
  ['a lost request', ({ clientFaults }) => clientFaults.arm({ fault: 'lose-request', key: 'x' })],
])('%s discards the replies to the read behind a held request, and not the earlier one', (_, arm) =>
  onMemoryCluster({ nodes: 1 }, async ({ supervisor, connect }) => {
    await arm(supervisor);
    const { struck } = await supervisor.clientFaults.arm({ fault: 'hold-request', key: 'h' });
    const peer = await connect(1);
    peer.write('INCR h\r\n');
    await struck;
    peer.write('MULTI\r\nINCR x\r\nEXEC\r\n');
    await sleep(10);
    await supervisor.clientFaults.release();
    await waitUntil('the close', () => peer.isClosed);
    expect(peer.received).toBe(':1\r\n');
  }),
);

test('a reply before a blocking command leaves while a client fault is armed, and when a kill is disarmed', () =>
  onMemoryCluster({ nodes: 1 }, async ({ supervisor, connect }) => {
    const [first, second] = [await connect(1), await connect(1)];
    await supervisor.clientFaults.arm({ fault: 'lose-reply', client: 'other' });
    first.write('INCR a\r\nWAIT 5 0\r\n');
    await sleep(100);
    await supervisor.killPoints.arm({ point: 'after-commit', key: 'never' });
    second.write('INCR a\r\nWAIT 5 0\r\n');
    await sleep(100);
    expect([first.received, second.received]).toEqual([':1\r\n', '']);
    supervisor.killPoints.disarm('the test asked');
    await sleep(100);
    expect(second.received).toBe(':2\r\n');
  }));

test('a pipeline whose withheld replies exceed the limits of backpressure is answered', () =>
  onMemoryCluster({ nodes: 1 }, async ({ supervisor, app, connect }) => {
    await app.set('page', 'x'.repeat(MB));
    await supervisor.killPoints.arm({ point: 'after-commit', key: 'never' });
    const peer = await connect(1);
    peer.write(`${'GET page\r\nWATCH a\r\n'.repeat(4)}${'PING\r\n'.repeat(3000)}`);
    await waitUntil('the replies', () => peer.lines().length === 4 * 3 + 3000);
    expect(peer.isClosed).toBe(false);
  }));

test.each(['redis', 'json'])('%s: a large held write does not close the input gate', (protocol) =>
  onMemoryCluster({ nodes: 1 }, async ({ supervisor, connect }) => {
    const { struck } = await supervisor.clientFaults.arm({ fault: 'hold-request', key: 'held' });
    (await connect(1)).write(SET[protocol]('held', 'a'.repeat(5 * MB)));
    await struck;
    const other = await connect(1);
    const request = SET[protocol]('other', 'b'.repeat(0.2 * MB));
    for (const part of [request.slice(0, 0.1 * MB), request.slice(0.1 * MB)]) {
      other.write(part);
      await sleep(10);
    }
    await waitUntil('the reply', () => other.lines().length === 1, 3000);
    expect(other.received).toMatch(/OK|"ok"/);
  }),
);

test.each(['redis', 'json'])(
  '%s: a released write runs although its client left replies unread',
  (protocol) =>
    onMemoryCluster({ nodes: 1 }, async ({ supervisor, app, connect }) => {
      await app.set('page', 'x'.repeat(2 * MB));
      const { struck } = await supervisor.clientFaults.arm({ fault: 'hold-request', key: 'held' });
      const peer = await connect(1);
      const read = protocol === 'redis' ? 'GET page\r\n' : '{"command":"get","key":"page"}\n';
      peer.write(read.repeat(8) + SET[protocol]('held', 'yes'));
      await waitUntil('the first reply', () => peer.received !== '');
      peer.destroy();
      await struck;
      await supervisor.clientFaults.release();
      expect(String((await app.get('held')).value)).toBe('yes');
    }),
);

test.each(['redis', 'json'])(
  '%s: held requests take at most half of the memory limit, also after a close',
  (protocol) => {
    const limit = vi.spyOn(CLIENT_LIMITS_DEFAULT, 'heldBytesMax', 'get').mockReturnValue(5 * MB);
    onTestFinished(() => limit.mockRestore());
    return onMemoryCluster({ nodes: 1 }, async ({ supervisor, app, connect }) => {
      const hold = async (key) => {
        const { struck } = await supervisor.clientFaults.arm({ fault: 'hold-request', key });
        const peer = await connect(1);
        peer.write(SET[protocol](key, 'x'.repeat(MB)));
        return struck.finally(peer.destroy);
      };
      await hold('a');
      await hold('b');
      await expect(hold('c')).rejects.toThrow(
        'n1 executed the request instead: held requests would have taken more',
      );
      expect(await Promise.all(['a', 'c'].map(async (key) => (await app.get(key)).found))).toEqual([
        false,
        true,
      ]);
      expect(await supervisor.clientFaults.release()).toBe(2);
      await expect(hold('d')).resolves.toMatchObject({ node: 1 });
    });
  },
);

test('the probes of a handshake are not reported, unlike a later error', () =>
  onMemoryCluster({ nodes: 1 }, async ({ connect, reports }) => {
    const peer = await connect(1);
    peer.write('CLIENT MAINT_NOTIFICATIONS on\r\nSET a\r\nSET a 1\r\nCLIENT NONSENSE\r\n');
    await waitUntil('the replies', () => peer.lines().length === 4);
    expect(reports().map(({ text }) => text)).toEqual(['set a', 'set a 1', 'client']);
  }));

test('a report has the keys that its entry changed', () =>
  onMemoryCluster({ nodes: 1 }, async ({ connect, reports }) => {
    const peer = await connect(1);
    const writes = [
      'SET a 1',
      'SET a 2 NX',
      'COPY a b',
      'MULTI\r\nGET a\r\nDEL b c\r\nEXEC',
      'EXPIRE a 9',
      'FLUSHALL',
    ];
    peer.write(`${writes.join('\r\n')}\r\n`);
    await sleep(500);
    expect(reports().map(({ applied }) => applied.changedKeys)).toEqual([
      ['a'],
      [],
      ['b'],
      ['b'],
      ['a'],
      'all',
    ]);
  }));
