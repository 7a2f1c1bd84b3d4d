// Checks the certificate of a node before it starts.
import { TlsFileError } from '../../../engine/client/tls/tls-files.ts';
import {
  allowsUsage,
  defectsOf,
  ownHosts,
  parseCredentials,
  readContents,
} from '../../../engine/node/tls/credentials.ts';
import type { NodeConfig } from '../../../engine/protocol/control/node-config.ts';
import { UsageError } from '../../shared/usage-error.ts';

/**
 * Throws a UsageError if a file is unusable, if the certificate is not valid now or not for the node's addresses, or if
 * a node without data cannot connect to its peers with it. The node logs other defects as warnings.
 */
export async function checkOwnCertificate(config: NodeConfig, hasData: boolean): Promise<void> {
  const { tlsCert: certificate, tlsKey: key, tlsCa: ca } = config;
  const member = config.peers.find(({ id }) => id === config.nodeId);
  if (certificate === undefined || key === undefined || ca === undefined || member === undefined) return;
  const paths = { certificate, key, ca };
  const credentials = await parseCredentials(paths, await readContents(paths)).catch((error: unknown) => {
    throw error instanceof TlsFileError ? new UsageError(error.message) : error;
  });
  const defects = defectsOf(credentials, paths, ownHosts(member));
  const invalid = defects.find(({ kind }) => kind === 'validity');
  if (invalid !== undefined)
    throw new UsageError(`${invalid.text} Use a current certificate, or correct the clock of this machine.`);
  const misnamed = defects.find(({ kind }) => kind === 'name');
  if (misnamed !== undefined)
    throw new UsageError(
      `${misnamed.text} Reissue it with that host as a subject alternative name, or use a listed host in --peers.`,
    );
  // A node with data takes the members from its log, and may be the only one whatever --peers lists.
  const mustDialWithTls = !hasData && config.peers.length > 1 && config.tlsMode !== 'allow';
  if (mustDialWithTls && !allowsUsage(credentials.own, 'clientAuth'))
    throw new UsageError(
      `The certificate in ${certificate} lacks the extended key usage clientAuth, so this node cannot connect to its peers. Reissue it with serverAuth and clientAuth.`,
    );
}
