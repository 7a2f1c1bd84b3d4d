import { groupDigits } from '../../../engine/protocol/bytes/group-digits.ts';

/** `1 key`, `1,200 keys` */
export function counted(count: number, noun: string): string {
  return `${groupDigits(count)} ${noun}${count === 1 ? '' : 's'}`;
}
