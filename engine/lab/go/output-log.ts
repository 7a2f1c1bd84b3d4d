// Keeps the beginning and the end of a command's output.

const PART_LENGTH_MAX = 4 * 1024 * 1024;

export class OutputLog {
  readonly #head: string[] = [];
  #headLength = 0;
  #tail: string[] = [];
  #tailLength = 0;
  #omittedLength = 0;

  /** Returns false if the text is past the beginning, which is always kept. */
  add(text: string): boolean {
    if (this.#headLength < PART_LENGTH_MAX) {
      this.#head.push(text);
      this.#headLength += text.length;
      return true;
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
    const gap = this.#omittedLength > 0 ? `[${this.#omittedLength} characters omitted]\n` : '';
    return this.#head.join('') + gap + this.#tail.join('');
  }
}
