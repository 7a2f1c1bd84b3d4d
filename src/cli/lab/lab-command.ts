// lab: records and checks a user's own Raft. The code that runs it is loaded only when the command is used.
import { type Command, InvalidArgumentError, Option } from 'commander';
import {
  type FieldOverride,
  parseFieldOverride,
} from '../../../engine/analysis/inference/field-overrides.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { integer } from '../common/client-options.ts';
import type { GoLabFlags } from './go-lab.ts';

const HELP = `
For the Raft labs of MIT 6.824 and 6.5840 (2020 to 2026), run the command inside the lab's Go module. It needs
Go 1.16 or later and changes none of your files. Every test is checked, including those that pass.

Examples:
  quorumlab lab -- go test -run 3B
  quorumlab lab -n 200 -p 2 -- go test -run Figure8
  quorumlab lab -- make RUN="-run 3C" raft1
  quorumlab lab --field success=Err:1 -- go test

Exit codes:
  0    every test passed and no rule was violated
  1    a test failed or a rule was violated
  2    nothing could be recorded or understood, or the check is incomplete
  130  the tests were interrupted`;

function addField(text: string, earlier: readonly FieldOverride[] = []): FieldOverride[] {
  try {
    return [...earlier, parseFieldOverride(text)];
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}

export function addLab(program: Command): void {
  const lab = program
    .command('lab')
    .description('record your own Raft and check it against the rules of the paper')
    .usage('[options] -- <command...>')
    .argument('[command...]', 'the command that runs the tests, such as "go test" or "make"')
    .passThroughOptions()
    .option('-n, --runs <n>', 'number of times to run the command', integer(1, 1_000_000), 1)
    .option('-p, --parallel <n>', 'number of concurrent runs', integer(1, 256), 1)
    .addOption(
      new Option(
        '--keep [which]',
        'recordings to keep; "failures" keeps three for each rule and failing test',
      )
        .choices(['failures', 'all', 'none'])
        .default('failures')
        .preset('all'),
    )
    .option('--timeout <seconds>', 'stop a run when no test starts or ends for this long', integer(1), 300)
    .option('--field <meaning=name>', 'name a message field that was not recognized; repeatable', addField)
    .option('--out <dir>', 'directory for the recordings', 'lab-recordings')
    .option('--json', "print the report as one line of JSON, and the command's output to standard error");
  lab.addHelpText('after', HELP).action(async (command: string[], flags: GoLabFlags) => {
    if (!command[0])
      throw new UsageError(
        'the command is missing. Put it after "--", as in: quorumlab lab -- go test -run 3A',
      );
    const { runGoLabCommand } = await import('./go-lab.ts');
    await runGoLabCommand(command, flags);
  });
}
