// A Redis Sentinel endpoint, from which Redis clients learn the leader's address and receive failover events.
import { createServer, type Server, type Socket } from 'node:net';
import { byteStringFromText } from '../../../engine/protocol/bytes/byte-string.ts';
import { ClusterMonitor, type MonitoredCluster } from './cluster-monitor.ts';
import { SentinelConnection } from './sentinel-connection.ts';
import type { SentinelTls, SentinelTlsSettings } from './sentinel-tls.ts';

const REFRESH_MS = 100;

export interface SentinelOptions {
  host: string;
  port: number;
  /** The name under which clients ask for the cluster. */
  masterName: string;
  cluster: MonitoredCluster;
  /** With these settings, the port requires TLS. */
  tls?: SentinelTlsSettings | undefined;
}

export class SentinelServer {
  readonly #server: Server;
  readonly #monitor: ClusterMonitor;
  readonly #connections = new Set<SentinelConnection>();
  #tls: SentinelTls | null = null;
  #timer: NodeJS.Timeout | undefined;
  #nextConnectionId = 1;

  private constructor({ cluster, masterName }: SentinelOptions) {
    this.#monitor = new ClusterMonitor({
      cluster,
      masterName: byteStringFromText(masterName),
      now: () => performance.now(),
      publish: (channel, message) => {
        for (const connection of this.#connections) connection.publish(channel, message);
      },
    });
    this.#server = createServer((socket) => {
      if (this.#tls === null) this.#serve(socket);
      else this.#tls.accept(socket);
    });
  }

  #serve(socket: Socket): void {
    const connection = new SentinelConnection(
      this.#nextConnectionId++,
      socket,
      this.#monitor,
      this.#connections,
    );
    this.#connections.add(connection);
    socket.on('close', () => this.#connections.delete(connection));
  }

  /** Rejects when the port is taken or a TLS file is unusable. */
  static async listen(options: SentinelOptions): Promise<SentinelServer> {
    const sentinel = new SentinelServer(options);
    const { host, port, tls } = options;
    if (tls !== undefined) {
      const { openSentinelTls } = await import('./sentinel-tls.ts');
      sentinel.#tls = await openSentinelTls(tls, host, (socket) => sentinel.#serve(socket));
    }
    await new Promise<void>((resolve, reject) => {
      sentinel.#server.once('error', reject).listen({ host, port }, resolve);
    }).catch((error: Error) => {
      sentinel.close();
      throw error;
    });
    sentinel.look();
    sentinel.#timer = setInterval(() => sentinel.look(), REFRESH_MS).unref();
    return sentinel;
  }

  get port(): number {
    const address = this.#server.address();
    return typeof address === 'object' && address !== null ? address.port : 0;
  }

  /** Publishes the cluster's changes now instead of at the next periodic refresh. */
  look(): void {
    this.#monitor.refresh();
  }

  close(): void {
    clearInterval(this.#timer);
    this.#server.close();
    this.#tls?.close();
    for (const connection of this.#connections) connection.close();
  }
}
