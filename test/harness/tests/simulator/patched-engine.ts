// Bundles the engine with some source text replaced, so that mutations need no hooks in production code. The bundle is
// a simulator, a Raft core or a node's program. A bundle also runs faster than modules that the test runner loads.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative, resolve, sep } from 'node:path';
import { compileFunction } from 'node:vm';
import { build, type Metafile, type Plugin } from 'esbuild';
import type { Raft } from '../../../../engine/raft/raft.ts';
import type * as Plans from '../../simulator/plan.ts';
import type * as Simulations from '../../simulator/simulation.ts';
import type { SimulationOptions, SimulationResult } from '../../simulator/simulation.ts';

const ENGINE = resolve(import.meta.dirname, '../../../../engine');
const BUILD = { absWorkingDir: ENGINE, bundle: true, platform: 'node', logLevel: 'silent' } as const;

export interface Patch {
  name: string;
  /** `file` is relative to engine/, and must contain `from` exactly once. */
  edits: readonly { file: string; from: string; to: string }[];
}

export interface PatchedEngine {
  simulate(plan: Plans.SimulationPlan, options?: SimulationOptions): Promise<SimulationResult>;
  drawPlan: typeof Plans.drawPlan;
}

export const NO_PATCH: Patch = { name: 'no patch', edits: [] };

/** Returns a simulator of the patched engine. */
export async function importPatched(patch: Patch): Promise<PatchedEngine> {
  const modules = await importModules(
    ['../test/harness/simulator/simulation.ts', '../test/harness/simulator/plan.ts'],
    patch,
  );
  const [{ simulate }, { drawPlan }] = modules as [typeof Simulations, typeof Plans];
  const settle = (): Promise<void> => new Promise((done) => process.nextTick(done));
  return {
    simulate: async (plan, options) => {
      // A simulation blocks the event loop, and the test runner expects regular messages from its worker.
      await new Promise((done) => void setImmediate(done));
      return await simulate(plan, settle, options);
    },
    drawPlan,
  };
}

/** Returns a simulator of the unmodified engine. */
export function importUnpatched(): Promise<PatchedEngine> {
  return importPatched(NO_PATCH);
}

/** Returns the class of the patched Raft core. */
export async function importPatchedCore(patch: Patch): Promise<typeof Raft> {
  const [module] = await importModules(['raft/raft.ts'], patch);
  return (module as { Raft: typeof Raft }).Raft;
}

/** Writes the program of a patched node to `outfile`, as a self-contained ES module. */
export async function writePatchedNode(patch: Patch, outfile: string): Promise<void> {
  const sources = patchedSources(patch);
  await build({
    ...BUILD,
    entryPoints: ['node/main.ts'],
    format: 'esm',
    // Bundled CommonJS packages need `require` for the modules of Node.js.
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    outfile,
    plugins: [replaceSources((file) => sources.get(file))],
  });
}

/** Returns a plugin that loads `sourceOf(file)` instead of each file for which that is defined. */
function replaceSources(sourceOf: (file: string) => string | undefined): Plugin {
  return {
    name: 'replace-sources',
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = sourceOf(relative(ENGINE, path).replaceAll(sep, '/'));
        return contents === undefined ? null : { contents, loader: 'ts' };
      });
    },
  };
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
    ...BUILD,
    stdin: { contents, resolveDir: ENGINE },
    packages: 'external',
    // It is an ES module, whose default export a CommonJS bundle cannot require.
    alias: { tinyqueue: createRequire(import.meta.url).resolve('tinyqueue') },
    format: 'cjs',
    write: false,
    metafile: true,
    plugins,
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

/** Returns the exports of `files`. All patches share the modules that they do not affect, and their compiled code. */
async function importModules(files: readonly string[], patch: Patch): Promise<unknown[]> {
  const sources = patchedSources(patch);
  const whole = wholes.get(String(files)) ?? loadWhole(files);
  wholes.set(String(files), whole);
  const { inputs, modules } = await whole;
  if (sources.size === 0) return files.map((file) => modules[file]);
  const affected = withImporters(sources.keys(), inputs);
  const plugin = replaceSources((file) =>
    affected.has(file)
      ? sources.get(file)
      : `export const { ${Object.keys(modules[file] ?? {})} } = unpatched['${file}'];`,
  );
  const patched = evaluate((await bundle(files, [plugin])).code, modules);
  return files.map((file) => patched[file]);
}
