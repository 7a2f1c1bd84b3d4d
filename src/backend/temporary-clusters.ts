// Tracks the temporary clusters of a backend, so that none outlives it, including those that are starting or stopping.
import type { SandboxKind } from '../../engine/protocol/control/stepping.ts';
import type { WindowHost } from './backend.ts';

type StartingHost = WindowHost & { readonly started: Promise<void> };

export class TemporaryClusters<Host extends StartingHost> {
  readonly #create: (nodes: number, sandbox: SandboxKind | undefined) => Promise<Host>;
  readonly #opening = new Set<Promise<unknown>>();
  readonly #hosts = new Set<WindowHost>();
  #isClosed = false;

  constructor(create: (nodes: number, sandbox: SandboxKind | undefined) => Promise<Host>) {
    this.#create = create;
  }

  async open(nodes: number, sandbox: SandboxKind | undefined): Promise<Host> {
    this.#mustBeOpen();
    const opening = this.#create(nodes, sandbox).then((host) => {
      this.#hosts.add(host);
      return host;
    });
    this.#opening.add(opening);
    const host = await opening.finally(() => this.#opening.delete(opening));
    await host.started;
    this.#mustBeOpen();
    return { ...host, close: () => host.close().finally(() => this.#hosts.delete(host)) };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled(this.#opening);
    await Promise.allSettled([...this.#hosts].map((host) => host.close()));
  }

  killNow(): void {
    for (const host of this.#hosts) host.killNow();
  }

  #mustBeOpen(): void {
    if (this.#isClosed) throw new Error('Quorumlab is closing.');
  }
}
