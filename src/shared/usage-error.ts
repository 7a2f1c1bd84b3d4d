/** The command was used wrongly. The message should say what to do instead. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}
