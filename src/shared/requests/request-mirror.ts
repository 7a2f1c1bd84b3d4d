// Keeps a copy of the backend's list of requests, by reading only its changes.
import {
  byArrival,
  type ClientRequest,
  NO_REQUESTS,
  type RequestList,
} from '../../analysis/model/client-request.ts';
import type { Bridge } from '../contract.ts';

export class RequestMirror {
  readonly #backend: Pick<Bridge, 'call'>;
  readonly #requests = new Map<number, ClientRequest>();
  #version = 0;
  #list = NO_REQUESTS;

  constructor(backend: Pick<Bridge, 'call'>) {
    this.#backend = backend;
  }

  /** Resolves to the current list, which is the previous object if nothing has changed. Calls must not overlap. */
  async read(): Promise<RequestList> {
    const [version, size] = [this.#version, this.#requests.size];
    for (;;) {
      const changes = await this.#backend.call('requests:changes', { since: this.#version });
      for (const request of changes.requests) this.#requests.set(request.id, request);
      this.#version = changes.version;
      if (changes.hasMore) continue;
      for (const id of this.#requests.keys()) if (id < changes.firstId) this.#requests.delete(id);
      const { dropped, gaps } = changes;
      const isSame =
        version === this.#version &&
        size === this.#requests.size &&
        dropped === this.#list.dropped &&
        gaps.at(-1)?.at === this.#list.gaps.at(-1)?.at;
      if (!isSame) this.#list = { requests: [...this.#requests.values()].sort(byArrival), dropped, gaps };
      return this.#list;
    }
  }
}
