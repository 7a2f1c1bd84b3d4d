// Attaches to a cluster that somebody else has started, from the addresses that a person writes.

import { readFile } from 'node:fs/promises';
import { type Client, createClient } from '../../../engine/client/client.ts';
import { listedAddresses, splitAddress, UNSUPPORTED_SCHEME } from '../../../engine/client/dial.ts';
import type { Failure } from '../../../engine/client/failure-cause.ts';
import { type SendRedis, sendRedis } from '../../../engine/client/redis-request.ts';
import type { Route } from '../../../engine/client/route.ts';
import { createTlsDial, tcpDial } from '../../../engine/client/tcp-dial.ts';
import {
  type ReadText,
  readTlsFiles,
  TlsFileError,
  type TlsFiles,
} from '../../../engine/client/tls/tls-files.ts';
import {
  areTlsAddresses,
  TLS_SCHEME,
  type TlsOptions,
  withoutTlsScheme,
} from '../../../engine/client/tls/tls-options.ts';
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import { EtcdSource } from '../../addons/etcd/attach/etcd-source.ts';
import type { TlsCredentials } from '../../addons/etcd/node/connection-errors.ts';
import { addressIn, EtcdError } from '../../addons/etcd/node/gateway.ts';
import type { AttachRequest } from '../../analysis/model/attach-request.ts';
import { AttachError, failuresOf } from './attach-error.ts';
import { AttachedCluster } from './attached-cluster.ts';
import { diagnoseAddress, diagnoseTlsAddress } from './diagnose-address.ts';
import { NodeSource } from './node-source.ts';

export interface Attached {
  engine: ClusterEngine;
  cluster: AttachedCluster;
  /** Gives JSON values as text. `at`: the address of the only member that it shall use. The caller closes it. */
  connect(options?: { at?: string; deadlineMs?: number }): Client;
  sendRedis: SendRedis;
  /** Returns the member with its address as a client would enter it, which is with tls:// if the connections use TLS. */
  withScheme(process: ProcessView): ProcessView;
  close(): void;
}

const DEADLINE_MS = 10_000;
const ONE_MEMBER_DEADLINE_MS = 3_000;
const URL_BEGIN = /^https?:\/\//;

/** Rejects with a sentence when the target cannot be understood, or when none of its addresses answers. */
export async function openAttached(
  asked: AttachRequest,
  readText: ReadText = (path) => readFile(path, 'utf8'),
): Promise<Attached> {
  const addresses = listedAddresses(asked.target);
  const urls = addresses.filter((address) => URL_BEGIN.test(address));
  if (addresses.length === 0)
    throw new Error('Enter an address: host:port, tls://host:port, or https://host:port for etcd.');
  if (urls.length === 0) return openNodes(addresses, asked, readText);
  if (urls.length < addresses.length)
    throw new Error('Every etcd address must start with https:// or http://.');
  return openEtcd(urls, asked, readText);
}

async function openNodes(
  listed: readonly string[],
  asked: AttachRequest,
  readText: ReadText,
): Promise<Attached> {
  const addresses = listed.map(withoutTlsScheme);
  if (addresses.some((address) => address.includes('://'))) throw new Error(UNSUPPORTED_SCHEME);
  for (const address of addresses) splitAddress(address);
  const files = areTlsAddresses(listed) ? await readClientFiles(asked, readText) : null;
  const tls = files === null ? undefined : { ca: files.ca, cert: files.certificate, key: files.key };
  const { password } = asked;
  const source = new NodeSource(password ?? null, addresses, null, tls);
  const cluster = await AttachedCluster.open(source, addresses, (address, error) =>
    files === null ? explainNodeFailure(address, error) : explainTlsNodeFailure(address, error, files),
  );
  return attached('quorumlab', cluster, { password, route: (address) => address, tls });
}

function readClientFiles(paths: TlsFiles, readText: ReadText): Promise<TlsFiles> {
  if ((paths.certificate === undefined) !== (paths.key === undefined))
    throw new TlsFileError('Specify both the client certificate and its key, or neither.');
  return readTlsFiles(paths, readText);
}

async function explainTlsNodeFailure(address: string, error: Error, files: TlsFiles): Promise<Error> {
  const diagnosis = isNotANode(error) ? await diagnoseTlsAddress(address, files) : null;
  return diagnosis === null ? error : diagnosed(address, diagnosis);
}

async function explainNodeFailure(address: string, error: Error): Promise<Error> {
  if (!isNotANode(error)) return error;
  const diagnosis = await diagnoseAddress(address, null);
  if (diagnosis !== null) return diagnosed(address, diagnosis);
  return withAdvice(error, 'For etcd, use https://host:port, or http://host:port without TLS');
}

function isNotANode(error: Error): boolean {
  return failuresOf(error).some((failure) => failure === 'foreign' || failure === 'closed');
}

function diagnosed(address: string, { reason, cause }: Failure): Error {
  return new AttachError(`${address}: ${reason}`, [cause]);
}

function withAdvice(error: Error, advice: string): Error {
  return new Error(`${error.message}. ${advice}`, { cause: error });
}

async function openEtcd(
  urls: readonly string[],
  asked: AttachRequest,
  readText: ReadText,
): Promise<Attached> {
  const [first = ''] = urls;
  if (!urls.every((url) => URL.canParse(url)))
    throw new Error('Invalid etcd URL. Use https://host:port or http://host:port.');
  const { protocol } = new URL(first);
  if (urls.some((url) => new URL(url).username !== '')) {
    throw new Error(
      'Specify the user and password separately from the address, because the address is displayed and saved.',
    );
  }
  const { user, password } = asked;
  const credentials = await readTlsFiles(asked, readText);
  const source = new EtcdSource(protocol, { user, password, ...credentials });
  const addresses = urls.map(addressIn);
  const cluster = await AttachedCluster.open(source, addresses, async (address, error) => {
    const url = new URL(urls[addresses.indexOf(address)] ?? first);
    if (url.protocol === protocol) return explainEtcdFailure(url, error, credentials);
    return new Error(`${address}: all addresses must use the same scheme, and the first uses ${protocol}//`);
  });
  return attached('etcd', cluster, {
    password: source.password,
    route: (address) => source.localPortOf(address),
  });
}

async function explainEtcdFailure(url: URL, error: Error, credentials: TlsCredentials): Promise<Error> {
  const { cause } = error;
  if (!(cause instanceof EtcdError)) return error;
  const address = addressIn(url.href);
  const scheme = url.protocol === 'https:' ? 'https:' : 'http:';
  const diagnosis = cause.isProtocolMismatch ? await diagnoseAddress(address, scheme, credentials) : null;
  if (diagnosis !== null) return diagnosed(address, diagnosis);
  if (cause.code !== null) return error;
  // A peer port often has its own CA, and then no probe can identify it.
  if (url.port === '2380')
    return withAdvice(error, "Port 2380 is etcd's default peer port; clients use 2379");
  return url.port === '' ? withAdvice(error, 'The URL may lack its port, which is 2379 by default') : error;
}

interface Reach {
  password: string | undefined;
  route: Route;
  tls?: TlsOptions | undefined;
}

function attached(
  engine: Attached['engine'],
  cluster: AttachedCluster,
  { password, route, tls }: Reach,
): Attached {
  const answered = () =>
    cluster.members
      .filter(({ status }) => status !== null)
      .sort((left, right) => rankOf(left) - rankOf(right));
  // It changes when the cluster is reset.
  const clusterId = () => answered()[0]?.status?.clusterId ?? '';
  return {
    ...{ engine, cluster },
    connect({ at, deadlineMs = at === undefined ? DEADLINE_MS : ONE_MEMBER_DEADLINE_MS } = {}) {
      // Only members that have answered: another cluster may be at the address of one that has not.
      const members = answered().filter(({ address }) => (at ?? address) === address);
      const addresses = members.map(({ address }) => address).filter((address) => route(address) !== null);
      if (addresses.length === 0) throw new Error('This member is unreachable.');
      const stay = at !== undefined;
      // Members of etcd pass requests on unasked.
      const forward = engine === 'quorumlab';
      return createClient({
        addresses,
        clusterId,
        stay,
        forward,
        deadlineMs,
        json: 'text',
        password,
        route,
        tls,
      });
    },
    sendRedis: (address, argv) =>
      sendRedis(address, argv, {
        dial: tls ? createTlsDial(tls) : tcpDial,
        deadlineMs: DEADLINE_MS,
        route,
        password,
      }),
    withScheme: (process) =>
      tls === undefined || process.clientAddress === ''
        ? process
        : { ...process, clientAddress: TLS_SCHEME + process.clientAddress },
    close: () => cluster.close(),
  };
}

function rankOf({ process }: AttachedCluster['members'][number]): number {
  return process.state === 'running' ? 0 : 1;
}
