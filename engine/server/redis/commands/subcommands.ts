// A command with subcommands, such as CLIENT ID. The dispatcher has already checked against the table that the subcommand
// exists and has the right number of arguments.
import type { ByteString } from '../../../protocol/bytes/byte-string.ts';
import { RESP_COMMANDS } from '../../../protocol/redis/command-table.ts';
import { array, simple } from '../reply.ts';
import type { LocalCommand, RespSession } from '../session.ts';

/** As LocalCommand's run. */
export type Subcommand = (argv: readonly ByteString[], session: RespSession) => ByteString | null;

function helpOf(name: string): ByteString {
  const specs = RESP_COMMANDS.get(name)?.subcommands ?? [];
  const lines = [`${name.toUpperCase()} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`];
  for (const spec of specs) {
    lines.push((spec.name.split('|')[1] ?? '').toUpperCase(), `    ${spec.summary}.`);
  }
  return array(lines.map(simple));
}

/** `alone` runs when the command comes without a subcommand. */
export function withSubcommands(
  name: string,
  bodies: Readonly<Record<string, Subcommand>>,
  alone: Subcommand | null = null,
): LocalCommand {
  return {
    kind: 'local',
    run(argv, session) {
      const given = argv[1]?.toLowerCase();
      if (given === undefined) return alone?.(argv, session) ?? null;
      if (given === 'help') return helpOf(name);
      const body = bodies[given];
      if (body === undefined) throw new Error(`nothing does ${name} ${given}`);
      return body(argv, session);
    },
  };
}
