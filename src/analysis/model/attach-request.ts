export interface AttachRequest {
  /** Comma-separated addresses: `host:port`, `tls://host:port` or a local port for Quorumlab, or URLs for etcd. */
  target: string;
  /** The paths of PEM files. Ignored for Quorumlab addresses without tls://. Only the paths are ever stored. */
  ca?: string | undefined;
  certificate?: string | undefined;
  key?: string | undefined;
  /** The user of etcd. */
  user?: string | undefined;
  /** The password of the user, or the client password of Quorumlab nodes. It is never stored. */
  password?: string | undefined;
}
