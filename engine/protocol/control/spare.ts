// The messages of a spare: a node's process that loads its code first, and later receives its arguments as one message.
// When its parent recalls it, it closes its node and is a spare again.

export const SPARE_FLAG = '--spare';

/** The spare waits for its first arguments. */
export const SPARE_LOADED = 'spareLoaded';
/** The spare has received its arguments. Until it has sent this, it opens no file or port of a node. */
export const SPARE_TAKEN = 'spareTaken';
/** The parent's last message to a node. The process replies with `SpareReturned`, or exits. */
export const SPARE_RECALL = 'spareRecall';

/** Nothing of the node remains in the process, which waits for the next arguments. */
export interface SpareReturned {
  /** The number of bytes that the process has written to standard error, which can arrive after this message. */
  returnedAfterErrorBytes: number;
}

export function isSpareReturned(message: unknown): message is SpareReturned {
  return typeof message === 'object' && message !== null && 'returnedAfterErrorBytes' in message;
}
