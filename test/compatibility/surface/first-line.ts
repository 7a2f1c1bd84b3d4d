import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Json } from '../node-process.ts';

/** Starts a command that runs until it is stopped, passes its first line of JSON to `use`, and stops it. */
export async function withFirstLine<T>(
  cli: string,
  args: string[],
  use: (line: Json) => T,
): Promise<Awaited<T>> {
  const child = spawn(process.execPath, [cli, ...args], { stdio: ['pipe', 'pipe', 'ignore'] });
  const exited = once(child, 'exit');
  try {
    for await (const line of createInterface({ input: child.stdout })) return await use(JSON.parse(line));
    throw new Error(`"quorumlab ${args.join(' ')}" exited without output.`);
  } finally {
    child.kill();
    await exited;
  }
}
