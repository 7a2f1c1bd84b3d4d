// Launches the desktop app under Playwright, and closes it.
import { _electron, type BrowserContextOptions, type ElectronApplication, type Page } from '@playwright/test';

const START_MS_MAX = 60_000;
const CLOSE_MS_MAX = 30_000;
const IGNORE_WINDOW_BLUR =
  "addEventListener('blur', (event) => event.target === window && event.stopImmediatePropagation(), true)";

export interface DesktopLaunch {
  /** The executable of Electron or of a packaged app. Default: that of the `electron` package. */
  executablePath?: string | undefined;
  /** The arguments, including the app's directory unless the app is packaged. */
  args: string[];
  /** Variables in addition to those of this process. */
  env: Record<string, string>;
  chromiumSandbox?: boolean;
  context?: Pick<
    BrowserContextOptions,
    'acceptDownloads' | 'bypassCSP' | 'colorScheme' | 'locale' | 'recordVideo' | 'timezoneId'
  >;
}

export interface Desktop {
  app: ElectronApplication;
  window: Page;
}

/** Resolves when the window has loaded the app's page. */
export async function launchDesktop({
  executablePath,
  env,
  context,
  ...options
}: DesktopLaunch): Promise<Desktop> {
  // Some editors set this variable, with which Electron opens no window.
  const { ELECTRON_RUN_AS_NODE: _, ...inherited } = process.env as Record<string, string>;
  const app = await _electron.launch({
    ...options,
    ...context,
    ...(executablePath !== undefined && { executablePath }),
    env: { ...inherited, ...env },
    timeout: START_MS_MAX,
  });
  try {
    const window = await app.firstWindow({ timeout: START_MS_MAX });
    await window.waitForURL(/^quorumlab:/);
    // A person who debugs the test needs the pointer.
    if (!process.env.PWDEBUG) await ignoreOtherWindows({ app, window });
    return { app, window };
  } catch (error) {
    await closeDesktop(app);
    throw error;
  }
}

/**
 * The apps of parallel tests share a display. A new window takes the focus and the display's pointer, and either would
 * close this window's menus. Playwright's mouse does not use that pointer.
 */
export async function ignoreOtherWindows({ app, window }: Desktop): Promise<void> {
  await window.addInitScript(IGNORE_WINDOW_BLUR);
  await window.evaluate(IGNORE_WINDOW_BLUR);
  const native = await app.browserWindow(window);
  await native.evaluate((browserWindow) => browserWindow.setIgnoreMouseEvents(true));
}

/** Quits the app, and kills it if it does not exit in time. */
export async function closeDesktop(app: ElectronApplication): Promise<void> {
  const main = app.process();
  const timer = setTimeout(() => main.kill('SIGKILL'), CLOSE_MS_MAX);
  await app.close().catch(() => undefined);
  clearTimeout(timer);
}
