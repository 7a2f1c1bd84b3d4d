// Modules of the engine as plain JavaScript, with some words replaced: how planted bugs get in without a branch in
// production code. One bundle also loads much faster than a copy of each file does through the test runner.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';

const ENGINE = resolve(import.meta.dirname, '../engine');

export interface Patch {
  name: string;
  /** `file`: below engine/. */
  edits: readonly { file: string; from: string; to: string }[];
}

/** The sources that the patch changes, by their paths. */
function patchedSources({ name, edits }: Patch): Map<string, string> {
  const sources = new Map<string, string>();
  for (const { file, from, to } of edits) {
    const path = join(ENGINE, file);
    const source = sources.get(path) ?? readFileSync(path, 'utf8');
    const count = source.split(from).length - 1;
    if (count !== 1) throw new Error(`"${name}": ${count} times in engine/${file}: ${from}`);
    sources.set(
      path,
      source.replace(from, () => to),
    );
  }
  return sources;
}

/** `files`: below engine/. Throws when a text is not there exactly once: a planted bug must follow the source. */
export async function importPatchedModules(files: readonly string[], patch: Patch): Promise<unknown[]> {
  const sources = patchedSources(patch);
  // There the test runner leaves modules to Node.js, and Node.js finds zod, which would be half of each bundle.
  const outdir = mkdtempSync(join(ENGINE, '../node_modules/.quorumlab-planted-'));
  const planter: Plugin = {
    name: 'planted-bug',
    setup({ onLoad }) {
      const names = [...sources.keys()].map((path) => basename(path));
      onLoad({ filter: new RegExp(`(${names.join('|')})$`) }, ({ path }) => {
        const contents = sources.get(path);
        return contents === undefined ? null : { contents, loader: 'ts' };
      });
    },
  };
  await build({
    ...{ entryPoints: files.map((file) => join(ENGINE, file)), entryNames: '[name]' },
    ...{ outdir, bundle: true, splitting: true, format: 'esm', platform: 'node', target: 'node20' },
    ...{ outExtension: { '.js': '.mjs' }, logLevel: 'silent', external: ['zod'], plugins: [planter] },
  });
  const built = files.map((file) => pathToFileURL(join(outdir, `${basename(file, '.ts')}.mjs`)).href);
  const modules: unknown[] = await Promise.all(built.map((url) => import(url)));
  rmSync(outdir, { recursive: true });
  return modules;
}
