// The text of INFO. Fields that mean the same as in Redis have the same names. Others of Redis's are left out.
import { byteStringFromText } from '../../../protocol/bytes/byte-string.ts';
import { printable } from '../../../protocol/bytes/printable.ts';
import { VERSION } from '../../../protocol/control/version.ts';
import type { RespNode } from '../node.ts';
import { connectedFollowers, isLeaderLinkUp } from '../replication.ts';
import type { RespSession } from '../session.ts';
import { REDIS_VERSION } from '../settings.ts';

type Fields = Record<string, string | number>;

function human(bytes: number): string {
  if (bytes < 1024) return `${bytes}B`;
  const units = ['K', 'M', 'G', 'T'];
  let value = bytes;
  let unit = -1;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${value.toFixed(2)}${units[unit]}`;
}

const SECTIONS: Readonly<
  Record<string, (node: RespNode, sessions: ReadonlyMap<unknown, RespSession>) => Fields>
> = {
  Server(node) {
    const uptime = Math.floor((node.wallTime() - node.startedAt) / 1000);
    return {
      redis_version: REDIS_VERSION,
      redis_mode: 'standalone',
      quorumlab_version: VERSION,
      os: node.process.platform,
      arch_bits: 64,
      multiplexing_api: 'libuv',
      node_version: node.process.nodeVersion,
      process_id: node.process.pid,
      run_id: node.runId,
      tcp_port: node.config.client.port,
      server_time_usec: Math.floor(node.wallTime() * 1000),
      uptime_in_seconds: uptime,
      uptime_in_days: Math.floor(uptime / 86_400),
    };
  },
  Clients(node, sessions) {
    const { connections, heldBytes } = node.clientStatus();
    let watching = 0;
    for (const session of sessions.values()) if (session.watched !== null) watching++;
    return {
      connected_clients: connections,
      maxclients: node.limits.connectionsMax,
      blocked_clients: 0,
      resp_clients: sessions.size,
      clients_in_transaction: [...sessions.values()].filter((session) => session.transaction !== null).length,
      watching_clients: watching,
      client_held_bytes: heldBytes,
    };
  },
  Memory(node) {
    const { heapUsedBytes, heapTotalBytes, outsideBytes } = node.process.memory();
    const rss = node.process.residentBytes();
    const maxmemory = node.config.limits.keyspaceBytesMax ?? 0;
    return {
      used_memory: heapUsedBytes + outsideBytes,
      used_memory_human: human(heapUsedBytes + outsideBytes),
      used_memory_rss: rss,
      used_memory_rss_human: human(rss),
      used_memory_dataset: node.keyspace.status().bytes,
      heap_total: heapTotalBytes,
      maxmemory,
      maxmemory_human: human(maxmemory),
      maxmemory_policy: 'noeviction',
    };
  },
  Persistence(node) {
    const { disk } = node.status();
    return {
      loading: 0,
      aof_enabled: 1,
      aof_current_size: disk.bytes,
      rdb_bgsave_in_progress: disk.snapshotWrittenBytes === null ? 0 : 1,
      wal_segments: disk.segments,
      wal_syncs_total: disk.syncsTotal,
      wal_sync_p50_ms: disk.syncP50Ms.toFixed(3),
      wal_sync_p99_ms: disk.syncP99Ms.toFixed(3),
      snapshots: disk.snapshots.length,
      last_snapshot_index: disk.snapshots[0]?.index ?? 0,
    };
  },
  Stats(node) {
    const { acceptedTotal, refusedTotal, slowReadersCutTotal } = node.clientStatus();
    const base = node.statsResetAt;
    const now = node.statTotals();
    return {
      total_connections_received: acceptedTotal,
      total_commands_processed: now.commands - base.commands,
      rejected_connections: refusedTotal,
      client_output_buffer_limit_disconnections: slowReadersCutTotal,
      total_reads_processed: now.reads - base.reads,
      total_writes_processed: now.writes - base.writes,
      total_error_replies: now.errors - base.errors,
    };
  },
  Replication(node) {
    const status = node.status();
    const { raft } = status;
    const fields: Fields = { role: raft.role === 'leader' ? 'master' : 'slave' };
    if (raft.role === 'leader') {
      const followers = connectedFollowers(status);
      fields.connected_slaves = followers.length;
      for (const [at, { id, state, matchIndex, lagMs }] of followers.entries()) {
        const [, host = '', port = ''] = /^(.*):(\d+)$/.exec(node.clientAddressOf(id) ?? '') ?? [];
        fields[`slave${at}`] =
          `ip=${host},port=${port},state=${state === 'snapshot' ? 'send_bulk' : 'online'},offset=${matchIndex},lag=${Math.floor(lagMs / 1000)}`;
      }
    } else {
      const [, host = '', port = '0'] = /^(.*):(\d+)$/.exec(node.clientAddressOf(raft.leaderId) ?? '') ?? [];
      const isUp = isLeaderLinkUp(status, node.config.electionTimeoutMs[1]);
      fields.master_host = host;
      fields.master_port = port;
      fields.master_link_status = isUp ? 'up' : 'down';
      fields.master_last_io_seconds_ago = isUp ? Math.floor(raft.electionElapsedMs / 1000) : -1;
      fields.slave_repl_offset = raft.lastApplied;
      fields.slave_read_only = 1;
      fields.connected_slaves = 0;
    }
    fields.master_replid = node.runId;
    fields.master_repl_offset = raft.commitIndex;
    return fields;
  },
  CPU(node) {
    const { user, system } = node.process.cpuSeconds();
    return { used_cpu_sys: system.toFixed(6), used_cpu_user: user.toFixed(6) };
  },
  Raft(node) {
    const { raft, alarms, nodeId, clusterId } = node.status();
    return {
      node_id: nodeId,
      cluster_id: byteStringFromText(printable(clusterId)),
      raft_role: raft.role,
      current_term: raft.currentTerm,
      leader_id: raft.leaderId,
      leader: node.clientAddressOf(raft.leaderId) ?? '',
      commit_index: raft.commitIndex,
      last_applied: raft.lastApplied,
      first_index: raft.firstIndex,
      last_index: raft.lastIndex,
      voters: raft.configuration.voters.join(','),
      alarms: alarms.join(','),
    };
  },
  Keyspace(node) {
    const { keys } = node.keyspace.status();
    return keys === 0 ? {} : { db0: `keys=${keys},expires=${node.keyspace.expiringCount},avg_ttl=0` };
  },
};

/** `wanted`: names of sections, in any case. None, `default`, `all` or `everything` stands for all sections. */
export function infoText({ node, all: sessions }: RespSession, wanted: readonly string[]): string {
  const names = new Set(wanted.map((name) => name.toLowerCase()));
  const all = names.size === 0 || ['default', 'all', 'everything'].some((name) => names.has(name));
  const sections: string[] = [];
  for (const [name, fieldsOf] of Object.entries(SECTIONS)) {
    if (!all && !names.has(name.toLowerCase())) continue;
    const lines = Object.entries(fieldsOf(node, sessions)).map(([field, value]) => `${field}:${value}\r\n`);
    sections.push(`# ${name}\r\n${lines.join('')}`);
  }
  return sections.join('\r\n');
}
