// Determines the directory in which the user's command builds the lab.
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { isGoProgram } from './toolchain.ts';

const GO_DIRECTORY = /^--?C(?:=(.+))?$/;
const MAKE_DIRECTORY = /^(?:-C(.+)?|--directory(?:=(.+))?)$/;

function findModule(directory: string): string | null {
  if (existsSync(join(directory, 'go.mod'))) return directory;
  return dirname(directory) === directory ? null : findModule(dirname(directory));
}

function isDirectory(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

/** Follows the -C options of go and make, and the package argument in a Go workspace. */
export function commandDirectory([program = '', ...args]: readonly string[], cwd: string): string {
  const option = isGoProgram(program) ? GO_DIRECTORY : MAKE_DIRECTORY;
  let directory = cwd;
  for (const [index, argument] of args.entries()) {
    const match = option.exec(argument);
    if (match === null) continue;
    directory = resolve(directory, match[1] ?? match[2] ?? args[index + 1] ?? '.');
    // After a change of directory, Go sees the path without symbolic links, and the overlay must match it.
    if (existsSync(directory)) directory = realpathSync(directory);
  }
  if (findModule(directory) !== null || !existsSync(join(directory, 'go.work'))) return directory;
  const packages = [...args.filter((argument) => /^\.[\\/]/.test(argument)), 'src'];
  return (
    packages
      .map((path) => resolve(directory, path.replace(/\.\.\.$/, '')))
      .find((path) => isDirectory(path) && findModule(path) !== null) ?? directory
  );
}

/** Returns the path under which Go finds the package in `directory`, or null if go.mod does not name a module. */
export function importPathOf(directory: string): string | null {
  const module = findModule(directory);
  if (module === null) return null;
  const name = /^\s*module\s+"?([^\s"]+)/m.exec(readFileSync(join(module, 'go.mod'), 'utf8'))?.[1];
  return name === undefined ? null : `${name}/${relative(module, directory).replaceAll('\\', '/')}`;
}
