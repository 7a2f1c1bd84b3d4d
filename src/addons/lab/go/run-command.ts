// Runs the user's command once, reads its output, and stops it if it hangs.
import { statSync, writeFileSync } from 'node:fs';
import { type GroupExit, startProcessGroup } from '../../../cluster/local/process-group.ts';
import { LineSplitter } from './lines.ts';
import { OutputLog } from './output-log.ts';
import { printStacks } from './print-stacks.ts';
import { TestOutput } from './test-output.ts';

const LINE_LENGTH_MAX = 64 * 1024;
const POLL_MS = 200;
/** The time that Go gets to print its goroutines after SIGQUIT. */
const QUIT_GRACE_MS = 2000;

export interface CommandOptions {
  command: readonly string[];
  cwd: string;
  env: NodeJS.ProcessEnv;
  /** The file that the recorder appends to. */
  trace: string;
  /** The directory that contains the lab's packages. */
  root: string;
  /** Whether `onOutput` also receives the stacks of goroutines. */
  showsStacks: boolean;
  /** The command is stopped if no test starts or ends for this long. */
  timeoutSeconds: number;
  signal: AbortSignal;
  /** Receives the output, which may contain control characters. After a flood, it receives only the tests' results. */
  onOutput(lines: readonly string[], stream: 'stdout' | 'stderr'): void;
  /** Called when a test has started or ended. */
  onProgress(): void;
}

export interface CommandResult {
  exit: GroupExit;
  stoppedBy: 'timeout' | 'interrupt' | null;
  output: TestOutput;
  log: OutputLog;
  isFlooded: boolean;
}

export async function runCommand(options: CommandOptions): Promise<CommandResult> {
  const { trace, signal, timeoutSeconds } = options;
  const progressFile = `${trace}.progress`;
  for (const path of [trace, progressFile]) writeFileSync(path, '');
  const env = { ...options.env, QUORUMLAB_TRACE: trace };
  const group = startProcessGroup(options.command, { cwd: options.cwd, env });
  group.stdin.end();
  const state: Omit<CommandResult, 'exit'> = {
    stoppedBy: null,
    output: new TestOutput(options.root),
    log: new OutputLog(),
    isFlooded: false,
  };
  let outputSize = 0;
  const flushes = (['stdout', 'stderr'] as const).map((stream) => {
    const splitter = new LineSplitter(LINE_LENGTH_MAX);
    const take = (lines: string[]): void => {
      if (lines.length === 0) return;
      outputSize += lines.length;
      const kinds = lines.map((line) => state.output.read(line));
      if (!state.log.add(`${lines.join('\n')}\n`, kinds.includes('stack'))) state.isFlooded = true;
      const shown = lines.filter((_, index) =>
        state.isFlooded ? kinds[index] === 'boundary' : kinds[index] !== 'stack' || options.showsStacks,
      );
      options.onOutput(shown, stream);
    };
    group[stream].on('data', (chunk: Buffer) => take(splitter.push(chunk)));
    return () => take(splitter.end());
  });
  const ended = new AbortController();
  let killTimer: NodeJS.Timeout | undefined;
  const quit = async (): Promise<void> => {
    await printStacks(group, () => outputSize, ended.signal);
    if (group.signal('SIGQUIT')) killTimer = setTimeout(() => group.kill(), QUIT_GRACE_MS);
    else group.kill();
  };
  const stop = (cause: 'timeout' | 'interrupt'): void => {
    state.stoppedBy ??= cause;
    const message =
      cause === 'timeout' ? `stopped after ${timeoutSeconds} s without a result` : 'interrupted';
    state.output.abort({ result: 'unfinished', message });
    if (cause === 'interrupt') group.kill();
    else void quit();
  };
  let progress = 0;
  let idleMs = 0;
  // Counting polls, not elapsed time, excludes the time that the machine sleeps.
  const timer = setInterval(() => {
    const current = state.output.progress + (statSync(progressFile, { throwIfNoEntry: false })?.size ?? 0);
    idleMs = current === progress ? idleMs + POLL_MS : 0;
    if (current !== progress) options.onProgress();
    progress = current;
    if (idleMs >= timeoutSeconds * 1000 && state.stoppedBy === null) stop('timeout');
  }, POLL_MS);
  const interrupt = (): void => stop('interrupt');
  signal.addEventListener('abort', interrupt);
  const exit = await group.exited;
  ended.abort();
  clearTimeout(killTimer);
  clearInterval(timer);
  signal.removeEventListener('abort', interrupt);
  for (const flush of flushes) flush();
  state.output.end();
  return { ...state, exit };
}
