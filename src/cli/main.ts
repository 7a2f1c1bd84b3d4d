// The program `quorumlab`: the engine's command line, and the commands that need the panel.

import { tolerateClosedPipes } from './common/terminal.ts';
import { withCommand } from './default-command.ts';
import { PANEL_COMMANDS } from './panel-commands.ts';
import { createProgram, run } from './program.ts';

tolerateClosedPipes();
const program = createProgram(PANEL_COMMANDS);
await run(program, withCommand(process.argv.slice(2)));
