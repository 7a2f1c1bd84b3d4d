import { copyFileSync } from 'node:fs';
import { connect } from 'node:net';
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { RefusalLog } from '../../../../engine/node/peers/refusal-log.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { setUpCertificates } from '../tls/tls-fixture.ts';
import {
  appendEntries,
  closeAllPeers,
  heartbeat,
  isConnected,
  linkOf,
  openPeer,
  RecordingLog,
} from './peer-fixture.ts';

const { files, openTls } = setUpCertificates();
afterEach(closeAllPeers);

/** A `certificate` or `mode` of null opens a node without TLS. */
async function open(id, certificate = 'valid', mode = 'require') {
  const own = certificate === null || mode === null ? null : await openTls(certificate, mode);
  return {
    ...(await openPeer(id, { tls: own?.tls, secret: 'the secret of this cluster' })),
    ...(own && { tls: own.tls, paths: own.paths }),
  };
}

async function link(one, two) {
  one.transport.addPeer(two.address);
  two.transport.addPeer(one.address);
  await waitUntil('both directions are open', () => isConnected(one, two.id) && isConnected(two, one.id));
}

const logged = (peer, text) => peer.log.lines.some((line) => line.includes(text));

describe('mutual TLS between peers', () => {
  test.each([
    [null, 'allow', { outgoing: false, incoming: false }],
    ['allow', 'prefer', { outgoing: true, incoming: false }],
    ['prefer', 'require', { outgoing: true, incoming: true }],
    ['require', 'require', { outgoing: true, incoming: true }],
  ])('carries messages between the modes %s and %s', async (earlier, later, tls) => {
    const [one, two] = [await open(1, 'valid', earlier), await open(2, 'valid', later)];
    await link(one, two);
    const large = appendEntries(2, 1, { prevLogIndex: 0, sizes: [600_000] });
    one.transport.send([heartbeat(1, 2, 1)]);
    two.transport.send([large, heartbeat(2, 1, 2)]);
    await waitUntil('the messages', () => one.listener.messages.length + two.listener.messages.length === 3);
    expect(Buffer.compare(one.listener.messages[0].entries[0].data, large.entries[0].data)).toBe(0);
    expect(linkOf(two, 1).tls).toEqual(tls);
  });

  test.each([
    ['expired', 'client certificate has expired'],
    ['future', 'client certificate is not valid yet'],
    ['fromOtherCa', 'unknown authority'],
    ['clientOnly', 'is only for clients'],
    ['serverOnly', 'does not allow client authentication'],
    ['otherHost', 'not valid for its peer host 127.0.0.1 (it lists etcd.example)'],
    [null, 'node 1 requires TLS, but node 2 connected without it'],
  ])(
    'rejects a dialer with the certificate %s, and both sides report the cause',
    async (certificate, cause) => {
      const [acceptor, dialer] = [await open(1), await open(2, certificate)];
      // The acceptor's own dials must not fail in a handshake, so they go to a closed port.
      const closed = await openPeer(2);
      await closed.transport.close();
      acceptor.transport.addPeer(closed.address);
      dialer.transport.addPeer(acceptor.address);
      await waitUntil('both logs name the cause', () => logged(acceptor, cause) && logged(dialer, cause));
      expect(linkOf(dialer, 1)).toMatchObject({
        connected: false,
        handshakeError: expect.stringContaining(cause),
      });
      expect(linkOf(acceptor, 2).handshakeError).toContain(cause);
    },
  );

  test.each([
    ['expired', 'server certificate has expired', 'accepts the server certificate'],
    ['fromOtherCa', 'unknown authority', 'accepts the server certificate'],
    ['otherHost', 'does not match this address', 'accepts the server certificate'],
    [null, 'uses TLS, but the server does not', 'uses TLS, but the server does not'],
  ])(
    'rejects an acceptor with the certificate %s, and does not fall back',
    async (certificate, cause, seen) => {
      const [acceptor, dialer] = [await open(1, certificate, 'allow'), await open(2, 'valid', 'prefer')];
      dialer.transport.addPeer(acceptor.address);
      await waitUntil('three attempts', () => acceptor.transport.counters().handshakesRefusedTotal >= 3);
      expect(dialer.log.lines).toEqual([expect.stringContaining(cause)]);
      expect(acceptor.log.lines).toEqual([expect.stringContaining(seen)]);
      expect(linkOf(dialer, 1).handshakeError).toContain(cause);
    },
  );

  test('connects after a bad certificate is replaced, and keeps the connections through a renewal', async () => {
    const [one, two] = [await open(1, 'expired'), await open(2)];
    const linked = link(one, two);
    await waitUntil('the failure', () => [linkOf(one, 2), linkOf(two, 1)].every((it) => it.handshakeError));
    copyFileSync(files.valid, one.paths.tlsCert);
    await one.tls.reload();
    await linked;
    expect([linkOf(one, 2).handshakeError, linkOf(two, 1).handshakeError]).toEqual([undefined, undefined]);

    copyFileSync(files.renewed, one.paths.tlsCert);
    await one.tls.reload();
    one.transport.send([heartbeat(1, 2, 1)]);
    await waitUntil('the message', () => two.listener.messages.length === 1);
    expect(two.listener.disconnections).toEqual([]);
  });

  test('reports a closed connection as broken, which starts a fast failover', async () => {
    const [one, two] = [await open(1), await open(2)];
    await link(one, two);
    await one.transport.close();
    await waitUntil('the disconnection', () => two.listener.disconnections.length > 0);
    expect(two.listener.disconnections).toMatchObject([{ peer: 1, broken: true }]);
  });

  test.each(['require', 'prefer', null])(
    'admits a peer while idle connections fill the port in the mode %s',
    async (mode) => {
      const [one, two] = [await open(1, 'valid', mode), await open(2, 'valid', mode)];
      const idle = new Set();
      let isFilling = true;
      const occupy = () => {
        const socket = connect(one.address.port, '127.0.0.1')
          .on('error', () => {})
          .resume();
        idle.add(socket);
        socket.on('close', () => idle.delete(socket) && isFilling && occupy());
      };
      onTestFinished(() => {
        for (const socket of idle) socket.destroy();
      });
      try {
        for (let count = 0; count < 140; count++) occupy();
        await waitUntil('the limit is reached', () => one.transport.counters().handshakesRefusedTotal > 0);
        await link(one, two);
        expect(logged(one, 'too many connections')).toBe(true);
      } finally {
        isFilling = false;
      }
    },
  );
});

test('a repeated rejection is logged once a minute, and does not hide another reason', () => {
  const log = new RecordingLog();
  const refusals = new RefusalLog(log);
  for (let nowMs = 0; nowMs <= 60_000; nowMs += 250)
    for (const reason of ['a', 'b']) refusals.write(reason, '', nowMs);
  expect(log.lines.map((line) => line.at(-1))).toEqual(['a', 'b', 'a']);
});
