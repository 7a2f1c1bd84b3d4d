// Attaches to a cluster that somebody else has started, from the addresses that a person writes.

import { readFile } from 'node:fs/promises';
import { listedAddresses, splitAddress, UNSUPPORTED_SCHEME } from '../../../engine/client/dial.ts';
import {
  type ReadText,
  readTlsFiles,
  TlsFileError,
  type TlsFiles,
} from '../../../engine/client/tls/tls-files.ts';
import { areTlsAddresses, withoutTlsScheme } from '../../../engine/client/tls/tls-options.ts';
import type { AttachRequest } from '../../analysis/model/attach-request.ts';
import { engineAt, URL_ENGINE } from '../engines.ts';
import { diagnosed, failuresOf, withAdvice } from './attach-error.ts';
import { type Attached, attached } from './attached.ts';
import { AttachedCluster } from './attached-cluster.ts';
import { NodeSource } from './node-source.ts';

/** Rejects with a sentence when the target cannot be understood, or when none of its addresses answers. */
export async function openAttached(
  asked: AttachRequest,
  readText: ReadText = (path) => readFile(path, 'utf8'),
): Promise<Attached> {
  const addresses = listedAddresses(asked.target);
  if (addresses.length === 0)
    throw new Error('Enter an address: host:port, tls://host:port, or https://host:port for etcd.');
  const { urls } = engineAt(addresses);
  return urls === undefined ? openNodes(addresses, asked, readText) : urls.attach(addresses, asked, readText);
}

async function openNodes(
  listed: readonly string[],
  asked: AttachRequest,
  readText: ReadText,
): Promise<Attached> {
  const addresses = listed.map(withoutTlsScheme);
  if (addresses.some((address) => address.includes('://'))) throw new Error(UNSUPPORTED_SCHEME);
  for (const address of addresses) splitAddress(address);
  const files = areTlsAddresses(listed) ? await readClientFiles(asked, readText) : null;
  const tls = files === null ? undefined : { ca: files.ca, cert: files.certificate, key: files.key };
  const { password } = asked;
  const source = new NodeSource(password ?? null, addresses, null, tls);
  const cluster = await AttachedCluster.open(source, addresses, (address, error) =>
    explainNodeFailure(address, error, files),
  );
  return attached('quorumlab', cluster, { password, route: (address) => address, forward: true, tls });
}

function readClientFiles(paths: TlsFiles, readText: ReadText): Promise<TlsFiles> {
  if ((paths.certificate === undefined) !== (paths.key === undefined))
    throw new TlsFileError('Specify both the client certificate and its key, or neither.');
  return readTlsFiles(paths, readText);
}

async function explainNodeFailure(address: string, error: Error, tls: TlsFiles | null): Promise<Error> {
  if (!isNotANode(error) || URL_ENGINE === undefined) return error;
  const diagnosis = await URL_ENGINE.urls?.diagnose(address, 'foreign', tls);
  if (diagnosis) return diagnosed(address, diagnosis);
  if (tls !== null) return error;
  return withAdvice(error, `For ${URL_ENGINE.name}, use https://host:port, or http://host:port without TLS`);
}

function isNotANode(error: Error): boolean {
  return failuresOf(error).some((failure) => failure === 'foreign' || failure === 'closed');
}
