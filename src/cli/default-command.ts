// What `quorumlab` does when its first word is no command.
import { existsSync } from 'node:fs';
import { isLesson, isOpenable } from '../shared/openable.ts';
import { CLIENT_VALUE_FLAG, HELP_OR_VERSION_FLAG } from '../shared/subcommands.ts';

/** The options of clients that are a single argument. */
const ALONE = /^(--json$|--stale$|--(endpoints|deadline|ca|cert|key|key-file)=|-[ed].)/;

/**
 * Alone, or with options, it opens the panel; with a file it plays the recording or takes the lesson. Those of a client may
 * stand before its command, as etcdctl and redis-cli take them.
 */
export function withCommand(args: readonly string[]): string[] {
  const at = behindClientOptions(args);
  if (at > 0 && args[at]?.startsWith('-') === false) {
    // Before its own options, because the last --deadline applies.
    const own = args.findIndex((word, place) => place > at && word.startsWith('-'));
    const end = own === -1 ? args.length : own;
    // In watch, --key has another meaning.
    const leading = args.slice(0, at).map((word) => word.replace(/^--key(?==|$)/, '--key-file'));
    return withCommand([...args.slice(at, end), ...leading, ...args.slice(end)]);
  }
  const [first] = args;
  if (first === undefined || (first.startsWith('-') && !HELP_OR_VERSION_FLAG.test(first)))
    return ['panel', ...args];
  if (!isOpenable(first) || !existsSync(first)) return [...args];
  return [...(isLesson(first) ? ['lesson'] : ['recording', 'open']), ...args];
}

function behindClientOptions(args: readonly string[], at = 0): number {
  const word = args[at] ?? '';
  if (CLIENT_VALUE_FLAG.test(word)) return behindClientOptions(args, at + 2);
  return ALONE.test(word) ? behindClientOptions(args, at + 1) : at;
}
