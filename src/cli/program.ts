// Puts the command line together from its commands, and turns errors into messages and exit codes.
import { Command, CommanderError } from 'commander';
import { VERSION } from '../../engine/protocol/control/version.ts';
import { UsageError } from '../shared/usage-error.ts';
import type { CommandLoader } from './client-loaders.ts';
import { groupCommands } from './command-groups.ts';
import { CliExitCode, EXIT_CODES_HELP, reportError } from './common/exit-code.ts';
import { rejectRepeatedOptions } from './common/repeated-options.ts';
import { printError, writeError } from './common/terminal.ts';

/** Creates the program with the commands of `loaders`. */
export async function assembleProgram(loaders: readonly CommandLoader[]): Promise<Command> {
  const program = new Command('quorumlab')
    .description('Run a Raft key-value store, watch it work, and inject faults.')
    .version(VERSION, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'show help')
    // Or a value that begins with -V would print the version, and end well without being written.
    .enablePositionalOptions()
    .showHelpAfterError('Run "quorumlab <command> --help" for usage.')
    .showSuggestionAfterError()
    .exitOverride()
    .addHelpText(
      'after',
      `
Getting started:
  quorumlab                        # start a cluster and open the panel in a browser
  quorumlab cluster --ephemeral    # or start three nodes without the panel
  quorumlab set greeting hello     # then, in another terminal
  quorumlab get greeting
  quorumlab status

Run "quorumlab <command> --help" for the options and examples of a command.

Environment:
  QUORUMLAB_ENDPOINTS  node addresses (default: ports 7001 to 7003 on 127.0.0.1)
  QUORUMLAB_PASSWORD   the client password, if the nodes require one
  QUORUMLAB_CA         for tls:// endpoints: the CA certificate file, like --ca
  QUORUMLAB_CERT       for tls:// endpoints: the client certificate file, like --cert
  QUORUMLAB_KEY        for tls:// endpoints: the file of its private key, like --key
${EXIT_CODES_HELP}`,
    );
  for (const add of await Promise.all(loaders.map(([, load]) => load()))) add(program);
  groupCommands(program);
  return program;
}

export function withSubcommands(command: Command): Command[] {
  return [command, ...command.commands.flatMap(withSubcommands)];
}

/** Explains how to pass a value such as -5°C, which is parsed as an option. */
function withDashAdvice(message: string, command: Command): string {
  if (command.registeredArguments.length === 0 || message.includes('(Did you mean')) return message;
  const advice = 'If it is an argument, put -- before it, and all options before the --';
  return message.replace(/^error: unknown option '.*'/s, (error) => `${error}. ${advice}`);
}

/** Runs one command line, and sets `process.exitCode`. Never rejects. */
export async function run(program: Command, argv: readonly string[]): Promise<void> {
  const json = argv.includes('--json');
  for (const command of withSubcommands(program)) {
    rejectRepeatedOptions(command);
    command.configureOutput({
      writeErr: json ? () => {} : writeError,
      outputError: (text, write) => write(withDashAdvice(text, command)),
    });
    command.exitOverride((error) => {
      error.message = withDashAdvice(error.message, command);
      throw error;
    });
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
    'an argument is not valid UTF-8. Pass a binary value on standard input, and a binary key in base64, ' +
      'for example: quorumlab txn \'{"then":[{"command":"get","key":"/w==","key_encoding":"base64"}]}\'',
  );
}
