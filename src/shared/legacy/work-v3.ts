// Reads work in version 3, whose attempts do not record the goal for which they were made.
import { decodeWork, type StoredWork } from '../lessons/work-format.ts';

export function isWorkV3(link: string): boolean {
  return link.startsWith('3.');
}

/** Throws if the work is damaged. */
export function readWorkV3(link: string): StoredWork {
  return decodeWork(link, '3');
}
