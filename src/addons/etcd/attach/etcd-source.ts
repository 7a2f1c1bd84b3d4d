// Members of etcd, through the JSON gateway on their client ports. Numbers take the place of etcd's long ids.

import { randomBytes } from 'node:crypto';
import type { NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { AttachError } from '../../../cluster/attach/attach-error.ts';
import { type Leader, type MemberSource, OtherCluster } from '../../../cluster/attach/member-source.ts';
import type { EtcdMember, StatusAnswer } from '../node/answers.ts';
import { type EtcdEndpoint, EtcdError, EtcdGateway } from '../node/gateway.ts';
import { type LocalPort, openLocalPort } from '../node/local-port.ts';
import { hexadecimal, type ListMembers, listMembersOf, MemberReader } from '../node/member-reader.ts';

const ANSWER_MS_MAX = 2_000;
/** etcd's error for a certificate with a CommonName, which its gateway would take for a user. */
const NO_COMMON_NAME = 'CommonName of client';
/** etcd's error without a login: late versions of 3.5 tell their status only to users. */
const NO_USER = 'user name is empty';
const NO_PERMISSION = 'permission denied';
/** Errors of plain HTTP on a port that speaks TLS, in different versions of etcd. */
const CLOSED_BY_TLS = /socket hang up|HTTP request to an HTTPS server/;
const GRPC_UNAVAILABLE = 14;
const IS_LEARNER = 'not supported for learner';
const HAS_NO_USERS = 'authentication is not enabled';
/** etcd forgets a login that was not used for five minutes. */
const LOGIN_INTERVAL_MS = 120_000;
/** Not for ever: a cluster that is made anew has the same id, and the same terms under other leaders. */
const LEADER_KEPT_MS = 15_000;

export interface EtcdAccess extends Omit<EtcdEndpoint, 'url'> {
  user?: string | undefined;
  password?: string | undefined;
}

interface Connected {
  gateway: EtcdGateway;
  reader: MemberReader;
  /** Where our own client reaches the member. */
  port: LocalPort;
  status: NodeStatus | null;
}

export class EtcdSource implements MemberSource {
  readonly engine = 'etcd';
  /** The password of the local ports. */
  readonly password = randomBytes(24).toString('base64url');
  readonly #scheme: string;
  readonly #access: EtcdAccess;
  readonly #connected = new Map<string, Promise<Connected>>();
  /** By etcd's ids. */
  readonly #members = new Map<string, { nodeId: NodeId; name: string }>();
  /** What each has applied, by its id in hexadecimal. */
  readonly #applied = new Map<string, number>();
  readonly #ports = new Map<string, string>();
  /** By address. */
  readonly #gateways = new Map<string, EtcdGateway>();
  /** By term: whom members have named as its leader, and when last, by `performance.now()`. */
  readonly #leaders = new Map<number, { leaderId: NodeId; at: number }>();
  /** All members, as one of them said it last. */
  #listed: readonly EtcdMember[] | null = null;
  #clusterId: string | null = null;
  /** The token of the last login. */
  #token: string | null = null;
  #isClosed = false;
  #loginTimer: NodeJS.Timeout | null = null;

  /** `scheme`: `https:` or `http:`, for all members. */
  constructor(scheme: string, access: EtcdAccess) {
    this.#scheme = scheme;
    this.#access = access;
  }

  async read(address: string): Promise<NodeStatus> {
    try {
      const connected = await this.#connect(address);
      const status = await connected.reader.read(ANSWER_MS_MAX).catch((error: unknown) => {
        this.#applied.delete(connected.status?.etcd?.memberId ?? '');
        // Our client must look for the leader elsewhere.
        connected.status &&= withoutLeader(connected.status);
        throw error;
      });
      if (status.clusterId !== this.#clusterId) {
        this.#disconnect(address, connected);
        throw new OtherCluster(address);
      }
      connected.status = status;
      this.#applied.set(status.etcd?.memberId ?? '', status.raft.lastApplied);
      return this.#isTermBehind(status) ? withoutLeader(status) : status;
    } catch (error) {
      if (error instanceof OtherCluster) throw error;
      const { message } = error as Error;
      if (this.#scheme === 'http:' && CLOSED_BY_TLS.test(message)) {
        throw new Error(`${address}: the member closed the connection. If it uses TLS, use https://`, {
          cause: error,
        });
      }
      if (this.#scheme === 'https:' && isGatewayDisconnected(error)) {
        throw new Error(
          `${address}: etcd's JSON gateway cannot connect to its own member (${message}); if this persists, check that the certificate in etcd's --cert-file also allows client authentication`,
        );
      }
      if (message.includes(NO_COMMON_NAME)) {
        throw new Error(
          `${address}: authentication is enabled, so etcd's gateway requires a client certificate without a CommonName`,
        );
      }
      if (message.includes(NO_USER))
        throw new AttachError(`${address}: authentication is enabled; specify a user`, ['needsUser']);
      if (message.includes(NO_PERMISSION)) {
        throw new AttachError(
          `${address}: permission denied; reading the status requires a user with the root role`,
          ['needsUser'],
        );
      }
      const failure = error instanceof EtcdError ? error.failure : undefined;
      throw new AttachError(message.startsWith(address) ? message : `${address}: ${message}`, [failure], {
        cause: error,
      });
    }
  }

  nameOf(nodeId: NodeId): string | null {
    return [...this.#members.values()].find((member) => member.nodeId === nodeId)?.name || null;
  }

  /** Where our own client reaches the member at `address`; null before it has been reached. */
  localPortOf(address: string): string | null {
    return this.#ports.get(address) ?? null;
  }

  async moveLeadership({ address }: Leader, to: NodeId): Promise<void> {
    const { gateway } = await this.#connect(address);
    const targetID = [...this.#members].find(([, member]) => member.nodeId === to)?.[0];
    await gateway.call('/v3/maintenance/transfer-leadership', { targetID });
  }

  close(): void {
    this.#isClosed = true;
    if (this.#loginTimer !== null) clearInterval(this.#loginTimer);
    for (const [address, connecting] of this.#connected) {
      connecting.then(
        (connected) => this.#disconnect(address, connected),
        () => {},
      );
    }
    for (const gateway of this.#gateways.values()) gateway.close();
  }

  /**
   * etcd tells the newest leader, but the term of the entry that it has applied last. For a moment after an election the two
   * do not belong together: that shows when the term is known to have had another leader.
   */
  #isTermBehind({ raft: { currentTerm, leaderId } }: NodeStatus): boolean {
    if (leaderId === 0) return false;
    const now = performance.now();
    for (const [term, { at }] of this.#leaders) if (now - at > LEADER_KEPT_MS) this.#leaders.delete(term);
    if ((this.#leaders.get(currentTerm)?.leaderId ?? leaderId) !== leaderId) return true;
    this.#leaders.set(currentTerm, { leaderId, at: now });
    return false;
  }

  #connect(address: string): Promise<Connected> {
    // Whoever was asking when it was closed may try again.
    if (this.#isClosed) return Promise.reject(new Error('the cluster was detached'));
    const known = this.#connected.get(address);
    if (known !== undefined) return known;
    const connecting = this.#open(address);
    this.#connected.set(address, connecting);
    // The next question tries again.
    connecting.catch(() => this.#connected.delete(address));
    return connecting;
  }

  #disconnect(address: string, { reader, port }: Connected): void {
    this.#connected.delete(address);
    this.#ports.delete(address);
    port.close();
    reader.close();
  }

  async #open(address: string): Promise<Connected> {
    const { user, password: _, ...certificates } = this.#access;
    const url = `${this.#scheme}//${address}`;
    const gateway = this.#gateways.get(address) ?? new EtcdGateway({ url, ...certificates });
    this.#gateways.set(address, gateway);
    const readStatus = (): Promise<StatusAnswer> => gateway.call('/v3/maintenance/status', {}, ANSWER_MS_MAX);
    if (user !== undefined) {
      // The password is sent only after a reply from etcd, which a member that requires TLS does not send over http://.
      await readStatus().catch((error: EtcdError) => {
        if (error.code === null) throw error;
      });
      await this.#logIn(gateway);
      gateway.renewLogin = () => this.#logIn(gateway);
      this.#loginTimer ??= setInterval(() => this.#renewLogins(), LOGIN_INTERVAL_MS);
    }
    const { header } = await readStatus();
    const clusterId = hexadecimal(header.cluster_id ?? '0');
    this.#clusterId ??= clusterId;
    if (clusterId !== this.#clusterId) throw new OtherCluster(address);
    await this.#number(gateway);
    const status = () => asLeader(connected.status);
    const port = await openLocalPort({ gateway, password: this.password, status });
    const reader = new MemberReader(gateway, (member) => this.#nodeIdOf(member), {
      listMembers: this.#listMembers,
      appliedOf: ({ ID }) => this.#applied.get(hexadecimal(ID)) ?? 0,
    });
    const connected: Connected = { gateway, reader, port, status: null };
    this.#ports.set(address, port.address);
    return connected;
  }

  /** By their names, so that the first is n1 whatever its id. */
  async #number(gateway: EtcdGateway): Promise<void> {
    const members = await this.#listMembers(gateway, ANSWER_MS_MAX);
    // One that has not been started yet has no name, and comes last.
    const named = members.map((member) => ({ member, name: member.name || '\uffff' }));
    named.sort((left, right) => left.name.localeCompare(right.name, 'en', { numeric: true }));
    for (const { member } of named) this.#nodeIdOf(member);
  }

  /** A learner refuses this question; then another member's last list counts. */
  readonly #listMembers: ListMembers = async (gateway, deadlineMs) => {
    try {
      this.#listed = await listMembersOf(gateway, deadlineMs);
    } catch (error) {
      if (!(error as Error).message.includes(IS_LEARNER)) throw error;
      if (this.#listed === null)
        throw new Error(
          "this member is a learner and cannot list the cluster's members; use a voter's address",
        );
    }
    return this.#listed;
  };

  #nodeIdOf({ ID, name = '' }: EtcdMember): NodeId {
    const nodeId = this.#members.get(ID)?.nodeId ?? this.#members.size + 1;
    this.#members.set(ID, { nodeId, name });
    return nodeId;
  }

  /** Logs in at each member, because one that was restarted may not know the token that another one gave. */
  async #logIn(gateway: EtcdGateway): Promise<void> {
    const { user: name, password = '' } = this.#access;
    try {
      const { token } = await gateway.call<{ token: string }>('/v3/auth/authenticate', { name, password });
      this.#token = token;
    } catch (error) {
      const { message } = error as Error;
      if (message.includes(HAS_NO_USERS)) this.#token = null;
      // A learner accepts no login, only a token that another member gave.
      else if (!message.includes(IS_LEARNER) || this.#token === null) throw error;
    }
    gateway.headers = this.#token === null ? {} : { Authorization: this.#token };
  }

  /** Any member may be down: the next question tells what is wrong. */
  #renewLogins(): void {
    for (const connecting of this.#connected.values()) {
      connecting.then(({ gateway }) => this.#logIn(gateway)).catch(() => {});
    }
  }
}

/**
 * The gateway connects to its own member over gRPC, with the server certificate as its client certificate. If the member
 * rejects it, the gateway returns one of several transport errors, which lack the prefix of the member's errors.
 */
function isGatewayDisconnected(error: unknown): boolean {
  return (
    error instanceof EtcdError && error.code === GRPC_UNAVAILABLE && !error.message.includes('etcdserver:')
  );
}

/** Our client looks for a member that leads. Any voter that hears the leader does as well, and that one may be out of reach from here. */
function asLeader(status: NodeStatus | null): NodeStatus | null {
  if (status === null) return null;
  const { nodeId, raft } = status;
  const serves = raft.leaderId !== 0 && !raft.configuration.learners.includes(nodeId);
  return { ...status, raft: { ...raft, role: serves ? 'leader' : 'follower' } };
}

function withoutLeader(status: NodeStatus): NodeStatus {
  return { ...status, raft: { ...status.raft, role: 'follower', leaderId: 0, progress: [] } };
}
