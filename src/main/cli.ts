// The program `quorumlab`: the engine's command line, and the commands that need the panel.
import { createProgram, run } from '../../engine/cli/program.ts';
import { tolerateClosedPipes } from '../../engine/cli/terminal.ts';
import { addAttach } from './attach-command.ts';
import { withCommand } from './implied-command.ts';
import { addPanel } from './panel-command.ts';
import { addRehearse } from './rehearse-command.ts';
import { addTapePages } from './tape-page-command.ts';

tolerateClosedPipes();
const program = createProgram([addPanel, addAttach, addRehearse, addTapePages]);
await run(program, withCommand(process.argv.slice(2)));
