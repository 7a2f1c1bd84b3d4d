// Identifies the service at an address after a request to it has failed. The probes connect only to that address, follow
// no redirects, change nothing, and send no password or token.

import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { isIP, connect as netConnect } from 'node:net';
import { connect as tlsConnect } from 'node:tls';
import { splitAddress } from '../../../../engine/client/dial.ts';
import { lookup } from '../../../../engine/client/dns-lookup.ts';
import type { Failure } from '../../../../engine/client/failure-cause.ts';
import { contextDefaults } from '../../../../engine/client/tls/context-defaults.ts';
import { classifyFailure, isHttp2Preface, type TlsCredentials } from '../node/connection-errors.ts';

export type Scheme = 'http:' | 'https:';

export type Service = { scheme: Scheme } & (
  | { kind: 'etcd' | 'gatewayDisabled' | 'peerPort' | 'grpcOnly' | 'quorumlab' }
  | { kind: 'oldEtcd'; version: string }
  | ({ kind: 'tlsFailure' } & Failure)
);

interface Target {
  address: string;
  scheme: Scheme;
  credentials: TlsCredentials;
  signal: AbortSignal;
}

interface HttpReply {
  status: number | undefined;
  /** The WWW-Authenticate header. */
  challenge: string | undefined;
  /** True if a Quorumlab node rejected the connection because of TLS. */
  isTlsRejection: boolean;
  text: string;
}

/** The time limit for all probes of one address. */
const PROBE_MS_MAX = 3_000;
/** The address usually belongs to a paused node, whose error must not be delayed for long. */
const GREETING_MS_MAX = 500;
const REPLY_CHARS_MAX = 64 * 1024;

/** Returns the service at `host:port`, or null if it is unknown. Tries `first`, then the other scheme. Never rejects. */
export async function probePort(
  address: string,
  first: Scheme,
  credentials: TlsCredentials,
): Promise<Service | null> {
  const signal = AbortSignal.timeout(PROBE_MS_MAX);
  const probes = [
    [probeHttp, first],
    [probeHttp, first === 'http:' ? 'https:' : 'http:'],
    // A gRPC server may close an HTTP/1.1 connection without a reply.
    [probeHttp2, 'https:'],
    [probeHttp2, 'http:'],
  ] as const;
  for (const [probe, scheme] of probes) {
    if (signal.aborted) break;
    const target = { address, scheme, credentials, signal };
    const service = await probe(target).catch((error: Error) => serviceOfError(error, target));
    if (service !== null) return service;
  }
  return null;
}

/** Returns the service at `host:port` if it is a gRPC port without TLS, and otherwise null. Never rejects. */
export function probeGreeting(address: string): Promise<Service | null> {
  const signal = AbortSignal.timeout(GREETING_MS_MAX);
  return probeHttp2({ address, scheme: 'http:', credentials: {}, signal }).catch(() => null);
}

/** Returns the service at `host:port` if it serves HTTPS, and otherwise null. Never rejects. */
export function probeHttps(address: string, credentials: TlsCredentials): Promise<Service | null> {
  const signal = AbortSignal.timeout(PROBE_MS_MAX);
  return probeHttp({ address, scheme: 'https:', credentials, signal }).catch(() => null);
}

function serviceOfError(error: Error, { scheme, credentials }: Target): Service | null {
  const { kind, reason, cause } = classifyFailure(error, credentials);
  if (kind === 'tls') return { scheme, kind: 'tlsFailure', reason, cause };
  return kind === 'grpcOnly' ? { scheme, kind } : null;
}

async function probeHttp(target: Target): Promise<Service | null> {
  const { scheme } = target;
  const { text, isTlsRejection } = await send(target, 'GET', '/version');
  if (isTlsRejection) return { scheme: 'https:', kind: 'quorumlab' };
  const [, version, major, minor] = /"etcdserver":\s*"((\d+)\.(\d+)\.\d+)/.exec(text) ?? [];
  if (version === undefined) {
    const status = await send(target, 'GET', '/status');
    const isNode = status.challenge === 'Basic realm="quorumlab"' || /"nodeId":\d.*"raft":/.test(status.text);
    return isNode ? { scheme, kind: 'quorumlab' } : null;
  }
  // Only a peer port has the endpoint with which members measure their round-trip times.
  if ((await send(target, 'GET', '/raft/probing')).status === 200) return { scheme, kind: 'peerPort' };
  if (Number(major) < 3 || (Number(major) === 3 && Number(minor) < 4))
    return { scheme, kind: 'oldEtcd', version };
  const { status } = await send(target, 'POST', '/v3/maintenance/status');
  return { scheme, kind: status === 404 ? 'gatewayDisabled' : 'etcd' };
}

function send(target: Target, method: 'GET' | 'POST', path: string): Promise<HttpReply> {
  const isSecure = target.scheme === 'https:';
  // A Quorumlab node without a password rejects other host names.
  const headers = path === '/status' ? { Host: 'localhost' } : {};
  const options = { ...connectOptions(target), method, path, headers, agent: false, signal: target.signal };
  return new Promise((resolve, reject) => {
    const request = (isSecure ? httpsRequest : httpRequest)(options, (response) => {
      let text = '';
      const finish = () => {
        const { 'www-authenticate': challenge, 'quorumlab-tls-cause': tlsCause } = response.headers;
        resolve({ status: response.statusCode, challenge, isTlsRejection: tlsCause !== undefined, text });
        request.destroy();
      };
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
        if (text.length > REPLY_CHARS_MAX) finish();
      });
      response.on('end', finish).on('error', reject);
    });
    request.on('error', reject).on('upgrade', (_response, socket) => {
      socket.destroy();
      reject(new Error('the server switched protocols'));
    });
    request.end(method === 'POST' ? '{}' : undefined);
  });
}

/** Sends nothing: a gRPC server sends its settings first, and a TLS alert is not lost to a connection reset. */
function probeHttp2(target: Target): Promise<Service | null> {
  const { scheme, signal } = target;
  const options = connectOptions(target);
  return new Promise((resolve, reject) => {
    const socket =
      scheme === 'https:' ? tlsConnect({ ...options, ALPNProtocols: ['h2'] }) : netConnect(options);
    signal.addEventListener('abort', () => socket.destroy(), { once: true });
    socket.on('error', reject).on('close', () => resolve(null));
    socket.once('data', (bytes: Buffer) => {
      resolve(isHttp2Preface(bytes) ? { scheme, kind: 'grpcOnly' } : null);
      socket.destroy();
    });
  });
}

function connectOptions({ address, credentials: { ca, certificate, key } }: Target) {
  const { host, port } = splitAddress(address);
  // Without a server name, HTTPS would verify the name in the Host header.
  return {
    ...contextDefaults(),
    host,
    port,
    servername: isIP(host) === 0 ? host : '',
    lookup,
    ca,
    cert: certificate,
    key,
    rejectUnauthorized: true,
  };
}
