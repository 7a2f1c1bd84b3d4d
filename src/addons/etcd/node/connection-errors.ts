// Classifies the errors of a connection to an etcd member, and describes their cause and remedy.

import { X509Certificate } from 'node:crypto';
import { causeOfSocketError, type FailureCause } from '../../../../engine/client/failure-cause.ts';
import {
  alertOf,
  classifyTlsError,
  libraryReason,
  type TlsFailure,
} from '../../../../engine/client/tls/tls-failure.ts';

/** The contents of PEM files. */
export interface TlsCredentials {
  /** The CA certificates to trust instead of the default ones. */
  ca?: string | undefined;
  /** The client certificate and its private key. */
  certificate?: string | undefined;
  key?: string | undefined;
}

export interface ConnectionFailure {
  /**
   * `unreachable`: no connection was made. `tls`: the server uses TLS, and the handshake failed. `grpcOnly`: the server
   * replied to HTTP/1.1 with HTTP/2. `protocol`: it closed the connection or replied in some other protocol.
   */
  kind: 'unreachable' | 'tls' | 'grpcOnly' | 'protocol';
  /** The text that follows the address in an error message. */
  reason: string;
  cause?: FailureCause | undefined;
  /** False if the request cannot have reached the member. */
  wasSent: boolean;
}

interface ConnectionError extends NodeJS.ErrnoException {
  /** The server certificate, if it does not match the address. */
  cert?: { subjectaltname?: string };
  /** The bytes that the HTTP parser rejected. */
  rawPacket?: Uint8Array;
}

export const GRPC_ONLY =
  'this port serves only gRPC, and Quorumlab needs the JSON gateway; use the URL that etcd has in --listen-client-http-urls';

const UNREACHABLE: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ENOTFOUND: 'host not found',
  EHOSTUNREACH: 'host unreachable',
  ENETUNREACH: 'host unreachable',
};

/** The alerts of RFC 8446, section 6. */
const Alert = {
  handshakeFailure: 40,
  badCertificate: 42,
  certificateExpired: 45,
  certificateUnknown: 46,
  unknownCa: 48,
  certificateRequired: 116,
} as const;

export function classifyFailure(error: ConnectionError, credentials: TlsCredentials): ConnectionFailure {
  const { code = '', message, rawPacket } = error;
  const unreachable = UNREACHABLE[code];
  if (unreachable !== undefined) return { kind: 'unreachable', reason: unreachable, wasSent: false };
  if (rawPacket !== undefined && isHttp2Preface(rawPacket))
    return { kind: 'grpcOnly', reason: GRPC_ONLY, wasSent: false };
  const failure = classifyTlsError(error);
  if (failure?.cause === 'closed') {
    const reason =
      'the server closed the connection during the TLS handshake. If it does not use TLS, use http://';
    return { kind: 'protocol', reason, wasSent: false };
  }
  if (failure === null)
    return { kind: 'protocol', reason: message, cause: causeOfSocketError(error), wasSent: true };
  if (failure.cause === 'tlsToPlainPort')
    return { kind: 'protocol', reason: 'the server does not use TLS; use http://', wasSent: false };
  const rejected = { kind: 'tls', wasSent: false } as const;
  const ofServer = serverCertificateReason(failure, credentials);
  if (ofServer !== null)
    return {
      ...rejected,
      reason: ofServer,
      cause: failure.cause === 'unknownAuthority' ? 'needsCa' : undefined,
    };
  const ofClient = clientCertificateReason(alertOf(error), credentials);
  if (ofClient !== null) return { ...rejected, reason: ofClient, cause: 'needsCertificate' };
  return { ...rejected, reason: `TLS connection failed (${libraryReason(error)})` };
}

/** Returns true if the bytes start with a SETTINGS frame on stream 0, which an HTTP/2 server sends first. */
export function isHttp2Preface(bytes: Uint8Array): boolean {
  return /^00.{4}040000000000/.test(Buffer.from(bytes.subarray(0, 9)).toString('hex'));
}

function serverCertificateReason(
  { cause, detail: names }: TlsFailure,
  { ca }: TlsCredentials,
): string | null {
  if (cause === 'unknownAuthority') {
    const why = ca === undefined ? '' : ', because a different CA signed it';
    return `the server certificate is not trusted${why}; specify the CA certificate that signed it`;
  }
  if (cause === 'wrongName') {
    const remedy = names
      ? `use a name or IP address listed in the certificate (${names})`
      : 'reissue it with this address as a subject alternative name';
    return `the server certificate does not match this address; ${remedy}`;
  }
  if (cause === 'expired')
    return "the server certificate has expired, or its CA certificate has; renew it, or correct this machine's clock";
  if (cause === 'notYetValid')
    return 'the server certificate is not valid yet; check the clocks of this machine and of the CA';
  return null;
}

/** etcd built with an older Go sends `badCertificate` for every cause, so the credentials decide between them. */
function clientCertificateReason(alert: number, { certificate, key }: TlsCredentials): string | null {
  if (!Object.values<number>(Alert).includes(alert)) return null;
  if (certificate === undefined || key === undefined)
    return 'a client certificate is required; specify one that a trusted CA signed, together with its key';
  const rejected = 'the server rejected the client certificate';
  const { validFrom, validTo } = new X509Certificate(certificate);
  if (Date.parse(validTo) < Date.now()) return `${rejected}, which expired on ${validTo}; renew it`;
  if (Date.parse(validFrom) > Date.now())
    return `${rejected}, which is not valid until ${validFrom}; check the clock of the CA`;
  if (alert === Alert.certificateExpired)
    return `${rejected} as expired; check the server's clock and the expiry of its CA certificate`;
  if (alert === Alert.handshakeFailure) return null;
  return `${rejected}; use one that allows client authentication and is signed by a CA in etcd's --trusted-ca-file`;
}
