// The progress and the rejected keys of backup, restore and bulk-set --batches.
import type { LoadProgress } from '../../../engine/client/bulk-loader.ts';
import { groupDigits } from '../../../engine/protocol/bytes/group-digits.ts';
import { counted } from '../../analysis/model/counted.ts';
import { shownInline } from '../common/values.ts';

const BAR_CHARACTERS = 20;

/** `[#####---------------] restored 1,000 keys of 4,000` */
export function progressText(verb: string, keys: number, keysTotal: number): string {
  const filled = Math.floor((BAR_CHARACTERS * keys) / Math.max(1, keys, keysTotal));
  const bar = '#'.repeat(filled).padEnd(BAR_CHARACTERS, '-');
  return `[${bar}] ${verb} ${counted(keys, 'key')} of ${groupDigits(keysTotal)}`;
}

export function leftOutText(
  verb: string,
  { keys, first, why }: NonNullable<LoadProgress['leftOut']>,
): string {
  return `${counted(keys, 'key')} could not be ${verb}, starting with ${shownInline(first) || '""'}: ${why}`;
}
