// The faults of a client's link agree with a model, over both protocols and whichever nodes the clients use.
import { expect, onTestFinished, test } from 'vitest';
import { ClusterClient } from '../../../../engine/client/cluster-client.ts';
import { streamDial } from '../../../../engine/client/stream-dial.ts';
import { Random } from '../../../../engine/platform/random.ts';
import { CLIENT_FAULTS } from '../../../../engine/protocol/control/client-fault.ts';
import { memoryPlatform } from '../../../../src/backend/local/platform.ts';
import { openMemoryCluster } from '../../../../src/cluster/local/memory-cluster.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { supervise } from './supervised-cluster.ts';

const KEYS = ['a', 'a:1', 'b'];
const NAMES = ['alice', 'bob'];
const json = (request) => `${JSON.stringify({ ...request, forward: true })}\n`;

/** Each increment adds 1 to its keys. `lines` is the number of lines in its replies. */
const PROTOCOLS = {
  redis: {
    greet: (name) => `CLIENT SETNAME ${name}\r\n`,
    increment: (keys) =>
      keys.length === 1
        ? { text: `INCR ${keys[0]}\r\n`, lines: 1 }
        : { text: `MULTI\r\n${keys.map((key) => `INCR ${key}\r\n`).join('')}EXEC\r\n`, lines: 6 },
  },
  json: {
    greet: (name) => `${JSON.stringify({ command: 'ping', client_name: name })}\n`,
    increment(keys) {
      const operations = keys.map((key) => ({ command: 'incr', key }));
      // biome-ignore lint/suspicious/noThenProperty: a field of the protocol.
      const request = keys.length === 1 ? operations[0] : { command: 'txn', then: operations };
      return { text: json(request), lines: 1 };
    },
  },
};

async function start(seed = SEED) {
  const host = openMemoryCluster({ nodes: 3, isSandbox: false, seed });
  const { dial: appDial } = memoryPlatform(host.connect);
  const { supervisor, remarks } = await supervise(host, appDial);
  const { addresses } = supervisor.cluster;
  const app = new ClusterClient({ addresses }, appDial);
  onTestFinished(() => app.close());
  await supervisor.cluster.untilWhole(30_000);
  const dial = streamDial(host.connect);
  const connect = async (address, protocol, name) => {
    const peer = { received: '', isClosed: false, lineCount: () => peer.received.split('\n').length - 1 };
    const connection = dial(address, {
      opened: () => connection.write(PROTOCOLS[protocol].greet(name)),
      received: (bytes) => (peer.received += new TextDecoder().decode(bytes)),
      closed: () => (peer.isClosed = true),
    });
    await waitUntil('the reply to the greeting', () => peer.lineCount() === 1);
    peer.received = '';
    return Object.assign(peer, { write: connection.write, destroy: connection.destroy });
  };
  const counts = async () =>
    Object.fromEntries(await Promise.all(KEYS.map(async (key) => [key, Number((await app.get(key)).value)])));
  return { supervisor, faults: supervisor.clientFaults, remarks, addresses, app, dial, connect, counts };
}

test.each(seedsFrom(SEED, 2 * VOLUME))('seed %i', { timeout: 60_000 }, async (seed) => {
  const { next } = new Random(seed);
  const pick = (items) => items[Math.floor(next() * items.length)];
  const { supervisor, faults, addresses, app, connect, counts } = await start(seed);
  const model = Object.fromEntries(KEYS.map((key) => [key, 0]));
  const apply = (keys) => {
    for (const key of keys) model[key]++;
  };
  for (const [fault, protocol] of CLIENT_FAULTS.flatMap((each) => [
    [each, 'redis'],
    [each, 'json'],
  ])) {
    const selection = { ...pick([{}, { client: 'alice' }]), ...pick([{}, { key: 'a' }, { prefix: 'a:' }]) };
    const isSelected = (name, keys) =>
      (selection.client ?? name) === name &&
      keys.some((key) => (selection.key ?? key) === key && key.startsWith(selection.prefix ?? ''));
    let remaining = pick([1, 2, 3]);
    const { struck } = await faults.arm({ fault, ...selection, nth: remaining });
    while (remaining > 0) {
      // The app's own requests match most selections.
      await app.incr('a:1');
      apply(['a:1']);
      const [name, position] = [pick(NAMES), pick([0, 1, 2])];
      const keys = pick([[pick(KEYS)], [pick(KEYS), pick(KEYS)]]);
      const peer = await connect(addresses[position], protocol, name);
      const { text, lines } = PROTOCOLS[protocol].increment(keys);
      if (isSelected(name, keys)) remaining--;
      if (remaining > 0) {
        peer.write(text);
        await waitUntil('the reply', () => peer.lineCount() === lines);
        apply(keys);
        continue;
      }
      peer.write(text + PROTOCOLS[protocol].increment(['b']).text);
      expect(await struck).toMatchObject({ node: position + 1, client: name });
      if (fault === 'hold-request') {
        expect(await counts()).toEqual(model);
        await (next() < 0.5 ? faults.release(name) : supervisor.heal());
        await waitUntil('both replies', () => peer.lineCount() === lines + 1);
        apply([...keys, 'b']);
      } else {
        await waitUntil('the close', () => peer.isClosed);
        expect(peer.received).toBe('');
        if (fault === 'lose-reply') apply(keys);
      }
    }
    expect(await counts(), `${fault} over ${protocol}`).toEqual(model);
  }
});

test.each(['redis', 'json'])('%s: a held write outlives its client, but not its node', async (protocol) => {
  const { supervisor, faults, remarks, addresses, connect, counts } = await start();
  for (const [position, key] of ['a', 'b'].entries()) {
    const { struck } = await faults.arm({ fault: 'hold-request', key });
    const peer = await connect(addresses[position], protocol, 'alice');
    peer.write(PROTOCOLS[protocol].increment([key]).text);
    await struck;
    peer.destroy();
  }
  await supervisor.restart(2);
  await supervisor.cluster.untilWhole(30_000);
  expect(remarks).toContain('The held request on b was lost when n2 exited');
  expect(await counts()).toMatchObject({ a: 0, b: 0 });
  expect(await faults.release('bob')).toBe(0);
  expect(await faults.release('alice')).toBe(1);
  expect(await counts()).toMatchObject({ a: 1, b: 0 });
});

test('a held transaction keeps its WATCH', async () => {
  const { faults, addresses, app, connect, counts } = await start();
  const peer = await connect(addresses[0], 'redis', 'alice');
  const { struck } = await faults.arm({ fault: 'hold-request', client: 'alice' });
  peer.write('WATCH a\r\nMULTI\r\nINCR b\r\nEXEC\r\n');
  expect((await struck).text).toBe('multi; incr b; exec');
  await app.incr('a');
  await faults.release();
  await waitUntil('the replies', () => peer.lineCount() === 4);
  expect(peer.received).toBe('+OK\r\n+OK\r\n+QUEUED\r\n*-1\r\n');
  expect(await counts()).toMatchObject({ a: 1, b: 0 });
});

test('a redirect is not counted, a restarted node is armed, and two faults strike in turn', async () => {
  const { supervisor, faults, connect } = await start();
  const armed = [await faults.arm({ fault: 'lose-request' }), await faults.arm({ fault: 'lose-request' })];
  const leader = await supervisor.cluster.untilLeader();
  const follower = supervisor.cluster.nodes.find((node) => node !== leader);
  await supervisor.restart(follower.nodeId);
  const redirected = await connect(follower.view.clientAddress, 'json', 'alice');
  redirected.write('{"command":"incr","key":"a"}\n');
  await waitUntil('the redirect', () => redirected.received.includes('redirect'));
  for (const [position, { struck }] of armed.entries()) {
    (await connect(follower.view.clientAddress, 'redis', NAMES[position])).write('GET a\r\n');
    expect(await struck).toEqual({ node: follower.nodeId, client: NAMES[position], text: 'get a' });
  }
});

test('a heal disarms a fault, whose error counts the requests that it saw', async () => {
  const { supervisor, faults, addresses, dial } = await start();
  const client = new ClusterClient({ addresses, name: 'alice' }, dial);
  onTestFinished(() => client.close());
  const { struck } = await faults.arm({ fault: 'lose-reply', client: 'alice', nth: 2 });
  await client.incr('a');
  await supervisor.heal();
  await expect(struck).rejects.toThrow(
    'because the cluster was healed. It waited to lose the reply to request 2 of alice. Matching requests: 1',
  );
  expect((await client.incr('a')).receipt.attempts).toBe(1);
});
