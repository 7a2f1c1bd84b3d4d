// The program `quorumlab`.
import { join } from 'node:path';
import { loadBundle } from '../../engine/node/disk/code-cache.ts';
import { CLIENT_LOADERS, selectLoaders } from './client-loaders.ts';
import { withCommand } from './default-command.ts';

const args = withCommand(process.argv.slice(2));
if (selectLoaders(CLIENT_LOADERS, args[0] ?? '') === null) {
  (await import('./common/terminal.ts')).tolerateClosedPipes();
  const { createProgram } = await import('./command-loaders.ts');
  const { run } = await import('./program.ts');
  await run(await createProgram(args[0]), args);
} else {
  const bundle = loadBundle(join(import.meta.dirname, 'cli-client.cjs'));
  await (bundle.exports as typeof import('./client-main.ts')).runClientCommand(args);
  if (!bundle.isCached) await bundle.saveCache();
}
