// Keys that were written or read in the console lately, for completion. Newest first, without repeats.
import { findCommand } from '../../../shared/console/commands.ts';
import { hasBytes } from '../../../shared/console/escapes.ts';
import { isStaleOption } from '../../../shared/console/key-grammar.ts';
import { splitWords, withoutPrefixes } from '../../../shared/console/line.ts';

export const RECENT_KEYS_MAX = 50;
const LINES_READ_MAX = 200;

export function recentKeys(lines: readonly string[]): string[] {
  const keys = new Set<string>();
  for (const line of lines.slice(-LINES_READ_MAX).reverse()) {
    const [first, second] = splitWords(withoutPrefixes(line), 2);
    const command = findCommand(first?.text ?? '');
    if (second === undefined || command?.arguments[0]?.name !== 'key' || hasBytes(second.text)) continue;
    if (isStaleOption(second)) continue;
    keys.add(second.text);
    if (keys.size >= RECENT_KEYS_MAX) break;
  }
  return [...keys];
}
