// The commands `recording html`, `recording svg`, `recording open` and `check`, which need no cluster. Their code is loaded
// only when a command is used.
import { type Command, InvalidArgumentError } from 'commander';
import { programFiles } from '../../backend/program-files.ts';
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
    .description('export a recording as a standalone HTML page')
    .argument('<file>', 'recording file or name of a built-in recording')
    .option(
      '-o, --output <page>',
      'output file (default: the name of the recording with the extension .html)',
    )
    .addHelpText(
      'after',
      `
The page contains the recording and the player. It works offline.

Examples:
  quorumlab recording html cluster.tape.jsonl -o cluster.html

Exit codes:
  0  the page was written
  2  the recording is invalid, or the page could not be written`,
    )
    .action(async (file: string, { output }: { output?: string }) => {
      const { writePage } = await import('./tape-page.ts');
      await writePage({ file, rendererDir, output });
    });
  tape
    ?.command('svg')
    .description('export the messages between nodes as an SVG space-time diagram')
    .argument('<file>', 'recording file or name of a built-in recording')
    .option(
      '--from <ms>',
      'start of the range, in milliseconds since the start of the recording',
      milliseconds,
      0,
    )
    .option('--to <ms>', 'end of the range (default: the end of the recording)', milliseconds)
    .option('-o, --output <file>', 'output file (default: standard output)')
    .addHelpText(
      'after',
      `
Time runs from left to right. Each node is a horizontal line, each message is an arrow, and client operations appear
below the nodes. Quorumlab nodes record their messages only around elections and faults.

Examples:
  quorumlab recording svg cluster.tape.jsonl --from 11500 --to 11700 -o election.svg

Exit codes:
  0  the diagram was written
  2  the recording is invalid, or the range is empty or has too many messages`,
    )
    .action(async (file: string, flags: { from: number; to?: number; output?: string }) => {
      const { writeSvg } = await import('./tape-svg.ts');
      await writeSvg({ file, rendererDir, ...flags });
    });
  tape
    ?.command('open')
    .description('play a recording in a browser on this machine')
    .argument('<file>', 'recording file or name of a built-in recording')
    .option('--port <port>', 'HTTP port; 0 selects a free port', integer(0, 65_535), 0)
    .addHelpText(
      'after',
      `
The command prints a URL and serves the recording until you press Ctrl-C. It does not start a cluster.
"quorumlab FILE" is a shortcut for this command if FILE ends in .jsonl or .jsonl.gz.

Examples:
  quorumlab recording open cluster.tape.jsonl
  quorumlab recording open failover

Exit codes:
  0  the server was stopped
  2  the recording is invalid, or the port is unavailable`,
    )
    .action(async (file: string, { port }: { port: number }) => {
      const { servePage } = await import('./tape-page.ts');
      await servePage({ file, rendererDir, port });
    });
}

function milliseconds(text: string): number {
  if (!/^\d+(\.\d+)?$/.test(text))
    throw new InvalidArgumentError('Expected a number of milliseconds, such as 11500.5.');
  return Number(text);
}
