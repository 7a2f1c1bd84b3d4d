// Reads the proposal in an applied entry, and counts what its client session did with it.

import { DecodeError } from '../../../engine/protocol/bytes/decode-error.ts';
import type { CommandResult, Proposal } from '../../../engine/protocol/operations/command.ts';
import { decodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import type { Entry } from '../../../engine/raft/types.ts';

/** Null when the entry has no proposal that can be read. */
export function proposalOf(entry: Entry): Proposal | null {
  try {
    return decodeProposal(entry.data);
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
}

export function countOutcome(
  entry: Entry,
  proposal: Proposal | null,
  result: CommandResult,
  count: (what: string) => void,
): void {
  if (proposal === null || proposal.session === null) return;
  if (result.type === 'failed' && result.code === 'SESSION_UNKNOWN') count('session: forgotten');
  else if (result.type === 'failed' && result.outcome === 'unknown') count('session: too old');
  else if (result.type === 'failed' && result.outcome === 'applied') count('session: reply forgotten');
  else if (result.index !== entry.index) count('session: repeated');
}
