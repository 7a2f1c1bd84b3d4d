// Adds to errors about etcd what a user of the command line needs: the cause, and the flag or variable to set.
import { ClientError } from '../../../engine/client/client-error.ts';
import { remark } from './terminal.ts';

/** How the client describes a server that accepts a connection but is not a Quorumlab node. */
const FOREIGN_REPLIES = ['connection closed', 'connection reset', 'not a Quorumlab client port'];

/** The settings that fix an error: a pattern for its message, the flags of `attach`, and the variables. */
const SETTINGS = [
  [/specify the CA certificate/, '--ca', 'ETCDCTL_CACERT'],
  [
    /client certificate is required|rejected the client certificate/,
    '--cert and --key',
    'ETCDCTL_CERT and ETCDCTL_KEY',
  ],
  [/specify a user|user with the root role/, '--user', 'ETCDCTL_USER'],
] as const;

/**
 * Probes those `endpoints` that accepted a connection but did not reply like a Quorumlab node. Returns an error that names the cause, such as an etcd
 * address without a scheme, or `error` itself if the probes find none.
 */
export async function explainClientError(
  error: ClientError,
  endpoints: readonly string[],
): Promise<ClientError> {
  const reported = (address: string, reply: string) => error.message.includes(`${address}: ${reply}`);
  const isForeign = (address: string) => FOREIGN_REPLIES.some((reply) => reported(address, reply));
  const suspects = endpoints.filter((address) => isForeign(address) || reported(address, 'no response'));
  if (suspects.length === 0) return error;
  const { diagnoseAddress, diagnoseSilentAddress } = await import(
    '../../../engine/cluster/attach/diagnose-address.ts'
  );
  const reasons = await Promise.all(
    suspects.map((address) =>
      isForeign(address) ? diagnoseAddress(address, null) : diagnoseSilentAddress(address),
    ),
  );
  const causes = reasons.flatMap((reason, at) => (reason === null ? [] : `${suspects[at]}: ${reason}`));
  if (causes.length === 0) return error;
  const isOnlyCause = causes.length === endpoints.length && error.outcome === 'definite';
  return new ClientError((isOnlyCause ? causes : [error.message, ...causes]).join('. '), error);
}

/** Appends the settings that fix an error from attaching to etcd. Only `attach` has flags for them. */
export function withSettingHints(message: string, { hasFlags }: { hasFlags: boolean }): string {
  const hints = SETTINGS.filter(([pattern]) => pattern.test(message)).map(([, flags, variables]) =>
    hasFlags ? `Pass ${flags}, or set ${variables}.` : `Set ${variables}.`,
  );
  return [message, ...hints].join(' ');
}

/** Prints a warning if etcdctl would skip the verification of a server certificate that Quorumlab verifies. */
export function warnOfIgnoredSkipVerify(endpoints: readonly string[]): void {
  const isSet = /^(1|t|true)$/i.test(process.env.ETCDCTL_INSECURE_SKIP_TLS_VERIFY ?? '');
  if (!isSet || !endpoints.some((endpoint) => endpoint.startsWith('https://'))) return;
  remark(
    'warning: ETCDCTL_INSECURE_SKIP_TLS_VERIFY is ignored, because Quorumlab always verifies server certificates. Set ETCDCTL_CACERT to the CA certificate, or to the server certificate if it is self-signed.',
  );
}
