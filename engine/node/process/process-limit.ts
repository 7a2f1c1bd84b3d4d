// What `ulimit` allows this process.
import { readFileSync } from 'node:fs';

/** In files or bytes. Null where there is no limit, or the system does not say. */
export function processLimit(name: 'open files' | 'data size'): number | null {
  try {
    const limit = new RegExp(`^Max ${name} +(\\d+)`, 'm').exec(
      readFileSync('/proc/self/limits', 'utf8'),
    )?.[1];
    return limit === undefined ? null : Number(limit);
  } catch {
    return null;
  }
}
