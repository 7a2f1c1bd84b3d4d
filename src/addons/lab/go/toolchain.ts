// Checks the user's Go installation, and builds the environment in which it compiles the recorder.
import { spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { LabError } from './lab-error.ts';

/** The first version with `-overlay`. */
const VERSION_MIN = '1.16';
const PROBE_MS = 120_000;
const INSTALL = 'Install a current version from https://go.dev/dl and put it on your PATH.';

export interface Toolchain {
  /** Such as `1.22.3`; null for a development build without a version. */
  version: string | null;
  /** The user's GOFLAGS, including those set with `go env -w`. */
  flags: string;
}

/** Compares major and minor versions. */
export function isOlder(version: string, other: string): boolean {
  const rank = (text: string): number => {
    const [major = 0, minor = 0] = text.split('.').map(Number);
    return major * 1000 + minor;
  };
  return rank(version) < rank(other);
}

export function isGoProgram(program: string): boolean {
  return /^go(\d[\d.]*)?(\.exe)?$/i.test(basename(program));
}

function askGo(program: string, args: readonly string[], cwd: string): string {
  const { error, status, stdout, stderr } = spawnSync(program, args, {
    cwd,
    encoding: 'utf8',
    timeout: PROBE_MS,
    killSignal: 'SIGKILL',
    windowsHide: true,
  });
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT')
    throw new LabError(`Go was not found: there is no program "${program}". ${INSTALL}`);
  if (status === 0) return stdout;
  const cause = error?.message ?? stderr.trim().slice(0, 500);
  throw new LabError(
    `"${program} ${args.join(' ')}" failed: ${cause}\nCheck your Go installation and go.mod.`,
  );
}

/** Throws a LabError if Go cannot build `command` with an overlay. */
export function inspectToolchain(command: readonly string[], cwd: string): Toolchain {
  const [first = ''] = command;
  const program = isGoProgram(first) ? first : 'go';
  const version = /\bgo(\d+\.\d+(?:\.\d+)?)/.exec(askGo(program, ['version'], cwd))?.[1] ?? null;
  if (version !== null && isOlder(version, VERSION_MIN))
    throw new LabError(`Go ${version} is too old: recording needs Go ${VERSION_MIN} or later. ${INSTALL}`);
  const [flags = '', modules = ''] = askGo(program, ['env', 'GOFLAGS', 'GO111MODULE'], cwd).split(/\r?\n/);
  if (modules === 'off')
    throw new LabError('GO111MODULE is off, but recording needs Go modules. Set GO111MODULE=on.');
  if ([flags, ...command].some((text) => /(^|[\s"'=])--?overlay\b/.test(text)))
    throw new LabError(
      'Go accepts only one -overlay, and the recorder needs it. Remove it from the command and GOFLAGS.',
    );
  return { version, flags };
}

/** Creates a temporary directory whose path has no spaces, because they separate the flags in GOFLAGS. */
export function makeWorkDirectory(): string {
  const fallback = process.platform === 'win32' ? process.env.PUBLIC : '/tmp';
  const parent = [tmpdir(), fallback].find((path) => path !== undefined && !/\s/.test(path));
  const advice = 'Set TMPDIR (TEMP on Windows) to a writable directory without spaces in its path.';
  if (parent === undefined)
    throw new LabError(`the temporary directory ${tmpdir()} cannot be used. ${advice}`);
  try {
    return mkdtempSync(join(parent, 'quorumlab-lab-'));
  } catch (error) {
    throw new LabError(`cannot create a temporary directory: ${(error as Error).message}. ${advice}`);
  }
}

/**
 * `-count=1` disables the test cache, `-test.v` prints each test's result, and older versions of vet cannot read files
 * that an overlay adds. Flags in the command take precedence.
 */
export function goFlags({ flags }: Toolchain, overlay: string): string {
  return ['-count=1', flags, '-test.v=true', '-vet=off', `-overlay=${overlay}`].filter(Boolean).join(' ');
}
