// Remembers which configurations the search has tried: a hash table in one growing Int32Array, with room for millions.

/**
 * An entry: [next, hash, state, lowWord, wordCount, ...words, ...unknownWords]. Of the bits of known operations, only the
 * words in the middle are stored: before them all operations are placed, and behind them none.
 */
const HEADER_INTS = 5;
const NONE = -1;

/** Which operations are placed, and the state after them. Copied, so the caller can use the same object again. */
export interface Configuration {
  hash: number;
  state: number;
  readonly bits: Int32Array;
  /** The words [lowWord, highWord) of `bits` are compared: see above. */
  lowWord: number;
  highWord: number;
  readonly unknownBits: Int32Array;
}

export class VisitedSet {
  readonly #unknownWordCount: number;
  readonly #intsMax: number;
  #arena = new Int32Array(1024);
  #used = 0;
  #heads = new Int32Array(256).fill(NONE);
  #count = 0;

  /** When `intsMax` is reached, nothing more is remembered. The search is then slower, but its result is right. */
  constructor(options: { readonly unknownWordCount: number; readonly intsMax: number }) {
    this.#unknownWordCount = options.unknownWordCount;
    this.#intsMax = options.intsMax;
  }

  /**
   * True when the search need not try this configuration: it has tried one with the same state and the same known operations
   * placed, and with no operation of unknown outcome used up that this one still has. Otherwise adds this one.
   */
  isCoveredOrAdd(configuration: Configuration): boolean {
    const slot = configuration.hash & (this.#heads.length - 1);
    for (let at = this.#heads[slot] as number; at !== NONE; at = this.#arena[at] as number) {
      if (this.#covers(at, configuration)) return true;
    }
    this.#add(configuration);
    return false;
  }

  #covers(at: number, { hash, state, bits, lowWord, highWord, unknownBits }: Configuration): boolean {
    const arena = this.#arena;
    if (arena[at + 1] !== hash || arena[at + 2] !== state || arena[at + 3] !== lowWord) return false;
    if (arena[at + 4] !== highWord - lowWord) return false;
    let cursor = at + HEADER_INTS;
    for (let word = lowWord; word < highWord; word++) if (arena[cursor++] !== bits[word]) return false;
    for (let word = 0; word < this.#unknownWordCount; word++) {
      if (((arena[cursor++] as number) & ~(unknownBits[word] as number)) !== 0) return false;
    }
    return true;
  }

  #add({ hash, state, bits, lowWord, highWord, unknownBits }: Configuration): void {
    const size = HEADER_INTS + highWord - lowWord + this.#unknownWordCount;
    if (this.#used + size > this.#arena.length) {
      if (this.#used + size > this.#intsMax) return;
      const grown = new Int32Array(Math.max(this.#arena.length * 2, this.#used + size));
      grown.set(this.#arena);
      this.#arena = grown;
    }
    if (this.#count >= this.#heads.length) this.#growHeads();
    const arena = this.#arena;
    const at = this.#used;
    const slot = hash & (this.#heads.length - 1);
    arena[at] = this.#heads[slot] as number;
    arena[at + 1] = hash;
    arena[at + 2] = state;
    arena[at + 3] = lowWord;
    arena[at + 4] = highWord - lowWord;
    let cursor = at + HEADER_INTS;
    for (let word = lowWord; word < highWord; word++) arena[cursor++] = bits[word] as number;
    for (let word = 0; word < this.#unknownWordCount; word++) arena[cursor++] = unknownBits[word] as number;
    this.#heads[slot] = at;
    this.#used = cursor;
    this.#count++;
  }

  #growHeads(): void {
    const heads = new Int32Array(this.#heads.length * 4).fill(NONE);
    const arena = this.#arena;
    for (let at = 0; at < this.#used; ) {
      const slot = (arena[at + 1] as number) & (heads.length - 1);
      arena[at] = heads[slot] as number;
      heads[slot] = at;
      at += HEADER_INTS + (arena[at + 4] as number) + this.#unknownWordCount;
    }
    this.#heads = heads;
  }
}
