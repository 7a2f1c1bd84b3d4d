/**
 * What every binary decoder throws for bytes that are malformed, cut short or of an unknown version. The caller refuses
 * the bytes and goes on.
 */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
  /** Where in the decoded bytes the fault was found. */
  readonly offset: number;

  constructor(message: string, offset: number) {
    super(`${message} at byte ${offset}`);
    this.offset = offset;
  }
}
