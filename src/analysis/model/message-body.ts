// The `body` of a message on a tape, which other programs spell in their own ways.

/** Some ask for pre-votes with a flag in the same message. */
export function hasPreVoteFlag(body: unknown): boolean {
  return fieldOf(body, 'preVote') === true || fieldOf(body, 'pre_vote') === true;
}

/** `voteGranted` and Go's `VoteGranted` are one name. */
export function fieldOf(body: unknown, name: string): unknown {
  if (typeof body !== 'object' || body === null) return undefined;
  const fields = body as Record<string, unknown>;
  return fields[name] ?? fields[name.charAt(0).toUpperCase() + name.slice(1)];
}

export function integerIn(body: unknown, name: string): number | undefined {
  const value = fieldOf(body, name);
  return Number.isSafeInteger(value) ? (value as number) : undefined;
}

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
