// Distinguishes a corrected question or option from one that a teacher has replaced.
import { editDistance } from '../../../engine/protocol/bytes/edit-distance.ts';

const NUMBERS = /\d+|\b(?:zero|one|two|three|four|five|six|seven|eight|nine|ten)\b/g;
const NEGATIONS = /\b(?:not|never|cannot)\b|n['’]t\b/g;

/** Returns whether at most a third of the text has changed, without replacing a number or changing a negation. */
export function isCorrection(before: string, after: string): boolean {
  const [old, current] = [before.toLowerCase(), after.toLowerCase()];
  if (hasOwnNumber(old, current) && hasOwnNumber(current, old)) return false;
  if (old.match(NEGATIONS)?.length !== current.match(NEGATIONS)?.length) return false;
  const editsMax = Math.max(old.length, current.length) / 3;
  // Two swapped letters count as two edits, which is too many for a short word.
  const isSwap = old.length > 2 && [...old].sort().join() === [...current].sort().join();
  return editDistance(old, current) <= (isSwap ? 2 : editsMax);
}

function hasOwnNumber(text: string, other: string): boolean {
  const shared: readonly string[] = other.match(NUMBERS) ?? [];
  return text.match(NUMBERS)?.some((number) => !shared.includes(number)) ?? false;
}
