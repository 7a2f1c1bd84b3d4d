// `npm run dev`: the desktop app with hot reload of the window, on whatever Electron runtime there is.
import { electronEnvironment } from './electron-runtime.mjs';
import { findDesktop } from './lib/find-desktop.mjs';
import { inProject, projectRoot } from './lib/paths.mjs';
import { ensureDependencies } from './lib/prepare.mjs';
import { runInForeground } from './lib/processes.mjs';
import { PlainError, runMain } from './lib/terminal.mjs';

runMain(async () => {
  await ensureDependencies();
  const desktop = await findDesktop();
  if ('reason' in desktop) throw new PlainError(`Cannot open the desktop app: ${desktop.reason}`);
  const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
  const env = {
    ...electronEnvironment(),
    ELECTRON_EXEC_PATH: desktop.executable,
    ...(isRoot && { NO_SANDBOX: '1' }),
  };
  const tool = inProject('node_modules', 'electron-vite', 'bin', 'electron-vite.js');
  const args = process.argv.slice(2);
  // electron-vite passes the arguments after `--` to Electron.
  args.push(...(args.includes('--') ? [] : ['--']), ...desktop.args);
  return await runInForeground(process.execPath, [tool, 'dev', '--watch', ...args], {
    cwd: projectRoot,
    env,
  });
});
