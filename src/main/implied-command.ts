// What `quorumlab` does when its first word is no command.
import { existsSync } from 'node:fs';
import { isLesson, isOpenable } from '../shared/openable.ts';

const OF_THE_PROGRAM = ['-h', '--help', '-V', '--version'];

/**
 * Alone, or with options, it opens the panel; with a file it plays the recording or takes the lesson. Options before one of
 * the `commands` are that command's, as etcdctl and redis-cli take them.
 */
export function withCommand(args: readonly string[], commands: readonly string[]): string[] {
  const [first] = args;
  if (first === undefined || (first.startsWith('-') && !OF_THE_PROGRAM.includes(first))) {
    const at = args.findIndex((word, place) => commands.includes(word) && args[place - 1] !== '--data-dir');
    if (at === -1) return ['panel', ...args];
    const end = args.includes('--', at) ? args.indexOf('--', at) : args.length;
    return [...args.slice(at, end), ...args.slice(0, at), ...args.slice(end)];
  }
  if (!isOpenable(first) || !existsSync(first)) return [...args];
  return [...(isLesson(first) ? ['rehearse'] : ['tape', 'open']), ...args];
}
