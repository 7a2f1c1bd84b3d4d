// Traces a certificate's issuers, for their dates and to name a broken link. self-handshake.ts decides on trust.
import type { X509Certificate } from 'node:crypto';
import { printable } from '../../protocol/bytes/printable.ts';

/** Returns `own` and its issuers, up to a root or the first missing one. Prefers current issuers, then trusted ones. */
export function tracePath(
  own: X509Certificate,
  intermediates: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): X509Certificate[] {
  const path = [own];
  for (let last = own; !isSignedBy(last, last); ) {
    const issuers = [authorities, intermediates].flatMap((candidates) =>
      candidates
        .filter((candidate) => !path.includes(candidate) && isSignedBy(last, candidate))
        .sort((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo)),
    );
    const issuer = issuers.find((each) => validityProblem(each) === null) ?? issuers[0];
    if (issuer === undefined) break;
    path.push(issuer);
    last = issuer;
  }
  return path;
}

function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

/** Returns why the certificate is outside its validity period now, or null. */
export function validityProblem({ validFrom, validTo }: X509Certificate): string | null {
  if (Date.parse(validTo) < Date.now()) return `expired on ${validTo}`;
  return Date.parse(validFrom) > Date.now() ? `is not valid until ${validFrom}` : null;
}

/** Formats a distinguished name. Node.js returns undefined for an empty one. */
export function quotedName(name: string | undefined): string {
  return `"${printable((name ?? '').replaceAll('\n', ', '))}"`;
}
