// Describes why a connection to a node failed, and recognizes the TLS failures that a retry would repeat.
import { causeOfSocketError, type Failure, type FailureCause } from './failure-cause.ts';
import { plainReason } from './node-link.ts';
import { classifyTlsError, describeTlsFailure, type TlsCause, type TlsFailure } from './tls/tls-failure.ts';

export interface ConnectionFailure extends Failure {
  /** True if a certificate or TLS setting must change. The node has processed no request of the connection. */
  isTlsRejection: boolean;
}

/** An overloaded or restarting node also causes these. */
const TEMPORARY: readonly TlsCause[] = ['closed', 'timeout', 'tooManyHandshakes', 'other'];
/** With TLS 1.3, the server checks the client certificate after the client has finished its handshake. */
const AFTER_HANDSHAKE: readonly TlsCause[] = ['certificateRequired', 'certificateRejected'];

const MISSING_SETTINGS: Partial<Record<TlsCause, FailureCause>> = {
  unknownAuthority: 'needsCa',
  certificateMissing: 'needsCertificate',
  certificateRequired: 'needsCertificate',
  certificateRejected: 'needsCertificate',
};

/** The causes for which a node rejects a client certificate. */
const CERTIFICATE_DEFECTS: ReadonlyMap<string, string> = new Map<TlsCause, string>([
  ['expired', 'expired'],
  ['notYetValid', 'not valid yet'],
  ['unknownAuthority', 'unknown authority'],
  ['wrongPurpose', 'no clientAuth usage'],
]);

/** `isOpen` is true if the handshake had finished. */
export function failureOfError(error: Error, isOpen: boolean): ConnectionFailure {
  const failure = classifyTlsError(error);
  if (failure === null || (isOpen && !AFTER_HANDSHAKE.includes(failure.cause)))
    return { reason: plainReason(error), cause: causeOfSocketError(error), isTlsRejection: false };
  return {
    reason: describe(failure),
    cause: MISSING_SETTINGS[failure.cause],
    isTlsRejection: !TEMPORARY.includes(failure.cause),
  };
}

/** Converts the cause that a node reports when it rejects a connection. */
export function failureOfRejection(cause: string): ConnectionFailure {
  const failure: TlsFailure =
    cause === 'plainToTlsPort' || cause === 'certificateMissing'
      ? { cause }
      : { cause: 'certificateRejected', detail: CERTIFICATE_DEFECTS.get(cause) };
  return { reason: describe(failure), cause: MISSING_SETTINGS[failure.cause], isTlsRejection: true };
}

/** Returns the failure if the first text on a connection is the reply with which a node rejects the connection. */
export function rejectionIn(text: string): ConnectionFailure | null {
  const [line = ''] = text.split('\n', 1);
  if (!line.includes('"tls_cause"')) return null;
  try {
    const { status, tls_cause: cause } = JSON.parse(line) as Record<string, unknown>;
    return status === 'error' && typeof cause === 'string' ? failureOfRejection(cause) : null;
  } catch {
    return null;
  }
}

function describe(failure: TlsFailure): string {
  switch (failure.cause) {
    case 'plainToTlsPort':
      return 'the node requires TLS; start the address with tls://';
    case 'tlsToPlainPort':
      return 'the server does not use TLS; connect without tls://, or give the node a certificate';
    case 'unknownAuthority':
      return 'the server certificate was signed by an unknown authority; specify the CA certificate that signed it';
    default:
      return describeTlsFailure(failure);
  }
}
