// Modules of the engine as plain JavaScript, with some words replaced: how planted bugs get in without a branch in
// production code. One bundle also loads much faster than a copy of each file does through the test runner.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative, resolve, sep } from 'node:path';
import { compileFunction } from 'node:vm';
import { build, type Metafile, type Plugin } from 'esbuild';

const ENGINE = resolve(import.meta.dirname, '../../engine');

export interface Patch {
  name: string;
  /** `file`: below engine/. */
  edits: readonly { file: string; from: string; to: string }[];
}

/** What each module exports, by its file below engine/. */
type Modules = Record<string, object>;

/** The sources that the patch changes, by their files. */
function patchedSources({ name, edits }: Patch): Map<string, string> {
  const sources = new Map<string, string>();
  for (const { file, from, to } of edits) {
    const source = sources.get(file) ?? readFileSync(join(ENGINE, file), 'utf8');
    const count = source.split(from).length - 1;
    if (count !== 1) throw new Error(`"${name}": ${count} times in engine/${file}: ${from}`);
    sources.set(
      file,
      source.replace(from, () => to),
    );
  }
  return sources;
}

/** A bundle that exports the `Modules` of these files, and what each of its inputs imports. */
async function bundle(files: readonly string[], plugins: Plugin[] = []) {
  const contents = files.map((file) => `export * as '${file}' from './${file}';`).join('\n');
  const { outputFiles, metafile } = await build({
    ...{ stdin: { contents, resolveDir: ENGINE }, absWorkingDir: ENGINE, bundle: true, packages: 'external' },
    ...{ format: 'cjs', platform: 'node', write: false, metafile: true, logLevel: 'silent', plugins },
  });
  const { '<stdin>': _, ...inputs } = metafile.inputs;
  return { code: outputFiles[0]?.text ?? '', inputs };
}

function evaluate(code: string, unpatched: Modules = {}): Modules {
  const module = { exports: {} };
  const run = compileFunction(`'use strict';${code}`, ['module', 'require', 'unpatched']);
  run(module, createRequire(import.meta.url), unpatched);
  return module.exports;
}

async function loadWhole(files: readonly string[]) {
  const { inputs } = await bundle(files);
  return { inputs, modules: evaluate((await bundle(Object.keys(inputs))).code) };
}

const wholes = new Map<string, ReturnType<typeof loadWhole>>();

/** These files, and all that import them, directly or not. */
function withImporters(files: Iterable<string>, inputs: Metafile['inputs']): Set<string> {
  const found = new Set(files);
  for (const file of found) {
    for (const [importer, { imports }] of Object.entries(inputs))
      if (imports.some(({ path }) => path === file)) found.add(importer);
  }
  return found;
}

/**
 * `files`: below engine/. Throws when a text is not there exactly once: a planted bug must follow the source.
 * Modules that the patch does not reach are shared by all patches, and so is what has been compiled of them.
 */
export async function importPatchedModules(files: readonly string[], patch: Patch): Promise<unknown[]> {
  const sources = patchedSources(patch);
  const whole = wholes.get(String(files)) ?? loadWhole(files);
  wholes.set(String(files), whole);
  const { inputs, modules } = await whole;
  const reached = withImporters(sources.keys(), inputs);
  const planter: Plugin = {
    name: 'planted-bug',
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const file = relative(ENGINE, path).replaceAll(sep, '/');
        const contents = reached.has(file)
          ? sources.get(file)
          : `export const { ${Object.keys(modules[file] ?? {})} } = unpatched['${file}'];`;
        return contents === undefined ? null : { contents, loader: 'ts' };
      });
    },
  };
  const patched = evaluate((await bundle(files, [planter])).code, modules);
  return files.map((file) => patched[file]);
}
