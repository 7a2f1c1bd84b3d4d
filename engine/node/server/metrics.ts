// The page /metrics, in the text format of Prometheus. A figure that etcd has too has a name like etcd's.
import { Counter, Gauge, Registry } from 'prom-client';
import { ALARMS, type NodeStatus } from '../../protocol/control/node-status.ts';
import type { NodeId } from '../../raft/types.ts';
import type { ClientCounters } from '../../server/requests/client-counters.ts';
import type { NodeTls } from '../tls/node-tls.ts';
import type { TlsFailureCounts } from './tls-failure-counts.ts';

export interface TlsSources {
  tls: NodeTls;
  failures: TlsFailureCounts;
  plainClientsTotal(): number;
}

export interface Metrics {
  read(): Promise<{ contentType: string; body: string }>;
}

/** The values are read from the node's status and counters whenever the page is asked for. */
export function createMetrics(
  nodeId: NodeId,
  status: () => NodeStatus,
  counters: ClientCounters,
  secure: TlsSources | null,
): Metrics {
  const registry = new Registry();
  registry.setDefaultLabels({ node_id: String(nodeId) });
  const gauge = (name: string, help: string, read: (now: NodeStatus) => number): void => {
    new Gauge({
      name: `quorumlab_${name}`,
      help,
      registers: [registry],
      collect() {
        this.set(read(status()));
      },
    });
  };
  const counter = (name: string, help: string, total: () => number): void => {
    let last = 0;
    new Counter({
      name: `quorumlab_${name}`,
      help,
      registers: [registry],
      collect() {
        const now = total();
        this.inc(Math.max(0, now - last));
        last = now;
      },
    });
  };

  gauge('server_has_leader', '1 if a leader is known', (now) => (now.raft.leaderId === 0 ? 0 : 1));
  gauge('server_is_leader', '1 on the leader, else 0', (now) => (now.raft.role === 'leader' ? 1 : 0));
  counter(
    'server_leader_changes_seen_total',
    'Number of leader changes observed',
    () => counters.leaderChangesTotal,
  );
  counter(
    'server_proposals_committed_total',
    'Entries committed and applied',
    () => counters.entriesAppliedTotal,
  );
  counter('server_proposals_failed_total', 'Number of failed proposals', () => counters.proposalsFailedTotal);
  gauge('raft_term', 'Current Raft term', (now) => now.raft.currentTerm);
  gauge('raft_commit_index', 'Highest committed log index', (now) => now.raft.commitIndex);
  gauge('raft_applied_index', 'Highest applied log index', (now) => now.raft.lastApplied);
  gauge('raft_last_index', 'Index of the last log entry', (now) => now.raft.lastIndex);
  gauge('raft_log_memory_bytes', 'Size of log entries in memory', (now) => now.raft.logBytes);
  gauge('disk_wal_bytes', 'Size of the write-ahead log files', (now) => now.disk.bytes);
  counter('disk_wal_fsyncs_total', 'Number of log fsync calls', () => status().disk.syncsTotal);
  counter(
    'disk_wal_entries_synced_total',
    'Entries made durable; divide by the fsync count for the group commit size',
    () => status().disk.entriesSyncedTotal,
  );
  gauge('disk_wal_fsync_duration_seconds_p50', 'Recent median latency', (now) => now.disk.syncP50Ms / 1000);
  gauge(
    'disk_wal_fsync_duration_seconds_p99',
    'p99 latency of recent fsync calls',
    (now) => now.disk.syncP99Ms / 1000,
  );
  gauge('client_connections', 'Open client connections', (now) => now.clients.connections);
  addClientTotals(counter, counters, secure);
  gauge(
    'client_write_duration_seconds_p99',
    'p99 latency of recent writes',
    (now) => now.clients.writeP99Ms / 1000,
  );
  gauge('keyspace_keys', 'Keys stored', (now) => now.keyspace.keys);
  gauge('keyspace_bytes', 'Total size of keys and values', (now) => now.keyspace.bytes);
  gauge('process_resident_memory_bytes', 'Resident memory', (now) => now.process.residentBytes);
  addSnapshots(counter, status);
  addAlarms(registry, status);
  addMembers(registry, status);
  addLinks(registry, status);
  if (secure !== null) addTls(registry, gauge, secure);

  return {
    read: async () => ({ contentType: registry.contentType, body: await registry.metrics() }),
  };
}

function addClientTotals(
  counter: (name: string, help: string, total: () => number) => void,
  counters: ClientCounters,
  secure: TlsSources | null,
): void {
  counter('client_reads_total', 'Reads served', () => counters.readsTotal);
  counter('client_writes_total', 'Writes acknowledged', () => counters.writesTotal);
  counter(
    'client_errors_total',
    'Error replies, except to JSON requests rejected before they run',
    () => counters.errorsTotal,
  );
  counter(
    'client_alternate_password_logins_total',
    'Authentications with the alternate password',
    () => counters.alternatePasswordLoginsTotal,
  );
  if (secure !== null)
    counter(
      'tls_plain_client_connections_total',
      'Client connections accepted without TLS',
      secure.plainClientsTotal,
    );
}

function addSnapshots(
  counter: (name: string, help: string, total: () => number) => void,
  status: () => NodeStatus,
): void {
  for (const [name, field, help] of [
    ['snapshots_failed_total', 'failedTotal', 'Failed attempts to take a snapshot'],
    ['snapshots_sent_total', 'sentTotal', 'Snapshots that a follower installed from this node'],
    ['snapshots_received_total', 'receivedTotal', 'Snapshots received from a leader and installed'],
    ['snapshot_transfers_failed_total', 'transfersFailedTotal', 'Failed snapshot transfers'],
  ] as const) {
    counter(name, help, () => status().snapshots?.[field] ?? 0);
  }
}

function addTls(
  registry: Registry,
  gauge: (name: string, help: string, read: () => number) => void,
  { tls, failures }: TlsSources,
): void {
  gauge(
    'tls_certificate_expiry_timestamp_seconds',
    'Unix time at which the certificate in use or one of its issuers first expires',
    () => tls.expiresAtMs / 1000,
  );
  gauge('tls_reload_failed', '1 while the TLS files on disk are unusable, else 0', () =>
    Number(tls.reloadFailure !== null),
  );
  new Counter({
    name: 'quorumlab_tls_handshake_failures_total',
    help: 'Incoming connections that failed or were rejected because of TLS',
    labelNames: ['port', 'cause'],
    registers: [registry],
    collect() {
      this.reset();
      for (const { port, cause, total } of failures.all) this.inc({ port, cause }, total);
    },
  });
}

function addAlarms(registry: Registry, status: () => NodeStatus): void {
  new Gauge({
    name: 'quorumlab_server_alarm',
    help: '1 while the alarm is raised, else 0',
    labelNames: ['alarm'],
    registers: [registry],
    collect() {
      const { alarms } = status();
      // Only etcd raises dataDiffers.
      for (const alarm of ALARMS)
        if (alarm !== 'dataDiffers') this.set({ alarm }, Number(alarms.includes(alarm)));
    },
  });
}

function addMembers(registry: Registry, status: () => NodeStatus): void {
  new Gauge({
    name: 'quorumlab_cluster_member',
    help: '1 for each cluster member known to this node',
    labelNames: ['member', 'role'],
    registers: [registry],
    collect() {
      this.reset();
      for (const { id, role } of status().members) this.set({ member: String(id), role }, 1);
    },
  });
}

function addLinks(registry: Registry, status: () => NodeStatus): void {
  new Gauge({
    name: 'quorumlab_network_peer_connected',
    help: '1 while the outgoing connection to a peer is open, else 0',
    labelNames: ['to'],
    registers: [registry],
    collect() {
      this.reset();
      for (const { peer, connected } of status().links) this.set({ to: String(peer) }, Number(connected));
    },
  });
  new Gauge({
    name: 'quorumlab_network_peer_round_trip_time_seconds',
    help: 'Smoothed round-trip time to a peer',
    labelNames: ['to'],
    registers: [registry],
    collect() {
      this.reset();
      for (const link of status().links) {
        if (link.roundTripMs !== null) this.set({ to: String(link.peer) }, link.roundTripMs / 1000);
      }
    },
  });
}
