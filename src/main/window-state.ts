// Where the desktop app's window was when it was closed, so that it opens there again.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BrowserWindow } from 'electron';
import * as z from 'zod';

const place = z.object({
  bounds: z.object({ x: z.int32(), y: z.int32(), width: z.int32().positive(), height: z.int32().positive() }),
  isMaximized: z.boolean(),
});
const FILE = 'place.json';

/** Returns the saved placement, which may be off screen, or null if there is none. */
export function rememberedPlace(folder: string): z.infer<typeof place> | null {
  try {
    return place.parse(JSON.parse(readFileSync(join(folder, FILE), 'utf8')));
  } catch {
    return null;
  }
}

export function rememberPlace(window: BrowserWindow, folder: string): void {
  const known = { bounds: window.getNormalBounds(), isMaximized: window.isMaximized() };
  try {
    writeFileSync(join(folder, FILE), JSON.stringify(known));
  } catch {
    // Then it opens in the middle of the screen.
  }
}
