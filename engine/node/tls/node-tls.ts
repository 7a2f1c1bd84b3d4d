// The TLS state of a node: its mode and its current certificate, which it reloads when the files change.
import { isIP, type Socket } from 'node:net';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { lookup } from '../../client/dns-lookup.ts';
import { checkServerIdentity } from '../../client/tls/server-identity.ts';
import { type TlsFailure, wrongName } from '../../client/tls/tls-failure.ts';
import type { Logger } from '../../platform/log.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import {
  allowsUsage,
  type CredentialPaths,
  type Credentials,
  type Defect,
  defectsOf,
  type FileContents,
  isIssuedFor,
  type OwnHosts,
  ownHosts,
  parseCredentials,
  readContents,
} from './credentials.ts';
import { TlsAcceptor, type TlsAcceptorContext, type TlsAcceptorOptions } from './tls-acceptor.ts';

type TlsMode = NonNullable<NodeConfig['tlsMode']>;
type TlsSettings = Pick<NodeConfig, 'tlsCert' | 'tlsKey' | 'tlsCa' | 'tlsMode' | 'nodeId' | 'peers'>;

interface NodeTlsOptions {
  mode: TlsMode;
  paths: CredentialPaths;
  hosts: OwnHosts;
  log: Logger;
}

/** The files are polled, because a file system watch misses a replaced symbolic link or mount. */
const POLL_INTERVAL_MS = 2000;

/** Returns null if the node has no TLS settings. Rejects with a TlsFileError. The caller must close the result. */
export async function openNodeTls(settings: TlsSettings, log: Logger): Promise<NodeTls | null> {
  const { tlsCert: certificate, tlsKey: key, tlsCa: ca, tlsMode: mode = 'require' } = settings;
  if (certificate === undefined && key === undefined && ca === undefined) return null;
  if (certificate === undefined || key === undefined || ca === undefined)
    throw new Error('TLS requires all of tlsCert, tlsKey and tlsCa');
  const paths = { certificate, key, ca };
  const hosts = ownHosts(settings.peers.find(({ id }) => id === settings.nodeId) ?? { peer: '', client: '' });
  const contents = await readContents(paths);
  return new NodeTls({ mode, paths, hosts, log }, contents, await parseCredentials(paths, contents));
}

export class NodeTls implements TlsAcceptorContext {
  readonly mode: TlsMode;
  readonly #options: NodeTlsOptions;
  readonly #pollTimer: NodeJS.Timeout;
  #contents: FileContents;
  #credentials: Credentials;
  /** The files that were last rejected for a defect, so that a poll need not verify them again. */
  #rejected: { contents: FileContents; credentials: Credentials } | null = null;
  #lastReload: Promise<void> = Promise.resolve();
  #reloadsUnderWay = 0;
  #reloadFailure: string | null = null;
  #defectsLogged: readonly Defect[] = [];

  constructor(options: NodeTlsOptions, contents: FileContents, credentials: Credentials) {
    this.mode = options.mode;
    this.#options = options;
    this.#contents = contents;
    this.#credentials = credentials;
    this.#logNewDefects();
    this.#pollTimer = setInterval(() => {
      if (this.#reloadsUnderWay === 0) void this.reload();
    }, POLL_INTERVAL_MS).unref();
  }

  get acceptsPlain(): boolean {
    return this.mode !== 'require';
  }

  get dialsTls(): boolean {
    return this.mode !== 'allow';
  }

  get contextOptions(): SecureContextOptions {
    return this.#credentials.options;
  }

  /** When the certificate in use or one of its issuers first expires, in milliseconds since 1970. */
  get expiresAtMs(): number {
    return this.#credentials.expiresAtMs;
  }

  /** Why the files on disk are not in use, or null if they are. */
  get reloadFailure(): string | null {
    return this.#reloadFailure;
  }

  /** Returns the acceptor for one port. The caller must close it. */
  acceptor(options: TlsAcceptorOptions): TlsAcceptor {
    return new TlsAcceptor(this, options);
  }

  /** Connects with TLS, whatever the mode. Bytes that are written early are sent only after the server is verified. */
  dial({ host, port }: { host: string; port: number }): Socket {
    const socket = process.getBuiltinModule('node:tls').connect({
      host,
      port,
      lookup,
      secureContext: this.#credentials.context,
      checkServerIdentity,
      // Explicit, so that NODE_TLS_REJECT_UNAUTHORIZED cannot turn verification off.
      rejectUnauthorized: true,
      ...(isIP(host) === 0 ? { servername: host } : {}),
    });
    return socket.setNoDelay(true);
  }

  /** Returns null if the verified client certificate of an accepted connection can belong to a node at `host`. */
  checkPeerCertificate(socket: TLSSocket, host: string): TlsFailure | null {
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined) return { cause: 'certificateMissing' };
    if (!allowsUsage(certificate, 'serverAuth')) return { cause: 'wrongPurpose' };
    return isIssuedFor(certificate, host) ? null : wrongName(certificate.subjectAltName);
  }

  /** Uses the files for new connections if they have changed and are usable. Never rejects. */
  reload(): Promise<void> {
    this.#reloadsUnderWay++;
    this.#lastReload = this.#lastReload.then(async () => {
      const failure = await this.#adoptFiles().catch((error: Error) => error.message);
      if (failure !== null && failure !== this.#reloadFailure) {
        const message = `cannot reload the TLS files; the previous ones remain in use. ${failure}`;
        this.#options.log.warn({ reason: failure }, message);
      }
      this.#reloadFailure = failure;
      this.#logNewDefects();
      this.#reloadsUnderWay--;
    });
    return this.#lastReload;
  }

  close(): void {
    clearInterval(this.#pollTimer);
  }

  /** Returns why the files were not adopted, or null. */
  async #adoptFiles(): Promise<string | null> {
    const { paths, log } = this.#options;
    const contents = await readContents(paths);
    if (isDeepStrictEqual(contents, this.#contents)) return null;
    if (this.#rejected !== null && isDeepStrictEqual(contents, this.#rejected.contents)) {
      const remaining = this.#addedDefect(this.#rejected.credentials);
      if (remaining !== undefined) return remaining.text;
    }
    const credentials = await parseCredentials(paths, contents);
    const defect = this.#addedDefect(credentials);
    this.#rejected = defect === undefined ? null : { contents, credentials };
    if (defect !== undefined) return defect.text;
    this.#contents = contents;
    this.#credentials = credentials;
    const expiresAt = new Date(credentials.expiresAtMs).toISOString();
    log.info({ expiresAt }, `reloaded the TLS files; the certificate expires at ${expiresAt}`);
    return null;
  }

  /** Ignores the kinds of defect that the certificate in use has too, because they must not prevent its renewal. */
  #addedDefect(candidate: Credentials): Defect | undefined {
    const { paths, hosts } = this.#options;
    const present = defectsOf(this.#credentials, paths, hosts).map(({ kind }) => kind);
    return defectsOf(candidate, paths, hosts).find(({ kind }) => !present.includes(kind));
  }

  #logNewDefects(): void {
    const { paths, hosts, log } = this.#options;
    const defects = defectsOf(this.#credentials, paths, hosts);
    for (const { kind, text } of defects) {
      if (this.#defectsLogged.some((logged) => logged.text === text)) continue;
      log.warn({ defect: kind }, `peers and clients may reject this node. ${text}`);
    }
    this.#defectsLogged = defects;
  }
}
