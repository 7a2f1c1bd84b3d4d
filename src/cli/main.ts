// The program `quorumlab`: the engine's command line, and the commands that need the panel.

import { tolerateClosedPipes } from './common/terminal.ts';
import { withCommand } from './default-command.ts';
import { addAttach } from './panel/attach-command.ts';
import { addPanel } from './panel/panel-command.ts';
import { addRehearse } from './panel/rehearse-command.ts';
import { createProgram, run } from './program.ts';
import { addTapePages } from './recordings/tape-page-command.ts';

tolerateClosedPipes();
const program = createProgram([addPanel, addAttach, addRehearse, addTapePages]);
await run(program, withCommand(process.argv.slice(2)));
