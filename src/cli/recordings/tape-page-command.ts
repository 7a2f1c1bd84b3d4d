// tape html, tape svg, tape open and check: show a tape in the window or as a drawing, without a cluster. The code for them is loaded only
// when a command is used.
import { type Command, InvalidArgumentError } from 'commander';
import { programFiles } from '../../backend/app-paths.ts';
import { integer } from '../common/client-options.ts';
import { addCheck } from './check-command.ts';

// Found here and not in tape-page.ts, because the build puts files that are loaded later into another folder.
const { rendererDir } = programFiles(import.meta.dirname);

export function addTapePages(program: Command): void {
  addCheck(program, async (rows, options) => {
    const { writeTextPage } = await import('./tape-page.ts');
    await writeTextPage(rows, { rendererDir, ...options });
  });
  const tape = program.commands.find((command) => command.name() === 'recording');
  // The engine's command knows files only: the recordings come with the window.
  tape?.commands
    .find((command) => command.name() === 'check')
    ?.hook('preAction', async ({ processedArgs }) => {
      const { pathOfTape } = await import('./find-tape.ts');
      processedArgs[0] = pathOfTape({ file: processedArgs[0], rendererDir });
    });
  tape
    ?.command('html')
    .description('make one HTML file that plays a tape anywhere')
    .argument('<file>', 'the tape, or the name of one that comes along')
    .option('-o, --output <page>', 'the page (default: the name of the tape, with .html)')
    .addHelpText(
      'after',
      `
The page is the panel's own window with the tape in it: it needs no server and no network.

Examples:
  quorumlab tape html cluster.tape.jsonl -o monday.html

Exit codes: 0 written, 2 the file is no tape, or the page cannot be written.`,
    )
    .action(async (file: string, { output }: { output?: string }) => {
      const { writePage } = await import('./tape-page.ts');
      await writePage({
        file,
        rendererDir,
        output: output ?? `${file.replace(/(\.tape)?\.\w+(\.gz)?$/, '')}.html`,
      });
    });
  tape
    ?.command('svg')
    .description('draw the messages between the nodes')
    .argument('<file>', 'the tape, or the name of one that comes along')
    .option('--from <ms>', 'from here on, in milliseconds since its start', milliseconds, 0)
    .option('--to <ms>', 'up to here (default: the end)', milliseconds)
    .option('-o, --output <file>', 'write it there instead of standard output')
    .addHelpText(
      'after',
      `
Time goes to the right, each node has a line, and each message is an arrow. What clients asked for is below them. Our own
nodes tell their messages around elections and faults.

Examples:
  quorumlab tape svg cluster.tape.jsonl --from 11500 --to 11700 -o election.svg

Exit codes: 0 drawn, 2 the file is no tape, or there is nothing in between.`,
    )
    .action(async (file: string, flags: { from: number; to?: number; output?: string }) => {
      const { writeSvg } = await import('./tape-svg.ts');
      await writeSvg({ file, rendererDir, ...flags });
    });
  tape
    ?.command('open')
    .description('play a tape in a browser on this machine')
    .argument('<file>', 'the tape, or the name of one that comes along')
    .option('--port <port>', 'serve it there (default: any free port)', integer(0, 65_535), 0)
    .addHelpText(
      'after',
      `
Prints the address, and serves it until Ctrl-C. No cluster is started. The file's name alone behind quorumlab does
the same, and takes a lesson when it ends in .yaml.

Examples:
  quorumlab tape open cluster.tape.jsonl
  quorumlab tape open failover

Exit codes: 0 stopped by you, 2 the file is no tape, or the port is taken.`,
    )
    .action(async (file: string, { port }: { port: number }) => {
      const { servePage } = await import('./tape-page.ts');
      await servePage({ file, rendererDir, port });
    });
}

function milliseconds(text: string): number {
  if (!/^\d+(\.\d+)?$/.test(text)) throw new InvalidArgumentError('it must be milliseconds, such as 11500.5');
  return Number(text);
}
