// Loads a node's certificate, key and CA certificates, and finds the defects for which its peers would reject them.

import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { SecureContext, SecureContextOptions } from 'node:tls';
import { contextDefaults } from '../../client/tls/context-defaults.ts';
import { checkServerIdentity } from '../../client/tls/server-identity.ts';
import { classifyTlsError } from '../../client/tls/tls-failure.ts';
import { certificatesIn, readTlsFiles } from '../../client/tls/tls-files.ts';
import { addressParts } from '../../protocol/control/member-address.ts';
import { quotedName, tracePath, validityProblem } from './certificate-path.ts';
import { verifyBySelfHandshake } from './self-handshake.ts';

export interface CredentialPaths {
  ca: string;
  certificate: string;
  key: string;
}

export interface Credentials {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
  readonly own: X509Certificate;
  /** The CA certificates on the path from `own` toward a root. */
  readonly issuers: readonly X509Certificate[];
  /** The TLS library's errors, except those that the dates on the path or the usages of `own` explain. */
  readonly verificationErrors: readonly string[];
  /** The earliest expiry of `own` and `issuers`. */
  readonly expiresAtMs: number;
}

/** The contents of the files by path. A file that could not be read has its error. */
export type FileContents = ReadonlyMap<string, string | Error>;

export interface Defect {
  kind: 'validity' | 'issuerValidity' | 'authority' | 'verification' | 'name' | 'purpose';
  text: string;
}

const USAGE_IDS = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' };

export async function readContents({ ca, certificate, key }: CredentialPaths): Promise<FileContents> {
  const contents = new Map<string, string | Error>();
  for (const path of new Set([ca, certificate, key]))
    contents.set(path, await readFile(path, 'utf8').catch((error: Error) => error));
  return contents;
}

/** Rejects with a TlsFileError. */
export async function parseCredentials(paths: CredentialPaths, contents: FileContents): Promise<Credentials> {
  const files = await readTlsFiles(paths, async (path) => {
    const content = contents.get(path);
    if (typeof content !== 'string') throw content;
    return content;
  });
  const { ca = '', certificate = '', key } = files;
  const options = { ...contextDefaults(), ca, cert: certificate, key };
  const context = process.getBuiltinModule('node:tls').createSecureContext(options);
  const own = new X509Certificate(certificate);
  const path = tracePath(
    own,
    certificatesIn(paths.certificate, certificate).slice(1),
    certificatesIn(paths.ca, ca),
  );
  const verificationErrors = (await verifyBySelfHandshake(options, context)).filter((code) => {
    const cause = classifyTlsError({ code })?.cause;
    if (cause === 'expired' || cause === 'notYetValid')
      return path.every((each) => validityProblem(each) === null);
    return cause !== 'wrongPurpose' || allowsBothUsages(own);
  });
  const expiresAtMs = Math.min(...path.map(({ validTo }) => Date.parse(validTo)));
  return { options, context, own, issuers: path.slice(1), verificationErrors, expiresAtMs };
}

/** The hosts of a node's own addresses. */
export type OwnHosts = Readonly<Record<'peer' | 'client', string>>;

/** A node without --peers uses its listen address as its own, and no certificate lists these. */
const WILDCARD_HOSTS = ['0.0.0.0', '::'];

export function ownHosts({ peer, client }: OwnHosts): OwnHosts {
  return { peer: addressParts(peer).host, client: addressParts(client).host };
}

/** Returns the defects at the current time. Verifies no signature, so it is cheap enough for every poll. */
export function defectsOf(
  { own, issuers, verificationErrors }: Credentials,
  paths: CredentialPaths,
  hosts: OwnHosts,
): Defect[] {
  const defects: Defect[] = [];
  const add = (kind: Defect['kind'], text: string): void => {
    defects.push({ kind, text: `The certificate in ${paths.certificate} ${text}.` });
  };
  for (const certificate of [own, ...issuers]) {
    const problem = validityProblem(certificate);
    if (problem === null) continue;
    if (certificate === own) add('validity', problem);
    else
      add(
        'issuerValidity',
        `depends on the CA certificate ${quotedName(certificate.subject)}, which ${problem}`,
      );
  }
  for (const code of verificationErrors) {
    if (classifyTlsError({ code })?.cause === 'unknownAuthority') {
      const missing = quotedName((issuers.at(-1) ?? own).issuer);
      add(
        'authority',
        `was not signed by a CA with a path to a root in ${paths.ca}: the path breaks at the issuer ${missing} (${code}). Put the self-signed root in the CA file, and every intermediate after the node's certificate`,
      );
    } else
      add(
        'verification',
        `fails verification against ${paths.ca} (${code}). Check it and its CA certificates with "openssl verify"`,
      );
  }
  const unlisted = Object.entries(hosts).find(
    ([, host]) => !WILDCARD_HOSTS.includes(host) && !isIssuedFor(own, host),
  );
  if (unlisted !== undefined)
    add('name', `does not list ${unlisted[1]}, the host of this node's ${unlisted[0]} address`);
  if (!allowsBothUsages(own))
    add('purpose', 'needs both of the extended key usages serverAuth and clientAuth');
  return defects;
}

export function allowsUsage(certificate: X509Certificate, usage: keyof typeof USAGE_IDS): boolean {
  // Despite its name, `keyUsage` holds the extended key usages. Without any, every use is allowed.
  return certificate.keyUsage?.includes(USAGE_IDS[usage]) ?? true;
}

function allowsBothUsages(certificate: X509Certificate): boolean {
  return allowsUsage(certificate, 'serverAuth') && allowsUsage(certificate, 'clientAuth');
}

/** Applies the rule by which a TLS client verifies the name of a server. */
export function isIssuedFor(certificate: X509Certificate, host: string): boolean {
  return checkServerIdentity(host, certificate.toLegacyObject()) === undefined;
}
