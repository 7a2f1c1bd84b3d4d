// The options of all commands that talk to a cluster, such as --endpoints, --deadline and --json.

import { type Command, InvalidArgumentError, Option } from 'commander';
import { type Client, createClient } from '../../../engine/client/client.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { listedAddresses, splitAddress, UNSUPPORTED_SCHEME } from '../../../engine/client/dial.ts';
import type { WriteOptions } from '../../../engine/client/options.ts';
import { areTlsAddresses, withoutTlsScheme } from '../../../engine/client/tls/tls-options.ts';
import { isUuid } from '../../../engine/protocol/json-lines/client-id.ts';
import { parseSessionName } from '../../../engine/protocol/operations/session-name.ts';
import type { AttachRequest } from '../../analysis/model/attach-request.ts';
import { failuresOf } from '../../cluster/attach/attach-error.ts';
import type { Engine } from '../../cluster/engine.ts';
import { engineAt } from '../../cluster/engines.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { explainClientError, warnOfIgnoredSetting, withSettingHints } from './connection-advice.ts';
import { UnavailableError } from './exit-code.ts';
import { OverridableOption } from './repeated-options.ts';
import { printsReplies } from './terminal.ts';
import {
  type PemTexts,
  readTlsOptions,
  rejectUnusedTls,
  type TlsFlags,
  tlsPaths,
  withTlsOptions,
} from './tls-flags.ts';

export const ENDPOINTS_DEFAULT = '127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003';

export interface CommonFlags extends TlsFlags {
  endpoints: readonly string[];
  deadline: number;
  json?: true;
}

export interface WriteFlags extends CommonFlags {
  session?: string;
  client?: string;
  seq?: number;
}

export interface ReadFlags extends CommonFlags {
  stale?: true;
}

export function parseEndpoints(text: string): string[] {
  const endpoints = listedAddresses(text);
  if (engineAt(endpoints).urls) return endpoints;
  if (endpoints.length === 0)
    throw new InvalidArgumentError('Expected a comma-separated list of host:port addresses.');
  if (endpoints.some((endpoint) => withoutTlsScheme(endpoint).includes('://')))
    throw new InvalidArgumentError(UNSUPPORTED_SCHEME);
  try {
    areTlsAddresses(endpoints);
    for (const endpoint of endpoints) splitAddress(withoutTlsScheme(endpoint));
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
  return endpoints;
}

/** Returns a parser for integers from `min` to `max`. It throws commander's InvalidArgumentError. */
export function integer(min: number, max = Number.MAX_SAFE_INTEGER): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (text.trim() === '' || !Number.isSafeInteger(value) || value < min || value > max) {
      const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
      throw new InvalidArgumentError(`Expected an integer ${range}.`);
    }
    return value;
  };
}

/** Rejects an empty path, which an unset shell variable produces and which would select the working directory. */
export function directoryPath(text: string): string {
  if (text === '') throw new InvalidArgumentError('Expected a directory path.');
  return text;
}

export function withClientOptions(command: Command): Command {
  command
    .addOption(
      new Option(
        '-e, --endpoints <addresses>',
        'comma-separated client addresses: host:port, tls://host:port, a local port, or an http(s) URL for etcd',
      )
        .env('QUORUMLAB_ENDPOINTS')
        .default(parseEndpoints(ENDPOINTS_DEFAULT), ENDPOINTS_DEFAULT)
        .argParser(parseEndpoints),
    )
    .addOption(
      new OverridableOption('-d, --deadline <ms>', 'time limit for a request, including retries')
        .argParser(integer(1, 3_600_000))
        .default(5_000),
    )
    .option('--json', 'print the result as one line of JSON');
  return withTlsOptions(command);
}

export function withReadOptions(command: Command): Command {
  return withClientOptions(command).option(
    '--stale',
    'read from any node, even without a leader; the result may be out of date',
  );
}

export function withWriteOptions(command: Command): Command {
  return withClientOptions(command)
    .option(
      '--session <id>',
      'session ID from "quorumlab session"; a write repeated with the same --session and --seq is applied once (not for etcd)',
    )
    .option('--client <uuid>', 'client ID to use instead of --session; --seq must increase with each write')
    .option('--seq <n>', 'sequence number of the write within its --session or --client', integer(0));
}

/** Runs `use` with a client, and closes the client afterwards. */
export async function withClient<T>(flags: CommonFlags, use: (client: Client) => Promise<T>): Promise<T> {
  printsReplies();
  const engine = engineAt(flags.endpoints);
  if (engine.urls) return withAttachedClient(engine, flags, use);
  const tls = await tlsOptionsFor(flags);
  const client = createClient({
    addresses: flags.endpoints,
    tls,
    deadlineMs: flags.deadline,
    password: process.env.QUORUMLAB_PASSWORD || undefined,
    json: 'text',
  });
  try {
    return await use(client);
  } catch (error) {
    client.close();
    if (!(error instanceof ClientError)) throw error;
    const explained = await explainClientError(error, flags.endpoints, tls);
    const message = withSettingHints(explained.message, Object.values(explained.causes), engine, flags);
    throw message === explained.message ? explained : new ClientError(message.replace(/\.$/, ''), explained);
  } finally {
    client.close();
  }
}

/** Returns undefined for plain endpoints. Certificate flags are then an error, because the user expects encryption. */
export async function tlsOptionsFor(flags: CommonFlags): Promise<PemTexts | undefined> {
  if (areTlsAddresses(flags.endpoints)) return readTlsOptions(flags);
  rejectUnusedTls(flags, flags.endpoints, Boolean(process.env.QUORUMLAB_PASSWORD), passEndpoints);
  return undefined;
}

export const isPlainUrl = (address: string): boolean => address.startsWith('http://');

const passEndpoints = (secure: string): string => `Pass --endpoints ${secure}`;

/** Reaches an engine that has another protocol through the attached cluster's adapter. */
async function withAttachedClient<T>(
  engine: Engine,
  flags: CommonFlags,
  use: (client: Client) => Promise<T>,
): Promise<T> {
  const { endpoints, deadline: deadlineMs } = flags;
  const access = urlCredentials(engine, flags);
  if (endpoints.every(isPlainUrl))
    rejectUnusedTls(flags, endpoints, access.password !== undefined, passEndpoints);
  warnOfIgnoredSetting(endpoints);
  const { attachTo } = await import('../../backend/cluster/attach-to.ts');
  const attached = await attachTo({ target: endpoints.join(','), ...access }).catch((error: Error) => {
    if (error instanceof UsageError) throw error;
    throw new UnavailableError(
      withSettingHints(error.message, failuresOf(error), engine, flags).replace(/\.$/, ''),
    );
  });
  // Its members are asked on, so that requests find the next leader.
  const ignore = () => {};
  attached.cluster.follow({ onProcess: ignore, onStatus: ignore, onEvents: ignore, onGone: ignore });
  const client = attached.connect({ deadlineMs });
  try {
    return await use(client);
  } finally {
    client.close();
    attached.close();
  }
}

/**
 * Returns the credentials for an engine with URLs, from the flags or else from its variables. `user` is a name, with or
 * without `:password`.
 */
export function urlCredentials(
  engine: Engine,
  flags: TlsFlags & { user?: string },
): Omit<AttachRequest, 'target'> {
  const { variables } = engine;
  const [user, ...rest] = (flags.user ?? (variables.user && process.env[variables.user]) ?? '').split(':');
  return {
    ...tlsPaths(flags, engine),
    user: user || undefined,
    password: rest.length > 0 ? rest.join(':') : process.env[variables.password] || undefined,
  };
}

export function writeOptions(flags: WriteFlags): WriteOptions {
  const { session: id, client, seq } = flags;
  if (client !== undefined) {
    if (id !== undefined) throw new UsageError('--session and --client cannot be used together');
    if (seq === undefined) throw new UsageError('--client requires --seq');
    if (!isUuid(client))
      throw new UsageError(`--client: "${client}" is not a UUID. Create one with uuidgen.`);
    return { session: { client, seq } };
  }
  if (id === undefined && seq === undefined) return {};
  if (id === undefined || seq === undefined)
    throw new UsageError('--session and --seq must be used together');
  if (parseSessionName(id) === null) {
    throw new UsageError(`--session: invalid session ID "${id}". Create one with "quorumlab session".`);
  }
  return { session: { id, seq } };
}
