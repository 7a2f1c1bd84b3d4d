// Opens an address in the user's browser, if there is one to open it in.
import { spawn } from 'node:child_process';

const OPENERS: Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>> = {
  darwin: ['open'],
  win32: ['rundll32', 'url.dll,FileProtocolHandler'],
};

/** Does nothing without a terminal or a display: then a program has started us, or nobody looks. */
export function openBrowser(url: string): void {
  const opener = OPENERS[process.platform];
  const hasDisplay = opener !== undefined || Boolean(process.env.DISPLAY || process.env.WAYLAND_DISPLAY);
  if (!process.stdout.isTTY || !hasDisplay) return;
  const [program, ...args] = opener ?? ['xdg-open'];
  // With this variable of the desktop app's command, an Electron program that the browser starts would run as Node.js.
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: undefined };
  const child = spawn(program, [...args, url], { detached: true, stdio: 'ignore', env });
  // The address is on the terminal, too.
  child.on('error', () => undefined);
  child.unref();
}
