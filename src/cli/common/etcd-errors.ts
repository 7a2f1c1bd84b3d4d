// Adds to errors about etcd and TLS what a user of the command line needs: the cause, and the flag or variable to set.

import { ClientError } from '../../../engine/client/client-error.ts';
import type { FailureCause } from '../../../engine/client/failure-cause.ts';
import { withoutTlsScheme } from '../../../engine/client/tls/tls-options.ts';
import { remark } from './terminal.ts';
import type { PemTexts, TlsFlags } from './tls-flags.ts';

/**
 * Probes those `endpoints` that accepted a connection but did not reply like a Quorumlab node. Returns an error that names the cause, such as an etcd
 * address without a scheme, or `error` itself if the probes find none.
 */
export async function explainClientError(
  error: ClientError,
  endpoints: readonly string[],
  tls: PemTexts | undefined,
): Promise<ClientError> {
  const isForeign = (address: string): boolean =>
    error.causes[address] === 'closed' || error.causes[address] === 'foreign';
  const suspects = endpoints
    .map(withoutTlsScheme)
    .filter((address) => isForeign(address) || (tls === undefined && error.causes[address] === 'silent'));
  if (suspects.length === 0) return error;
  const { diagnoseAddress, diagnoseSilentAddress, diagnoseTlsAddress } = await import(
    '../../cluster/attach/diagnose-address.ts'
  );
  const diagnoses = await Promise.all(
    suspects.map((address) => {
      if (tls !== undefined)
        return diagnoseTlsAddress(address, { ca: tls.ca, certificate: tls.cert, key: tls.key });
      return isForeign(address) ? diagnoseAddress(address, null) : diagnoseSilentAddress(address);
    }),
  );
  const found = suspects.flatMap((address, at) => (diagnoses[at] ? { address, ...diagnoses[at] } : []));
  if (found.length === 0) return error;
  const reasons = found.map(({ address, reason }) => `${address}: ${reason}`);
  const causes = {
    ...error.causes,
    ...Object.fromEntries(found.map(({ address, cause }) => [address, cause])),
  };
  const isOnlyCause = found.length === endpoints.length && error.outcome === 'definite';
  return new ClientError((isOnlyCause ? reasons : [error.message, ...reasons]).join('. '), {
    ...error,
    causes,
  });
}

/** Appends the flags and variables that fix an error. Only `attach` has the flag --user. */
export function withSettingHints(
  message: string,
  causes: readonly (FailureCause | undefined)[],
  engine: 'quorumlab' | 'etcd',
  { keyFlag = '--key', hasUserFlag = false }: Pick<TlsFlags, 'keyFlag'> & { hasUserFlag?: boolean },
): string {
  const [prefix, ca] = engine === 'etcd' ? ['ETCDCTL', 'ETCDCTL_CACERT'] : ['QUORUMLAB', 'QUORUMLAB_CA'];
  const settings = [
    ['needsCa', `Pass --ca, or set ${ca}.`],
    ['needsCertificate', `Pass --cert and ${keyFlag}, or set ${prefix}_CERT and ${prefix}_KEY.`],
    ['needsUser', hasUserFlag ? 'Pass --user, or set ETCDCTL_USER.' : 'Set ETCDCTL_USER.'],
  ] as const;
  const hints = settings.filter(([cause]) => causes.includes(cause)).map(([, hint]) => hint);
  return hints.length === 0 ? message : [message.replace(/\.?$/, '.'), ...hints].join(' ');
}

/** Prints a warning if etcdctl would skip the verification of a server certificate that Quorumlab verifies. */
export function warnOfIgnoredSkipVerify(endpoints: readonly string[]): void {
  const isSet = /^(1|t|true)$/i.test(process.env.ETCDCTL_INSECURE_SKIP_TLS_VERIFY ?? '');
  if (!isSet || !endpoints.some((endpoint) => endpoint.startsWith('https://'))) return;
  remark(
    'warning: ETCDCTL_INSECURE_SKIP_TLS_VERIFY is ignored. Set ETCDCTL_CACERT to the CA certificate, or to the server certificate if it is self-signed.',
  );
}
