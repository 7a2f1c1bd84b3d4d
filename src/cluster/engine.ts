// How a kind of cluster starts, and how a client reaches it. An add-on implements this for another store.
import type { Failure } from '../../engine/client/failure-cause.ts';
import type { ReadText, TlsFiles } from '../../engine/client/tls/tls-files.ts';
import type { ClusterEngine, EngineProfile } from '../../engine/protocol/control/engine-profile.ts';
import type { AttachRequest } from '../analysis/model/attach-request.ts';
import type { Attached } from './attach/attached.ts';
import type { OpenMemberSource } from './attach/member-source.ts';

export interface Engine {
  name: ClusterEngine;
  profile: EngineProfile;
  /** The adapter that runs one node: a file next to the Quorumlab node program. Absent if no adapter is needed. */
  adapter?: string;
  /** Rejects if a required program is missing. */
  checkInstalled(): Promise<unknown>;
  /** The nodes store the peer addresses of their first start, so they cannot move to other ports. */
  hasFixedPorts: boolean;
  /** Local nodes can require the password and the peer secret. */
  acceptsSecrets: boolean;
  /** A node can pause itself where there is no SIGSTOP. */
  pausesOnRequest: boolean;
  /** The application's client port for n1, if it differs from the default. It lets two kinds run side by side. */
  firstPort?: number;
  /** The subdirectory of the application's data directory that holds this kind's files. */
  appDir: string;
  /** The default data directory of `quorumlab cluster`. */
  cliDir: string;
  /** Set if a node's data directory is not in Quorumlab's format. */
  nodeData?: {
    /** The only entry of the data directory. */
    directory: string;
    /** The log's directory inside it. */
    logDirectory: string;
    /** What to do instead of `quorumlab recover`. */
    recoveryAdvice: string;
  };
  /** The environment variables that hold a client's credentials. */
  variables: { ca: string; cert: string; key: string; password: string; user?: string };
  /** Loads the reader of members that were added to a local cluster by hand. Absent if they are Quorumlab nodes. */
  loadMemberSource?(): Promise<OpenMemberSource>;
  /** Set if the addresses of the members are http(s) URLs. */
  urls?: UrlAccess;
}

/** How an address failed: it did not reply like a Quorumlab node, or it did not reply at all. */
export type Symptom = 'foreign' | 'silent';

export interface UrlAccess {
  attach(addresses: readonly string[], asked: AttachRequest, readText: ReadText): Promise<Attached>;
  /** Probes an address that was entered as that of a Quorumlab node. Returns null if the probes find no explanation. */
  diagnose(address: string, symptom: Symptom, tls: TlsFiles | null): Promise<Failure | null>;
  /** Returns a warning if the environment has a setting for these addresses that Quorumlab ignores. */
  ignoredSetting(addresses: readonly string[]): string | null;
}
