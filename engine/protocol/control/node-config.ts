// The configuration that a node is started with: its schema, defaults and errors.
import * as z from 'zod';
import { DEFAULT_TIMING, GRACE_PERIOD_MS, TIMING_BOUNDS_MS } from './election-timing.ts';
import { diskFault, linkFault } from './fault-schemas.ts';
import {
  ADDRESS_FORMAT,
  addressParts,
  isLoopback,
  NODE_ID_MAX,
  PORT_MAX,
  STORABLE_ADDRESS,
} from './member-address.ts';

const port = z.number().int().min(0).max(PORT_MAX);
const nodeId = z.number().int().min(1).max(NODE_ID_MAX);
const address = z
  .string('must be host:port')
  .regex(ADDRESS_FORMAT, 'must be host:port')
  .regex(
    STORABLE_ADDRESS,
    'must be at most 300 ASCII characters (write an internationalized name in its xn-- form)',
  )
  .refine((text) => addressParts(text).port <= PORT_MAX, `must have a port of at most ${PORT_MAX}`);
const count = (min: number, max: number) => z.number().int().min(min).max(max);
const MIB = 1024 * 1024;

const listenerSchema = z.strictObject(
  { host: z.string().default('127.0.0.1'), port },
  {
    error: ({ code }) =>
      code === 'invalid_type' ? 'must be an object such as {"host":"127.0.0.1","port":7001}' : undefined,
  },
);
const memberSchema = z.strictObject({ id: nodeId, peer: address, client: address });

/** Every error about one of these limits names its setting. */
export const limitsSchema = z.strictObject({
  keyBytesMax: count(1, MIB).default(64 * 1024),
  valueBytesMax: count(1, 32 * MIB).default(8 * MIB),
  bulkItemsMax: count(1, 1_000_000).default(10_000),
  lineBytesMax: count(1024, 48 * MIB).default(17 * MIB),
  /** Keys that one page of a scan may have. */
  scanItemsMax: count(1, 100_000).default(10_000),
  connectionsMax: count(1, 1_000_000).default(10_000),
  /** Requests of all clients that have no reply yet. At this many bytes, the node reads no further ones for now. [L7] */
  requestBytesTotalMax: count(64 * 1024, 1024 * MIB).default(4 * MIB),
  /**
   * Replies that one client has not read yet. Beyond this, its connection is closed. A client that reads all the time can
   * have some 2 MiB to come (what is sent before a pause, and the replies to writes that were under way by then), so less
   * than 4 MiB counts as that.
   */
  replyBytesMax: count(64 * 1024, 1024 * MIB)
    .default(64 * MIB)
    .transform((bytes) => Math.max(bytes, 4 * MIB)),
  /**
   * Keys and values, and 64 bytes more for each key. Above it, this node refuses all writes that store something. Absent:
   * a sixteenth of the memory, see node/process/memory-share.ts.
   */
  keyspaceBytesMax: count(64 * 1024, 1024 * 1024 * MIB).optional(),
  /** Changes kept in memory for watches. A watch that asks for older ones is answered with COMPACTED. */
  watchHistoryBytesMax: count(64 * 1024, 4096 * MIB).default(16 * MIB),
  watchesPerConnectionMax: count(1, 100_000).default(256),
  uncommittedBytesMax: count(MIB, 4096 * MIB).default(256 * MIB),
});

const settingsSchema = z.strictObject({
  clusterId: z
    .string()
    .min(1)
    .refine((id) => new TextEncoder().encode(id).length <= 64, 'must be at most 64 bytes'),
  nodeId,
  /** Folder for this node's files and nothing else. Created when missing. */
  dataDir: z.string().min(1),
  /**
   * Declares that the node was a member before. An empty data directory then means that its data was lost, and the
   * node does not vote until it has caught up. [E14]
   */
  wasMember: z.boolean().default(false),
  /** The initial voters of the cluster, if `peers` also lists other nodes. */
  founders: z.array(nodeId).min(1).optional(),
  client: listenerSchema,
  peer: listenerSchema,
  /**
   * The members and their addresses, this node included. In a new cluster, the same list on every node. For a node
   * that joins: itself and one or more present members. Once the log says who the members are, only the addresses in
   * this list count. [M1] [M10]
   */
  peers: z.array(memberSchema).min(1).max(15),
  /**
   * Client ports of further nodes, `host:port`, that are asked who the members are when an unknown node connects. For a
   * node that was away while all whom it knows were replaced. [M10]
   */
  seeds: z.array(memberSchema.shape.client).max(15).default([]),
  /**
   * This node joins a running cluster: with an empty folder it has no vote, and waits until `member_add` on the leader
   * takes it in. May stay set afterwards, because the log then says who the members are. [M9]
   */
  join: z.boolean().default(false),
  /** Drawn from [min, max): Raft paper §9.3. */
  electionTimeoutMs: z
    .tuple([count(...TIMING_BOUNDS_MS.electionMin), count(...TIMING_BOUNDS_MS.electionMax)])
    .default([...DEFAULT_TIMING.electionTimeoutMs]),
  heartbeatIntervalMs: count(...TIMING_BOUNDS_MS.heartbeat).default(DEFAULT_TIMING.heartbeatIntervalMs),
  /** Whether a node asks if it could win before it increments its term. The default is true. [E6] */
  preVote: z.boolean().optional(),
  /** Whether a follower campaigns as soon as its connection to the leader closes. The default is true. [E9] */
  fastFailover: z.boolean().optional(),
  /** The heartbeat interval of an idle leader, if it is longer than the usual one. */
  idleHeartbeatIntervalMs: count(0, 10_000).default(0),
  /**
   * A grace period added to the election timeout while a silent leader's connection is open, and to the time that an
   * fsync may take. It tolerates a busy machine; the connections of a dead process close immediately. After a paused
   * leader or a hung disk, writes resume after this period and an election. [E2] [W11]
   */
  leaderPatienceMs: count(0, 60_000).default(GRACE_PERIOD_MS),
  /**
   * While its lease holds, the leader serves linearizable reads without asking the others. Safe if the machines' clocks
   * run equally fast to within a fifth. Works when a majority of the nodes have it. The price: when a leader dies, an
   * election begins only after an election timeout. [R5] [R6]
   */
  leaseReads: z.boolean().default(false),
  /**
   * A request that takes longer is answered with TIMEOUT, but not while entries still reach the disks: then it only
   * waits for its turn. [L7]
   */
  requestTimeoutMs: count(50, 600_000).default(5000),
  /** How often a status goes to the parent process; 0 for never. Under heavy load at most every 250 ms. */
  statusIntervalMs: count(0, 60_000).default(100),
  /** Injected link faults that apply from the node's first message on. */
  linkFaults: z.array(linkFault).optional(),
  /** Injected disk faults with which the node starts. */
  diskFaults: z.array(diskFault).optional(),
  /** Whether the requests of clients other than the app go to the parent process. A node without a parent ignores it. */
  reportRequests: z.boolean().optional(),
  /** Size of a segment file of the log. A larger batch gets a segment of its own size. */
  logSegmentBytes: count(64 * 1024, 1024 * MIB).default(16 * MIB),
  /**
   * When the log has grown by so many bytes, a snapshot is taken and the entries that it covers leave memory. 0: only
   * on demand. The default is 64 MiB; snapshot-settings.ts applies it.
   */
  snapshotLogBytes: count(0, 1024 * 1024 * MIB).optional(),
  /**
   * A snapshot larger than `snapshotLogBytes` is replaced only when the log has grown by its size, or by this many bytes. The
   * default is 256 MiB. If `snapshotLogBytes` is set, the default is that value, which therefore remains a bound.
   */
  snapshotLogBytesMax: count(0, 1024 * 1024 * MIB).optional(),
  /**
   * So many bytes of the newest entries stay in memory after a snapshot, for followers that are a little behind, and up to
   * eight times as many plus one snapshot interval while a follower catches up.
   */
  snapshotTrailingBytes: count(0, 4096 * MIB).default(32 * MIB),
  /** Clients must give it before their first request. The same on every node. */
  password: z.string().min(1).max(512).optional(),
  /** Nodes prove to each other that they know it. The same on every node. */
  peerSecret: z.string().min(16).max(512).optional(),
  /** A second password that clients may give, while the password is rotated. */
  alternatePassword: z.string().min(1).max(512).optional(),
  /** A second secret that peers may prove, while the peer secret is rotated. */
  alternatePeerSecret: z.string().min(16).max(512).optional(),
  /** The path of the node's certificate in PEM format, followed by any intermediate certificates. */
  tlsCert: z.string().min(1).optional(),
  /** The path of the certificate's private key. */
  tlsKey: z.string().min(1).optional(),
  /** The path of the CA certificates that verify peers and client certificates. */
  tlsCa: z.string().min(1).optional(),
  /**
   * `require`, the default with a certificate, accepts only TLS. `allow` and `prefer` also accept plain connections, for
   * a rolling migration. With `allow`, the node connects to other nodes without TLS.
   */
  tlsMode: z.enum(['allow', 'prefer', 'require']).optional(),
  /** Whether TLS clients of the client port present a certificate. The default is `none`. */
  tlsClientAuth: z.enum(['none', 'optional', 'require']).optional(),
  /** Allows unencrypted connections on a non-loopback address: without a certificate, or in the modes `allow` and `prefer`. */
  allowPlaintext: z.boolean().optional(),
  limits: limitsSchema.prefault({}),
});

const partialSettingsSchema = settingsSchema
  .extend({ client: listenerSchema.partial(), peer: listenerSchema.partial() })
  .partial();

export type PartialSettings = z.input<typeof partialSettingsSchema>;

const TLS_FILES = ['tlsCert', 'tlsKey', 'tlsCa'] as const;
const TLS_SETTINGS = [...TLS_FILES, 'tlsMode', 'tlsClientAuth'] as const;

export const nodeConfigSchema = settingsSchema
  .refine((config) => config.peers.some((member) => member.id === config.nodeId), {
    path: ['peers'],
    message: 'must include this node',
  })
  .refine((config) => new Set(config.peers.map((member) => member.id)).size === config.peers.length, {
    path: ['peers'],
    message: 'must not contain duplicate node IDs',
  })
  .refine((config) => config.electionTimeoutMs[0] < config.electionTimeoutMs[1], {
    path: ['electionTimeoutMs'],
    message: 'must be [min, max) with min less than max',
  })
  .refine((config) => config.heartbeatIntervalMs * 2 <= config.electionTimeoutMs[0], {
    path: ['heartbeatIntervalMs'],
    message: 'must be at most half of the minimum election timeout',
  })
  .superRefine((config, context) => {
    const requires = (setting: keyof typeof config, needed: readonly (keyof typeof config)[]): void => {
      const missing = needed.filter((name) => config[name] === undefined);
      if (config[setting] === undefined || missing.length === 0) return;
      context.addIssue({
        code: 'custom',
        path: [setting],
        message: `also requires ${missing.join(' and ')}`,
      });
    };
    const tlsSetting = TLS_SETTINGS.find((name) => config[name] !== undefined);
    if (tlsSetting !== undefined) requires(tlsSetting, TLS_FILES);
    requires('alternatePassword', ['password']);
    requires('alternatePeerSecret', ['peerSecret']);
  })
  .refine((config) => isLoopback(config.client.host) || config.password !== undefined, {
    path: ['client', 'host'],
    message:
      'a non-loopback address requires a client password. Set "password" in the configuration or QUORUMLAB_PASSWORD in the environment, with the same value on every node. Alternatively, listen on 127.0.0.1 and use tunnels (ssh -L)',
  })
  .refine((config) => isLoopback(config.peer.host) || config.peerSecret !== undefined, {
    path: ['peer', 'host'],
    message:
      'a non-loopback address requires a peer secret of at least 16 characters. Set "peerSecret" in the configuration or QUORUMLAB_PEER_SECRET in the environment, with the same value on every node. Alternatively, listen on 127.0.0.1 and use tunnels (ssh -L)',
  })
  .superRefine(({ client, peer, tlsCert, tlsMode = 'require', allowPlaintext }, context) => {
    const exposed = [client.host, peer.host].find((host) => !isLoopback(host));
    if (exposed === undefined || allowPlaintext || (tlsCert !== undefined && tlsMode === 'require')) return;
    const [path, remedy] =
      tlsCert === undefined
        ? ['tlsCert', 'Add --tls-cert, --tls-key and --tls-ca']
        : ['tlsMode', 'Use the mode require'];
    context.addIssue({
      code: 'custom',
      path: [path],
      message: `the password and the data would travel unencrypted on ${exposed}. ${remedy}, or accept that with --allow-plaintext ("allowPlaintext": true)`,
    });
  });

export type NodeConfig = z.output<typeof nodeConfigSchema>;
/** As it is written: whatever has a default may be left out. */
export type NodeConfigInput = z.input<typeof nodeConfigSchema>;

export class ConfigError extends Error {
  override readonly name = 'ConfigError';
}

/** Throws a ConfigError that names the wrong fields. */
export function parseNodeConfig(input: unknown): NodeConfig {
  const parsed = nodeConfigSchema.safeParse(input);
  if (parsed.success) return parsed.data;
  throw configError(parsed.error);
}

/** Checks each setting that is present, but not how settings depend on each other. Throws a ConfigError. */
export function checkSettings(input: unknown): asserts input is PartialSettings {
  const { error } = partialSettingsSchema.safeParse(input);
  if (error !== undefined) throw configError(error);
}

const FAULTS_SHOWN_MAX = 50;

function configError({ issues }: z.ZodError): ConfigError {
  const faults = issues
    .slice(0, FAULTS_SHOWN_MAX)
    .map((issue) => `${issue.path.join('.') || 'config'}: ${issue.message}`);
  if (issues.length > faults.length) faults.push(`and ${issues.length - faults.length} more`);
  return new ConfigError(`invalid configuration: ${faults.join('; ')}`);
}
