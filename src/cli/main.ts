// The program `quorumlab`.

import { tolerateClosedPipes } from './common/terminal.ts';
import { withCommand } from './default-command.ts';
import { createProgram, run } from './program.ts';

tolerateClosedPipes();
const args = withCommand(process.argv.slice(2));
await run(await createProgram(args[0]), args);
