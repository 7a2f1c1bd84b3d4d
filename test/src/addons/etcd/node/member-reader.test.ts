// What a member of etcd says, as the window gets it. The answers are those of etcd 3.4.23.
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { EtcdError, EtcdGateway } from '../../../../../src/addons/etcd/node/gateway.ts';
import { MemberReader } from '../../../../../src/addons/etcd/node/member-reader.ts';
import { eventually } from '../../../../support/wait-until.ts';

const [N1, N2, N3] = ['13510015062231200447', '16322613195064898111', '5303474902600168587'];
const HEADER = { cluster_id: '15276262748873838274', member_id: N1, revision: '2', raft_term: '3' };

const METRICS = `# TYPE etcd_disk_wal_fsync_duration_seconds histogram
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} 0
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.002"} 10
etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 10
etcd_disk_wal_fsync_duration_seconds_count 10
etcd_network_active_peers{Local="bb7d371eb677b2bf",Remote="4999ba532caeb48b"} 0
etcd_network_active_peers{Local="bb7d371eb677b2bf",Remote="e285923851f2723f"} 1
etcd_network_peer_sent_bytes_total{To="e285923851f2723f"} 1557
etcd_network_peer_round_trip_time_seconds_sum{To="e285923851f2723f"} 0.004
etcd_network_peer_round_trip_time_seconds_count{To="e285923851f2723f"} 2
grpc_server_handled_total{grpc_code="OK",grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"} 7
grpc_server_handled_total{grpc_code="Unavailable",grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"} 5
etcd_server_quota_backend_bytes 2.147483648e+09
process_resident_memory_bytes 2.865152e+07
`;

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

/** Serves these pages; a path that is not among them gets a proxy's answer. */
async function serve(pages: Readonly<Record<string, object | string>>): Promise<EtcdGateway> {
  const server = createServer((request, response) => {
    request.resume();
    const page = pages[request.url ?? ''];
    response.statusCode = page === undefined ? 502 : 200;
    response.end(
      page === undefined ? '<html>Bad Gateway' : typeof page === 'string' ? page : JSON.stringify(page),
    );
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return new EtcdGateway({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
}

const member = (ID: string, name: string) => ({ ID, name, peerURLs: [`http://127.0.0.1:2380${name[1]}`] });
const PAGES = {
  '/v3/maintenance/status': {
    ...{ header: HEADER, version: '3.4.23', dbSize: '32768', leader: N1, raftIndex: '8', raftTerm: '3' },
    raftAppliedIndex: '7',
  },
  '/v3/cluster/member/list': {
    members: [member(N3, 'n3'), member(N1, 'n1'), { ...member(N2, 'n2'), isLearner: true }],
  },
  '/metrics': METRICS,
};

test('a member tells its role, its indexes and its links as a node of ours does', async () => {
  const gateway = await serve(PAGES);
  const reader = new MemberReader(gateway, ({ name = '' }) => Number(name.slice(1)));
  const { nodeId, raft, disk, links, clients, etcd, alarms } = await reader.read();
  expect({ nodeId, role: raft.role, term: raft.currentTerm, leader: raft.leaderId }).toEqual({
    ...{ nodeId: 1, role: 'leader', term: 3, leader: 1 },
  });
  expect([raft.commitIndex, raft.lastApplied]).toEqual([8, 7]);
  expect(raft.configuration).toEqual({ voters: [1, 3], votersOutgoing: [], learners: [2] });
  expect(disk).toMatchObject({ syncsTotal: 10, syncP50Ms: 1.5 });
  expect(links).toMatchObject([
    { peer: 2, connected: true, roundTripMs: 2, bytesSent: 1557 },
    { peer: 3, connected: false, roundTripMs: null },
  ]);
  expect(clients.writesTotal).toBe(7);
  expect(etcd).toMatchObject({ version: '3.4.23', memberId: 'bb7d371eb677b2bf', quotaBytes: 2 ** 31 });
  expect(alarms).toEqual([]);
  reader.close();
  gateway.close();
});

test('a member that knows no leader says so', async () => {
  const { leader: _, ...lost } = PAGES['/v3/maintenance/status'];
  const gateway = await serve({
    ...PAGES,
    '/v3/maintenance/status': { ...lost, errors: ['etcdserver: no leader'] },
  });
  const reader = new MemberReader(gateway, ({ name = '' }) => Number(name.slice(1)));
  const { raft, alarms } = await reader.read();
  expect([raft.role, raft.leaderId, alarms]).toEqual(['follower', 0, ['noQuorum']]);
  reader.close();
  gateway.close();
});

test('an alarm about data that differs is told, and without metrics neither links that are down nor an age', async () => {
  const errors = [`memberID:${N2} alarm:CORRUPT `];
  const status = { ...PAGES['/v3/maintenance/status'], errors };
  const gateway = await serve({ ...PAGES, '/v3/maintenance/status': status, '/metrics': '' });
  const applied = (member: { ID: string }) => (member.ID === N2 ? 5 : 0);
  const reader = new MemberReader(gateway, ({ name = '' }) => Number(name.slice(1)), { appliedOf: applied });
  const { alarms, etcd, links, raft, process } = await reader.read();
  expect([alarms, etcd?.errors, links, process.uptimeMs]).toEqual([['dataDiffers'], ['CORRUPT'], [], 0]);
  expect(raft.progress).toMatchObject([
    { id: 2, matchIndex: 5, lagEntries: 3 },
    { id: 3, matchIndex: 0, lagEntries: 0, lagMs: 0 },
  ]);
  reader.close();
  gateway.close();
});

test('the lag is 0 for a follower that was caught up at the previous poll, and grows for a paused one', async () => {
  const status = { ...PAGES['/v3/maintenance/status'] };
  const gateway = await serve({ ...PAGES, '/v3/maintenance/status': status });
  const applied = { [N2]: 100, [N3]: 100 };
  const reader = new MemberReader(gateway, ({ name = '' }) => Number(name.slice(1)), {
    appliedOf: ({ ID }) => applied[ID],
  });
  const lags = [];
  for (const commitIndex of [100, 125, 150, 175]) {
    status.raftIndex = String(commitIndex);
    const { raft } = await reader.read();
    lags.push(raft.progress.map(({ lagEntries }) => lagEntries));
    // The reply of n2 arrives after the leader's poll, and n3 does not reply.
    applied[N2] = commitIndex;
  }
  expect(lags).toEqual([
    [0, 0],
    [0, 0],
    [0, 25],
    [0, 50],
  ]);
  reader.close();
  gateway.close();
});

test('a member that leads again reports no lag for a caught-up follower, and the lag of one that is down', async () => {
  const applied = { raftAppliedIndex: '100' };
  const followers = await Promise.all([N2, N3].map(() => serve({ '/v3/maintenance/status': applied })));
  const [n2Server, n3Server] = servers;
  const status = { ...PAGES['/v3/maintenance/status'], raftIndex: '100' };
  const members = [
    member(N1, 'n1'),
    { ...member(N2, 'n2'), clientURLs: [followers[0].endpoint.url] },
    { ...member(N3, 'n3'), clientURLs: [followers[1].endpoint.url] },
  ];
  const gateway = await serve({
    ...PAGES,
    '/v3/maintenance/status': status,
    '/v3/cluster/member/list': { members },
  });
  const reader = new MemberReader(gateway, ({ name = '' }) => Number(name.slice(1)));
  await eventually('the replies of both followers', async () => {
    const { raft } = await reader.read();
    return raft.progress.every(({ matchIndex }) => matchIndex === 100);
  });

  n3Server.close().closeAllConnections();
  Object.assign(status, { leader: N2, raftIndex: '900' });
  applied.raftAppliedIndex = '900';
  let requests = 0;
  n2Server.on('request', () => requests++);
  // The reader sends the second request only after it has processed the reply to the first.
  await eventually('two requests to n2 while n1 follows', () => reader.read().then(() => requests >= 2));

  status.leader = N1;
  expect((await reader.read()).raft.progress).toMatchObject([
    { id: 2, matchIndex: 900, lagEntries: 0 },
    { id: 3, matchIndex: 100, lagEntries: 800 },
  ]);
  for (const each of [reader, gateway, ...followers]) each.close();
});

test('the followers of a recreated cluster do not lag by the commit index of the old cluster', async () => {
  const status = { ...PAGES['/v3/maintenance/status'], raftIndex: '5000' };
  const gateway = await serve({ ...PAGES, '/v3/maintenance/status': status });
  const reader = new MemberReader(gateway, ({ name = '' }) => Number(name.slice(1)), {
    appliedOf: () => Number(status.raftIndex),
  });
  await reader.read();
  status.raftIndex = '8';
  expect((await reader.read()).raft.progress).toMatchObject([{ lagEntries: 0 }, { lagEntries: 0 }]);
  reader.close();
  gateway.close();
});

test('what is no gateway of etcd is told in a sentence', async () => {
  const gateway = await serve({});
  const failure = await gateway.call('/v3/kv/range', {}).catch((error: EtcdError) => error);
  expect(failure).toBeInstanceOf(EtcdError);
  expect((failure as EtcdError).message).toMatch(/not an etcd JSON gateway .* replied 502/);
  gateway.close();
});

test('a member that is down has not got the request', async () => {
  const gateway = await serve({});
  for (const server of servers.splice(0)) server.close();
  const failure = await gateway.call('/v3/kv/range', {}).catch((error: EtcdError) => error);
  expect(failure).toMatchObject({
    wasSent: false,
    message: expect.stringMatching(/^127\.0\.0\.1:\d+: connection refused$/),
  });
});
