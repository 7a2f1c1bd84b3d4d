// Prepares a temporary cluster before the window shows it. The window can follow the replay of its moves and cancel it.
import type { CallChannel } from '../shared/contract.ts';
import type { WindowHost } from './backend.ts';

export class TemporaryLoader {
  /** Its host is null until the nodes have started. */
  #loading: { host: WindowHost | null; isCanceled: boolean } | null = null;

  /** Returns null unless the call concerns the cluster that is loading. */
  handle(channel: CallChannel, argument: unknown): Promise<unknown> | null {
    if (channel === 'sandbox:progress') return this.#loading?.host?.call(channel, argument) ?? null;
    return channel === 'sandbox:cancel' ? this.#cancel() : null;
  }

  /** Resolves to null if the load is canceled. The cluster is closed unless it is returned. */
  async load(
    opening: Promise<WindowHost>,
    prepare: (host: WindowHost) => Promise<unknown>,
  ): Promise<WindowHost | null> {
    const loading = { host: null as WindowHost | null, isCanceled: false };
    this.#loading = loading;
    let host: WindowHost | null = null;
    try {
      host = await opening;
      loading.host = host;
      if (!loading.isCanceled) await prepare(host);
      if (!loading.isCanceled) return host;
    } catch (error) {
      if (!loading.isCanceled) {
        await host?.close();
        throw error;
      }
    } finally {
      if (this.#loading === loading) this.#loading = null;
    }
    await host?.close();
    return null;
  }

  async #cancel(): Promise<undefined> {
    const loading = this.#loading;
    if (loading === null) return;
    this.#loading = null;
    loading.isCanceled = true;
    await loading.host?.close();
  }
}
