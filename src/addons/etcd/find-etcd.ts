// Checks that a supported version of etcd is installed.
import { execFile } from 'node:child_process';

const HOW_TO_GET_ETCD =
  'install it (Debian and Ubuntu: apt install etcd-server; macOS: brew install etcd; other systems: https://etcd.io/docs/latest/install) ' +
  'and check that `etcd --version` works';

/** Resolves to the version of the etcd that is installed, such as `3.4.23`. Rejects with a sentence when there is none. */
export function findEtcd(): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile('etcd', ['--version'], { env: etcdEnvironment(), windowsHide: true }, (error, output) => {
      const version = /etcd Version: (\d+)\.(\d+)\.(\S+)/.exec(output);
      if (version === null) {
        const why =
          error !== null && 'code' in error && error.code === 'ENOENT'
            ? 'etcd is not installed'
            : `etcd cannot be run (${error?.message.trim() ?? 'it did not report a version'})`;
        reject(new Error(`${why}: ${HOW_TO_GET_ETCD}`));
      } else if (Number(version[1]) < 3 || (version[1] === '3' && Number(version[2]) < 4)) {
        reject(new Error(`etcd ${version.slice(1).join('.')} is too old: version 3.4 or later is required`));
      } else resolve(version.slice(1).join('.'));
    });
  });
}

/** Without etcd's own variables, which are settings too. On ARM, etcd 3.4 asks for one. */
export function etcdEnvironment(): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => !name.startsWith('ETCD_'));
  return {
    ...Object.fromEntries(kept),
    ...(process.arch === 'arm64' ? { ETCD_UNSUPPORTED_ARCH: 'arm64' } : {}),
  };
}
