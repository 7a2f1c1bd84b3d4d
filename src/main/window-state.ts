// Where the desktop app's window was when it was closed, so that it opens there again.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BrowserWindow, type Rectangle, screen } from 'electron';
import { z } from 'zod';

const place = z.object({
  bounds: z.object({ x: z.int(), y: z.int(), width: z.int().positive(), height: z.int().positive() }),
  isMaximized: z.boolean(),
});
const FILE = 'place.json';

/** Null when no place is known, or it is on none of the present screens. To be called when the app is ready. */
export function rememberedPlace(folder: string): z.infer<typeof place> | null {
  try {
    const known = place.parse(JSON.parse(readFileSync(join(folder, FILE), 'utf8')));
    return screen.getAllDisplays().some(({ workArea }) => overlap(workArea, known.bounds)) ? known : null;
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

function overlap(one: Rectangle, other: Rectangle): boolean {
  return (
    one.x < other.x + other.width &&
    other.x < one.x + one.width &&
    one.y < other.y + other.height &&
    other.y < one.y + one.height
  );
}
