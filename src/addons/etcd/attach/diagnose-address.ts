// Explains why an address that the user entered did not work, and which address or setting to use instead.
import type { Failure } from '../../../../engine/client/failure-cause.ts';
import type { Symptom } from '../../../cluster/engine.ts';
import { GRPC_ONLY, type TlsCredentials } from '../node/connection-errors.ts';
import { probeGreeting, probeHttps, probePort, type Scheme, type Service } from './port-probe.ts';

/**
 * Probes `host:port` and returns the cause and remedy, or null if the probes find no explanation. `given` is the scheme
 * that the user entered, or null for an address without one. Call this only after a request to the address has failed.
 */
export async function diagnoseAddress(
  address: string,
  given: Scheme | null,
  credentials: TlsCredentials = {},
): Promise<Failure | null> {
  return diagnose(await probePort(address, given ?? 'http:', credentials), address, given);
}

/** Like `diagnoseAddress`, for an address that was entered as that of a Quorumlab node. */
export function diagnoseNodeAddress(
  address: string,
  symptom: Symptom,
  tls: TlsCredentials | null,
): Promise<Failure | null> {
  if (tls !== null) return diagnoseTlsAddress(address, tls);
  return symptom === 'foreign' ? diagnoseAddress(address, null) : diagnoseSilentAddress(address);
}

/** Like `diagnoseAddress`, for an address without a scheme that did not respond. A gRPC port waits after a short request. */
async function diagnoseSilentAddress(address: string): Promise<Failure | null> {
  return diagnose(await probeGreeting(address), address, null);
}

/** Like `diagnoseAddress`, for an address that the user entered with tls://. Opens no plain connection. */
async function diagnoseTlsAddress(address: string, credentials: TlsCredentials): Promise<Failure | null> {
  const service = await probeHttps(address, credentials);
  if (service === null || service.kind === 'quorumlab' || service.kind === 'tlsFailure') return null;
  const reason = also(`tls:// means a Quorumlab node; for etcd, use https://${address}`, problemOf(service));
  return { reason, cause: 'etcd' };
}

function diagnose(service: Service | null, address: string, given: Scheme | null): Failure | null {
  const reason = service && explain(service, address, given);
  if (service === null || reason === null) return null;
  if (service.kind === 'quorumlab') return { reason };
  return { reason, cause: service.kind === 'tlsFailure' && given !== null ? service.cause : 'etcd' };
}

function explain(service: Service, address: string, given: Scheme | null): string | null {
  if (service.kind === 'quorumlab' && service.scheme === 'https:')
    return `this is a Quorumlab node with TLS${given === null ? '' : ', not etcd'}; use tls://${address}`;
  if (service.kind === 'quorumlab')
    return given === null ? null : `this is a Quorumlab node, not etcd; use ${address} without ${given}//`;
  const problem = problemOf(service);
  if (given === service.scheme) return problem;
  const url = `${service.scheme}//${address}`;
  const tls = service.scheme === 'https:' ? 'uses TLS' : 'does not use TLS';
  if (service.kind === 'peerPort' || service.kind === 'grpcOnly')
    return `${problem}, including its scheme (this port ${tls})`;
  if (given !== null) return also(`the server ${tls}; use ${url}`, problem);
  if (service.kind !== 'tlsFailure')
    return also(`this is etcd, but an address without a scheme means a Quorumlab node; use ${url}`, problem);
  // The probe may have lacked the user's certificates, so its TLS error is not reported.
  return `the server uses TLS; for a Quorumlab node, use tls://${address}, and for etcd, use ${url}`;
}

function also(first: string, second: string | null): string {
  return second === null ? first : `${first}. In addition, ${second}`;
}

function problemOf(service: Service): string | null {
  switch (service.kind) {
    case 'gatewayDisabled':
      return 'etcd\'s JSON gateway is disabled; restart etcd with --enable-grpc-gateway=true, or with "enable-grpc-gateway: true" in its configuration file';
    case 'grpcOnly':
      return GRPC_ONLY;
    case 'peerPort':
      return "this is etcd's peer port; use the member's client URL from --advertise-client-urls (port 2379 by default)";
    case 'oldEtcd':
      return `etcd ${service.version} is not supported; upgrade it to 3.4 or later`;
    case 'tlsFailure':
      return service.reason;
    default:
      return null;
  }
}
