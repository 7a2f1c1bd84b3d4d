// An attached cluster together with the means to connect clients to it.

import { type Client, createClient } from '../../../engine/client/client.ts';
import { type SendRedis, sendRedis } from '../../../engine/client/redis-request.ts';
import type { Route } from '../../../engine/client/route.ts';
import { createTlsDial, tcpDial } from '../../../engine/client/tcp-dial.ts';
import { TLS_SCHEME, type TlsOptions } from '../../../engine/client/tls/tls-options.ts';
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { AttachedCluster } from './attached-cluster.ts';

export interface Attached {
  engine: ClusterEngine;
  cluster: AttachedCluster;
  /** Gives JSON values as text. `at`: the address of the only member that it shall use. The caller closes it. */
  connect(options?: { at?: string; name?: string | undefined; deadlineMs?: number }): Client;
  sendRedis: SendRedis;
  /** Returns the member with its address as a client would enter it, which is with tls:// if the connections use TLS. */
  withScheme(process: ProcessView): ProcessView;
  close(): void;
}

const DEADLINE_MS = 10_000;
const ONE_MEMBER_DEADLINE_MS = 3_000;

interface Reach {
  password: string | undefined;
  route: Route;
  /** Whether a client must ask a follower to forward its requests. */
  forward: boolean;
  tls?: TlsOptions | undefined;
}

export function attached(
  engine: Attached['engine'],
  cluster: AttachedCluster,
  { password, route, forward, tls }: Reach,
): Attached {
  const answered = () =>
    cluster.members
      .filter(({ status }) => status !== null)
      .sort((left, right) => rankOf(left) - rankOf(right));
  // It changes when the cluster is reset.
  const clusterId = () => answered()[0]?.status?.clusterId ?? '';
  return {
    ...{ engine, cluster },
    connect({ at, name, deadlineMs = at === undefined ? DEADLINE_MS : ONE_MEMBER_DEADLINE_MS } = {}) {
      // Only members that have answered: another cluster may be at the address of one that has not.
      const members = answered().filter(({ address }) => (at ?? address) === address);
      const addresses = members.map(({ address }) => address).filter((address) => route(address) !== null);
      if (addresses.length === 0) throw new Error('This member is unreachable.');
      const stay = at !== undefined;
      return createClient({
        addresses,
        clusterId,
        name,
        stay,
        forward,
        deadlineMs,
        json: 'text',
        password,
        route,
        tls,
      });
    },
    sendRedis: (address, argv, { name }) =>
      sendRedis(address, argv, {
        name,
        dial: tls ? createTlsDial(tls) : tcpDial,
        deadlineMs: DEADLINE_MS,
        route,
        password,
      }),
    withScheme: (process) =>
      tls === undefined || process.clientAddress === ''
        ? process
        : { ...process, clientAddress: TLS_SCHEME + process.clientAddress },
    close: () => cluster.close(),
  };
}

function rankOf({ process }: AttachedCluster['members'][number]): number {
  return process.state === 'running' ? 0 : 1;
}
