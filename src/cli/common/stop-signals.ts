// What tells a program that runs for long that it shall end.
import { isatty } from 'node:tty';

const LOOK_MS = 500;
/** One Ctrl-C may come twice: from the terminal, and passed on by npm. */
const ECHO_MS = 500;
/** Then npm has ended by the same signal, and that asks for nothing. */
let wasHungUp = false;

/**
 * The signals on which to stop. A hang-up is one only for a program with a terminal, and is ignored from now on by any other:
 * `nohup` asks for that, but Node.js forgets it when it starts. SIGBREAK is Ctrl-Break, and occurs only on Windows.
 */
export function stopSignals(): NodeJS.Signals[] {
  if ([0, 1, 2].some((descriptor) => isatty(descriptor))) return ['SIGINT', 'SIGTERM', 'SIGBREAK', 'SIGHUP'];
  process.on('SIGHUP', () => {
    wasHungUp = true;
  });
  return ['SIGINT', 'SIGTERM', 'SIGBREAK'];
}

/** Calls `stop` at the first of those signals, and `insist` at a later one: by default that ends the process at once. */
export function whenAskedToStop(stop: (signal: NodeJS.Signals) => void, insist = endBy): void {
  let firstAt: number | null = null;
  const listener = (signal: NodeJS.Signals) => {
    if (firstAt === null) {
      firstAt = performance.now();
      stop(signal);
    } else if (performance.now() - firstAt > ECHO_MS) insist(signal);
  };
  for (const signal of stopSignals()) process.on(signal, listener);
}

function endBy(signal: NodeJS.Signals): void {
  process.removeAllListeners(signal);
  raise(signal);
}

/** Sends a signal to this process. Node.js cannot send SIGBREAK, so SIGTERM replaces it. */
export function raise(signal: NodeJS.Signals): void {
  process.kill(process.pid, signal === 'SIGBREAK' ? 'SIGTERM' : signal);
}

/**
 * Calls `stop` at most once, for a program that `npx quorumlab` has started: npm passes a signal only to its shell, which dies
 * without passing it on. A script of npm that does more than this may mean to leave it running.
 */
export function whenNpmEnds(stop: () => void): void {
  const shell = process.ppid;
  // Some versions of npm quote the name, in one way or the other.
  if (!/^['"]?quorumlab\b[^&;]*$/.test(process.env.npm_lifecycle_script ?? '')) return;
  const timer = setInterval(() => {
    if (process.ppid === shell) return;
    clearInterval(timer);
    // Signals that have come meanwhile are handled first.
    setImmediate(() => wasHungUp || stop());
  }, LOOK_MS);
  timer.unref();
}
