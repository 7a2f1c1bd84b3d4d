// Reads and checks the PEM files for a TLS connection to etcd. Every error names its file.
import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { printable } from '../../protocol/bytes/printable.ts';

/** The paths of the files, or their contents. */
export interface TlsFiles {
  ca?: string | undefined;
  certificate?: string | undefined;
  key?: string | undefined;
}

export type ReadText = (path: string) => Promise<string>;

export class TlsFileError extends Error {
  override readonly name = 'TlsFileError';

  constructor(message: string) {
    super(printable(message));
  }
}

/** Rejects with a TlsFileError. Otherwise each connection would fail later, with an OpenSSL message. */
export async function readTlsFiles(paths: TlsFiles, readText: ReadText): Promise<TlsFiles> {
  const [ca, certificate, key] = await Promise.all(
    [paths.ca, paths.certificate, paths.key].map((path) =>
      path === undefined ? undefined : readPem(path, readText),
    ),
  );
  checkCertificate(paths.ca, ca);
  checkCertificate(paths.certificate, certificate);
  try {
    createSecureContext({ ca, cert: certificate, key });
  } catch (error) {
    if (/BEGIN ENCRYPTED |Proc-Type: 4,ENCRYPTED/.test(key ?? ''))
      throw new TlsFileError(
        `${paths.key} is protected by a passphrase, which is not supported. Write a decrypted copy with "openssl pkey -in KEY -out COPY".`,
      );
    const why = (error as Error).message.split('::').at(-1);
    const files = [paths.certificate, paths.key].filter((path) => path !== undefined).join(' and ');
    throw new TlsFileError(`Cannot use the certificate with this key: ${why}. Check ${files}.`);
  }
  return { ca, certificate, key };
}

async function readPem(path: string, readText: ReadText): Promise<string> {
  const content = await readText(path).catch((error: NodeJS.ErrnoException) => {
    throw new TlsFileError(
      `Cannot read ${path}: ${error.code === 'ENOENT' ? 'no such file' : error.message}.`,
    );
  });
  if (!content.includes('-----BEGIN ')) throw new TlsFileError(`${path} is not a PEM certificate or key.`);
  // OpenSSL skips indented blocks, such as those copied from YAML.
  return content.replaceAll(/^[ \t]+/gm, '');
}

function checkCertificate(path: string | undefined, content: string | undefined): void {
  try {
    if (content !== undefined) new X509Certificate(content);
  } catch {
    throw new TlsFileError(
      `${path} contains no valid certificate. It needs a complete "BEGIN CERTIFICATE" block with its line breaks.`,
    );
  }
}
