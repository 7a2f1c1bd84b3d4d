const HOMEBREW_DIRECTORIES = ['/opt/homebrew/bin', '/usr/local/bin'];

/** Appends Homebrew's directories to the PATH on macOS. An app that the Finder starts would otherwise not find etcd. */
export function extendSearchPath(env: NodeJS.ProcessEnv): void {
  if (process.platform !== 'darwin') return;
  const directories = (env.PATH || '/usr/bin:/bin').split(':');
  env.PATH = [...new Set([...directories, ...HOMEBREW_DIRECTORIES])].join(':');
}
