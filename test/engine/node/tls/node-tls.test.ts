import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { PendingHandshakes } from '../../../../engine/node/tls/pending-handshakes.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { setUpCertificates } from './tls-fixture.ts';

const { files, openTls } = setUpCertificates();
const halfOf = (path) => readFileSync(path, 'utf8').slice(0, 200);

describe('certificate reload', () => {
  test.each([
    ['a truncated certificate', (paths) => writeFileSync(paths.tlsCert, halfOf(files.renewed)), 'no valid'],
    ['a truncated CA bundle', (paths) => appendFileSync(paths.tlsCa, halfOf(files.otherCa)), 'no valid'],
    ['half of a new pair', (paths) => copyFileSync(files.otherKey, paths.tlsKey), 'does not match'],
    ['a missing file', (paths) => rmSync(paths.tlsKey), 'no such file'],
    ['an expired certificate', (paths) => copyFileSync(files.expired, paths.tlsCert), 'expired on'],
    ['a future certificate', (paths) => copyFileSync(files.future, paths.tlsCert), 'not valid until'],
    ['another CA', (paths) => copyFileSync(files.fromOtherCa, paths.tlsCert), 'not signed by a CA'],
    ['a wrong intermediate', (paths) => copyFileSync(files.wrongIssuer, paths.tlsCert), 'issuer "O=issuer"'],
    [
      'an expired intermediate',
      (paths) => copyFileSync(files.expiredIssuer, paths.tlsCert),
      '"O=issuer", which expired',
    ],
    [
      'a server-only intermediate',
      (paths) => copyFileSync(files.serverOnlyIssuer, paths.tlsCert),
      'INVALID_PURPOSE',
    ],
    ['an expired root', (paths) => copyFileSync(files.expiredCa, paths.tlsCa), '"O=ca", which expired'],
    ['a CA file without the root', (paths) => copyFileSync(files.intermediate, paths.tlsCa), 'issuer "O=ca"'],
    ['another name', (paths) => copyFileSync(files.otherHost, paths.tlsCert), 'does not list 127.0.0.1'],
    ['a server-only certificate', (paths) => copyFileSync(files.serverOnly, paths.tlsCert), 'clientAuth'],
  ])('keeps the old files after %s, and logs the cause once', async (_name, damage, cause) => {
    const { tls, paths, log } = await openTls('chain');
    const before = tls.contextOptions;
    damage(paths);
    await tls.reload();
    await tls.reload();
    expect(tls.contextOptions).toBe(before);
    expect(log.lines).toEqual([expect.stringContaining(cause)]);
    expect(tls.reloadFailure).toContain(cause);
  });

  test('reports the earliest expiry on the path, and ignores an expired copy of the root', async () => {
    const { tls, paths } = await openTls();
    copyFileSync(files.chain, paths.tlsCert);
    copyFileSync(files.expiredCa, paths.tlsCa);
    appendFileSync(paths.tlsCa, readFileSync(files.ca));
    await tls.reload();
    expect(Math.round((tls.expiresAtMs - Date.now()) / 86_400_000)).toBe(10);
  });

  test('starts with a warning if the path is broken, and allows a renewal with the same defect', async () => {
    const { tls, paths, log } = await openTls('wrongIssuer');
    expect(log.lines).toEqual([expect.stringContaining('the path breaks')]);
    copyFileSync(files.fromOtherCa, paths.tlsCert);
    await tls.reload();
    expect(tls.contextOptions.cert).toBe(readFileSync(files.fromOtherCa, 'utf8'));
  });

  test.each(['renewed', 'wrongIssuer'])('verifies unchanged files only once (%s)', async (name) => {
    const { tls, paths } = await openTls();
    const checkIssued = vi.spyOn(X509Certificate.prototype, 'checkIssued');
    const verify = vi.spyOn(X509Certificate.prototype, 'verify');
    onTestFinished(() => void vi.restoreAllMocks());
    const checkCount = () => checkIssued.mock.calls.length + verify.mock.calls.length;
    copyFileSync(files[name], paths.tlsCert);
    await tls.reload();
    const before = checkCount();
    expect(before).toBeGreaterThan(0);
    await tls.reload();
    expect(checkCount()).toBe(before);
  });

  test('checks the host of the client address too', async () => {
    const { log } = await openTls('valid', 'require', 'clients.invalid:2');
    expect(log.lines).toEqual([expect.stringContaining("clients.invalid, the host of this node's client")]);
  });

  test('notices a changed file without a signal, and replaces an expired certificate', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const { tls, paths, log } = await openTls('expired').finally(() =>
      onTestFinished(() => void vi.useRealTimers()),
    );
    expect(log.lines).toEqual([expect.stringContaining('expired on')]);
    copyFileSync(files.renewed, paths.tlsCert);
    vi.advanceTimersByTime(2000);
    await waitUntil('the new certificate is in use', () => tls.expiresAtMs > Date.now());
  });
});

describe('the TLS acceptor', () => {
  async function listenWith(mode, options) {
    const { tls } = await openTls('valid', mode);
    const causes = [];
    const accepted = [];
    const acceptor = tls.acceptor({
      clientAuth: 'none',
      handshakeMsMax: 30_000,
      pendingMax: 8,
      onAccepted: (socket) => accepted.push(socket.pipe(socket)),
      onRejected: ({ failure }) => causes.push(failure.cause),
      ...options,
    });
    const server = createServer((socket) => acceptor.accept(socket)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => {
      acceptor.close();
      for (const socket of accepted) socket.destroy();
      server.close();
    });
    return { address: { host: '127.0.0.1', port: server.address().port }, causes, accepted };
  }
  const quiet = (socket) => socket.on('error', () => {}).resume();

  test.each([
    ['a silent connection', ''],
    ['an unfinished handshake', '\x16\x03\x01'],
  ])('closes %s at the deadline', async (_name, bytes) => {
    const { address, causes } = await listenWith('require', { handshakeMsMax: 20 });
    const socket = quiet(connect(address));
    socket.write(bytes);
    await waitUntil('the connection is closed', () => socket.destroyed);
    expect(causes).toEqual(['timeout']);
  });

  test('treats a silent client as a plain one in a transitional mode', async () => {
    const { address, accepted } = await listenWith('prefer', { handshakeMsMax: 20 });
    const socket = connect(address).on('error', () => {});
    await waitUntil('the connection is accepted', () => accepted.length === 1);
    socket.write('late');
    expect(String(await once(socket, 'data'))).toBe('late');
  });

  test('rejects TLS 1.1', async () => {
    const { address, causes } = await listenWith('require', {});
    quiet(
      connectTls({ ...address, minVersion: 'TLSv1.1', maxVersion: 'TLSv1.1', ciphers: 'ALL@SECLEVEL=0' }),
    );
    await waitUntil('the rejection', () => causes.length > 0);
    expect(causes).toEqual(['oldProtocol']);
  });

  test.each(['TLSv1.2', 'TLSv1.3'])('requires a client certificate with %s', async (maxVersion) => {
    const { address, causes, accepted } = await listenWith('require', { clientAuth: 'require' });
    quiet(connectTls({ ...address, ca: readFileSync(files.ca), maxVersion }));
    await waitUntil('the rejection', () => causes.length > 0);
    expect([causes, accepted]).toEqual([['certificateMissing'], []]);
  });
});

test('a new handshake displaces one of the busiest source, and a silent one first', () => {
  const pending = new PendingHandshakes(3);
  const [other, talking, silent] = [
    { source: 'a', isSilent: true },
    { source: 'b', isSilent: false },
    { source: 'b', isSilent: true },
  ];
  expect([other, talking, silent].map((handshake) => pending.add(handshake))).toEqual([null, null, null]);
  expect(pending.add({ source: 'b', isSilent: false })).toBe(silent);
  expect(pending.add({ source: 'c', isSilent: true })).toBe(talking);
});
