// Loads a node's certificate, key and CA certificates, and finds the defects for which its peers would reject them.

import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { SecureContext, SecureContextOptions } from 'node:tls';
import { checkServerIdentity } from '../../client/tls/server-identity.ts';
import { TLS_VERSION_MIN } from '../../client/tls/tls-failure.ts';
import { certificatesIn, readTlsFiles } from '../../client/tls/tls-files.ts';
import { addressParts } from '../../protocol/control/member-address.ts';

export interface CredentialPaths {
  ca: string;
  certificate: string;
  key: string;
}

export interface Credentials {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
  /** The node's certificate, followed by any intermediate ones. */
  readonly chain: readonly X509Certificate[];
  readonly authorities: readonly X509Certificate[];
  readonly expiresAtMs: number;
}

/** The contents of the files by path. A file that could not be read has its error. */
export type FileContents = ReadonlyMap<string, string | Error>;

export interface Defect {
  kind: 'validity' | 'authority' | 'name' | 'purpose';
  text: string;
}

const SERVER_AND_CLIENT_AUTH = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];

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
  const options = { ca, cert: certificate, key, minVersion: TLS_VERSION_MIN } as const;
  return {
    options,
    context: process.getBuiltinModule('node:tls').createSecureContext(options),
    chain: certificatesIn(paths.certificate, certificate),
    authorities: certificatesIn(paths.ca, ca),
    expiresAtMs: Date.parse(new X509Certificate(certificate).validTo),
  };
}

/** The hosts of a node's own addresses. */
export type OwnHosts = Readonly<Record<'peer' | 'client', string>>;

/** A node without --peers uses its listen address as its own, and no certificate lists these. */
const WILDCARD_HOSTS = ['0.0.0.0', '::'];

export function ownHosts({ peer, client }: OwnHosts): OwnHosts {
  return { peer: addressParts(peer).host, client: addressParts(client).host };
}

export function defectsOf(
  { chain, authorities }: Credentials,
  paths: CredentialPaths,
  hosts: OwnHosts,
): Defect[] {
  const [own] = chain;
  if (own === undefined) return [];
  const defects: Defect[] = [];
  const add = (kind: Defect['kind'], text: string): void => {
    defects.push({ kind, text: `The certificate in ${paths.certificate} ${text}.` });
  };
  if (Date.parse(own.validTo) < Date.now()) add('validity', `expired on ${own.validTo}`);
  if (Date.parse(own.validFrom) > Date.now()) add('validity', `is not valid until ${own.validFrom}`);
  const isTrusted = chain.some((link) => authorities.some((authority) => link.verify(authority.publicKey)));
  if (!isTrusted) add('authority', `was not signed by a CA in ${paths.ca}`);
  const unlisted = Object.entries(hosts).find(
    ([, host]) => !WILDCARD_HOSTS.includes(host) && !isIssuedFor(own, host),
  );
  if (unlisted !== undefined)
    add('name', `does not list ${unlisted[1]}, the host of this node's ${unlisted[0]} address`);
  // Despite its name, `keyUsage` holds the extended key usages. Without any, every use is allowed.
  const usages: readonly string[] = own.keyUsage ?? SERVER_AND_CLIENT_AUTH;
  if (!SERVER_AND_CLIENT_AUTH.every((usage) => usages.includes(usage)))
    add('purpose', 'needs both of the extended key usages serverAuth and clientAuth');
  return defects;
}

/** Applies the rule by which a TLS client verifies the name of a server. */
export function isIssuedFor(certificate: X509Certificate, host: string): boolean {
  return checkServerIdentity(host, certificate.toLegacyObject()) === undefined;
}
