// Windows runs a batch file, such as npm.cmd or gradlew.bat, only through cmd.exe, and Node.js does not search for one.
import { statSync } from 'node:fs';
import { extname, resolve } from 'node:path';

export interface Invocation {
  program: string;
  args: readonly string[];
  /** The arguments are already quoted for cmd.exe. */
  isVerbatim: boolean;
}

const EXTENSIONS = ['.com', '.exe', '.bat', '.cmd'];
const BATCH_FILE = /\.(bat|cmd)$/i;

/** Returns the invocation that runs `command` with its arguments unchanged. Throws if cmd.exe cannot pass one of them. */
export function invocationOf(
  [program = '', ...args]: readonly string[],
  { cwd = '.', env }: { cwd?: string | undefined; env: NodeJS.ProcessEnv },
): Invocation {
  const file = process.platform === 'win32' ? findProgram(program, cwd, env) : undefined;
  if (file === undefined || !BATCH_FILE.test(file)) return { program, args, isVerbatim: false };
  const line = [file, ...args].map(quote).join(' ');
  return {
    program: process.env.ComSpec ?? 'cmd.exe',
    args: ['/d', '/e:on', '/v:off', '/s', '/c', `"${line}"`],
    isVerbatim: true,
  };
}

/** Searches the working directory and then the PATH, as cmd.exe does. */
function findProgram(program: string, cwd: string, env: NodeJS.ProcessEnv): string | undefined {
  // A copy of the environment is case-sensitive, and Windows usually spells this variable "Path".
  const path = Object.entries(env).find(([name]) => name.toUpperCase() === 'PATH')?.[1] ?? '';
  const directories = /[\\/]/.test(program) ? [] : path.replaceAll('"', '').split(';');
  const names = EXTENSIONS.includes(extname(program).toLowerCase())
    ? [program]
    : EXTENSIONS.map((extension) => program + extension);
  return ['.', ...directories]
    .flatMap((directory) => names.map((name) => resolve(cwd, directory, name)))
    .find(isFile);
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function quote(argument: string): string {
  if (/^[\w./:\\-]+$/.test(argument)) return argument;
  // cmd.exe expands variables even inside quotes, and ends the command at a line break.
  if (/[%\r\n]/.test(argument))
    throw new Error('a batch file cannot receive % or a line break; run the program that it starts instead');
  return `"${argument.replace(/(\\*)("|$)/g, '$1$1$2$2')}"`;
}
