// The messages of a spare: a node's process that loads its code first, and later receives its arguments as one message.

export const SPARE_FLAG = '--spare';

/** The spare waits for its arguments. */
export const SPARE_LOADED = 'spareLoaded';
/** The spare has received its arguments. Until it has sent this, it opens no file or port of a node. */
export const SPARE_TAKEN = 'spareTaken';
