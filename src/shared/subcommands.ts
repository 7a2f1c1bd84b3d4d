// Recognizes the command line's subcommands without loading them. A test compares these lists with the real program.
import type { TransactionOperation } from '../../engine/protocol/json-lines/client-operation.ts';

type OtherKeyCommand = Exclude<
  TransactionOperation['command'],
  'get' | 'set' | 'delete' | 'cas' | 'bulk_set'
>;
/** The key commands that the help lists last. An object lets the compiler check that none is missing. */
export const OTHER_KEY_COMMANDS: readonly string[] = Object.keys({
  incr: true,
  append: true,
  getrange: true,
  strlen: true,
  expire: true,
  ttl: true,
  persist: true,
} satisfies Record<OtherKeyCommand, true>);

/** The headings and their commands, in the order of the help. */
export const COMMAND_GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Visualize and learn:': ['panel', 'lesson', 'what-if', 'playground', 'attach', 'recording'],
  'Run a cluster:': ['cluster', 'serve', 'status', 'member', 'bench'],
  'Read and write keys:': ['get', 'set', 'delete', 'scan', 'watch', ...OTHER_KEY_COMMANDS],
  'Transactions and retries:': ['cas', 'txn', 'bulk-set', 'session'],
  'Back up and repair:': ['backup', 'restore', 'recover', 'wal', 'snapshot'],
  'Test your software:': ['lab', 'testbed', 'check'],
};
const ALIASES = ['put', 'del', 'bulk_set', 'mset'];
export const COMMAND_NAMES: readonly string[] = Object.values(COMMAND_GROUPS)
  .flat()
  .concat(ALIASES, 'completion', 'help');

export const HELP_OR_VERSION_FLAG: RegExp = /^(-h|--help|-V|--version)$/;
export const CLIENT_VALUE_FLAG: RegExp = /^(-e|--endpoints|-d|--deadline|--ca|--cert|--key|--key-file)$/;
/** The flags of the panel and the app that take a value, and Electron's `--require`. Chromium's take theirs after "=". */
const APP_VALUE_FLAG = /^(--port|--(user-)?data-dir|--engine|--history|--history-mib|-r|--require)$/;
const COMMAND_WORD = /^[a-z][\w-]*$/;

/**
 * Returns the first argument that is not a flag, a flag's value or the app's path, if it has the form of a command. An
 * unknown command counts, because ignoring it would open the window on the user's own cluster.
 */
export function findSubcommand(args: readonly string[], hasAppPath = false): string | undefined {
  const operands = withoutFlagValues(args).filter((arg) => !arg.startsWith('-'));
  const first = operands[hasAppPath ? 1 : 0];
  return first?.match(COMMAND_WORD)?.[0];
}

/** Returns whether the arguments ask for a subcommand, the help or the version, or have a flag that only clients take. */
export function needsCommandLine(args: readonly string[]): boolean {
  if (findSubcommand(args) !== undefined) return true;
  return withoutFlagValues(args).some(
    (arg) => HELP_OR_VERSION_FLAG.test(arg) || CLIENT_VALUE_FLAG.test(arg.replace(/=.*/, '')),
  );
}

/** Returns the lessons of `--autoplay [LESSON…]` or `--autoplay=LESSON`, or null without the flag. */
export function autoplayFlag(args: readonly string[]): string[] | null {
  if (!args.some((arg) => /^--autoplay(=|$)/.test(arg))) return null;
  return args.flatMap((arg, index) =>
    isAutoplayLesson(args, index) ? arg : (/^--autoplay=(.*)$/s.exec(arg)?.[1] ?? []),
  );
}

function isAutoplayLesson(args: readonly string[], index: number): boolean {
  const flag = args.findLastIndex((arg, position) => position <= index && arg.startsWith('-'));
  return flag < index && args[flag] === '--autoplay';
}

function withoutFlagValues(args: readonly string[]): string[] {
  return args.filter((_arg, index) => {
    const previous = args[index - 1] ?? '';
    return (
      !CLIENT_VALUE_FLAG.test(previous) && !APP_VALUE_FLAG.test(previous) && !isAutoplayLesson(args, index)
    );
  });
}
