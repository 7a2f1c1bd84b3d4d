import type { Failure, FailureCause } from '../../../engine/client/failure-cause.ts';

/** One or more members of an attached cluster could not be read. */
export class AttachError extends Error {
  readonly failures: readonly FailureCause[];

  constructor(message: string, failures: readonly (FailureCause | undefined)[], options?: ErrorOptions) {
    super(message, options);
    this.failures = failures.filter((failure) => failure !== undefined);
  }
}

/** Returns the causes of the AttachError that `error` is or wraps. */
export function failuresOf(error: unknown): readonly FailureCause[] {
  if (error instanceof AttachError) return error.failures;
  return error instanceof Error ? failuresOf(error.cause) : [];
}

export function diagnosed(address: string, { reason, cause }: Failure): Error {
  return new AttachError(`${address}: ${reason}`, [cause]);
}

export function withAdvice(error: Error, advice: string): Error {
  return new Error(`${error.message}. ${advice}`, { cause: error });
}
