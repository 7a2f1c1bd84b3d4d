// session: opens a session, with which scripts can repeat writes that are then applied only once.
import type { Command } from 'commander';
import { type CommonFlags, withClient, withClientOptions } from '../common/client-options.ts';
import { EXIT_CODES_HELP } from '../common/exit-code.ts';
import { printJson, printLine } from '../common/terminal.ts';

export function addSession(program: Command): void {
  withClientOptions(
    program.command('session').description('open a session that makes retried writes idempotent'),
  )
    .addHelpText(
      'after',
      `
A write with the same --session and --seq is applied once, however often it is
sent. The cluster keeps the 10,000 most recently used sessions, and rejects a
write whose session has been evicted. etcd does not support sessions.

Examples:
  id=$(quorumlab session)
  quorumlab incr visits --session $id --seq 1
  quorumlab incr visits --session $id --seq 1    # same result, no second increment
${EXIT_CODES_HELP}`,
    )
    .action(async (flags: CommonFlags) => {
      const { id, receipt } = await withClient(flags, (client) => client.openSession());
      if (flags.json) printJson({ session: id, receipt });
      else printLine(id);
    });
}
