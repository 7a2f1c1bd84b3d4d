// Caches the result of a polled read until the request or the files change.

export class LastRead<Result> {
  #last: { key: string | null; result: Result; isConfirmed: boolean } | undefined;

  /**
   * Reuses only the second result for a key: file times are coarse, so the first read can miss a write that leaves the
   * key unchanged. A null key always reads.
   */
  async get(key: string | null, read: () => Promise<Result>): Promise<Result> {
    const isRepeated = key !== null && key === this.#last?.key;
    if (isRepeated && this.#last?.isConfirmed) return this.#last.result;
    const result = await read();
    this.#last = { key, result, isConfirmed: isRepeated };
    return result;
  }
}
