// `npm run explore -- windows`: runs scripts/windows/checks.mjs on Windows Node.js under Wine. Arguments are forwarded to
// that script. Wine exercises the Windows code paths of Node.js and Quorumlab, but not NTFS or the Windows kernel.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { build } from 'esbuild';
import { inProject } from './lib/paths.mjs';
import { PlainError, runMain, say, step } from './lib/terminal.mjs';
import { ensureWindowsNode, missingForWine, WinePrefix, windowsPath } from './lib/wine.mjs';
import { CLI, freeBasePort, waitFor } from './windows/support.mjs';

/** Bundles the chaos test, because the installed tsx needs a native binary of this system. @param {string} directory */
async function bundleChaos(directory) {
  const outfile = join(directory, 'chaos.mjs');
  await build({
    entryPoints: [inProject('scripts', 'chaos.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
  });
  return outfile;
}

/**
 * Stops a cluster with Ctrl-C. Node.js on Windows cannot send that event, but Wine converts SIGINT to it.
 * @param {WinePrefix} wine
 * @param {string} node
 */
async function checkCtrlC(wine, node) {
  const port = String(await freeBasePort());
  const cluster = wine.start([node, windowsPath(CLI), 'cluster', '--ephemeral', '--base-port', port]);
  await waitFor(
    'the cluster to start',
    () => cluster.child.exitCode !== null || cluster.output().includes('Ctrl-C'),
  );
  cluster.child.kill('SIGINT');
  const code = await Promise.race([cluster.exited, sleep(30_000, 'none within 30 s', { ref: false })]);
  const output = cluster.output();
  const isGraceful = code === 0 && output.includes('stopping') && !output.includes('SIGKILL');
  say(isGraceful ? 'passed  ctrl-c' : `FAILED  ctrl-c: exit code ${code}\n${output}`);
  return isGraceful;
}

runMain(async () => {
  const missing = missingForWine();
  if (missing !== undefined) throw new PlainError(missing);
  const node = await ensureWindowsNode();
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-wine-'));
  const wine = new WinePrefix(directory);
  process.on('exit', () => {
    wine.stop();
    // An exit handler cannot await, and this script never runs on Windows, where rmSync can skip a path.
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  });
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
  await step(`creating a prefix for ${wine.version()}`, () => wine.create());
  const stopsGracefully = await checkCtrlC(wine, node);
  const script = windowsPath(inProject('scripts', 'windows', 'checks.mjs'));
  const chaos = windowsPath(await bundleChaos(directory));
  const checks = wine.start([node, script, '--chaos-bundle', chaos, ...process.argv.slice(2)]);
  let printed = 0;
  const printNewOutput = () => {
    const output = checks.output();
    process.stdout.write(output.slice(printed));
    printed = output.length;
  };
  const timer = setInterval(printNewOutput, 500);
  const code = await checks.exited;
  clearInterval(timer);
  printNewOutput();
  return code === 0 && stopsGracefully ? 0 : 1;
});
