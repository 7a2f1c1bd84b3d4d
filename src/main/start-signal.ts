// `npm start` creates a file, and uses the browser if Electron ends while that file exists (scripts/lib/open-desktop.mjs).
import { existsSync, unlinkSync } from 'node:fs';

const pendingFile = process.env.QUORUMLAB_START_PENDING_FILE;

/** A relaunch inherits the variable, but its file is gone. */
export const hasBrowserFallback: boolean = pendingFile !== undefined && existsSync(pendingFile);

/** Reports that the window has loaded, or that the app ends on purpose. */
export function cancelBrowserFallback(): void {
  try {
    if (pendingFile !== undefined) unlinkSync(pendingFile);
  } catch {
    // An earlier call removed it.
  }
}
