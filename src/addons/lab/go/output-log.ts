// Keeps the beginning and the end of a command's output, and the stacks of its goroutines.

const PART_LENGTH_MAX = 4 * 1024 * 1024;
/** The beginning grows up to this length to include stacks. */
const WITH_STACKS_LENGTH_MAX = 12 * PART_LENGTH_MAX;

export class OutputLog {
  readonly #head: string[] = [];
  #headLength = 0;
  #tail: string[] = [];
  #tailLength = 0;
  #omittedLength = 0;

  /** Returns false if the text is past the beginning, which is always kept. */
  add(text: string, hasStacks = false): boolean {
    if (this.#headLength < PART_LENGTH_MAX) {
      this.#head.push(text);
      this.#headLength += text.length;
      return true;
    }
    if (hasStacks && this.#headLength < WITH_STACKS_LENGTH_MAX) {
      const kept = this.#end + text;
      this.#head.push(kept);
      this.#headLength += kept.length;
      this.#tail = [];
      this.#tailLength = 0;
      this.#omittedLength = 0;
      return false;
    }
    this.#tail.push(text);
    this.#tailLength += text.length;
    if (this.#tailLength > 2 * PART_LENGTH_MAX) {
      this.#omittedLength += this.#tailLength - PART_LENGTH_MAX;
      this.#tail = [this.#tail.join('').slice(-PART_LENGTH_MAX)];
      this.#tailLength = PART_LENGTH_MAX;
    }
    return false;
  }

  get text(): string {
    return this.#head.join('') + this.#end;
  }

  get #end(): string {
    const gap = this.#omittedLength > 0 ? `[${this.#omittedLength} characters omitted]\n` : '';
    return gap + this.#tail.join('');
  }
}
