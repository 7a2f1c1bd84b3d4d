// Checks the TLS files of a local cluster, whose nodes all use the same certificate.
import { resolve } from 'node:path';
import { TlsFileError } from '../../../engine/client/tls/tls-files.ts';
import {
  type Defect,
  defectsOf,
  parseCredentials,
  readContents,
} from '../../../engine/node/tls/credentials.ts';
import { HOST } from './node-ports.ts';

/** The TLS settings of every node. The first three are paths of PEM files. */
export interface LocalTlsSettings {
  tlsCert: string;
  tlsKey: string;
  tlsCa: string;
  tlsClientAuth: 'none' | 'optional' | 'require';
}

const PATH_DEFECTS: readonly Defect['kind'][] = ['issuerValidity', 'authority', 'verification'];

/**
 * Returns the settings with absolute paths. Rejects with a TlsFileError if a file is unusable, or if the nodes would
 * reject each other's certificate and so never elect a leader. For a single node, a broken certificate path is only a
 * warning, because it has no peers and its clients may trust other CAs.
 */
export async function checkClusterTls(
  settings: LocalTlsSettings,
  isSingleNode: boolean,
): Promise<LocalTlsSettings> {
  const paths = {
    certificate: resolve(settings.tlsCert),
    key: resolve(settings.tlsKey),
    ca: resolve(settings.tlsCa),
  };
  const credentials = await parseCredentials(paths, await readContents(paths));
  const defects = defectsOf(credentials, paths, { peer: HOST, client: HOST });
  const texts = defects.map(({ text }) => text);
  if (defects.some(({ kind }) => !isSingleNode || !PATH_DEFECTS.includes(kind))) {
    const advice = `The nodes connect to each other with it, so it must be valid for ${HOST}, as a server and as a client.`;
    throw new TlsFileError([...texts, advice].join(' '));
  }
  for (const text of texts) process.emitWarning(text);
  return { ...settings, tlsCert: paths.certificate, tlsKey: paths.key, tlsCa: paths.ca };
}
