// Attaches to a running etcd cluster by the URLs of its members.

import { type ReadText, readTlsFiles } from '../../../../engine/client/tls/tls-files.ts';
import type { AttachRequest } from '../../../analysis/model/attach-request.ts';
import { diagnosed, withAdvice } from '../../../cluster/attach/attach-error.ts';
import { type Attached, attached } from '../../../cluster/attach/attached.ts';
import { AttachedCluster } from '../../../cluster/attach/attached-cluster.ts';
import type { TlsCredentials } from '../node/connection-errors.ts';
import { addressIn, EtcdError } from '../node/gateway.ts';
import { diagnoseAddress } from './diagnose-address.ts';
import { EtcdSource } from './etcd-source.ts';

export async function openEtcd(
  urls: readonly string[],
  asked: AttachRequest,
  readText: ReadText,
): Promise<Attached> {
  const [first = ''] = urls;
  if (!urls.every((url) => /^https?:\/\//.test(url)))
    throw new Error('Every etcd address must start with https:// or http://.');
  if (!urls.every((url) => URL.canParse(url)))
    throw new Error('Invalid etcd URL. Use https://host:port or http://host:port.');
  const { protocol } = new URL(first);
  if (urls.some((url) => new URL(url).username !== '')) {
    throw new Error(
      'Specify the user and password separately from the address, because the address is displayed and saved.',
    );
  }
  const { user, password } = asked;
  const credentials = await readTlsFiles(asked, readText);
  const source = new EtcdSource(protocol, { user, password, ...credentials });
  const addresses = urls.map(addressIn);
  const cluster = await AttachedCluster.open(source, addresses, async (address, error) => {
    const url = new URL(urls[addresses.indexOf(address)] ?? first);
    if (url.protocol === protocol) return explainEtcdFailure(url, error, credentials);
    return new Error(`${address}: all addresses must use the same scheme, and the first uses ${protocol}//`);
  });
  return attached('etcd', cluster, {
    password: source.password,
    route: (address) => source.localPortOf(address),
    // Members forward requests without being asked.
    forward: false,
  });
}

async function explainEtcdFailure(url: URL, error: Error, credentials: TlsCredentials): Promise<Error> {
  const { cause } = error;
  if (!(cause instanceof EtcdError)) return error;
  const address = addressIn(url.href);
  const scheme = url.protocol === 'https:' ? 'https:' : 'http:';
  const diagnosis = cause.isProtocolMismatch ? await diagnoseAddress(address, scheme, credentials) : null;
  if (diagnosis !== null) return diagnosed(address, diagnosis);
  if (cause.code !== null) return error;
  // A peer port often has its own CA, and then no probe can identify it.
  if (url.port === '2380')
    return withAdvice(error, "Port 2380 is etcd's default peer port; clients use 2379");
  return url.port === '' ? withAdvice(error, 'The URL may lack its port, which is 2379 by default') : error;
}
