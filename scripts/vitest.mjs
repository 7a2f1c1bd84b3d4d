// Installs missing dependencies, and runs Vitest with the given arguments from the normalized project root.
import { inProject, projectRoot } from './lib/paths.mjs';
import { ensureDependencies } from './lib/prepare.mjs';
import { runInForeground } from './lib/processes.mjs';
import { runMain } from './lib/terminal.mjs';

runMain(async () => {
  await ensureDependencies();
  const vitest = inProject('node_modules', 'vitest', 'vitest.mjs');
  return runInForeground(process.execPath, [vitest, ...process.argv.slice(2)], { cwd: projectRoot });
});
