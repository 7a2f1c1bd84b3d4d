// Checks whether this system can open the desktop app.
import {
  damageRemedy,
  missingLibraries,
  missingSandbox,
  resolveElectronRuntime,
} from '../electron-runtime.mjs';
import { DESKTOP_PACKAGES, installCommand } from './debian-packages.mjs';
import { PlainError } from './terminal.mjs';

/** @returns {Promise<import('../electron-runtime.mjs').ElectronRuntime | { reason: string }>} */
export async function findDesktop() {
  if (process.platform === 'linux' && !process.env.DISPLAY && !process.env.WAYLAND_DISPLAY) {
    return { reason: 'there is no display (neither DISPLAY nor WAYLAND_DISPLAY is set)' };
  }
  try {
    const runtime = await resolveElectronRuntime();
    const missing = await missingLibraries(runtime);
    if (missing.includes('libffmpeg.so'))
      return { reason: `Electron cannot load its own libffmpeg.so. ${damageRemedy(runtime)}` };
    if (missing.length > 0) {
      const remedy = `On Debian or Ubuntu, run:\n  ${installCommand(DESKTOP_PACKAGES)}`;
      return { reason: `the Electron runtime needs the missing libraries ${missing.join(', ')}. ${remedy}` };
    }
    const reason = await missingSandbox(runtime);
    return reason === undefined ? runtime : { reason };
  } catch (error) {
    if (error instanceof PlainError) return { reason: error.message };
    throw error;
  }
}
