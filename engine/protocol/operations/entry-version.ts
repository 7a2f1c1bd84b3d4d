// The version of the log entries that this release can apply. [K12]

/**
 * Raise this version, and PEER_VERSION, for any entry that an earlier release cannot decode: a new operation, operand
 * form, condition or option. That release would apply the entry as a failed command, and so lose the write. Segment headers
 * record the version, so that it rejects the data directory instead.
 */
export const ENTRY_VERSION = 1;
