// Checks that a certificate was issued for the host that a client or a peer dialed.
import { isIP } from 'node:net';
import type { PeerCertificate } from 'node:tls';

/**
 * Returns an error if the certificate does not list `host`. The TLS library matches IP addresses, because
 * `tls.checkServerIdentity` rejects every IPv6 address in some releases of Node.js 22, 24 and 26.
 */
export function checkServerIdentity(host: string, certificate: PeerCertificate): Error | undefined {
  const { X509Certificate } = process.getBuiltinModule('node:crypto');
  const address = host.replace(/%.*/, '');
  if (isIP(host) !== 0 && new X509Certificate(certificate.raw).checkIP(address) !== undefined)
    return undefined;
  return process.getBuiltinModule('node:tls').checkServerIdentity(host, certificate);
}
