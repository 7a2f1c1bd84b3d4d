/** Thrown by binary decoders for input that is malformed, truncated or of an unknown version. The error is recoverable. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
  /** The byte offset at which the error was found. */
  readonly offset: number;

  constructor(message: string, offset: number) {
    super(`${message} at byte ${offset}`);
    this.offset = offset;
  }
}
