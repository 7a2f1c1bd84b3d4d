/**
 * Returns the position of the first item from `from` to before `to` that matches, or `to`. It is a binary search, so every
 * item after a match must also match.
 */
export function firstWhere<T>(
  items: readonly T[],
  matches: (item: T) => boolean,
  from = 0,
  to = items.length,
): number {
  let low = from;
  let high = to;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (matches(items[middle] as T)) high = middle;
    else low = middle + 1;
  }
  return low;
}
