// lab: records and checks a user's own Raft. The code that runs it is loaded only when the command is used.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { programFiles } from '../../../backend/program-files.ts';
import { integer } from '../../../cli/common/client-options.ts';
import { ListOption } from '../../../cli/common/repeated-options.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import { type FieldOverride, parseCallOverride, parseFieldOverride } from '../inference/field-overrides.ts';
import type { GoLabFlags } from './go-lab.ts';
import { addMaelstromOptions, type MaelstromFlags, rejectUnusedOptions } from './maelstrom-options.ts';

// The build puts files that are loaded later into another directory, so they cannot find these.
const files = programFiles(import.meta.dirname);

const HELP = `
For the Raft labs of MIT 6.824 and 6.5840 (2020 to 2026), run the command inside the lab's Go module. It needs
Go 1.16 or later and changes none of your files. Every test is checked, including those that pass.

With --workload, the command starts one Maelstrom node, in any language. Quorumlab runs several of them, routes
their messages and opens the window. Without the window, it injects faults for a set time and prints a verdict.

Examples:
  quorumlab lab -- go test -run 3B
  quorumlab lab -n 200 -p 2 -- go test -run Figure8
  quorumlab lab -- make RUN="-run 3C" raft1
  quorumlab lab --field success=Err:1 -- go test
  quorumlab lab --call AppendEntries=Sync --call ignore=Ping -- go test
  quorumlab lab --workload lin-kv --nodes 5 -- ruby raft.rb
  quorumlab lab --workload lin-kv --duration 60s --faults partition,hold -- ./node

Exit codes:
  0    no rule was violated, and every test passed
  1    a rule was violated, a test failed or a Maelstrom node stopped
  2    nothing could be recorded or understood, or the check is incomplete
  130  the run was interrupted`;

type LabFlags = GoLabFlags & MaelstromFlags & { call?: FieldOverride[] };

/** Returns the parser of a repeatable option. */
function overrideParser(parse: (text: string) => FieldOverride) {
  return (text: string): FieldOverride => {
    try {
      return parse(text);
    } catch (error) {
      throw new InvalidArgumentError((error as Error).message);
    }
  };
}

export function addLab(program: Command): void {
  const lab = program
    .command('lab')
    .description('record your own Raft and check it against the rules of the paper')
    .usage('[options] -- <command...>')
    .argument('[command...]', 'the command that runs the tests, such as "go test", or one Maelstrom node')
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
    .addOption(
      new ListOption(
        '--field <meaning=name>',
        'name a message field that was not recognized',
        overrideParser(parseFieldOverride),
      ),
    )
    .addOption(
      new ListOption(
        '--call <kind=name>',
        'name a call that was not recognized, or skip one with ignore=NAME',
        overrideParser(parseCallOverride),
      ),
    )
    .option('--out <dir>', 'directory for the recordings', 'lab-recordings')
    .option('--json', "print the report as one line of JSON, and the command's output to standard error");
  addMaelstromOptions(lab);
  lab.addHelpText('after', HELP).action(async (command: string[], { call = [], ...given }: LabFlags) => {
    const flags = { ...given, field: [...(given.field ?? []), ...call] };
    if (!command[0])
      throw new UsageError(
        `the command is missing. Put it after "--", as in: quorumlab lab ${flags.workload ? '--workload lin-kv -- ruby raft.rb' : '-- go test -run 3A'}`,
      );
    rejectUnusedOptions(lab);
    if (flags.workload !== undefined) {
      const { runMaelstromLab } = await import('./maelstrom-lab.ts');
      return runMaelstromLab(command, flags, files);
    }
    const { runGoLabCommand } = await import('./go-lab.ts');
    await runGoLabCommand(command, flags);
  });
}
