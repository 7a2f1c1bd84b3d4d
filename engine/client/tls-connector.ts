// Opens the TLS connections of a client. node:tls is loaded only when a client uses TLS.
import { isIP, type Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { splitAddress } from './dial.ts';
import { lookup } from './dns-lookup.ts';
import { contextDefaults } from './tls/context-defaults.ts';
import { checkServerIdentity } from './tls/server-identity.ts';
import { libraryReason } from './tls/tls-failure.ts';
import type { TlsOptions } from './tls/tls-options.ts';

/** Connects to `address` and verifies the certificate for `nodeAddress`, which differs if `address` is a tunnel. */
export type TlsConnector = (address: string, nodeAddress?: string) => Socket;

/** Throws a TypeError if a certificate or the key is unusable. */
export function createTlsConnector(options: TlsOptions): TlsConnector {
  const tls = process.getBuiltinModule('node:tls');
  const secureContext = secureContextOf(options);
  return (address, nodeAddress = address) => {
    const name = options.servername || splitAddress(nodeAddress).host;
    const socket = tls.connect({
      ...splitAddress(address),
      lookup,
      secureContext,
      // Server Name Indication does not allow IP addresses.
      servername: isIP(name) === 0 ? name : '',
      checkServerIdentity: (_host, certificate) => checkServerIdentity(name, certificate),
      // Explicit, so that NODE_TLS_REJECT_UNAUTHORIZED cannot turn verification off.
      rejectUnauthorized: true,
    });
    return socket.setNoDelay(true);
  };
}

function secureContextOf(options: TlsOptions): SecureContext {
  const { createPrivateKey, X509Certificate } = process.getBuiltinModule('node:crypto');
  const ca = options.ca === undefined ? undefined : [options.ca].flat().map((each) => pemOf('ca', each));
  const cert = options.cert === undefined ? undefined : pemOf('cert', options.cert);
  const key = options.key === undefined ? undefined : pemOf('key', options.key);
  // OpenSSL ignores an invalid CA certificate, and a key of another type than the certificate's.
  for (const each of ca ?? []) attempt('tls.ca is not a valid certificate', () => new X509Certificate(each));
  if (cert !== undefined && key !== undefined) {
    const certificate = attempt('tls.cert is not a valid certificate', () => new X509Certificate(cert));
    const privateKey = attempt('tls.key is not a private key without a passphrase', () =>
      createPrivateKey(key),
    );
    if (!certificate.checkPrivateKey(privateKey))
      throw new TypeError(
        'tls.key does not match tls.cert; pass the key for which the certificate was issued',
      );
  }
  return attempt('cannot use the tls option', () =>
    process.getBuiltinModule('node:tls').createSecureContext({ ...contextDefaults(), ca, cert, key }),
  );
}

function pemOf(field: string, value: string | Uint8Array): string {
  const text = value instanceof Uint8Array ? Buffer.from(value).toString() : String(value);
  if (text.includes('-----BEGIN ')) return text;
  throw new TypeError(`tls.${field} is not in PEM format; pass the contents of the file, not its path`);
}

function attempt<T>(problem: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw new TypeError(`${problem} (${libraryReason(error as Error)})`);
  }
}
