// The tests are concurrent, because each waits for the five seconds after which a link counts as silent.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { afterAll, test } from 'vitest';
import { waitUntil } from '../../../support/wait-until.ts';
import { closeAllPeers, heartbeat, isConnected, openPeer, openPeers, readRounds } from './peer-fixture.ts';

afterAll(closeAllPeers);

/** Connects two peers, node 2 through a proxy. `forget` makes it drop the bytes of its open connections, as a NAT does. */
async function pairWithProxy() {
  const [one, two] = await Promise.all([1, 2].map((id) => openPeer(id, { confirmsFailure: true })));
  let generation = 0;
  const proxy = createServer((near) => {
    const [far, openedIn] = [connect(one.address.port, '127.0.0.1'), generation];
    for (const [from, to] of [
      [near, far],
      [far, near],
    ]) {
      from.on('data', (bytes) => openedIn === generation && to.write(bytes)).unref();
      from.on('error', () => {}).on('close', () => openedIn === generation && to.destroy());
    }
  });
  await once(proxy.listen(0, '127.0.0.1').unref(), 'listening');
  one.transport.addPeer(two.address);
  two.transport.addPeer({ ...one.address, port: proxy.address().port });
  await waitUntil('both connected', () => isConnected(one, 2) && isConnected(two, 1));
  return { one, two, forget: () => generation++ };
}

test.concurrent('a silent link is dialed again, and neither end takes the other for dead', async ({
  expect,
}) => {
  const { one, two, forget } = await pairWithProxy();
  forget();
  await waitUntil('a message on the new link', () => {
    two.transport.send([heartbeat(2, 1, 7)]);
    return readRounds(one).includes(7);
  });
  expect(one.listener.disconnections[0].reason).toBe('the peer answered no probe for 5 s');
  const ends = [...one.listener.disconnections, ...two.listener.disconnections];
  expect(new Set(ends.map(({ peer, broken }) => `${peer} ${broken}`))).toEqual(
    new Set(['1 false', '2 false']),
  );
});

test.concurrent.for([{ kind: 'cut' }, { kind: 'delay', delayMs: 60_000, jitterMs: 0 }])(
  'an injected $kind at one end causes no redial',
  async (effect, { expect }) => {
    const [one, two] = await openPeers(2);
    await waitUntil('both connected', () => isConnected(one, 2) && isConnected(two, 1));
    one.transport.setLinkFaults([{ id: 'fault', peer: 2, direction: 'both', effect }]);
    // Another pair shows when a silent link would have been closed.
    const clock = await pairWithProxy();
    clock.forget();
    await waitUntil('a redial of the other pair', () => clock.two.listener.connected.length > 1);
    expect([one.listener.disconnections, two.listener.disconnections]).toEqual([[], []]);
  },
);

test.concurrent('a peer that refuses the confirming connection is reported as broken', async ({ expect }) => {
  const [one, two] = await openPeers(2, { confirmsFailure: true });
  await waitUntil('both connected', () => isConnected(one, 2) && isConnected(two, 1));
  await two.transport.close();
  await waitUntil('the disconnection', () => one.listener.disconnections.length > 0);
  expect(one.listener.disconnections).toMatchObject([{ peer: 2, broken: true }]);
});
