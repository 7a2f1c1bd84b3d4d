// lesson: runs a lesson without a window. The code for it is loaded only when the command is used.
import type { Command } from 'commander';
import { PACE_MAX } from '../../../engine/protocol/control/pace.ts';
import { programFiles } from '../../backend/program-files.ts';
import { integer } from '../common/client-options.ts';
import { engineOption } from '../common/engine-option.ts';
import { ListOption } from '../common/repeated-options.ts';
import type { RehearseFlags } from './rehearse.ts';

// Found here and not in rehearse.ts, because the build puts files that are loaded later into another folder.
const { lessonsDir, rendererDir } = programFiles(import.meta.dirname);

type LessonFlags = Omit<RehearseFlags, 'lessonsDir' | 'rendererDir'>;

export function addRehearse(program: Command): void {
  program
    .command('lesson')
    .description('run a lesson on a temporary cluster and check its expectations')
    .argument('[lesson]', 'lesson file or name of a built-in lesson; omit it to list the built-in lessons')
    .option('--all', 'run all built-in lessons in sequence')
    .option('--repeat <n>', 'run the lesson n times and print timing statistics', integer(1, 1000), 1)
    .option('--pace <n>', 'multiply timeouts and message delays by n, for example 20', integer(1, PACE_MAX))
    .option('--seed <n>', 'random seed for faults and for the keys of a load', integer(0, 2 ** 31))
    .addOption(engineOption('quorumlab'))
    .option(
      '--recording <file>',
      'save a recording of the last failed run, or of the last run if none failed',
    )
    .option('--report <page>', 'save the same run as an HTML report with its steps and recording')
    .addOption(
      new ListOption(
        '--link <link>',
        "grade a student's playground link; - reads links from standard input",
      ).conflicts(['all', 'repeat', 'pace', 'seed', 'engine', 'recording', 'report']),
    )
    .option('--json', 'print one line of JSON per event')
    .addHelpText(
      'after',
      `
A lesson is a YAML file with explanations, console commands and expectations about the cluster. Each run starts a
temporary cluster of three nodes, unless the lesson sets "nodes". See docs/reference/lesson-format.md for the syntax.

Examples:
  quorumlab lesson
  quorumlab lesson leader-dies
  quorumlab lesson ./slow-disks.yaml --repeat 10
  quorumlab lesson two-slow-disks --report report.html
  quorumlab lesson leader-dies --engine etcd
  quorumlab lesson ./week-3.lesson.yaml --link 'playground.html#lesson=week-3&step=4&work=...'

Exit codes:
  0  nothing failed
  1  a command or an expectation failed; the output shows what was observed
  2  the lesson or an option is invalid, or the recording could not be written
  3  the cluster did not start, or accepted no writes before the first step

With --link, 0 means that the lesson has goals and the student's own moves reach all of them.
Several links get one result each, labeled with the text before the link, and the highest exit code.`,
    )
    .action(async (name: string | undefined, flags: LessonFlags) => {
      const { rehearse } = await import('./rehearse.ts');
      await rehearse(name, { ...flags, lessonsDir, rendererDir });
    });
}
