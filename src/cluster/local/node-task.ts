// Waits for a process that runs a single task, and collects its output.

import { FOREGROUND_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { inTime } from '../../../engine/replica/runtime/with-timeout.ts';
import { exitReason, lastErrorLine } from './exit-reason.ts';

/** The last output may arrive after the process has ended, on a busy machine even seconds later. */
const OUTPUT_MS_MAX = 10_000;

interface TaskStreams {
  out: NodeJS.ReadableStream | null;
  error: NodeJS.ReadableStream | null;
}

/** Resolves to what the task wrote to standard output. Rejects with the last line of standard error, if there is one. */
export async function finishTask(
  { out, error }: TaskStreams,
  listen: (onExit: (code: number) => void) => void,
  signal?: AbortSignal,
): Promise<string> {
  const [output, errorText] = [collect(out), collect(error)];
  const code = await new Promise<number>((resolve) => listen(resolve));
  signal?.throwIfAborted();
  output.listen();
  errorText.listen();
  await inTime((code === 0 ? output : errorText).hasLine, OUTPUT_MS_MAX, FOREGROUND_CLOCK);
  if (code === 0) return output.text();
  const errorTail = errorText.text();
  throw new Error(lastErrorLine(errorTail) || exitReason({ code, signal: null, errorTail }));
}

function collect(stream: NodeJS.ReadableStream | null) {
  let text = '';
  let done = (): void => undefined;
  const hasLine = new Promise<void>((resolve) => {
    done = resolve;
  });
  const take = (chunk: Buffer): void => {
    text += chunk.toString('utf8');
    if (text.includes('\n')) done();
  };
  /** Called again after the exit, because Electron then removes all listeners, though output may still come. */
  const listen = (): void => {
    stream?.off('data', take).off('end', done).on('data', take).on('end', done);
  };
  if (stream === null) done();
  listen();
  return { text: () => text, hasLine, listen };
}
