// Errors about the addresses of real etcd members, from the built CLI under Node.js (OpenSSL) and Electron (BoringSSL).
import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isFallbackAllowed } from '../../../scripts/electron-runtime.mjs';
import { FALLBACK_DIR, holdsFallback } from '../../../scripts/lib/electron-fallback.mjs';
import { writeCertificates } from '../../support/certificates.ts';
import { freePort } from '../../support/free-ports.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ETCD = process.env.QUORUMLAB_ETCD_35 || 'etcd';
const help = spawnSync(ETCD, ['--help'], { encoding: 'utf8' });
const hasHttpUrls = `${help.stdout}${help.stderr}`.includes('--listen-client-http-urls');
const fallback = isFallbackAllowed() && holdsFallback(FALLBACK_DIR) ? FALLBACK_DIR : undefined;
const electronDirectory = process.env.ELECTRON_OVERRIDE_DIST_PATH || fallback;

const directory = mkdtempSync(join(tmpdir(), 'quorumlab-etcd-'));
const files = writeCertificates(directory);
const ACCESS = { ETCDCTL_CACERT: files.ca, ETCDCTL_CERT: files.valid, ETCDCTL_KEY: files.key };
const processes: ChildProcess[] = [];
/** Addresses by name, such as `plain` and `plain-peer`. */
const addresses = new Map<string, string>();

async function start(name: string, certificate: string | null, flags: string[] = []): Promise<void> {
  const url = async (suffix: string) => {
    addresses.set(name + suffix, `127.0.0.1:${await freePort()}`);
    return `${certificate === null ? 'http' : 'https'}://${addresses.get(name + suffix)}`;
  };
  const [client, peer] = [await url(''), await url('-peer')];
  const tls = [
    `cert-file=${certificate}`,
    `key-file=${certificate === files.ed25519 ? files.otherTypeOfKey : files.key}`,
    `trusted-ca-file=${files.ca}`,
    'client-cert-auth',
  ];
  const args = [
    `data-dir=${join(directory, name)}`,
    `listen-client-urls=${client}`,
    `advertise-client-urls=${client}`,
    `listen-peer-urls=${peer}`,
    `initial-advertise-peer-urls=${peer}`,
    `initial-cluster=default=${peer}`,
    ...(certificate === null ? [] : tls.flatMap((flag) => [flag, `peer-${flag}`])),
    ...(name.endsWith('grpc') ? [`listen-client-http-urls=${await url('-http')}`] : []),
    ...flags,
  ];
  const child = spawn(
    ETCD,
    args.map((flag) => `--${flag}`),
    { stdio: ['ignore', 'ignore', 'pipe'] },
  );
  processes.push(child);
  let log = '';
  child.stderr.on('data', (chunk) => {
    log += chunk;
  });
  await waitUntil(`etcd ${name} is ready`, () => log.includes('ready to serve client requests'));
}

beforeAll(async () => {
  await Promise.all([
    start('plain', null),
    start('disabled', null, ['enable-grpc-gateway=false']),
    start('tls', files.valid),
    start('ed25519', files.ed25519),
    start('expired', files.expired),
    start('misnamed', files.otherHost),
    start('server-only', files.serverOnly),
    ...(hasHttpUrls ? [start('grpc', null), start('tls-grpc', files.valid)] : []),
  ]);
});

afterAll(() => {
  for (const child of processes) child.kill('SIGKILL');
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
});

const CASES: [target: string, expected: string, env?: Record<string, string>][] = [
  ['https://tls', '(nil)'],
  ['https://ed25519', '(nil)'],
  ['https://ed25519-peer', 'peer port'],
  ['plain', 'without a scheme means a Quorumlab node; use http://'],
  ['tls', 'for etcd, use https://'],
  ['https://plain', 'does not use TLS; use http://127'],
  ['http://tls', 'uses TLS; use https://127'],
  ['http://disabled', 'gateway is disabled; restart etcd with --enable-grpc-gateway'],
  ['plain-peer', 'peer port'],
  ['https://tls-peer', 'peer port'],
  ['https://tls', 'a different CA signed it', { ETCDCTL_CACERT: files.otherCa }],
  ['https://misnamed', 'listed in the certificate (etcd.example)'],
  ['https://expired', 'the server certificate has expired'],
  ['https://server-only', '--cert-file also allows client authentication'],
  ['https://tls', 'a client certificate is required', { ETCDCTL_CERT: '', ETCDCTL_KEY: '' }],
  ['https://tls', 'together with its key', { ETCDCTL_KEY: '' }],
  ['https://tls', '--trusted-ca-file', { ETCDCTL_CERT: files.fromOtherCa }],
  ['https://tls', 'which expired on', { ETCDCTL_CERT: files.expired }],
  ['https://tls', 'does not match the certificate', { ETCDCTL_KEY: files.otherKey }],
  ['https://tls', 'it is a directory', { ETCDCTL_KEY: directory }],
];
const GRPC_CASES: typeof CASES = [
  ['grpc', '--listen-client-http-urls'],
  ['http://grpc', '--listen-client-http-urls'],
  ['https://tls-grpc', '--listen-client-http-urls'],
  ['https://tls-grpc-http', '(nil)'],
];

describe.each([
  ['Node.js', process.execPath],
  ['Electron', electronDirectory && join(electronDirectory, 'electron')],
])('%s', (_runtime, executable) => {
  async function check(...[target, expected, more]: (typeof CASES)[number]): Promise<void> {
    const endpoint = target.replace(/[\w-]+$/, (name) => addresses.get(name) ?? '');
    const args = [resolve('out/main/cli.js'), 'get', 'k', '-e', endpoint, '-d', '1500'];
    const env = { ...process.env, ...ACCESS, ...more, ELECTRON_RUN_AS_NODE: '1' };
    const stderr = await new Promise((done) => {
      execFile(executable ?? '', args, { env }, (_error, _stdout, text) => done(text));
    });
    expect(stderr).toContain(expected);
  }

  test.skipIf(!executable).for(CASES)('%s: %s', (each) => check(...each));
  test.skipIf(!executable || !hasHttpUrls).for(GRPC_CASES)('%s: %s', (each) => check(...each));
});
