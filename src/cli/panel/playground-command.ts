// playground: writes the app as one HTML file. The code for it is loaded only when the command is used.
import type { Command } from 'commander';
import { programFiles } from '../../backend/program-files.ts';
import { PLAYGROUND_DATA_TAG } from '../../shared/playground-page.ts';
import { ListOption } from '../common/repeated-options.ts';
import { requireOwnOutput } from '../recordings/write-output.ts';

// The build puts files that are loaded later into another directory, so the paths are resolved here.
const { lessonsDir, rendererDir } = programFiles(import.meta.dirname);

interface PlaygroundFlags {
  out: string;
  lesson?: string[];
  solutions: boolean;
}

export function addPlayground(program: Command): void {
  program
    .command('playground')
    .description('write one HTML file that runs the lessons in a browser')
    .option('-o, --out <file>', 'output file', 'playground.html')
    .addOption(new ListOption('--lesson <file>', 'add a lesson file'))
    .option('--no-solutions', "omit What if, and the added lessons' solutions, answers and explanations")
    .addHelpText(
      'after',
      `
The page simulates the nodes, their disks and their network. It works from a local file or any static host, and it
makes no network requests. An added lesson is named after its file: week-3.lesson.yaml opens at #lesson=week-3.

Examples:
  quorumlab playground --out raft.html
  quorumlab playground --out raft.html --lesson week-3.lesson.yaml

Exit codes:
  0  the page was written
  2  a lesson is invalid, or the page could not be written`,
    )
    .action(async ({ out, lesson = [], solutions }: PlaygroundFlags, command: Command) => {
      if (command.getOptionValueSource('out') === 'default') await requireOwnOutput(out, PLAYGROUND_DATA_TAG);
      const { writePlayground } = await import('./playground.ts');
      await writePlayground({ out, lessonFiles: lesson, solutions, lessonsDir, rendererDir });
    });
}
