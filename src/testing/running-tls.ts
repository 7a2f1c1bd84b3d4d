// Converts the `tls` option of a test cluster to the settings of its nodes and clients.
import { readFileSync } from 'node:fs';
import type { TlsOptions } from '../../engine/client/tls/tls-options.ts';
import type { LocalTlsSettings } from '../cluster/local/cluster-tls.ts';
import type { TestClusterTls } from './test-cluster.ts';

/** Rejects with a RangeError for an invalid option, and with a TlsFileError for an unusable file. */
export async function nodeTlsOf(tls: TestClusterTls, nodeCount: number): Promise<LocalTlsSettings> {
  if (typeof tls !== 'object' || tls === null)
    throw new RangeError('"tls" must be an object with the paths "cert", "key" and "ca"');
  const { cert, key, ca, clientAuth = 'none', ...others } = tls;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined)
    throw new RangeError(`unknown option "tls.${unknown}"; valid options: "cert", "key", "ca", "clientAuth"`);
  for (const [name, path] of Object.entries({ cert, key, ca })) {
    // The message omits the value, which may be a private key.
    if (typeof path !== 'string' || path === '' || path.includes('-----BEGIN '))
      throw new RangeError(`"tls.${name}" must be the path of a PEM file`);
  }
  if (!['none', 'optional', 'require'].includes(clientAuth))
    throw new RangeError(`"tls.clientAuth" must be "none", "optional" or "require", not "${clientAuth}"`);
  const { checkClusterTls } = await import('../cluster/local/cluster-tls.ts');
  return checkClusterTls(
    { tlsCert: cert, tlsKey: key, tlsCa: ca, tlsClientAuth: clientAuth },
    nodeCount === 1,
  );
}

/** Returns client options that trust the cluster's CA, and present the nodes' certificate if one is required. */
export function clientTlsOf({ tlsCert, tlsKey, tlsCa, tlsClientAuth }: LocalTlsSettings): TlsOptions {
  const ca = readFileSync(tlsCa, 'utf8');
  if (tlsClientAuth !== 'require') return { ca };
  return { ca, cert: readFileSync(tlsCert, 'utf8'), key: readFileSync(tlsKey, 'utf8') };
}
