// The options that the TLS contexts of clients and nodes share.
import type { SecureContextOptions } from 'node:tls';

/** BoringSSL's default list, with the addition of P-521 and Ed25519. */
const BORINGSSL_SIGNATURE_ALGORITHMS = [
  'ecdsa_secp256r1_sha256',
  'ecdsa_secp384r1_sha384',
  'ecdsa_secp521r1_sha512',
  'ed25519',
  'rsa_pss_rsae_sha256',
  'rsa_pss_rsae_sha384',
  'rsa_pss_rsae_sha512',
  'rsa_pkcs1_sha256',
  'rsa_pkcs1_sha384',
  'rsa_pkcs1_sha512',
  'rsa_pkcs1_sha1',
];

/** Sets the signature algorithms only under Electron, because the list would narrow OpenSSL's defaults. */
export function contextDefaults(): SecureContextOptions {
  const options: SecureContextOptions = { minVersion: 'TLSv1.2' };
  if (process.versions.electron !== undefined) options.sigalgs = BORINGSSL_SIGNATURE_ALGORITHMS.join(':');
  return options;
}
