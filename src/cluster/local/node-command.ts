// Starts the Node.js process of a node.
import { type ChildProcess, fork } from 'node:child_process';

/** Everything that defines a node's process, except its arguments. */
export interface NodeCommand {
  program: string;
  execArgv: string[];
  env: NodeJS.ProcessEnv;
  detached: boolean;
  /** Default: the working directory of this process. */
  cwd?: string | undefined;
}

export function forkNode({ program, ...options }: NodeCommand, args: string[]): ChildProcess {
  return fork(program, args, {
    ...options,
    // Copies messages as Electron's port does, which is faster than JSON.
    serialization: 'advanced',
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
}
