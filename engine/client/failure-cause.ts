// The causes of a failed connection that a caller acts on, for example by probing the address or naming a flag.

export type FailureCause =
  /** The server accepted the connection, and then closed or reset it. */
  | 'closed'
  /** The server replied in another protocol. */
  | 'foreign'
  /** The server accepted the connection, but did not reply. */
  | 'silent'
  /** A probe found that the server is, or may be, etcd. */
  | 'etcd'
  | 'needsCa'
  | 'needsCertificate'
  | 'needsUser';

export interface Failure {
  /** The text for an error message. */
  reason: string;
  /** Undefined for any other cause. */
  cause?: FailureCause | undefined;
}

/** The causes of an error, by the address of each node that has one. */
export type FailureCauses = Readonly<Record<string, FailureCause | undefined>>;

export function causeOfSocketError({
  code,
}: Error & { code?: string | undefined }): FailureCause | undefined {
  return code === 'ECONNRESET' || code === 'EPIPE' ? 'closed' : undefined;
}
