// Rejects an option with a value that is given twice. The grammar keeps only the last value, which stored lines rely on.
import { locatedAt, refuse } from '../arguments.ts';
import type { CommandHelp } from '../command-help.ts';
import type { Word } from '../line.ts';

const REDIS_EXPIRY = ['ex', 'px', 'exat', 'pxat'];

/** The number of words before the options, which may look like options, and the Redis options that have a value. */
const FORMS: Readonly<Record<string, readonly [leadingWords: number, redisOptions: readonly string[]]>> = {
  set: [2, REDIS_EXPIRY],
  put: [2, []],
  getex: [1, REDIS_EXPIRY],
};
const REDIS_SCAN = [1, ['match', 'count']] as const;

/** `args` are the words after the command's name, which the grammar has accepted. */
export function rejectRepeatedOptions(help: CommandHelp, args: readonly Word[]): void {
  // The console's own scan has at most one word before its options.
  const isRedisScan = help.name === 'scan' && !args.slice(0, 2).some(({ text }) => text.startsWith('--'));
  const [leadingWords, redisOptions] = isRedisScan ? REDIS_SCAN : (FORMS[help.name] ?? [0, []]);
  const ownOptions = help.arguments.flatMap(({ name }) => /^(--\S+) /.exec(name)?.[1] ?? []);
  const given = new Set<string>();
  for (let at = leadingWords; at < args.length; at++) {
    const word = args[at] as Word;
    const [written = '', attached] = word.text.split('=', 2);
    const name = written.toLowerCase();
    if (!redisOptions.includes(name) && (word.quoted || !ownOptions.includes(name))) continue;
    if (given.has(name)) locatedAt(word, () => refuse(`${written} is given twice. Remove one of them.`));
    given.add(name);
    if (attached === undefined) at++;
  }
}
