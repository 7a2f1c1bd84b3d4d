// The bundle out/main/cli-client.cjs. Scripts run the client commands many times, so they start with V8's code cache.
import { CLIENT_LOADERS, selectLoaders } from './client-loaders.ts';
import { tolerateClosedPipes } from './common/terminal.ts';
import { assembleProgram, run } from './program.ts';

export async function runClientCommand(args: readonly string[]): Promise<void> {
  tolerateClosedPipes();
  await run(await assembleProgram(selectLoaders(CLIENT_LOADERS, args[0] ?? '') ?? []), args);
}
