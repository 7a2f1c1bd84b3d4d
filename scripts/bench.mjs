// `npm run bench [-- WHAT --seconds N …]`: builds when stale, then `quorumlab bench`.
// `npm run bench -- desktop [--before DIR]` measures the desktop app instead.
// `npm run bench -- sandbox --before DIR` compares opening a link and Undo with another checkout.
// `npm run bench -- testing [--before DIR]` measures what a test waits for.
import { inProject, projectRoot } from './lib/paths.mjs';
import { prepare } from './lib/prepare.mjs';
import { runInForeground } from './lib/processes.mjs';
import { runMain } from './lib/terminal.mjs';

runMain(async () => {
  await prepare();
  if (['desktop', 'sandbox', 'testing'].includes(process.argv[2] ?? '')) {
    const script = inProject('scripts', `bench-${process.argv[2]}.mjs`);
    return runInForeground(process.execPath, [script, ...process.argv.slice(3)], {
      cwd: process.env.INIT_CWD ?? projectRoot,
    });
  }
  const cli = inProject('out', 'main', 'cli.js');
  return runInForeground(process.execPath, [cli, 'bench', ...process.argv.slice(2)], { cwd: projectRoot });
});
