// Puts the command line together from its commands, and turns errors into messages and exit codes.
import { Command, CommanderError } from 'commander';
import { VERSION } from '../control/version.ts';
import { addBackup, addRestore } from './backup-command.ts';
import { addBench } from './bench-command.ts';
import { addBulkSet } from './bulk-set-command.ts';
import { addCluster } from './cluster-command.ts';
import { addCompletion } from './completion-command.ts';
import { CliExitCode, EXIT_CODES_HELP, reportError, UsageError } from './exit-code.ts';
import { addKeyCommands } from './key-commands.ts';
import { addMember } from './member-command.ts';
import { addScan } from './scan-command.ts';
import { addServe } from './serve-command.ts';
import { addSession } from './session-command.ts';
import { addSnapshot } from './snapshot-command.ts';
import { addStatus } from './status-command.ts';
import { addTape } from './tape-command.ts';
import { printError } from './terminal.ts';
import { addTestbed } from './testbed-command.ts';
import { addTxn } from './txn-command.ts';
import { addWal } from './wal-command.ts';
import { addWatch } from './watch-command.ts';

/** `more` adds commands that are not in engine/cli. */
export function createProgram(more: readonly ((program: Command) => void)[] = []): Command {
  const program = new Command('quorumlab')
    .description(
      'A replicated key-value store over Raft: durable, linearizable, and made to be watched and broken.',
    )
    .version(VERSION, '-V, --version')
    // Or a value that begins with -V would print the version, and end well without being written.
    .enablePositionalOptions()
    .showHelpAfterError('(quorumlab <command> --help shows how)')
    .showSuggestionAfterError()
    .exitOverride()
    .addHelpText(
      'after',
      `
Start here:
  quorumlab                            the panel, with a cluster of its own
  quorumlab cluster --ephemeral        three nodes on this machine
  quorumlab set greeting hello         in another terminal
  quorumlab get greeting
  quorumlab status

Every command explains itself with --help, and prints one line of JSON with --json.
QUORUMLAB_ENDPOINTS says where the nodes are, if not on ports 7001 to 7003 of this machine.
${EXIT_CODES_HELP}`,
    );
  addCluster(program);
  addServe(program);
  addStatus(program);
  addMember(program);
  addKeyCommands(program);
  addTxn(program);
  addSession(program);
  addBulkSet(program);
  addScan(program);
  addBackup(program);
  addRestore(program);
  addWatch(program);
  addTape(program);
  addTestbed(program);
  addBench(program);
  addWal(program);
  addSnapshot(program);
  for (const add of more) add(program);
  addCompletion(program);
  return program;
}

function withSubcommands(command: Command): Command[] {
  return [command, ...command.commands.flatMap(withSubcommands)];
}

/** Runs one command line, and sets `process.exitCode`. Never rejects. */
export async function run(program: Command, argv: readonly string[]): Promise<void> {
  const json = argv.includes('--json');
  const silence = { writeErr: () => {} };
  for (const command of withSubcommands(program)) {
    if (json) command.configureOutput(silence);
    command.exitOverride();
  }
  try {
    requireText(argv);
    await program.parseAsync([...argv], { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) {
      // commander also throws after it has printed the help or the version.
      if (error.exitCode === 0) return;
      process.exitCode = CliExitCode.usage;
      const message = error.message.replace(/^error: /, '');
      if (json)
        printError({ ...reportError(error), code: 'USAGE', message, exitCode: CliExitCode.usage }, { json });
      return;
    }
    const report = reportError(error);
    process.exitCode = report.exitCode;
    printError(report, { json });
  }
}

/** Node.js replaces bytes that are not UTF-8 by U+FFFD. The command would then read or write another key or value. */
function requireText(argv: readonly string[]): void {
  if (!argv.some((argument) => argument.includes('\ufffd'))) return;
  throw new UsageError(
    'an argument holds bytes that are no UTF-8 text. Give such a value on standard input, and such a key in base64, ' +
      'as in: quorumlab txn \'{"then":[{"command":"get","key":"/w==","key_encoding":"base64"}]}\'',
  );
}
