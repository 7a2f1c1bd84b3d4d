// rehearse: runs a lesson without a window. The code for it is loaded only when the command is used.
import { type Command, Option } from 'commander';
import { PACE_MAX } from '../../../engine/protocol/control/pace.ts';
import { programFiles } from '../../backend/app-paths.ts';
import { integer } from '../common/client-options.ts';
import { engineOption } from '../common/engine-option.ts';
import type { RehearseFlags } from './rehearse.ts';

// Found here and not in rehearse.ts, because the build puts files that are loaded later into another folder.
const { lessonsDir, rendererDir } = programFiles(import.meta.dirname);

type LessonFlags = Omit<RehearseFlags, 'lessonsDir' | 'rendererDir'> & { recording?: string };

export function addRehearse(program: Command): void {
  program
    .command('lesson')
    .alias('rehearse')
    .description('take a lesson on a cluster of its own, and say whether all was as expected')
    .argument('[lesson]', 'a file, or the name of one that comes along; without it they are listed')
    .option('--all', 'all that come along, one after the other')
    .option('--repeat <n>', 'take it so many times, and show how the times spread', integer(1, 1000), 1)
    .option('--pace <n>', 'make everything between the nodes so many times slower', integer(1, PACE_MAX))
    .option('--seed <n>', 'choose what faults hit and which keys a load uses', integer(0, 2 ** 31))
    .addOption(engineOption())
    .option(
      '--recording <file>',
      'save a recording of the last failed run, or of the last run if none failed',
    )
    .addOption(new Option('--tape <file>', 'alias of --recording').hideHelp())
    .option(
      '--report <page>',
      'write the same run as an HTML page, with its steps and everything that happened',
    )
    .option('--json', 'print one line of JSON for each thing that happens')
    .addHelpText(
      'after',
      `
A lesson is a YAML file: what is said, what is typed into the console, and what is expected of the cluster then.
docs/reference/lesson-format.md describes it. It runs on a temporary cluster of three nodes, or as many as its "nodes" key sets.

Examples:
  quorumlab rehearse
  quorumlab rehearse leader-dies
  quorumlab rehearse ./slow-disks.yaml --repeat 10
  quorumlab rehearse two-slow-disks --report monday.html
  quorumlab rehearse leader-dies --engine etcd

Exit codes: 0 all was as expected, 1 something was not (which, when and what was seen instead), 2 the file makes no sense, or the recording could not be written, 3 the cluster could not be started, or took no writes before the first step.`,
    )
    .action(async (name: string | undefined, { recording, ...flags }: LessonFlags) => {
      const { rehearse } = await import('./rehearse.ts');
      await rehearse(name, { ...flags, tape: recording ?? flags.tape, lessonsDir, rendererDir });
    });
}
