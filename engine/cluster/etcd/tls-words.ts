// Why a secure connection to a member failed, and what can be done, in the words that follow its address.

const SIGNED_BY_A_STRANGER = /UNABLE_TO_VERIFY|UNABLE_TO_GET_ISSUER|SELF_SIGNED/;
const WANTS_A_CERTIFICATE =
  /alert (bad certificate|certificate required|unknown ca|certificate unknown|handshake failure)/;

const SPEAKS_NO_TLS = /wrong.version.number|packet.length.too.long/i;
/** Of Node.js, and how etcd answers to TLS where it speaks none. */
export const CLOSED_EARLY = 'before secure TLS connection was established';

export function tlsWords({ code = '', message }: NodeJS.ErrnoException): string {
  if (SIGNED_BY_A_STRANGER.test(code)) {
    return 'its certificate was signed by nobody that you trust: name the authority that signed it';
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return 'its certificate is for other names: use an address that stands in it';
  }
  if (code === 'CERT_HAS_EXPIRED') return 'its certificate has expired';
  if (WANTS_A_CERTIFICATE.test(message)) {
    return 'it asks for a certificate of yours, signed by an authority that it trusts';
  }
  if (SPEAKS_NO_TLS.test(message)) return 'it speaks no TLS: write http://';
  if (message.includes(CLOSED_EARLY)) {
    return 'it closes the connection before that is secure. If it speaks no TLS, write http://';
  }
  return `no secure connection (${message})`;
}
