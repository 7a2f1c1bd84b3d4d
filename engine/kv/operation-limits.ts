// What one operation may make, and one reply may hold. Part of what the log means, so the same on every node and no
// setting of any: only simulations draw smaller ones.

export interface OperationLimits {
  /**
   * The longest value that append and setrange can make. A single write may by default be as long, so that a backup can
   * be restored.
   */
  grownValueBytesMax: number;
  /**
   * Keys and values in one reply, of a transaction or of a read. Six characters for each byte, which is the worst that
   * JSON can make of it, still fit a string, and a session that remembers such a reply fits a snapshot.
   */
  replyBytesMax: number;
  /**
   * Bytes of values that one transaction may read or replace, and of records that it may write. A short one can name a long value
   * thousands of times, and every node would have to do it at once.
   */
  workBytesMax: number;
}

const MIB = 1024 * 1024;

export const OPERATION_LIMITS: OperationLimits = {
  grownValueBytesMax: 8 * MIB,
  replyBytesMax: 32 * MIB,
  workBytesMax: 256 * MIB,
};
