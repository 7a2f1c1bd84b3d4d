// serve: runs one node in this process. Several of them, also on different machines, make a cluster.
import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { type Command, Option } from 'commander';
import type { NodeConfigInput, PartialSettings } from '../../../engine/protocol/control/node-config.ts';
import { SECRETS, secretsOf } from '../../../engine/protocol/control/secrets.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { directoryPath, integer } from '../common/client-options.ts';
import { remark } from '../common/terminal.ts';
import { type PeerFlag, parsePeers } from './peers-option.ts';

interface ServeFlags {
  config?: string;
  id?: number;
  dataDir?: string;
  clusterId?: string;
  host?: string;
  clientPort?: number;
  peerPort?: number;
  peers?: NodeConfigInput['peers'];
  local?: number;
  json?: true;
  join?: true;
  newCluster?: true;
  wasMember?: true;
  leaseReads?: true;
  tlsCert?: string;
  tlsKey?: string;
  tlsCa?: string;
  tlsMode?: NodeConfigInput['tlsMode'];
  tlsClientAuth?: NodeConfigInput['tlsClientAuth'];
  allowPlaintext?: true;
}

const HOST_DEFAULT = '127.0.0.1';
const CLIENT_PORT_BASE = 7000;
const PEER_PORT_BASE = 7100;
const LOCAL_NODES_MAX = 9;

export function addServe(program: Command): void {
  const command = program
    .command('serve')
    .description('run one node of a cluster')
    .option('-c, --config <file>', 'JSON configuration file; flags override its settings')
    .option('--id <n>', 'node ID', integer(1, 65_535))
    .option(
      '--data-dir <dir>',
      'data directory, used only by this node (default: quorumlab-n<id>)',
      directoryPath,
    )
    .option(
      '--cluster-id <name>',
      'cluster name; peers with a different name are rejected (default: quorumlab)',
    )
    .option(
      '--peers <list>',
      'all members, including this node: id=host:peerPort/host:clientPort,…',
      parsePeers,
    )
    .addOption(
      new Option(
        '--local <count>',
        'instead of --peers: nodes 1 to <count> on this machine, on their default ports',
      )
        .argParser(integer(1, LOCAL_NODES_MAX))
        .conflicts(['peers', 'host', 'clientPort', 'peerPort']),
    )
    .option(
      '--host <host>',
      `address to listen on (default: this node's loopback address in --peers, else ${HOST_DEFAULT})`,
    )
    .option('--client-port <port>', 'client port (default: from --peers, else 7000 + id)', integer(0, 65_535))
    .option('--peer-port <port>', 'peer port (default: from --peers, else 7100 + id)', integer(0, 65_535))
    .option('--new-cluster', 'first start only: form a new cluster as soon as a majority is up')
    .option(
      '--was-member',
      'never form a new cluster; after losing its data, the node catches up before it votes',
    )
    .option('--join', 'first start only: join an existing cluster and wait for `member add`')
    .option(
      '--lease-reads',
      'serve reads under a leader lease, without a quorum round trip; set it on all nodes',
    );
  addTlsOptions(command)
    .option('--json', 'print only one line of JSON, when the node has started')
    .addHelpText(
      'after',
      `
Give every node the same --peers or --local. Without either, the node forms a single-node cluster. Nodes with empty
data directories form a new cluster when all of them are up.

Once the cluster has formed, add --was-member to every start, and keep all members in --peers. The flag has no
effect while the data directory is intact. If the directory is lost, the node catches up or exits, and never forms
a second cluster. Never use --new-cluster on a member that lost its data: acknowledged writes could be lost.

Listening on a non-loopback address requires QUORUMLAB_PASSWORD and QUORUMLAB_PEER_SECRET. While you rotate
them, the node also accepts QUORUMLAB_ALTERNATE_PASSWORD and QUORUMLAB_ALTERNATE_PEER_SECRET. Such an address also
requires TLS in the mode require, or --allow-plaintext. The node reloads its TLS files when they change.
See docs/operations/deploying.md for bootstrap and --was-member, and docs/operations/security.md for TLS and secrets.

Examples:
  quorumlab serve --id 1
  quorumlab serve --id 1 --local 3
  quorumlab serve --id 1 --peers 1=127.0.0.1:7101/127.0.0.1:7001,2=127.0.0.1:7102/127.0.0.1:7002,3=127.0.0.1:7103/127.0.0.1:7003
  quorumlab serve --id 1 --tls-cert n1.pem --tls-key n1.key --tls-ca ca.pem
  quorumlab serve --config n1.json
      {"nodeId":1,"clusterId":"demo","dataDir":"n1","peers":[{"id":1,"peer":"127.0.0.1:7101","client":"127.0.0.1:7001"}],
       "electionTimeoutMs":[150,300],"heartbeatIntervalMs":50,"limits":{"valueBytesMax":1048576}}

Exit codes:
  0   stopped on request
  2   a setting, a certificate, a port or the data directory is unusable
  3   the start failed for a reason that can pass, such as a full disk or a host name that does not resolve
  66  the data directory was deleted or replaced while the node was running
  70  internal error
  74  the disk failed`,
    )
    .action(async (flags: ServeFlags) => {
      const { config, hasPeers } = await configOf(flags);
      for (const secret of SECRETS) {
        if (/[\r\n]$/.test(config[secret] ?? ''))
          remark(
            `warning: ${secret} ends with a newline, which is part of the secret. Remove the newline unless clients and peers use it too`,
          );
      }
      // Imported only here, because most of this program's code is the node, and other commands start faster without it.
      const { serveNode } = await import('./serve-node.ts');
      await serveNode(config, {
        json: flags.json === true,
        isNewCluster: flags.newCluster === true,
        hasPeers,
      });
    });
}

function addTlsOptions(command: Command): Command {
  return command
    .option('--tls-cert <file>', "this node's certificate (PEM); turns on TLS for both ports")
    .option('--tls-key <file>', 'private key of that certificate (PEM)')
    .option('--tls-ca <file>', 'CA certificates that verify peers and client certificates (PEM)')
    .addOption(
      new Option(
        '--tls-mode <mode>',
        'allow and prefer also accept plain connections, for a rolling migration (default: require)',
      ).choices(['allow', 'prefer', 'require']),
    )
    .addOption(
      new Option('--tls-client-auth <mode>', 'whether clients present a certificate (default: none)').choices(
        ['none', 'optional', 'require'],
      ),
    )
    .option('--allow-plaintext', 'accept unencrypted connections on a non-loopback address');
}

/** Options come before the file, and the file before defaults. parseNodeConfig checks the result. */
async function configOf(flags: ServeFlags): Promise<{ config: NodeConfigInput; hasPeers: boolean }> {
  const { id, clusterId, dataDir, local, wasMember, join, leaseReads } = flags;
  const peers = local === undefined ? flags.peers : localPeers(local);
  const { tlsCert, tlsKey, tlsCa, tlsMode, tlsClientAuth, allowPlaintext } = flags;
  const overrides = {
    nodeId: id,
    clusterId,
    dataDir,
    peers,
    wasMember,
    join,
    leaseReads,
    tlsCert,
    tlsKey,
    tlsCa,
    tlsMode,
    tlsClientAuth,
    allowPlaintext,
    ...secretsOf(process.env),
  };
  // Imported only here, because the schema is slow to load.
  const { readConfigFile } = await import('./config-file.ts');
  const file: PartialSettings =
    flags.config === undefined ? overrides : await readConfigFile(flags.config, overrides);
  const { nodeId } = file;
  if (nodeId === undefined)
    throw new UsageError('the node ID is missing. Pass --id, or set nodeId in the --config file');
  if (local !== undefined && nodeId > local)
    throw new UsageError(`--local ${local} has the nodes 1 to ${local}, so --id cannot be ${nodeId}`);
  requireAllTlsFiles(file);
  const named = file.peers?.find((member) => member.id === nodeId);
  const host = flags.host ?? file.client?.host ?? loopbackOf(named?.peer) ?? HOST_DEFAULT;
  const clientPort =
    flags.clientPort ?? file.client?.port ?? portOf(named?.client) ?? CLIENT_PORT_BASE + nodeId;
  const peerPort = flags.peerPort ?? file.peer?.port ?? portOf(named?.peer) ?? PEER_PORT_BASE + nodeId;
  const alone = [
    { id: nodeId, peer: `${bracketed(host)}:${peerPort}`, client: `${bracketed(host)}:${clientPort}` },
  ];
  const config = {
    ...file,
    nodeId,
    clusterId: file.clusterId ?? 'quorumlab',
    dataDir: withoutTilde(file.dataDir ?? defaultFolder(nodeId)),
    client: { host, port: clientPort },
    peer: { host: flags.host ?? file.peer?.host ?? host, port: peerPort },
    peers: file.peers ?? alone,
  };
  return { config, hasPeers: file.peers !== undefined };
}

function localPeers(count: number): PeerFlag[] {
  return Array.from({ length: count }, (_, index) => index + 1).map((id) => ({
    id,
    peer: `${HOST_DEFAULT}:${PEER_PORT_BASE + id}`,
    client: `${HOST_DEFAULT}:${CLIENT_PORT_BASE + id}`,
  }));
}

/** A directory that is literally named `~` may already hold a node's data, so the tilde is never expanded. */
function withoutTilde(dataDir: string): string {
  if (!/^~([\\/]|$)/.test(dataDir) || existsSync(dataDir)) return dataDir;
  throw new UsageError(
    `the data directory ${JSON.stringify(dataDir)} starts with ~, which only a shell expands. Write the full path`,
  );
}

/** Its own, beside `quorumlab-data` of the command `cluster`; there, earlier versions had begun it. */
function defaultFolder(nodeId: number): string {
  const former = `quorumlab-data/n${nodeId}`;
  return existsSync(former) && !existsSync('quorumlab-data/cluster.json') ? former : `quorumlab-n${nodeId}`;
}

/** The schema checks this too, but its message does not name the flags. */
function requireAllTlsFiles({ tlsCert, tlsKey, tlsCa, tlsMode, tlsClientAuth }: PartialSettings): void {
  if ((tlsCert ?? tlsKey ?? tlsCa ?? tlsMode ?? tlsClientAuth) === undefined) return;
  const files = { '--tls-cert (tlsCert)': tlsCert, '--tls-key (tlsKey)': tlsKey, '--tls-ca (tlsCa)': tlsCa };
  const missing = Object.entries(files).flatMap(([name, path]) => (path === undefined ? [name] : []));
  if (missing.length > 0)
    throw new UsageError(
      `TLS needs a certificate, its key and a CA certificate. Add ${missing.join(' and ')}`,
    );
}

/** Others look for the node there. An address beyond this machine is listened on only when that is asked for. */
function loopbackOf(address: string | undefined): string | undefined {
  return /^\[?(::1|127(?:\.\d+){3})\]?:\d+$/.exec(address ?? '')?.[1];
}

function portOf(address: string | undefined): number | undefined {
  return address === undefined ? undefined : Number(address.slice(address.lastIndexOf(':') + 1));
}

function bracketed(host: string): string {
  return isIP(host) === 6 ? `[${host}]` : host;
}
