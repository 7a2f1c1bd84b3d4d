// The program out/main/needs-cli.js. scripts/desktop/quorumlab.sh runs the command line if it exits with 0.
import { needsCommandLine } from '../shared/subcommands.ts';

process.exitCode = needsCommandLine(process.argv.slice(2)) ? 0 : 1;
