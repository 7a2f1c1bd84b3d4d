// session: opens a session, with which scripts can repeat writes that are then applied only once.
import type { Command } from 'commander';
import { type CommonFlags, withClient, withClientOptions } from '../common/client-options.ts';
import { EXIT_CODES_HELP } from '../common/exit-code.ts';
import { printJson, printLine } from '../common/terminal.ts';

export function addSession(program: Command): void {
  withClientOptions(program.command('session').description('open a session, for writes that may be repeated'))
    .addHelpText(
      'after',
      `
A write with --session and --seq applies once, however often it is repeated. The cluster remembers a session until
10,000 others were used since; then it refuses the write and says so.

Examples:
  id=$(quorumlab session)
  quorumlab incr visits --session $id --seq 1
  quorumlab incr visits --session $id --seq 1     the same answer, and nothing is added
${EXIT_CODES_HELP}`,
    )
    .action(async (flags: CommonFlags) => {
      const { id, receipt } = await withClient(flags, (client) => client.openSession());
      if (flags.json) printJson({ session: id, receipt });
      else printLine(id);
    });
}
