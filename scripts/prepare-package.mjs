// The `prepare` script of package.json. It is the only script that npm runs before it packs a git dependency, so it builds
// the package there. npm also runs it after `npm ci` and `npm install` in a checkout, where it does nothing.
import { realpathSync } from 'node:fs';
import { projectRoot, withUppercaseDrive } from './lib/paths.mjs';
import { prepare } from './lib/prepare.mjs';
import { PlainError, runMain } from './lib/terminal.mjs';

const { env } = process;
const isGlobal = env.npm_config_global === 'true' || env.npm_config_location === 'global';
/** Set while npm installs the dependencies of its temporary clone of a git URL. */
const gitUrl = env._PACOTE_NO_PREPARE_?.split('\n').at(-1);

runMain(async () => {
  // That inner installation inherits --global. It links the clone into the global prefix, and npm then deletes the clone.
  if (gitUrl && isGlobal && env.npm_config_install_links !== 'true') {
    const quotedUrl = process.platform === 'win32' ? `"${gitUrl}"` : `'${gitUrl.replaceAll("'", "'\\''")}'`;
    throw new PlainError(
      `npm cannot install Quorumlab globally from a git URL without --install-links: it would link to a temporary clone. Run:\n\n  npm install -g --install-links ${quotedUrl} --allow-git=all\n`,
    );
  }
  const prefix = withUppercaseDrive(env.npm_config_local_prefix ?? projectRoot);
  const isOwnProject = realpathSync(prefix) === realpathSync(projectRoot);
  if (isGlobal || !isOwnProject) await prepare();
});
