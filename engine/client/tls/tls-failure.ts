// Classifies the errors of a TLS connection, and describes their cause and remedy. Node.js uses OpenSSL and Electron uses
// BoringSSL. Their messages differ, so this file relies on error codes and on the numbers of TLS alerts where it can.
import { printable } from '../../protocol/bytes/printable.ts';

export type TlsCause =
  // The certificate of the other side is not acceptable.
  | 'expired'
  | 'notYetValid'
  | 'wrongName'
  | 'unknownAuthority'
  | 'wrongPurpose'
  | 'certificateMissing'
  // The other side does not accept the certificate of this side, or its absence.
  | 'certificateRequired'
  | 'certificateRejected'
  // The two sides do not agree on a protocol.
  | 'tlsToPlainPort'
  | 'plainToTlsPort'
  | 'oldProtocol'
  // The handshake did not finish.
  | 'closed'
  | 'timeout'
  | 'tooManyHandshakes'
  | 'other';

export interface TlsFailure {
  cause: TlsCause;
  /** `wrongName`: the names in the certificate. `certificateRejected` and `other`: the reason that the library gave. */
  detail?: string | undefined;
}

/** The side that observed a failure. */
export type TlsSide = 'client' | 'server';

export interface TlsError {
  code?: string | undefined;
  message?: string | undefined;
  /** The certificate, if it does not match the address. */
  cert?: { subjectaltname?: string | undefined } | undefined;
}

const CAUSES_BY_CODE: readonly [RegExp, TlsCause][] = [
  [/^CERT_HAS_EXPIRED$/, 'expired'],
  [/^CERT_NOT_YET_VALID$/, 'notYetValid'],
  [/^UNABLE_TO_(VERIFY_LEAF|GET_ISSUER)|SELF_SIGNED|^CERT_(UNTRUSTED|SIGNATURE_FAILURE)/, 'unknownAuthority'],
  [/^INVALID_PURPOSE$/, 'wrongPurpose'],
];
const CAUSES_BY_MESSAGE: readonly [RegExp, TlsCause][] = [
  [/wrong.version.number|packet.length.too.long/i, 'tlsToPlainPort'],
  [/unsupported.protocol|version.too.low/i, 'oldProtocol'],
  [/peer.did.not.return.a.certificate/i, 'certificateMissing'],
];
const TLS_CODE = /CERT|SIGNATURE|ISSUER|SSL|TLS|EPROTO|^INVALID_(CA|PURPOSE)/;
/** Node.js reports this with the code ECONNRESET, like a connection that was closed after the handshake. */
const CLOSED_IN_HANDSHAKE = 'before secure TLS connection was established';
const DETAIL_CHARS_MAX = 200;

/** The alerts of RFC 8446, section 6. */
const ALERTS: Readonly<Record<number, TlsFailure>> = {
  42: { cause: 'certificateRejected' },
  45: { cause: 'certificateRejected', detail: 'expired' },
  46: { cause: 'certificateRejected' },
  48: { cause: 'certificateRejected', detail: 'unknown authority' },
  70: { cause: 'oldProtocol' },
  116: { cause: 'certificateRequired' },
};
/** Both libraries report an alert as the reason code 1000 + its number, in the low 12 bits of their error number. */
const ALERT_REASON_OFFSET = 1000;

/** Returns null if the error does not come from TLS, for example if the connection was refused. */
export function classifyTlsError(error: TlsError): TlsFailure | null {
  const { code = '', message = '' } = error;
  if (message.includes(CLOSED_IN_HANDSHAKE)) return { cause: 'closed' };
  if (!TLS_CODE.test(code)) return null;
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return wrongName(error.cert?.subjectaltname);
  const known =
    CAUSES_BY_CODE.find(([pattern]) => pattern.test(code)) ??
    CAUSES_BY_MESSAGE.find(([pattern]) => pattern.test(message));
  if (known !== undefined) return { cause: known[1] };
  return ALERTS[alertOf(error)] ?? { cause: 'other', detail: libraryReason(error) };
}

/** Returns the failure for a certificate with these subject alternative names, none of which matches. */
export function wrongName(subjectAltName: string | undefined): TlsFailure {
  const names = subjectAltName?.replaceAll(/DNS:|IP Address:/g, '').slice(0, DETAIL_CHARS_MAX);
  return { cause: 'wrongName', detail: names ? printable(names) : undefined };
}

/** Returns the number of the alert that the other side sent, or NaN. The code of a failed write is only EPROTO. */
export function alertOf({ message = '' }: TlsError): number {
  const [, reason = ''] = /error:[0-9a-f]{5}([0-9a-f]{3}):SSL routines/i.exec(message) ?? [];
  return Number.parseInt(reason, 16) - ALERT_REASON_OFFSET;
}

/** Returns the reason without the library's error number and source location. */
export function libraryReason({ code = '', message = code }: TlsError): string {
  return /SSL routines:[^:]*:([^:]+)/.exec(message)?.[1] ?? message;
}

/** Returns true if the first bytes of a connection start a TLS handshake record. */
export function startsTlsHandshake(bytes: Uint8Array): boolean {
  return bytes[0] === 0x16 && (bytes.length === 1 || bytes[1] === 0x03);
}

/** Returns the cause and the remedy, without an initial capital or a final period. */
export function describeTlsFailure({ cause, detail }: TlsFailure, side: TlsSide = 'client'): string {
  const other = side === 'client' ? 'server' : 'client';
  const details = detail === undefined ? '' : ` (${detail})`;
  switch (cause) {
    case 'expired':
      return `the ${other} certificate has expired, or its CA certificate has; renew it, or correct the clock of the ${side}`;
    case 'notYetValid':
      return `the ${other} certificate is not valid yet; check the clocks of the ${side} and of the CA`;
    case 'wrongName':
      return detail === undefined
        ? `the ${other} certificate does not match this address; reissue it with this address as a subject alternative name`
        : `the ${other} certificate does not match this address; use a name or IP address listed in the certificate${details}`;
    case 'unknownAuthority':
      return `the ${other} certificate was signed by an unknown authority; give the ${side} the CA certificate that signed it`;
    case 'wrongPurpose':
      return `the ${other} certificate does not allow ${other} authentication; reissue it with the extended key usage ${other}Auth`;
    case 'certificateMissing':
    case 'certificateRequired':
      return 'a client certificate is required; specify one that a trusted CA signed, together with its key';
    case 'certificateRejected':
      return `the ${other} rejected the ${side} certificate${details}; use a valid one from a CA that the ${other} trusts`;
    case 'tlsToPlainPort':
      return 'the client uses TLS, but the server does not; connect without TLS, or give the server a certificate';
    case 'plainToTlsPort':
      return 'the server requires TLS, but the client does not use it; connect with TLS';
    case 'oldProtocol':
      return `the ${other} does not support TLS 1.2 or later`;
    case 'closed':
      return side === 'client'
        ? 'the server closed the connection during the TLS handshake; check that it uses TLS, and see its log'
        : 'the client closed the connection during the TLS handshake; check that it accepts the server certificate';
    case 'timeout':
      return 'the TLS handshake timed out';
    case 'tooManyHandshakes':
      return 'too many connections are waiting for a handshake';
    case 'other':
      return `the TLS connection failed${details}`;
  }
}
