// The TLS options of `quorumlab cluster` and `quorumlab testbed`.
import { type Command, Option } from 'commander';
import type { LocalTlsSettings } from '../../cluster/local/cluster-tls.ts';
import { UsageError } from '../../shared/usage-error.ts';

export type ClusterTlsFlags = Partial<LocalTlsSettings>;

export function addClusterTlsOptions(command: Command): void {
  command
    .option('--tls-cert <file>', 'require TLS; all nodes use this PEM certificate, which must list 127.0.0.1')
    .option('--tls-key <file>', 'private key of --tls-cert')
    .option('--tls-ca <file>', 'CA certificates that verify nodes and client certificates')
    .addOption(
      new Option(
        '--tls-client-auth <mode>',
        'whether clients must present a certificate (default: none)',
      ).choices(['none', 'optional', 'require']),
    );
}

/** Returns the checked settings, or undefined without TLS options. Rejects with a UsageError. */
export async function clusterTlsOf(
  flags: ClusterTlsFlags,
  mayBeSingleNode: boolean,
): Promise<LocalTlsSettings | undefined> {
  const { tlsCert, tlsKey, tlsCa, tlsClientAuth } = flags;
  if ((tlsCert ?? tlsKey ?? tlsCa ?? tlsClientAuth) === undefined) return undefined;
  if (!tlsCert || !tlsKey || !tlsCa)
    throw new UsageError('TLS requires all of --tls-cert, --tls-key and --tls-ca');
  const { checkClusterTls } = await import('../../cluster/local/cluster-tls.ts');
  return checkClusterTls(
    { tlsCert, tlsKey, tlsCa, tlsClientAuth: tlsClientAuth ?? 'none' },
    mayBeSingleNode,
  ).catch((error: Error) => {
    throw new UsageError(error.message);
  });
}
