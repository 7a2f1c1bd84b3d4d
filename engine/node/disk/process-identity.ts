// Distinguishes a process from a later one that reuses its pid. Linux and macOS report the start time of a process.
// On Windows the process listens on a named pipe, which the system removes when the process exits.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { connect, createServer } from 'node:net';

/** The start time of a process that has exited, but that signals reach until its parent has read its exit code. */
export const ZOMBIE = 'zombie';
const PS_MS_MAX = 10_000;
/** A process that is paused accepts no connections. */
const CONNECT_MS_MAX = 1000;

/** Returns an opaque text, ZOMBIE, or an empty text if the start time is unknown. */
export function startTimeOf(pid: number): string {
  try {
    if (process.platform === 'linux') return startTimeOnLinux(pid);
    return process.platform === 'darwin' ? startTimeOnMac(pid) : '';
  } catch {
    return '';
  }
}

/** Returns the boot ID and the clock ticks since the boot (field 22 of /proc/PID/stat). */
function startTimeOnLinux(pid: number): string {
  const stat = fs.readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The second field is the command in parentheses and may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  if (fields[0] === 'Z' || fields[0] === 'X') return ZOMBIE;
  return `${fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()}:${fields[19] ?? ''}`;
}

/** The fixed locale and time zone make the text the same for every caller. */
function startTimeOnMac(pid: number): string {
  const [state = '', ...time] = execFileSync('/bin/ps', ['-o', 'stat=', '-o', 'lstart=', '-p', String(pid)], {
    encoding: 'utf8',
    env: { LC_ALL: 'C', TZ: 'UTC' },
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: PS_MS_MAX,
  })
    .trim()
    .split(/\s+/);
  return state.startsWith('Z') ? ZOMBIE : time.join(' ');
}

function pipeAddress(name: string): string {
  return `\\\\.\\pipe\\quorumlab-${name}`;
}

/** Returns a function that closes the pipe. Returns null on other systems than Windows, or if listening fails. */
export async function openIdentityPipe(name: string): Promise<(() => void) | null> {
  if (process.platform !== 'win32') return null;
  const server = createServer((socket) => socket.destroy()).unref();
  return new Promise((resolve) => {
    server.on('error', () => resolve(null));
    server.listen(pipeAddress(name), () => resolve(() => void server.close()));
  });
}

/** Resolves to true only if the pipe certainly does not exist. Every other failure can come from a running process. */
export async function isIdentityPipeGone(name: string): Promise<boolean> {
  if (process.platform !== 'win32') return false;
  const socket = connect(pipeAddress(name));
  return new Promise<boolean>((resolve) => {
    socket.setTimeout(CONNECT_MS_MAX, () => resolve(false));
    socket.once('connect', () => resolve(false));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ENOENT'));
  }).finally(() => socket.destroy());
}
