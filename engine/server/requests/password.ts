import type { ClientCounters } from './client-counters.ts';

/** Returns true if `given` is the password, or the alternate one of a rotation, whose uses it counts. */
export function acceptsPassword(
  given: string,
  password: string,
  alternate: string | null,
  counters: ClientCounters | null,
): boolean {
  const isAlternate = alternate !== null && samePassword(given, alternate);
  if (samePassword(given, password)) return true;
  if (isAlternate && counters !== null) counters.alternatePasswordLoginsTotal++;
  return isAlternate;
}

/** Compares all characters even after a difference, so that the time it takes does not tell where the first one is. */
function samePassword(given: string, wanted: string): boolean {
  let difference = given.length ^ wanted.length;
  for (let at = 0; at < given.length; at++) {
    difference |= given.charCodeAt(at) ^ wanted.charCodeAt(at % wanted.length);
  }
  return difference === 0;
}
