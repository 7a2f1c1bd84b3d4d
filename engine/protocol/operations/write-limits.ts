// Whether a write may become one entry of the log. An entry is replicated and applied as a whole, and nothing else happens
// meanwhile: the limits keep that short.
import type { Command, Proposal } from './command.ts';
import { PROPOSAL_BYTES_MAX, proposalBytes } from './command-codec.ts';

/** Each key that it sets, deletes or reads, and each condition. */
function itemsOf(command: Command): number {
  switch (command.type) {
    case 'bulkSet':
    case 'bulkSetWith':
    case 'bulkLoad':
      return command.items.length;
    case 'deleteMany':
    case 'getMany':
    case 'exists':
      return command.keys.length;
    case 'txn':
      return [...command.success, ...command.failure].reduce(
        (sum, operation) => sum + itemsOf(operation),
        command.compare.length,
      );
    default:
      return 1;
  }
}

interface WriteLimits {
  bulkItemsMax: number;
}

/** Null when a write may have so many items, or else why not. */
export function refusalOfItems(items: number, { bulkItemsMax }: WriteLimits): string | null {
  if (items <= bulkItemsMax) return null;
  return `a write of ${items} items is over the limit of ${bulkItemsMax} (setting bulkItemsMax)`;
}

/** Null when it may be proposed, or else why not. */
export function refusalOfWrite(proposal: Proposal, limits: WriteLimits): string | null {
  const refusal = refusalOfItems(itemsOf(proposal.command), limits);
  if (refusal !== null || proposalBytes(proposal) <= PROPOSAL_BYTES_MAX) return refusal;
  // No setting is named, because there is none: the limit is part of the format of entries.
  return `a write is over the limit of ${PROPOSAL_BYTES_MAX} bytes of one log entry`;
}
