// Tells compressed files from others.

/** By the first two bytes of a file (RFC 1952, 2.3.1); false when it has fewer. */
export function isGzip(begin: ArrayLike<number>): boolean {
  return begin[0] === 0x1f && begin[1] === 0x8b;
}
