// Runs a command line inside of the test's process, where everything is loaded already: a program of its own takes a
// third of a second of processor, and these tests run hundreds. One at a time, and none that waits for a signal.
import { Readable, Writable } from 'node:stream';
import type { Finished } from './run-cli.ts';

// Colours are chosen when the program is loaded.
process.env.NO_COLOR = '1';
const { createProgram } = await import('../../../src/cli/command-loaders.ts');
const { run } = await import('../../../src/cli/program.ts');

class Kept extends Writable {
  readonly #chunks: Buffer[] = [];

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#chunks.push(chunk);
    done();
  }

  get text(): string {
    return Buffer.concat(this.#chunks).toString();
  }
}

export interface HereOptions {
  input?: string | Uint8Array;
  env?: Record<string, string>;
  cwd?: string;
}

/** Commands listen to these until their process ends. */
const PROCESS_EVENTS = ['SIGINT', 'SIGTERM', 'SIGBREAK', 'SIGHUP', 'uncaughtException'];

const listenersOfProcess = () =>
  PROCESS_EVENTS.flatMap((event) => process.rawListeners(event).map((listener) => ({ event, listener })));

/** Runs it to its end, with streams, variables and exit code of its own. */
export async function runHere(
  args: readonly string[],
  { input = '', env = {}, cwd }: HereOptions = {},
): Promise<Finished> {
  const streams = { stdin: Readable.from([Buffer.from(input)]), stdout: new Kept(), stderr: new Kept() };
  const { stdin, stdout, stderr } = Object.getOwnPropertyDescriptors(process);
  const variables = Object.keys(env).map((name) => [name, process.env[name]] as const);
  const directory = process.cwd();
  const listeners = new Set(listenersOfProcess().map(({ listener }) => listener));
  if (cwd !== undefined) process.chdir(cwd);
  for (const [name, value] of Object.entries(streams)) {
    Object.defineProperty(process, name, { value, configurable: true });
  }
  Object.assign(process.env, env);
  process.exitCode = 0;
  try {
    await run(await createProgram(args[0]), args);
    return { code: process.exitCode, stdout: streams.stdout.text, stderr: streams.stderr.text };
  } finally {
    process.exitCode = undefined;
    if (cwd !== undefined) process.chdir(directory);
    for (const [name, value] of variables) {
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
    }
    for (const { event, listener } of listenersOfProcess()) {
      if (!listeners.has(listener)) process.off(event, listener);
    }
    Object.defineProperties(process, { stdin, stdout, stderr });
  }
}
