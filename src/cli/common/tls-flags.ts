// The certificate options of the commands that connect to a cluster: --ca, --cert and --key.
import { type Command, Option } from 'commander';
import type { TlsFiles } from '../../../engine/client/tls/tls-files.ts';
import { TLS_SCHEME } from '../../../engine/client/tls/tls-options.ts';
import { isLoopback } from '../../../engine/protocol/control/member-address.ts';
import type { Engine } from '../../cluster/engine.ts';
import { engineAt, QUORUMLAB } from '../../cluster/engines.ts';
import { UsageError } from '../../shared/usage-error.ts';

export interface TlsFlags {
  ca?: string | undefined;
  cert?: string | undefined;
  key?: string | undefined;
  keyFile?: string | undefined;
  /** The name of the key option in messages. Default: `--key`. */
  keyFlag?: '--key' | '--key-file';
}

/** The contents of the files, in the form of the client's `tls` option. */
export type PemTexts = Record<'ca' | 'cert' | 'key', string | undefined>;

/** A command in which `--key` has another meaning adds that option first, and takes the key as `--key-file`. */
export function withTlsOptions(command: Command): Command {
  const isKeyTaken = command.options.some(({ long }) => long === '--key');
  const aboutKey = 'private key of the client certificate';
  command
    .option('--ca <file>', 'CA certificate that verifies the servers')
    .option('--cert <file>', 'client certificate, if the servers require one');
  if (!isKeyTaken) command.addOption(new Option('--key <file>', aboutKey).conflicts('keyFile'));
  return command.addOption(new Option('--key-file <file>', aboutKey).hideHelp(!isKeyTaken));
}

/** Returns the paths from the flags, or else from the environment variables for this kind of cluster. */
export function tlsPaths(flags: TlsFlags, { variables }: Engine): TlsFiles {
  const [ca, cert, key] = [variables.ca, variables.cert, variables.key].map((name) => process.env[name]);
  return {
    ca: flags.ca ?? (ca || undefined),
    certificate: flags.cert ?? (cert || undefined),
    key: flags.key ?? flags.keyFile ?? (key || undefined),
  };
}

/**
 * Throws a UsageError if `addresses`, which do not use TLS, come with a sign that the user expects it: a certificate flag,
 * or a CA in the environment and a password that would leave this machine. `advise` receives the corrected addresses.
 */
export function rejectUnusedTls(
  flags: TlsFlags,
  addresses: readonly string[],
  hasPassword: boolean,
  advise: (secure: string) => string,
): void {
  const { ca, cert, key, keyFile } = flags;
  const given = Object.entries({ '--ca': ca, '--cert': cert, '--key': key, '--key-file': keyFile });
  const flag = given.find(([, path]) => path !== undefined)?.[0];
  const { urls, variables } = engineAt(addresses);
  const bare = addresses.map((address) => address.replace(/^\w+:\/\//, ''));
  const advice = advise(bare.map((address) => `${urls ? 'https://' : TLS_SCHEME}${address}`).join(','));
  if (flag !== undefined) throw new UsageError(`${flag} requires endpoints that use TLS. ${advice}`);
  const variable = variables.ca;
  const isRemote = bare.some((address) => !isLoopback(address.replace(/^\[|\]?(:\d+)?\/?$/g, '')));
  if (hasPassword && isRemote && process.env[variable])
    throw new UsageError(
      `${variable} is set, but the password would be sent unencrypted. ${advice}, or unset ${variable}`,
    );
}

/** Returns the paths for tls:// addresses. Throws a UsageError if a client certificate lacks its key, or the reverse. */
export function nodeTlsPaths(flags: TlsFlags): TlsFiles {
  const paths = tlsPaths(flags, QUORUMLAB);
  if (paths.certificate !== undefined && paths.key === undefined)
    throw new UsageError(
      `the client certificate needs its key. Pass ${flags.keyFlag ?? '--key'}, or set QUORUMLAB_KEY`,
    );
  if (paths.certificate === undefined && paths.key !== undefined)
    throw new UsageError('the client key needs its certificate. Pass --cert, or set QUORUMLAB_CERT');
  return paths;
}

/** Reads the files for tls:// addresses. Rejects with a UsageError that names an unusable file. */
export async function readTlsOptions(flags: TlsFlags): Promise<PemTexts> {
  const { readCertificateFiles } = await import('../../backend/cluster/certificate-files.ts');
  const { ca, certificate: cert, key } = await readCertificateFiles(nodeTlsPaths(flags));
  return { ca, cert, key };
}
