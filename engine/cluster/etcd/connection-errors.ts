// Classifies the errors of a connection to an etcd member, and describes their cause and remedy. Node.js uses OpenSSL and
// Electron uses BoringSSL. Their messages differ, so this file relies on error codes and on the numbers of TLS alerts.
import { X509Certificate } from 'node:crypto';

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

const UNKNOWN_ISSUER = /^UNABLE_TO_(VERIFY_LEAF|GET_ISSUER)|SELF_SIGNED|^CERT_(UNTRUSTED|SIGNATURE_FAILURE)/;
const TLS_CODE = /CERT|SIGNATURE|ISSUER|SSL|TLS|EPROTO|^INVALID_(CA|PURPOSE)/;
const NOT_TLS = /wrong.version.number|packet.length.too.long/i;
/** Node.js reports this with the code ECONNRESET, like a connection that was closed after the request. */
const CLOSED_IN_HANDSHAKE = 'before secure TLS connection was established';
const NAMES_CHARS_MAX = 200;

/** The alerts of RFC 8446, section 6. */
const Alert = {
  handshakeFailure: 40,
  badCertificate: 42,
  certificateExpired: 45,
  certificateUnknown: 46,
  unknownCa: 48,
  certificateRequired: 116,
} as const;
/** Both libraries report an alert as the reason code 1000 + its number, in the low 12 bits of their error number. */
const ALERT_REASON_OFFSET = 1000;

export function classifyFailure(error: ConnectionError, credentials: TlsCredentials): ConnectionFailure {
  const { code = '', message, rawPacket } = error;
  const unreachable = UNREACHABLE[code];
  if (unreachable !== undefined) return { kind: 'unreachable', reason: unreachable, wasSent: false };
  if (rawPacket !== undefined && isHttp2Preface(rawPacket))
    return { kind: 'grpcOnly', reason: GRPC_ONLY, wasSent: false };
  if (message.includes(CLOSED_IN_HANDSHAKE)) {
    const reason =
      'the server closed the connection during the TLS handshake. If it does not use TLS, use http://';
    return { kind: 'protocol', reason, wasSent: false };
  }
  if (!TLS_CODE.test(code)) return { kind: 'protocol', reason: message, wasSent: true };
  if (NOT_TLS.test(message))
    return { kind: 'protocol', reason: 'the server does not use TLS; use http://', wasSent: false };
  const reason =
    serverCertificateReason(error, credentials) ??
    clientCertificateReason(alertOf(error), credentials) ??
    `TLS connection failed (${libraryReason(error)})`;
  return { kind: 'tls', reason, wasSent: false };
}

/** Returns true if the bytes start with a SETTINGS frame on stream 0, which an HTTP/2 server sends first. */
export function isHttp2Preface(bytes: Uint8Array): boolean {
  return /^00.{4}040000000000/.test(Buffer.from(bytes.subarray(0, 9)).toString('hex'));
}

function serverCertificateReason(
  { code = '', cert }: ConnectionError,
  { ca }: TlsCredentials,
): string | null {
  if (UNKNOWN_ISSUER.test(code)) {
    const cause = ca === undefined ? '' : ', because a different CA signed it';
    return `the server certificate is not trusted${cause}; specify the CA certificate that signed it`;
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = cert?.subjectaltname?.replaceAll(/DNS:|IP Address:/g, '').slice(0, NAMES_CHARS_MAX);
    const remedy = names
      ? `use a name or IP address listed in the certificate (${names})`
      : 'reissue it with this address as a subject alternative name';
    return `the server certificate does not match this address; ${remedy}`;
  }
  if (code === 'CERT_HAS_EXPIRED')
    return "the server certificate has expired, or its CA certificate has; renew it, or correct this machine's clock";
  if (code === 'CERT_NOT_YET_VALID')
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

/** Returns the number of the alert that the server sent, or NaN. The code of a failed write is only EPROTO. */
function alertOf({ message }: ConnectionError): number {
  const [, reason = ''] = /error:[0-9a-f]{5}([0-9a-f]{3}):SSL routines/i.exec(message) ?? [];
  return Number.parseInt(reason, 16) - ALERT_REASON_OFFSET;
}

/** Returns the reason without the library's error number and source location. */
function libraryReason({ message }: ConnectionError): string {
  return /SSL routines:[^:]*:([^:]+)/.exec(message)?.[1] ?? message;
}
