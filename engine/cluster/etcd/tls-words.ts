// Why a secure connection to a member failed, and what can be done, in the words that follow its address.

const SIGNED_BY_A_STRANGER = /UNABLE_TO_VERIFY|UNABLE_TO_GET_ISSUER|SELF_SIGNED/;
const WANTS_A_CERTIFICATE =
  /alert (bad certificate|certificate required|unknown ca|certificate unknown|handshake failure)/;

const SPEAKS_NO_TLS = /wrong.version.number|packet.length.too.long/i;
/** Of Node.js, and how etcd answers to TLS where it speaks none. */
export const CLOSED_EARLY = 'before secure TLS connection was established';

export function tlsWords({ code = '', message }: NodeJS.ErrnoException): string {
  if (SIGNED_BY_A_STRANGER.test(code)) {
    return 'the server certificate is not trusted; specify the CA certificate that signed it';
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return 'the server certificate does not match this address; use a name or IP address listed in the certificate';
  }
  if (code === 'CERT_HAS_EXPIRED') return 'the server certificate has expired';
  if (WANTS_A_CERTIFICATE.test(message)) {
    return 'a client certificate is required, signed by a CA that the server trusts';
  }
  if (SPEAKS_NO_TLS.test(message)) return 'the server does not use TLS; use http://';
  if (message.includes(CLOSED_EARLY)) {
    return 'the server closed the connection during the TLS handshake. If it does not use TLS, use http://';
  }
  return `TLS connection failed (${message})`;
}
