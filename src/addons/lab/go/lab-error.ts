/** The lab cannot be recorded. The message states the cause and what to do. */
export class LabError extends Error {
  override readonly name = 'LabError';
}
