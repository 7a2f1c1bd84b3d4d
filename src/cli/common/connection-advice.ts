// Adds to connection errors what a user of the command line needs: the cause, and the flag or variable to set.

import { ClientError } from '../../../engine/client/client-error.ts';
import type { FailureCause } from '../../../engine/client/failure-cause.ts';
import { withoutTlsScheme } from '../../../engine/client/tls/tls-options.ts';
import type { Engine } from '../../cluster/engine.ts';
import { engineAt, URL_ENGINE } from '../../cluster/engines.ts';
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
  const files = tls === undefined ? null : { ca: tls.ca, certificate: tls.cert, key: tls.key };
  const diagnoses = await Promise.all(
    suspects.map((address) =>
      URL_ENGINE?.urls?.diagnose(address, isForeign(address) ? 'foreign' : 'silent', files),
    ),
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
  { variables: { ca, cert, key, user } }: Engine,
  { keyFlag = '--key', hasUserFlag = false }: Pick<TlsFlags, 'keyFlag'> & { hasUserFlag?: boolean },
): string {
  const settings = [
    ['needsCa', `Pass --ca, or set ${ca}.`],
    ['needsCertificate', `Pass --cert and ${keyFlag}, or set ${cert} and ${key}.`],
    ['needsUser', hasUserFlag ? `Pass --user, or set ${user}.` : `Set ${user}.`],
  ] as const;
  const hints = settings.filter(([cause]) => causes.includes(cause)).map(([, hint]) => hint);
  return hints.length === 0 ? message : [message.replace(/\.?$/, '.'), ...hints].join(' ');
}

export function warnOfIgnoredSetting(addresses: readonly string[]): void {
  const warning = engineAt(addresses).urls?.ignoredSetting(addresses);
  if (warning) remark(`warning: ${warning}`);
}
