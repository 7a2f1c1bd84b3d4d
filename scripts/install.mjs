// Installs missing dependencies, for the commands in package.json that load one at their start.
import { ensureDependencies } from './lib/prepare.mjs';
import { runMain } from './lib/terminal.mjs';

runMain(ensureDependencies);
